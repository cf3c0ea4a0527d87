package io.davit.controller.server.api;

import io.davit.common.Names;
import io.davit.common.Secret;
import io.davit.common.SizeLimit;
import io.davit.controller.cluster.accepted.AcceptedClusters;
import io.davit.controller.cluster.credentials.UserSecrets;
import io.davit.controller.cluster.credentials.UserSecrets.Entry;
import io.davit.controller.security.access.Answers;
import io.davit.controller.security.access.Peer;
import io.davit.controller.security.audit.Change;
import io.davit.controller.security.audit.Changes;
import io.davit.proto.operator.v1.ListSecretsRequest;
import io.davit.proto.operator.v1.ListSecretsResponse;
import io.davit.proto.operator.v1.RemoveSecretRequest;
import io.davit.proto.operator.v1.SecretsGrpc;
import io.davit.proto.operator.v1.SetSecretRequest;
import io.davit.proto.operator.v1.SetSecretResponse;
import io.davit.proto.operator.v1.StoredSecret;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Clock;

/** Stores, lists and removes the secrets that specs refer to. */
public final class SecretsService extends SecretsGrpc.SecretsImplBase {

    public static final SizeLimit VALUE_LIMIT = SizeLimit.kibibytes(64);

    private final UserSecrets secrets;
    private final AcceptedClusters clusters;
    private final Changes changes;
    private final Clock clock;

    public SecretsService(
            UserSecrets secrets, AcceptedClusters clusters, Changes changes, Clock clock) {
        this.secrets = secrets;
        this.clusters = clusters;
        this.changes = changes;
        this.clock = clock;
    }

    @Override
    public void set(SetSecretRequest request, StreamObserver<SetSecretResponse> observer) {
        Answers.unary(
                observer,
                () -> {
                    var change = change("Set", request.getCluster(), request.getName());
                    var value = Secret.ofText(request.getValue());
                    if (value.length() == 0 || value.length() > VALUE_LIMIT.bytes()) {
                        throw Answers.refusal(
                                Status.INVALID_ARGUMENT,
                                "cannot store the secret: its value has %d bytes; expected 1 byte to %s"
                                        .formatted(value.length(), VALUE_LIMIT));
                    }
                    var entry =
                            new Entry(
                                    request.getCluster(),
                                    request.getName(),
                                    clock.instant(),
                                    change.actor().name());
                    boolean changed = changes.make(change, it -> secrets.set(it, entry, value));
                    var stored = secrets.find(entry.cluster(), entry.name()).orElse(entry);
                    return SetSecretResponse.newBuilder()
                            .setSecret(message(stored))
                            .setChanged(changed)
                            .build();
                });
    }

    @Override
    public void list(ListSecretsRequest request, StreamObserver<ListSecretsResponse> observer) {
        Answers.unary(
                observer,
                () -> {
                    var answer = ListSecretsResponse.newBuilder();
                    secrets.all().stream()
                            .filter(it -> Peer.current().sees(it.cluster()))
                            .filter(it ->
                                    request.getCluster().isEmpty()
                                            || it.cluster().equals(request.getCluster()))
                            .forEach(it -> answer.addSecrets(message(it)));
                    return answer.build();
                });
    }

    @Override
    public void remove(RemoveSecretRequest request, StreamObserver<StoredSecret> observer) {
        Answers.unary(
                observer,
                () -> {
                    var change = change("Remove", request.getCluster(), request.getName());
                    var entry =
                            secrets.find(request.getCluster(), request.getName())
                                    .orElseThrow(() ->
                                            Answers.refusal(
                                                    Status.NOT_FOUND,
                                                    "cluster %s has no secret %s"
                                                            .formatted(
                                                                    request.getCluster(),
                                                                    request.getName()),
                                                    "run `davit secret list` to list the secrets"));
                    return changes.make(
                            change,
                            transaction -> {
                                if (isInUse(entry)) {
                                    throw Answers.refusal(
                                            Status.FAILED_PRECONDITION,
                                            "cannot remove secret %s: the spec of cluster %s refers to it"
                                                    .formatted(entry.name(), entry.cluster()),
                                            "remove the reference from the spec and apply first");
                                }
                                secrets.remove(transaction, entry);
                                return message(entry);
                            });
                });
    }

    /** Checks the names and the caller's rights, and returns the audit record. */
    private static Change change(String method, String cluster, String name) {
        if (!Names.isLabel(cluster) || !Names.isLabel(name)) {
            // The text is not repeated, because it may be the value in the wrong place.
            throw Answers.refusal(
                    Status.INVALID_ARGUMENT,
                    "the name of the %s is not valid"
                            .formatted(Names.isLabel(cluster) ? "secret" : "cluster"),
                    "use up to 63 lower-case letters, digits and hyphens");
        }
        Peer.current().requireCluster(cluster);
        return new Change(
                Peer.current().actor(),
                "davit.operator.v1.Secrets/" + method,
                "secret/" + cluster + "/" + name,
                "");
    }

    private boolean isInUse(Entry entry) {
        return clusters.find(entry.cluster())
                .filter(it -> it.spec().cluster().secretNames().contains(entry.name()))
                .isPresent();
    }

    private StoredSecret message(Entry entry) {
        return StoredSecret.newBuilder()
                .setCluster(entry.cluster())
                .setName(entry.name())
                .setUpdatedAt(Answers.timestamp(entry.updatedAt()))
                .setUpdatedBy(entry.updatedBy())
                .setInUse(isInUse(entry))
                .build();
    }
}
