package io.davit.cli.change;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** What a person decides about hosts that leave a cluster. */
public final class RemovalOptions {

    @Option(
            names = {"-y", "--yes", "--auto-approve"},
            description =
                    "Do not ask for approval before removing hosts, or before an upgrade that may"
                        + " break workloads. Without a terminal, such changes require this option.")
    private boolean yes;

    @Option(
            names = "--force-drain",
            description =
                    "When draining a node for removal, delete the Pods that cannot be evicted: Pods"
                        + " that a PodDisruptionBudget still blocks after 30 s, and Pods that no"
                        + " Kubernetes controller would re-create.")
    private boolean forceDrain;

    @Option(
            names = "--erase-volumes",
            description =
                    "Erase the local PersistentVolumes under /var/lib/rancher on the nodes that are"
                        + " removed, whatever their reclaim policy. Without this option they stay"
                        + " on the hosts' disks. --yes does not imply it.")
    private boolean eraseVolumes;

    @Option(
            names = "--unreachable",
            paramLabel = "NAME",
            description =
                    "Force-remove this host. Use it for a host that is offline, is no longer in the"
                        + " spec and will not return. Davit rotates the cluster credentials that"
                        + " the host had. Can be repeated.")
    private List<String> unreachable = new ArrayList<>();

    public boolean yes() {
        return yes;
    }

    public boolean forceDrain() {
        return forceDrain;
    }

    public boolean eraseVolumes() {
        return eraseVolumes;
    }

    public List<String> unreachable() {
        return List.copyOf(unreachable);
    }
}
