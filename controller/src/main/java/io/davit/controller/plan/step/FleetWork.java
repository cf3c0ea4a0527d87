package io.davit.controller.plan.step;

import io.davit.common.Kind;
import java.util.List;

/** The steps of an agent upgrade, which belong to no cluster. */
public sealed interface FleetWork extends Work {

    /** An agent build and the archive that contains it. */
    record Build(String version, String build, String sha256, long sizeBytes) {}

    /**
     * The state of a host's agent before its upgrade.
     *
     * @param healthyProbes the probes that passed, and that must also pass with the new agent
     * @param epoch the controller epoch in which the order was sent, or 0 before that
     */
    record Baseline(String version, String build, List<String> healthyProbes, long epoch) {

        public Baseline {
            healthyProbes = List.copyOf(healthyProbes);
        }
    }

    /**
     * Replaces the agent of one host.
     *
     * @param name CLUSTER/NAME, or the hostname of an unassigned host
     * @param cluster empty for an unassigned host
     * @param position the host's index in the upgrade, from 0
     * @param batch the index of the host's batch, from 0
     */
    @Kind("UpgradeAgent")
    record UpgradeAgent(
            String hostId,
            String name,
            String cluster,
            int position,
            int batch,
            Build target,
            Baseline from)
            implements FleetWork {

        public UpgradeAgent with(Baseline seen) {
            return new UpgradeAgent(hostId, name, cluster, position, batch, target, seen);
        }

        @Override
        public String what() {
            return "upgrade the agent on " + name;
        }
    }

    /** Waits until these clusters run no operation, and are as healthy as before the upgrade. */
    @Kind("AwaitClusters")
    @Traits(Trait.READ_ONLY)
    record AwaitClusters(List<String> clusters) implements FleetWork {

        public AwaitClusters {
            clusters = List.copyOf(clusters);
        }

        @Override
        public String what() {
            return "wait until the clusters are idle and healthy";
        }
    }
}
