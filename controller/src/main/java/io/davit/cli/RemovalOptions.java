package io.davit.cli;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** What a person decides about hosts that leave a cluster. */
final class RemovalOptions {

    @Option(
            names = "--yes",
            description =
                    "Do not ask: hosts that the spec has no more are removed, and an upgrade begins"
                            + " that may break something. Needed where there is no terminal to ask"
                            + " at.")
    private boolean yes;

    @Option(
            names = "--force-drain",
            description =
                    "Delete Pods that cannot be evicted from a node that leaves: those that a"
                            + " PodDisruptionBudget holds, after 30 s, and those that nobody would"
                            + " start anew.")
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
                    "Give this host up: it is away, is in the spec no more, and never comes back."
                        + " What it knows of the cluster is rotated. May be given more than once.")
    private List<String> unreachable = new ArrayList<>();

    boolean yes() {
        return yes;
    }

    boolean forceDrain() {
        return forceDrain;
    }

    boolean eraseVolumes() {
        return eraseVolumes;
    }

    List<String> unreachable() {
        return List.copyOf(unreachable);
    }
}
