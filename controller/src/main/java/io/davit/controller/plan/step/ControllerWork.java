package io.davit.controller.plan.step;

import io.davit.common.HostId;
import io.davit.common.Kind;
import io.davit.controller.model.spec.UpgradeStage;
import io.davit.controller.plan.material.Ref;
import io.davit.controller.plan.material.ServerCredentials;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the controller does itself: it marks what must not happen twice, and watches from outside.
 */
public sealed interface ControllerWork extends Work {

    /**
     * CAs, keys and passwords of a cluster that has none; stored before anything refers to them.
     */
    @Kind("MakeMaterial")
    record MakeMaterial() implements ControllerWork {
        @Override
        public String what() {
            return "certificate authorities and tokens";
        }
    }

    /**
     * Another agent token; stored before anything refers to it. Nothing where this version is
     * there.
     *
     * @param version that there is then
     * @param excludedHosts hosts that are not to know it, by HostId with their names
     */
    @Kind("RotateAgentToken")
    record RotateAgentToken(int version, Map<HostId, String> excludedHosts)
            implements ControllerWork {

        public RotateAgentToken {
            excludedHosts = Collections.unmodifiableSortedMap(new TreeMap<>(excludedHosts));
        }

        @Override
        public String what() {
            return "agent token, version " + version;
        }
    }

    /**
     * The next {@link ServerCredentials}; stored before anything refers to them.
     *
     * @param version that there is then
     * @param excludedHosts hosts that are not to know them, by HostId with their names
     */
    @Kind("RotateServerCredentials")
    record RotateServerCredentials(int version, Map<HostId, String> excludedHosts)
            implements ControllerWork {

        public RotateServerCredentials {
            excludedHosts = Collections.unmodifiableSortedMap(new TreeMap<>(excludedHosts));
        }

        @Override
        public String what() {
            return "server credentials, version " + version;
        }
    }

    /** From now on hosts get this version of {@link ServerCredentials}. */
    @Kind("MarkServerCredentialsGiven")
    record MarkServerCredentialsGiven(int version) implements ControllerWork {
        @Override
        public String what() {
            return "hosts receive server credentials version " + version;
        }
    }

    /** All have this version of {@link ServerCredentials}, and nothing accepts another. */
    @Kind("MarkServerCredentialsAlone")
    record MarkServerCredentialsAlone(int version) implements ControllerWork {
        @Override
        public String what() {
            return "only server credentials version " + version + " is accepted";
        }
    }

    /**
     * etcd none → bootstrapping. Only these members may be started, with this token.
     *
     * @param incarnation 8 characters of [a-z0-9], part of every data directory's name
     */
    @Kind("MarkEtcdBootstrapping")
    record MarkEtcdBootstrapping(String incarnation, String token, List<EtcdState.Member> members)
            implements ControllerWork {

        public MarkEtcdBootstrapping {
            members = List.copyOf(members);
        }

        @Override
        public String what() {
            return "etcd cluster " + incarnation + " of size " + members.size();
        }
    }

    /** etcd bootstrapping → bootstrapped, after every member has answered a linearizable read. */
    @Kind("MarkEtcdBootstrapped")
    record MarkEtcdBootstrapped(String incarnation) implements ControllerWork {
        @Override
        public String what() {
            return "etcd cluster " + incarnation;
        }
    }

    /**
     * Another etcd, which has the data of a snapshot already, takes the place of the one before;
     * nobody starts with the data of before from then on.
     */
    @Kind("MarkEtcdRestored")
    record MarkEtcdRestored(EtcdState.Bootstrapped etcd, Intent.Restore snapshot)
            implements ControllerWork {
        @Override
        public String what() {
            return "etcd cluster %s, restored from snapshot %s"
                    .formatted(etcd.incarnation(), snapshot.name());
        }
    }

