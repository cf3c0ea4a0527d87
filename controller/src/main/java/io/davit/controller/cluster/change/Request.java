package io.davit.controller.cluster.change;

import io.davit.common.HostId;
import io.davit.controller.model.version.Versions;
import io.davit.controller.plan.material.CredentialRotation;
import io.davit.controller.plan.step.AgentWork.Disposal;
import io.davit.controller.plan.step.Approval;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What somebody asks of a cluster. {@link ClusterLifecycle#run} answers every one of them. */
public sealed interface Request {

    /** Ids of the hosts whose removal a person has approved. */
    Set<String> removals();

    /**
     * The cluster is to be as this file says.
     *
     * @param approval beyond the spec
     * @param rotation the credentials to rotate
     * @param replaced names of hosts whose machines are gone for good, and whose places others take
     * @param planDigest the plan that a person saw; empty accepts today's
     * @param requestKey a repeated request with the same key starts nothing twice; empty for none
     */
    record Apply(
            byte[] yaml,
            Approval approval,
            Set<String> removals,
            CredentialRotation rotation,
            Set<String> replaced,
            String planDigest,
            String requestKey)
            implements Request {
        public Apply {
            removals = Set.copyOf(removals);
            replaced = Set.copyOf(replaced);
        }
    }

    /**
     * The cluster is to end.
     *
     * @param data what becomes of it
     * @param unreachable names of hosts that may be given up although nobody can reach them
     */
    record TakeDown(String cluster, Disposal data, Set<String> unreachable, Set<String> removals)
            implements Request {
        public TakeDown {
            unreachable = Set.copyOf(unreachable);
            removals = Set.copyOf(removals);
        }
    }

    /**
     * Members of pools are to leave, and nothing else is touched; unless one is given up, whose
     * agent token everybody else has to lose.
     *
     * @param hosts by name
     * @param unreachable those among them that may be given up although nobody can reach them
     */
    record RemoveHosts(
            String cluster,
            Set<String> hosts,
            boolean allowDowntime,
            boolean forceDrain,
            boolean eraseVolumes,
            Set<String> unreachable,
            Set<String> removals)
            implements Request {
        public RemoveHosts {
            hosts = Set.copyOf(hosts);
            unreachable = Set.copyOf(unreachable);
            removals = Set.copyOf(removals);
        }
    }

    /**
     * Members of pools that are no workers yet are to be, and nothing else is touched.
     *
     * @param hosts by name
     */
    record JoinPool(String cluster, Set<String> hosts) implements Request {
        public JoinPool {
            hosts = Set.copyOf(hosts);
        }

        @Override
        public Set<String> removals() {
            return Set.of();
        }
    }

    /**
     * A spare machine is to take the place of a worker that stays away, as the cluster's file
     * allows, and nothing else is touched.
     *
     * @param host its name
     * @param lost the machine that had the place; it is retired
     * @param address of the spare one
     */
    record StepIn(String cluster, String host, HostId lost, String address) implements Request {

        @Override
        public Set<String> removals() {
            return Set.of(lost.value());
        }
    }

    /** Certificates that end soon are to be made anew, as far as no service restarts for it. */
    record RenewCertificates(String cluster) implements Request {

        @Override
        public Set<String> removals() {
            return Set.of();
        }
    }

    /**
     * The cluster's data are to be those of a snapshot again.
     *
     * @param snapshot its name
     * @param replaced as for an apply
     * @param addresses by name, of those among them whose new machines have other ones
     * @param off names of control-plane hosts that are away and switched off, as a person says
     * @param versions of k3s and etcd that it gets; empty: those that it has
     * @param planDigest the plan that a person has approved; empty: none yet
     */
    record Restore(
            String cluster,
            String snapshot,
            Set<String> replaced,
            Map<String, String> addresses,
            Set<String> off,
            Optional<Versions> versions,
            String planDigest)
            implements Request {
        public Restore {
            replaced = Set.copyOf(replaced);
            addresses = Map.copyOf(addresses);
            off = Set.copyOf(off);
        }

        /** They are approved with the plan. */
        @Override
        public Set<String> removals() {
            return Set.of();
        }
    }

    /**
     * Hosts are to boot anew, and nothing else is touched.
     *
     * @param hosts by name; empty: all that say that they need it
     * @param planDigest the plan that a person has approved; empty: none yet
     */
    record Reboot(
            String cluster,
            Set<String> hosts,
            boolean allowDowntime,
            boolean forceDrain,
            String planDigest)
            implements Request {
        public Reboot {
            hosts = Set.copyOf(hosts);
        }

        @Override
        public Set<String> removals() {
            return Set.of();
        }
    }

    /** A snapshot of the cluster's etcd is to be taken. It gets the operation's name. */
    record TakeSnapshot(String cluster) implements Request {

        @Override
        public Set<String> removals() {
            return Set.of();
        }
    }
}
