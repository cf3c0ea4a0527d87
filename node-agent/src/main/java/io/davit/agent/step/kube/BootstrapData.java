package io.davit.agent.step.kube;

import io.davit.agent.profile.Action.BootstrapTask.Task;
import io.davit.agent.profile.Profile;
import io.davit.agent.step.context.StepContext;
import io.davit.agent.step.context.StepEnded;
import io.davit.agent.system.Datastore;
import io.davit.agent.system.Datastore.Entry;
import io.davit.common.Digests;
import io.davit.common.Secret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * What k3s' servers share, its authorities among it, as its datastore holds it: sealed by the
 * server token, under a key that is named after that token. A server looks for the copy of its own
 * token at each start, and ends where it finds only others. So there are two copies while the
 * servers get another token one after another: each can start with the one that it has.
 *
 * @see <a
 *     href="https://github.com/k3s-io/k3s/blob/v1.34.1%2Bk3s1/pkg/cluster/storage.go">getBootstrapKeyFromStorage</a>
 */
public final class BootstrapData {

    private static final String PREFIX = "/bootstrap/";

    /** Where k3s itself writes the token that it was started with. */
    private static final String IN_USE = "/var/lib/rancher/k3s/server/token";

    private static final String SERVERS =
            "/api/v1/nodes?labelSelector=node-role.kubernetes.io%2Fcontrol-plane";

    /** {@code STAGE-HASH} on each server's node (pkg/secretsencrypt/config.go). */
    private static final String ENCRYPTION = "k3s.io/encryption-config-hash";

    /** Those in which nobody changes anything; empty: there is no such annotation. */
    private static final Set<String> SETTLED = Set.of("", "start", "reencrypt_finished");

    private static final Duration ANSWER = Duration.ofSeconds(20);
    private static final int NONCE_BYTES = 12;
    private static final int SALT_BYTES = 8;
    private static final int ROUNDS = 4096;

    private final StepContext work;
    private final Datastore datastore;

    /** The files of the token that this host has, and of the one that follows. */
    private final String token;

    private final String nextToken;
    private final SecureRandom random = new SecureRandom();

    public BootstrapData(Profile profile, StepContext work) {
        this.work = work;
        this.datastore = work.system().datastore();
        this.token = profile.slot("control-plane.token").orElseThrow().path();
        this.nextToken = profile.slot("control-plane.next-token").orElseThrow().path();
    }

    /** What was done, for people; empty if there was nothing to do. */
    public Optional<String> run(Task task) throws StepEnded, InterruptedException {
        try {
            var copies = datastore.below(PREFIX, work.left(ANSWER));
            return switch (task) {
                case ADMIT_NEXT -> admit(copies);
                case REFUSE_EARLIER -> refuseAllBut(copies, password(token));
                case TAKE_RESTORED -> takeRestored(copies);
            };
        } catch (IOException e) {
            throw StepEnded.retry(
                    Duration.ofSeconds(5), "cannot reach the K3s datastore: " + e.getMessage());
        }
    }

    private Optional<String> admit(List<Entry> copies)
            throws StepEnded, IOException, InterruptedException {
        Secret next = password(nextToken);
        if (find(copies, next).isPresent()) {
            return Optional.empty();
        }
        needNoReencryption();
        Secret now = password(token);
        if (find(copies, now).isEmpty() && work.system().files().status(IN_USE).isPresent()) {
            now = password(IN_USE); // somebody may have changed the file since the start
        }
        Entry own = own(copies, now);
        byte[] sealed = seal(open(own, now), next, random);
        datastore.create(key(next), sealed, work.left(ANSWER));
        boolean same =
                find(datastore.below(PREFIX, work.left(ANSWER)), now)
                        .filter(it -> it.revision() == own.revision())
                        .isPresent();
        if (!same) {
            drop(next);
            throw StepEnded.retry(
                    Duration.ofSeconds(5),
                    "the K3s bootstrap data changed while it was being copied");
        }
        return Optional.of("the new token can now decrypt the K3s bootstrap data too");
    }

    /**
     * A snapshot may be older than the last rotation of the token. The one of its time is where the
     * next one is in a rotation.
     */
    private Optional<String> takeRestored(List<Entry> copies)
            throws StepEnded, IOException, InterruptedException {
        if (copies.isEmpty()) {
            return Optional.empty(); // no server had started by then
        }
        Secret now = password(token);
        var done = new ArrayList<String>();
        if (find(copies, now).isEmpty()) {
            boolean older = work.system().files().status(nextToken).isPresent();
            Secret then = older ? password(nextToken) : now;
            byte[] sealed = seal(open(own(copies, then), then), now, random);
            datastore.create(key(now), sealed, work.left(ANSWER));
            done.add("the current token can decrypt the K3s bootstrap data");
        }
        var there = datastore.below(PREFIX, work.left(ANSWER));
        if (BootstrapFiles.removeOthers(open(own(there, now), now), work.system().files())) {
            done.add("removed keys that are not in the datastore");
        }
        refuseAllBut(there, now).ifPresent(done::add);
        return Optional.of(String.join("; ", done)).filter(it -> !it.isEmpty());
    }

