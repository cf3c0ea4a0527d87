package io.davit.controller.server.api;

import com.google.protobuf.ByteString;
import io.davit.common.Csr;
import io.davit.common.Names;
import io.davit.controller.security.access.AccessLevel;
import io.davit.controller.security.access.Answers;
import io.davit.controller.security.access.Operators;
import io.davit.controller.security.access.Peer;
import io.davit.controller.security.pki.ControllerPki;
import io.davit.controller.security.pki.IssuedCertificate;
import io.davit.proto.operator.v1.AddOperatorRequest;
import io.davit.proto.operator.v1.ListOperatorsRequest;
import io.davit.proto.operator.v1.ListOperatorsResponse;
import io.davit.proto.operator.v1.OperatorCertificate;
import io.davit.proto.operator.v1.OperatorsGrpc;
import io.davit.proto.operator.v1.RemoveOperatorRequest;
import io.davit.proto.operator.v1.RemoveOperatorResponse;
import io.davit.proto.operator.v1.RenewOperatorRequest;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.security.PublicKey;

/** Operators, for admins. */
public final class OperatorsService extends OperatorsGrpc.OperatorsImplBase {

    private final Operators operators;
    private final ControllerPki pki;

    public OperatorsService(Operators operators, ControllerPki pki) {
        this.operators = operators;
        this.pki = pki;
    }

    @Override
    public void list(ListOperatorsRequest request, StreamObserver<ListOperatorsResponse> observer) {
        Answers.unary(observer, () -> OperatorMessages.list(operators));
    }

    @Override
    public void add(AddOperatorRequest request, StreamObserver<OperatorCertificate> observer) {
        Answers.unary(
                observer,
                () -> {
                    var level =
                            AccessLevel.of(request.getAccess())
                                    .orElseThrow(() ->
                                            Answers.refusal(
                                                    Status.INVALID_ARGUMENT,
                                                    "cannot create the operator (Davit user): invalid access level \"%s\"; expected viewer, maintainer or admin"
                                                            .formatted(
                                                                    Names.printable(
                                                                            request.getAccess()))));
                    return certificate(
                            operators.add(
                                    request.getName(),
                                    level,
                                    request.getClustersList(),
                                    key(request.getCsr()),
                                    Peer.current().actor()));
                });
    }

    @Override
    public void renew(RenewOperatorRequest request, StreamObserver<OperatorCertificate> observer) {
        Answers.unary(
                observer,
                () -> {
                    Peer peer = Peer.current();
                    return certificate(
                            operators.renew(
                                    peer.operator().orElseThrow(),
                                    peer.serial(),
                                    key(request.getCsr()),
                                    peer.actor()));
                });
    }

    private static PublicKey key(ByteString csr) {
        return Answers.valid(() -> Csr.verifiedKey(csr.toByteArray()));
    }

    private OperatorCertificate certificate(IssuedCertificate issued) {
        return OperatorCertificate.newBuilder()
                .setCertificateChainPem(issued.pem())
                .setCaBundlePem(pki.caBundlePem())
                .build();
    }

    @Override
    public void remove(
            RemoveOperatorRequest request, StreamObserver<RemoveOperatorResponse> observer) {
        Answers.unary(observer, () -> OperatorMessages.remove(operators, request));
    }
}
