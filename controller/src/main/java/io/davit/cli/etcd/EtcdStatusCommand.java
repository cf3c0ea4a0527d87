package io.davit.cli.etcd;

import io.davit.cli.client.Connection;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputCommand;
import io.davit.common.EtcdSpace;
import io.davit.proto.operator.v1.EtcdClusterStatus;
import io.davit.proto.operator.v1.EtcdMemberStatus;
import io.davit.proto.operator.v1.EtcdStatusRequest;
import io.davit.proto.operator.v1.EtcdStatusResponse;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows the etcd members of clusters. */
@Command(
        name = "status",
        description = {
            "Show the etcd members with their database sizes, and the active alarms.",
            "SIZE is the size of the database file, which counts towards the quota."
                    + " Defragmentation reduces it to IN USE."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  davit etcd status", "  davit etcd status prod -o json"})
final class EtcdStatusCommand extends OutputCommand {

    private static final List<String> HEADINGS =
            List.of(
                    "CLUSTER", "HOST", "MEMBER", "ROLE", "STATE", "VERSION", "SIZE", "IN USE",
                    "QUOTA");

    @Parameters(arity = "0..1", paramLabel = "CLUSTER", description = "Show only this cluster.")
    private String cluster = "";

    @Override
    protected int run(Output out) {
        try (Connection controller = Connection.usual()) {
            show(controller, cluster, out);
        }
        return ExitCode.OK;
    }

    static void show(Connection controller, String cluster, Output out) {
        var request = EtcdStatusRequest.newBuilder().setCluster(cluster).build();
        EtcdStatusResponse answer = controller.ask(c -> c.etcd().status(request));
        out.show(answer, () -> print(answer, out));
    }

    static void print(EtcdStatusResponse answer, Output out) {
        var rows =
                answer.getClustersList().stream()
                        .flatMap(it -> it.getMembersList().stream().map(member -> row(it, member)))
                        .toList();
        if (rows.isEmpty()) {
            out.line("no etcd members; create a cluster with davit apply -f FILE");
            return;
        }
        out.table(HEADINGS, rows);
        out.line("");
        answer.getClustersList().forEach(it -> printProblems(it, out));
    }

    private static List<String> row(EtcdClusterStatus cluster, EtcdMemberStatus member) {
        return List.of(
                cluster.getCluster(),
                member.getHost(),
                member.getMemberId().isEmpty() ? "-" : member.getMemberId(),
                role(member),
                member.getState(),
                member.getVersion().isEmpty() ? "-" : member.getVersion(),
                size(member.getSizeBytes()),
                size(member.getSizeInUseBytes()),
                size(member.getQuotaBytes()));
    }

    private static String role(EtcdMemberStatus member) {
        if (member.getLeader()) {
            return "leader";
        }
        if (member.getLearner()) {
            return "learner";
        }
        return member.getSizeBytes() == 0 ? "-" : "follower";
    }

    private static String size(long bytes) {
        return bytes == 0 ? "-" : EtcdSpace.text(bytes);
    }

    private static boolean isNearlyFull(EtcdMemberStatus member) {
        return member.getQuotaBytes() > 0
                && member.getSizeInUseBytes() > member.getQuotaBytes() * 0.8;
    }

    private static void printProblems(EtcdClusterStatus cluster, Output out) {
        String name = cluster.getCluster();
        for (EtcdMemberStatus member : cluster.getMembersList()) {
            if (!member.getError().isEmpty()) {
                out.line("%s/%s: %s".formatted(name, member.getHost(), member.getError()));
            }
        }
        for (String alarm : cluster.getAlarmsList()) {
            out.line(
                    alarm.equals(EtcdSpace.NOSPACE)
                            ? "%1$s: alarm NOSPACE: etcd rejects writes; run `davit etcd defrag %1$s`"
                                    .formatted(name)
                            : "%1$s: alarm %2$s; run `davit why %1$s`".formatted(name, alarm));
        }
        if (cluster.getMembersList().stream().anyMatch(EtcdStatusCommand::isNearlyFull)) {
            out.line(
                    name
                            + ": more than 80% of the quota is in use; if defragmentation does not"
                            + " help, raise etcd.quota-backend-bytes");
        }
        if (cluster.getAlarmsCount() == 0) {
            boolean known =
                    cluster.getMembersList().stream().anyMatch(it -> !it.getMemberId().isEmpty());
            out.line(name + (known ? ": no alarms" : ": alarms unknown"));
        }
    }
}