    /** Somebody is about to join or leave etcd, and nobody else may until that has ended. */
    @Kind("MarkEtcdChanging")
    record MarkEtcdChanging(EtcdState.Change change) implements ControllerWork {
        @Override
        public String what() {
            return change.what() + " etcd";
        }
    }

    /** It has come about. */
    @Kind("MarkEtcdChanged")
    record MarkEtcdChanged(EtcdState.Change change) implements ControllerWork {
        @Override
        public String what() {
            return change.what() + " etcd: done";
        }
    }

    /** Records the new address of an etcd member, after etcd has its new peer URL. */
    @Kind("MarkEtcdMoved")
    record MarkEtcdMoved(EtcdState.Member member) implements ControllerWork {
        @Override
        public String what() {
            return "etcd member " + member.host() + " at " + member.address();
        }
    }

    /** First server none → starting: no other server may start before it has started. */
    @Kind("MarkFirstServerStarting")
    record MarkFirstServerStarting(String host, HostId hostId) implements ControllerWork {
        @Override
        public String what() {
            return "first server " + host;
        }
    }

    /** First server starting → started. */
    @Kind("MarkFirstServerStarted")
    record MarkFirstServerStarted(String host, HostId hostId) implements ControllerWork {
        @Override
        public String what() {
            return "first server " + host;
        }
    }

    /** A host's role has come up once. */
    @Kind("MarkJoined")
    record MarkJoined(String host, HostId hostId, String role) implements ControllerWork {
        @Override
        public String what() {
            return role + " " + host;
        }
    }

    /** A host that stays has nothing of this role any more, and no Node object of it. */
    @Kind("MarkLeft")
    record MarkLeft(String host, HostId hostId, String role) implements ControllerWork {
        @Override
        public String what() {
            return host + " no longer has the role " + role;
        }
    }

    /**
     * Asks a probe again and again, until it succeeds on one of these hosts.
     *
     * @param via hosts that can tell, in this order
     * @param role whose profile has the probe
     */
    @Kind("AwaitProbe")
    @Traits(Trait.READ_ONLY)
    record AwaitProbe(List<HostId> via, String role, ProbeCall probe, Duration deadline)
            implements ControllerWork {

        public AwaitProbe {
            via = List.copyOf(via);
        }

        @Override
        public String what() {
            return probe.toString();
        }
    }

    /**
     * Waits until exactly one load balancer has the virtual IP: two that do not hear each other
     * both take it.
     */
    @Kind("AwaitVirtualIp")
    @Traits(Trait.READ_ONLY)
    record AwaitVirtualIp(String address, Duration deadline) implements ControllerWork {
        @Override
        public String what() {
            return "virtual IP " + address + " on one load balancer";
        }
    }

    /**
     * Asks the guard whether a server may restart, before anything is done for its restart: a
     * refusal must not leave it half taken out.
     *
     * @param allowDowntime a person has accepted that nothing serves meanwhile
     */
    @Kind("MayRestart")
    @Traits(Trait.READ_ONLY)
    record MayRestart(HostId host, boolean allowDowntime) implements ControllerWork {
        @Override
        public String what() {
            return "restart safety check";
        }
    }

    /**
     * Asks the guard whether a server or member may get a newer version: all others of its role
     * serve. One that does not may have failed of that version.
     *
     * @param role "etcd", "control-plane"
     */
    @Kind("MayUpgrade")
    @Traits(Trait.READ_ONLY)
    record MayUpgrade(HostId host, String role) implements ControllerWork {
        @Override
        public String what() {
            return "upgrade safety check";
        }
    }

    /**
     * Waits until no Deployment, DaemonSet or Job of kube-system lacks Pods.
     *
     * @param via servers that can tell
     * @param lackingBefore names of those that are not waited for
     */
    @Kind("AwaitSystemWorkloads")
    @Traits(Trait.READ_ONLY)
    record AwaitSystemWorkloads(List<HostId> via, List<String> lackingBefore, Duration deadline)
            implements ControllerWork {
        public AwaitSystemWorkloads {
            via = List.copyOf(via);
            lackingBefore = List.copyOf(lackingBefore);
        }

        @Override
        public String what() {
            return "the kube-system Pods";
        }
    }

