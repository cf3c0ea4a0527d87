package io.davit.controller.security.pki;

import io.davit.common.Pem;
import io.davit.common.Secret;
import io.davit.controller.state.store.Reads;
import io.davit.controller.state.store.SealedSecrets;
import io.davit.controller.state.store.StoreException;
import io.davit.controller.state.store.Table;
import io.davit.controller.state.store.Transaction;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.Optional;

/** Authorities in the store: the certificate in the open, the key sealed. */
final class Authorities {

    private static final Table<Stored> TABLE = new Table<>("authority", Stored.class);
    private static final String KEYS = "authority-key/";

    private final SealedSecrets secrets;
    private final SecureRandom random;

    Authorities(SealedSecrets secrets, SecureRandom random) {
        this.secrets = secrets;
        this.random = random;
    }

    record Stored(String certificatePem) {}

    /** Adds an authority under an id such as {@code controller/root}. */
    void add(Transaction transaction, String id, Authority authority) {
        transaction.add(TABLE, id, new Stored(Pem.ofCertificate(authority.certificate())));
        secrets.add(transaction, KEYS + id, Pem.ofPrivateKey(authority.key()));
    }

    /** Adds a certificate whose key stands elsewhere. */
    void addCertificate(Transaction transaction, String id, X509Certificate certificate) {
        transaction.add(TABLE, id, new Stored(Pem.ofCertificate(certificate)));
    }

    void removeCertificate(Transaction transaction, String id) {
        transaction.remove(TABLE, id);
    }

    /** Removes what stands below a folder of ids. */
    void removeBelow(Transaction transaction, String folder) {
        transaction.below(TABLE, folder).forEach(row -> transaction.remove(TABLE, row.id()));
        secrets.removeBelow(transaction, KEYS + folder);
    }

    Optional<String> certificatePem(Reads reads, String id) {
        return reads.find(TABLE, id).map(Stored::certificatePem);
    }

    Secret keyPem(Reads reads, String id) {
        return secrets.require(reads, KEYS + id);
    }

    X509Certificate loadCertificate(Reads reads, String id) {
        String pem =
                certificatePem(reads, id)
                        .orElseThrow(() ->
                                new StoreException("cannot find CA %s in the state".formatted(id)));
        return Pem.certificates(pem).getFirst();
    }

    Authority load(Reads reads, String id) {
        return new Authority(
                loadCertificate(reads, id), Pem.ecPrivateKey(keyPem(reads, id)), random);
    }
}
