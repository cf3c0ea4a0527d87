package io.davit.controller.server.api;

import io.davit.common.Keys;
import io.davit.controller.fleet.trust.AuthorityRotation;
import io.davit.controller.security.access.Answers;
import io.davit.controller.security.access.Peer;
import io.davit.proto.operator.v1.AuthoritiesGrpc;
import io.davit.proto.operator.v1.AuthoritiesRequest;
import io.davit.proto.operator.v1.AuthoritiesStatus;
import io.davit.proto.operator.v1.FinishRotationRequest;
import io.davit.proto.operator.v1.RootAuthority;
import io.grpc.stub.StreamObserver;
import java.security.cert.X509Certificate;

/** Davit's own authorities, for admins. */
public final class AuthoritiesService extends AuthoritiesGrpc.AuthoritiesImplBase {

    private final AuthorityRotation rotation;

    public AuthoritiesService(AuthorityRotation rotation) {
        this.rotation = rotation;
    }

    @Override
    public void status(AuthoritiesRequest request, StreamObserver<AuthoritiesStatus> observer) {
        var actor = Peer.current().actor();
        Answers.unary(observer, () -> message(rotation.progress(actor)));
    }

    @Override
    public void rotate(AuthoritiesRequest request, StreamObserver<AuthoritiesStatus> observer) {
        var actor = Peer.current().actor();
        Answers.unary(observer, () -> message(rotation.rotate(actor)));
    }

    @Override
    public void goBack(AuthoritiesRequest request, StreamObserver<AuthoritiesStatus> observer) {
        var actor = Peer.current().actor();
        Answers.unary(observer, () -> message(rotation.goBack(actor)));
    }

    @Override
    public void finish(FinishRotationRequest request, StreamObserver<AuthoritiesStatus> observer) {
        var actor = Peer.current().actor();
        Answers.unary(observer, () -> message(rotation.finish(actor, request.getCutOff())));
    }

    private static AuthoritiesStatus message(AuthorityRotation.Progress progress) {
        var message =
                AuthoritiesStatus.newBuilder()
                        .setSigning(root(progress.roots().getFirst()))
                        .setFollowed(progress.followed())
                        .addAllWaiting(progress.waiting());
        if (progress.roots().size() > 1) {
            message.setBeside(root(progress.roots().getLast()));
        }
        progress.since().map(Answers::timestamp).ifPresent(message::setSince);
        return message.build();
    }

    private static RootAuthority root(X509Certificate root) {
        return RootAuthority.newBuilder()
                .setPin(Keys.pin(root.getPublicKey()))
                .setNotAfter(Answers.timestamp(root.getNotAfter().toInstant()))
                .build();
    }
}