    /**
     * Asks the guard whether a host may boot anew, before anything is done for it: each of its
     * roles must be served by others.
     *
     * @param allowDowntime a person has accepted that what stands alone is away meanwhile
     */
    @Kind("MayReboot")
    @Traits(Trait.READ_ONLY)
    record MayReboot(HostId host, boolean allowDowntime) implements ControllerWork {
        @Override
        public String what() {
            return "reboot safety check";
        }
    }

    /**
     * Looks at the clock: what depends on it begins only inside the spec's maintenance window.
     * Outside, all else goes on to its end, and then the operation pauses until the window opens.
     */
    @Kind("InWindow")
    @Traits(Trait.READ_ONLY)
    record InWindow() implements ControllerWork {
        @Override
        public String what() {
            return "the maintenance window";
        }
    }

    /** Pauses the operation, as a person would. */
    @Kind("Pause")
    @Traits(Trait.READ_ONLY)
    record Pause(UpgradeStage after) implements ControllerWork {

        /** Whose wish it is. */
        public static final String BY = "upgrade.pauseAfter in the spec";

        @Override
        public String what() {
            return "pause after " + after.inWords() + " until you resume the operation";
        }
    }

    /**
     * Waits until a host is back in another boot.
     *
     * @param bootId of the one that it ends
     */
    @Kind("AwaitBoot")
    @Traits(Trait.READ_ONLY)
    record AwaitBoot(HostId host, String bootId, Duration deadline) implements ControllerWork {
        @Override
        public String what() {
            return "the host's next boot";
        }
    }

    /**
     * Asks the guard whether a server may leave for good: one of those that stay must be ready.
     *
     * @param host that leaves
     */
    @Kind("MayLeave")
    @Traits(Trait.READ_ONLY)
    record MayLeave(String host, HostId hostId) implements ControllerWork {
        @Override
        public String what() {
            return "removal safety check";
        }
    }

    /**
     * The host is not this cluster's any more.
     *
     * @param hostId the one that it was
     */
    @Kind("EndBinding")
    record EndBinding(String host, Ref.Known hostId, Parting parting) implements ControllerWork {
        @Override
        public String what() {
            return switch (parting) {
                case FREE -> "unassigned " + host;
                case RETIRED -> "retired " + host;
                case RETIRED_TO_WIPE ->
                        "retired %s; if it reconnects, Davit removes its worker role and K3s data but keeps its volumes"
                                .formatted(host);
            };
        }
    }

    /** How a host leaves its cluster. */
    enum Parting {
        /** Nothing of the cluster is on it. */
        FREE,
        /** It could not be reached: it is never bound again. */
        RETIRED,
        /**
         * The same, and a person has approved that what it ran as a worker ends and its data go.
         */
        RETIRED_TO_WIPE
    }

    /** The cluster is known no more; with {@link AgentWork.Disposal#DESTROY} its secrets go too. */
    @Kind("EndCluster")
    record EndCluster(String name, AgentWork.Disposal secrets) implements ControllerWork {
        @Override
        public String what() {
            return name + (secrets == AgentWork.Disposal.DESTROY ? " and its secrets" : "");
        }
    }

    /**
     * Waits until these steps of the plan have ended, well or not.
     *
     * @param after ids of steps that come before this one in the plan
     */
    @Kind("AwaitTurn")
    @Traits({Trait.READ_ONLY, Trait.RESTORES_SERVICE})
    record AwaitTurn(List<String> after) implements ControllerWork {

        public AwaitTurn {
            after = List.copyOf(after);
        }

        @Override
        public String what() {
            return "completion of " + after.size() + " earlier steps";
        }
    }
}
