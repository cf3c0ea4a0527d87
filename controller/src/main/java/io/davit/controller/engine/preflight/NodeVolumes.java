package io.davit.controller.engine.preflight;

import io.davit.common.ProbeDetails.LocalPath;
import io.davit.common.ProbeDetails.PersistentVolume;
import io.davit.controller.plan.step.LocalVolume;
import io.davit.controller.plan.step.LocalVolume.Fate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Joins the directories on one node's disk with the cluster's PersistentVolumes, and decides what
 * the node's removal does with each.
 *
 * @param host the node's name
 * @param drained the plan evicts the node's Pods
 * @param disk the paths that the host reported; empty if it could not be asked
 */
record NodeVolumes(String host, Erasure erasure, boolean drained, Optional<List<LocalPath>> disk) {

    private static final String DATA = "/var/lib/rancher";
    private static final List<String> ALWAYS_ERASED =
            List.of("/etc/rancher", "/run/k3s", "/run/flannel", "/var/lib/cni");
    private static final List<String> K3S_OWN =
            List.of(
                    "/var/lib/kubelet",
                    DATA + "/k3s/agent",
                    DATA + "/k3s/data",
                    DATA + "/k3s/server");

    /** How much the agent erases. The directories are those of the agent's K3s profiles. */
    enum Erasure {
        NOTHING,
        CONFIGURATION,
        K3S_DATA,
        VOLUMES;

        boolean erases(String path) {
            return switch (this) {
                case NOTHING -> false;
                case CONFIGURATION -> ALWAYS_ERASED.stream().anyMatch(it -> isIn(path, it));
                case K3S_DATA ->
                        CONFIGURATION.erases(path)
                                || K3S_OWN.stream().anyMatch(it -> isIn(path, it));
                case VOLUMES -> K3S_DATA.erases(path) || isIn(path, DATA);
            };
        }
    }

    private static boolean isIn(String path, String directory) {
        return path.equals(directory) || path.startsWith(directory + "/");
    }

    /** Returns the node's volumes, ordered by path. */
    List<LocalVolume> list(List<PersistentVolume> inCluster) {
        var onNode = inCluster.stream().filter(this::isOnNode).toList();
        var volumes = new ArrayList<LocalVolume>();
        onNode.forEach(volume -> volumes.add(known(volume)));
        directories()
                .filter(it -> onNode.stream().noneMatch(volume -> volume.path().equals(it.path())))
                .forEach(it -> volumes.add(unnamed(it)));
        volumes.sort(Comparator.comparing(LocalVolume::path));
        return volumes;
    }

    private Stream<LocalPath> directories() {
        return disk.orElse(List.of()).stream().filter(it -> it.kind() != LocalPath.Kind.ADDED_FILE);
    }

    /** A volume that is not pinned to one node counts if its directory is at risk on this one. */
    private boolean isOnNode(PersistentVolume volume) {
        if (!volume.node().isEmpty()) {
            return volume.node().equals(host);
        }
        String path = volume.path();
        return (erasure.erases(path) && (disk.isEmpty() || Erasure.K3S_DATA.erases(path)))
                || directories().anyMatch(it -> isIn(path, it.path()));
    }

    private LocalVolume known(PersistentVolume volume) {
        var measured = directories().filter(it -> it.path().equals(volume.path())).findFirst();
        boolean deletedWithPod =
                drained && volume.ephemeral() && volume.reclaimPolicy().equals("Delete");
        return new LocalVolume(
                host,
                volume.path(),
                volume.name(),
                volume.claim(),
                volume.reclaimPolicy(),
                volume.capacity(),
                measured.stream().mapToLong(LocalPath::sizeBytes).findFirst(),
                measured.filter(LocalPath::sizeIsPartial).isPresent(),
                deletedWithPod ? Fate.DELETED_WITH_POD : fate(volume.path()));
    }

    private LocalVolume unnamed(LocalPath directory) {
        return new LocalVolume(
                host,
                directory.path(),
                "",
                "",
                "",
                "",
                OptionalLong.of(directory.sizeBytes()),
                directory.sizeIsPartial(),
                directory.kind() == LocalPath.Kind.EXTERNAL ? Fate.KEPT : fate(directory.path()));
    }

    private Fate fate(String path) {
        return erasure.erases(path) ? Fate.ERASED : Fate.KEPT;
    }
}