    /**
     * {@code k3s secrets-encrypt} changes a server's key first and the copy last, which it cannot
     * while there are two: the only key to all Secrets would be on that server's disk.
     */
    private void needNoReencryption() throws StepEnded, InterruptedException {
        var servers =
                new ApiCalls(work).list(SERVERS, "list the servers", it -> it.path("metadata"));
        for (var metadata : servers) {
            String said = metadata.path("annotations").path(ENCRYPTION).asString("");
            String stage = said.replaceFirst("-[^-]*$", "");
            if (!SETTLED.contains(stage)) {
                throw StepEnded.blocked(
                        "k3s secrets-encrypt is in progress on %s (%s)"
                                .formatted(metadata.path("name").asString(""), stage),
                        "let it finish first; run `k3s secrets-encrypt status` on a server to check"
                                + " it");
            }
        }
    }

    private void drop(Secret password) throws IOException, InterruptedException {
        var copy = find(datastore.below(PREFIX, work.left(ANSWER)), password);
        if (copy.isPresent()) {
            datastore.delete(copy.get().key(), copy.get().revision(), work.left(ANSWER));
        }
    }

    private Optional<String> refuseAllBut(List<Entry> copies, Secret now)
            throws StepEnded, IOException, InterruptedException {
        Entry own = own(copies, now);
        open(own, now); // nothing goes before it is sure that this one opens
        var others = new ArrayList<>(copies);
        others.remove(own);
        for (Entry other : others) {
            if (!datastore.delete(other.key(), other.revision(), work.left(ANSWER))) {
                throw StepEnded.retry(Duration.ofSeconds(5), other.key() + " has just changed");
            }
        }
        return others.isEmpty()
                ? Optional.empty()
                : Optional.of("only the current token can decrypt the K3s bootstrap data now");
    }

    private Entry own(List<Entry> copies, Secret password) throws StepEnded {
        return find(copies, password)
                .orElseThrow(() ->
                        StepEnded.blocked(
                                "the token in %s cannot decrypt the K3s bootstrap data; under %s, etcd contains %s"
                                        .formatted(
                                                token,
                                                PREFIX,
                                                copies.stream().map(Entry::key).toList()),
                                "put the token that the datastore was created or restored with into"
                                        + " that file; see docs/etcd-snapshots.md"));
    }

    private static Optional<Entry> find(List<Entry> copies, Secret password) {
        return copies.stream().filter(copy -> copy.key().equals(key(password))).findFirst();
    }

    private Secret password(String path) throws IOException {
        String text = new String(work.system().files().read(path, 4096), StandardCharsets.UTF_8);
        return Secret.ofText(text.substring(text.lastIndexOf(':') + 1).strip());
    }

    /** Where the copy for a token is. */
    static String key(Secret password) {
        return PREFIX + Digests.sha256Hex(password.revealText()).substring(0, 12);
    }

    private byte[] open(Entry copy, Secret password) throws StepEnded {
        try {
            return open(copy.value(), password);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw StepEnded.failed(
                    "cannot decrypt the K3s bootstrap data in the etcd key %s, although the key's name matches the token in %s: %s"
                            .formatted(copy.key(), token, e.getMessage()));
        }
    }

    /** "SALT:BASE64", in which nonce, ciphertext and tag follow each other. */
    static byte[] open(byte[] sealed, Secret password) throws GeneralSecurityException {
        String text = new String(sealed, StandardCharsets.US_ASCII);
        int colon = text.indexOf(':');
        if (colon < 0) {
            throw new IllegalArgumentException("the data does not have the form SALT:BASE64");
        }
        byte[] data = Base64.getDecoder().decode(text.substring(colon + 1));
        if (data.length < NONCE_BYTES) {
            throw new IllegalArgumentException("the data is too short");
        }
        return cipher(
                        Cipher.DECRYPT_MODE,
                        password,
                        text.substring(0, colon),
                        Arrays.copyOf(data, NONCE_BYTES))
                .doFinal(data, NONCE_BYTES, data.length - NONCE_BYTES);
    }

    static byte[] seal(byte[] data, Secret password, SecureRandom random) {
        byte[] salt = new byte[SALT_BYTES];
        random.nextBytes(salt);
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        String salted = HexFormat.of().formatHex(salt);
        try {
            byte[] sealed = cipher(Cipher.ENCRYPT_MODE, password, salted, nonce).doFinal(data);
            byte[] all = Arrays.copyOf(nonce, nonce.length + sealed.length);
            System.arraycopy(sealed, 0, all, nonce.length, sealed.length);
            return (salted + ":" + Base64.getEncoder().encodeToString(all))
                    .getBytes(StandardCharsets.US_ASCII);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot encrypt the K3s bootstrap data", e);
        }
    }

    private static Cipher cipher(int mode, Secret password, String salt, byte[] nonce)
            throws GeneralSecurityException {
        var passphrase =
                new PBEKeySpec(
                        password.revealText().toCharArray(),
                        salt.getBytes(StandardCharsets.US_ASCII),
                        ROUNDS,
                        256);
        byte[] key =
                SecretKeyFactory.getInstance("PBKDF2WithHmacSHA1")
                        .generateSecret(passphrase)
                        .getEncoded();
        var cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(128, nonce));
        return cipher;
    }
}
