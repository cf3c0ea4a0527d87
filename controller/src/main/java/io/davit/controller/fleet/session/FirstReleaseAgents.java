package io.davit.controller.fleet.session;

import com.google.protobuf.ByteString;
import io.davit.proto.agent.v1.Backend;
import io.davit.proto.agent.v1.CannotTell;
import io.davit.proto.agent.v1.EtcdMember;
import io.davit.proto.agent.v1.EtcdNumbers;
import io.davit.proto.agent.v1.Failed;
import io.davit.proto.agent.v1.LogLines;
import io.davit.proto.agent.v1.Node;
import io.davit.proto.agent.v1.NodeCondition;
import io.davit.proto.agent.v1.NodeConditions;
import io.davit.proto.agent.v1.Obstacle;
import io.davit.proto.agent.v1.ObstacleKind;
import io.davit.proto.agent.v1.ProbeDetails;
import io.davit.proto.agent.v1.VirtualIp;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Understands agents of release 6719f907, which sent text where later agents send typed fields.
 * Each method also accepts the message of a later agent.
 */
final class FirstReleaseAgents {

    /** Matches that agent's reasons for not accepting a step. */
    private static final Pattern REFUSAL =
            Pattern.compile(
                    "role \\S+ has no such |does not know its kind|has no parameter"
                            + "|^cannot write \\S+: line \\d+");

    private static final Pattern CONDITION = Pattern.compile("(\\S+) ?([^:]*): (.*)");

    private static final Map<String, ObstacleKind> OBSTACLES =
            Map.of(
                    "not ours", ObstacleKind.OBSTACLE_KIND_NOT_OURS,
                    "port in use", ObstacleKind.OBSTACLE_KIND_PORT_IN_USE,
                    "unsupported", ObstacleKind.OBSTACLE_KIND_UNSUPPORTED_SYSTEM,
                    "no package source", ObstacleKind.OBSTACLE_KIND_NO_PACKAGE_SOURCE);

    private FirstReleaseAgents() {}

    static boolean isRefused(CannotTell answer) {
        return answer.getRefused() || REFUSAL.matcher(answer.getWhy()).find();
    }

    static boolean isStale(Failed outcome) {
        return outcome.getStale() || outcome.getWhy().startsWith("stale, plan again");
    }

    /** The kind was a string under the same field number, so it arrives as an unknown field. */
    static ObstacleKind kind(Obstacle obstacle) {
        return obstacle
                .getUnknownFields()
                .getField(Obstacle.KIND_FIELD_NUMBER)
                .getLengthDelimitedList()
                .stream()
                .map(ByteString::toStringUtf8)
                .map(text -> OBSTACLES.getOrDefault(text, ObstacleKind.OBSTACLE_KIND_UNSPECIFIED))
                .findFirst()
                .orElse(obstacle.getKind());
    }

    /** Returns the typed details, converted from the map if the agent sent one. */
    static ProbeDetails details(String probe, ProbeDetails typed, Map<String, String> map) {
        if (map.isEmpty()) {
            return typed;
        }
        var details = ProbeDetails.newBuilder();
        var values = new Values(map);
        switch (probe) {
            case "numbers" -> details.setEtcdNumbers(numbers(values));
            case "member" -> details.setEtcdMember(member(values));
            case "backends" -> details.setBackend(backend(map));
            case "virtual-ip" ->
                    details.setVirtualIp(
                            VirtualIp.newBuilder()
                                    .setAddress(values.text("address"))
                                    .setHeld(values.flag("held")));
            case "own-node", "node-ready", "node-registered" -> details.setNode(node(values));
            case "nodes" -> details.setNodeConditions(conditions(map));
            case "log" ->
                    details.setLogLines(
                            LogLines.newBuilder().addAllLines(new TreeMap<>(map).values()));
            default -> {}
        }
        return details.build();
    }

    private record Values(Map<String, String> map) {

        String text(String name) {
            return map.getOrDefault(name, "");
        }

        boolean flag(String name) {
            return text(name).equals("true");
        }

        long number(String name) {
            return text(name).matches("[0-9]{1,18}") ? Long.parseLong(text(name)) : 0;
        }
    }

    private static EtcdNumbers numbers(Values values) {
        return EtcdNumbers.newBuilder()
                .setHasLeader(values.flag("has-leader"))
                .setIsLeader(values.flag("leader"))
                .setIsLearner(values.flag("learner"))
                .setDbSizeBytes(values.number("db-bytes"))
                .setDbSizeInUseBytes(values.number("db-in-use-bytes"))
                .setDbSizeQuotaBytes(values.number("db-quota-bytes"))
                .build();
    }

    /** The member list is {@code ID=NAME=PEER-URL=LEARNER;...}. */
    private static EtcdMember member(Values values) {
        var member =
                EtcdMember.newBuilder()
                        .setMemberId(values.text("member-id"))
                        .setLeaderId(values.text("leader-id"))
                        .setIsLearner(values.flag("learner"))
                        .setRaftIndex(values.number("raft-index"))
                        .setDbSizeBytes(values.number("db-size"))
                        .setServedRead(values.flag("served-read"));
        for (String entry : values.text("members").split(";", -1)) {
            String[] fields = entry.split("=", -1);
            if (fields.length == 4) {
                member.addMembersBuilder()
                        .setId(fields[0])
                        .setName(fields[1])
                        .setIsLearner(fields[3].equals("true"));
            }
        }
        return member.build();
    }

    /** A server is its status and its last check, such as {@code UP 1/2 L4CON}. */
    private static Backend backend(Map<String, String> servers) {
        var backend = Backend.newBuilder();
        new TreeMap<>(servers)
                .forEach((name, text) -> {
                    String[] parts = text.split(" (?![0-9]+/)", 2);
                    backend.addServersBuilder()
                            .setName(name)
                            .setUp(parts[0].startsWith("UP"))
                            .setStatus(parts[0])
                            .setCheck(parts.length == 2 ? parts[1] : "");
                });
        return backend.build();
    }

    private static Node node(Values values) {
        return Node.newBuilder()
                .setUid(values.text("uid"))
                .setKubeletVersion(values.text("kubelet-version"))
                .setReady(
                        NodeCondition.newBuilder()
                                .setStatus(values.text("ready"))
                                .setReason(values.text("reason"))
                                .setMessage(values.text("message")))
                .build();
    }

    /** A condition is {@code Ready} or {@code STATUS REASON: MESSAGE}. */
    private static NodeConditions conditions(Map<String, String> nodes) {
        var conditions = NodeConditions.newBuilder();
        nodes.forEach((name, text) -> {
            var condition =
                    NodeCondition.newBuilder().setStatus(text.equals("Ready") ? "True" : "Unknown");
            var parts = CONDITION.matcher(text);
            if (parts.matches()) {
                condition
                        .setStatus(parts.group(1))
                        .setReason(parts.group(2))
                        .setMessage(parts.group(3));
            }
            conditions.putReady(name, condition.build());
        });
        return conditions.build();
    }
}
