package io.davit.controller.server.api;

import io.davit.controller.plan.step.AgentWork.RunAction;
import io.davit.controller.plan.step.ProbeCall;
import java.util.List;
import java.util.stream.Collectors;

/** Names the actions and probes of the agent's profiles for people. */
final class CallTitles {

    private CallTitles() {}

    /**
     * @param host the host that the action affects, which need not be the host that runs it
     */
    static String action(RunAction call, String host) {
        String name = call.args().getOrDefault("name", host);
        String server = call.args().getOrDefault("server", "");
        if (call.type().isEmpty()) {
            return "run action " + call.action();
        }
        return switch (call.type().get()) {
            case NODE_CORDON -> "cordon node " + name;
            case NODE_UNCORDON -> "uncordon node " + name;
            case NODE_DRAIN, NODE_EVICT -> "drain node " + name;
            case NODE_DELETE -> "delete node " + name;
            case NODE_LABEL -> "set the labels and taints of node " + name;
            case NODE_FORGET_PASSWORD -> "delete the node password Secret of " + name;
            case ADMIT_NEXT_TOKEN -> "make K3s accept the new server token";
            case REFUSE_EARLIER_TOKENS -> "revoke the old server tokens";
            case TAKE_RESTORED_DATASTORE -> "prepare K3s for the restored etcd data";
            case RUN_JOB ->
                    "run a Job from CronJob %s/%s".formatted(call.args().get("namespace"), name);
            case SET_ASIDE -> "stop the service and move its data to " + name;
            case MEMBER_ADD -> "add " + host + " to etcd as a learner";
            case MEMBER_UPDATE -> "update the etcd peer URL of " + host;
            case MEMBER_PROMOTE -> "promote " + host + " to a voting etcd member";
            case MEMBER_REMOVE -> "remove etcd member " + host;
            case DOWNGRADE_ENABLE -> "enable the etcd downgrade to " + call.args().get("to");
            case DOWNGRADE_CANCEL -> "cancel the etcd downgrade";
            case COMPACT_HISTORY -> "compact the etcd history";
            case DEFRAGMENT_MEMBER -> "defragment etcd member " + host;
            case DISARM_NOSPACE -> "clear the etcd alarm NOSPACE";
            case LB_DRAIN -> "drain server " + server + " in HAProxy";
            case LB_READY -> "enable server " + server + " in HAProxy";
        };
    }

    static String waitFor(List<ProbeCall> probes) {
        return probes.stream()
                .map(CallTitles::awaited)
                .distinct()
                .collect(Collectors.joining(" and ", "wait for ", ""));
    }

    private static String awaited(ProbeCall call) {
        var args = call.args();
        String node = "node " + args.get("name");
        return switch (call.probe()) {
            case "reaches" -> "network connectivity to the other hosts";
            case "health" -> "etcd to be healthy";
            case "storage" -> "etcd to serve reads";
            case "bootstrap-key" -> "K3s to store its bootstrap data in etcd";
            case "ping" -> "K3s to respond";
            case "readyz" -> "the API server";
            case "kubelet" -> "the kubelet";
            case "endpoint" ->
                    "the API endpoint %s:%s".formatted(args.get("address"), args.get("port"));
            case "node-ready" -> node + " to be Ready";
            case "node-registered" -> node + " to register";
            case "node-booted" -> node + " to report the reboot";
            case "node-version" -> node + " to report " + args.get("version");
            case "workload" ->
                    "%s %s/%s".formatted(args.get("kind"), args.get("namespace"), args.get("name"));
            case "haproxy-serving" -> "HAProxy";
            case "keepalived-serving" -> "keepalived";
            case "lb-backend-up" -> "server " + args.get("server") + " to be up in HAProxy";
            default -> "probe " + call.probe();
        };
    }
}
