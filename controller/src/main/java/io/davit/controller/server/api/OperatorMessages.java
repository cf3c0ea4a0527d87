package io.davit.controller.server.api;

import io.davit.controller.security.access.Answers;
import io.davit.controller.security.access.Operators;
import io.davit.controller.security.access.Peer;
import io.davit.proto.operator.v1.KnownOperator;
import io.davit.proto.operator.v1.ListOperatorsResponse;
import io.davit.proto.operator.v1.RemoveOperatorRequest;
import io.davit.proto.operator.v1.RemoveOperatorResponse;

/** What admins and root on the controller's host are answered about operators. */
final class OperatorMessages {

    private OperatorMessages() {}

    static ListOperatorsResponse list(Operators operators) {
        var answer = ListOperatorsResponse.newBuilder();
        operators.list().forEach(known -> answer.addOperators(message(known)));
        return answer.build();
    }

    /** Removes one as the peer of the current call. */
    static RemoveOperatorResponse remove(Operators operators, RemoveOperatorRequest request) {
        return RemoveOperatorResponse.newBuilder()
                .setOperator(message(operators.remove(request.getName(), Peer.current().actor())))
                .build();
    }

    private static KnownOperator message(Operators.Known known) {
        var record = known.record();
        var message =
                KnownOperator.newBuilder()
                        .setName(record.name())
                        .setAccess(record.access().text())
                        .addAllClusters(record.clusters())
                        .setMadeBy(record.createdBy())
                        .setMadeAt(Answers.timestamp(record.createdAt()))
                        .setRemoved(record.removed());
        known.notAfter().map(Answers::timestamp).ifPresent(message::setNotAfter);
        known.lastCall().map(Answers::timestamp).ifPresent(message::setLastCall);
        return message.build();
    }
}
