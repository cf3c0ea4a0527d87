package io.davit.controller.server.api;

import io.davit.controller.security.access.Answers;
import io.davit.controller.security.audit.AuditChain.Checkpoint;
import io.davit.controller.security.audit.AuditKeeper;
import io.davit.controller.security.audit.AuditRow;
import io.davit.controller.security.audit.AuditTrail;
import io.davit.proto.operator.v1.AuditEntry;
import io.davit.proto.operator.v1.AuditGrpc;
import io.davit.proto.operator.v1.ListAuditRequest;
import io.davit.proto.operator.v1.ListAuditResponse;
import io.davit.proto.operator.v1.VerifyAuditRequest;
import io.davit.proto.operator.v1.VerifyAuditResponse;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Optional;

/** The audit trail, for admins. */
public final class AuditService extends AuditGrpc.AuditImplBase {

    private static final int MOST = ListLimits.AUDIT_ROWS;

    private final AuditTrail trail;
    private final AuditKeeper keeper;

    public AuditService(AuditTrail trail, AuditKeeper keeper) {
        this.trail = trail;
        this.keeper = keeper;
    }

    @Override
    public void list(ListAuditRequest request, StreamObserver<ListAuditResponse> observer) {
        Answers.unary(
                observer,
                () -> {
                    var answer = ListAuditResponse.newBuilder();
                    rows(request).forEach(row -> answer.addRows(message(row)));
                    return answer.build();
                });
    }

    private List<AuditRow> rows(ListAuditRequest request) {
        int limit = request.getLimit() <= 0 ? MOST : Math.min(request.getLimit(), MOST);
        return request.getNewest()
                ? trail.newest(limit).reversed()
                : trail.after(Math.max(0, request.getAfter()), limit);
    }

    @Override
    public void verify(VerifyAuditRequest request, StreamObserver<VerifyAuditResponse> observer) {
        Answers.unary(
                observer,
                () -> {
                    var verdict =
                            keeper.check(
                                    request.getMac().isEmpty()
                                            ? Optional.empty()
                                            : Optional.of(
                                                    new Checkpoint(
                                                            request.getSequence(),
                                                            request.getMac())));
                    return VerifyAuditResponse.newBuilder()
                            .setProblem(verdict.problem().orElse(""))
                            .setFirst(verdict.first())
                            .setLast(verdict.last().sequence())
                            .setMac(verdict.last().mac())
                            .build();
                });
    }

    private static AuditEntry message(AuditRow row) {
        return AuditEntry.newBuilder()
                .setSequence(row.sequence())
                .setAt(Answers.timestamp(row.at()))
                .setActor(row.actor())
                .setAccess(row.access())
                .setAddress(row.address())
                .setMethod(row.method())
                .setTarget(row.target())
                .setArgumentsSha256(row.argumentsSha256())
                .setResult(row.result())
                .setPreviousMac(row.previousMac())
                .setMac(row.mac())
                .build();
    }
}
