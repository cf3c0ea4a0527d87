package io.davit.controller.engine.preflight;

import io.davit.common.HostId;
import io.davit.common.ProbeDetails.LocalData;
import io.davit.common.ProbeDetails.LocalPath;
import io.davit.common.ProbeDetails.PersistentVolume;
import io.davit.common.ProbeDetails.PersistentVolumes;
import io.davit.controller.engine.preflight.NodeVolumes.Erasure;
import io.davit.controller.fleet.health.Watched;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.PagedList;
import io.davit.controller.model.observed.AgentFeature;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.step.AgentWork.RemoveRole;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.LocalVolume;
import io.davit.controller.plan.step.Plan;
import io.davit.controller.plan.step.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/**
 * Names the user data on the hosts from which a plan removes a role.
 *
 * <ol>
 *   <li>Each host reports the data on its disk. This works without the Kubernetes API.
 *   <li>One server lists the PersistentVolumes, which add claims and reclaim policies.
 *   <li>A volume that the agent cannot keep refuses the plan, unless erasing is approved.
 *   <li>Files that users added among a service's own files become a concern.
 * </ol>
 *
 * A failed lookup is a warning, because the agent keeps volumes whatever the plan lists.
 */
final class VolumeCheck {

    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final String SERVER = Role.CONTROL_PLANE.text();
    private static final String OLD_AGENT = "the agent is too old; run `davit agents upgrade`";

    private static final PagedList<LocalData, LocalPath> ON_DISK =
            new PagedList<>(Watched.LOCAL_DATA, LocalData.class, LocalData::paths);
    private static final PagedList<PersistentVolumes, PersistentVolume> IN_API =
            new PagedList<>(
                    Watched.PERSISTENT_VOLUMES,
                    PersistentVolumes.class,
                    PersistentVolumes::volumes);

    private final Agents agents;
    private final Plan plan;
    private final Approval approval;
    private final Findings findings;
    private final Set<String> stepIds;
    private final Map<HostId, ObservedHost> hosts = new HashMap<>();

    /** The paths that a host reported for the role that a step removes, or why it did not. */
    private record Disk(Step removal, List<LocalPath> paths, String error) {}

    VolumeCheck(Agents agents, Plan plan, Approval approval, Findings findings) {
        this.agents = agents;
        this.plan = plan;
        this.approval = approval;
        this.findings = findings;
        this.stepIds = plan.steps().stream().map(Step::id).collect(Collectors.toSet());
    }

    /**
     * Returns the volumes of the nodes that the plan removes.
     *
     * @param servers the control-plane hosts of the spec
     */
    List<LocalVolume> volumes(List<HostId> servers) throws InterruptedException {
        var removals =
                plan.steps().stream()
                        .filter(step -> step.work() instanceof RemoveRole)
                        .filter(step -> !step.role().equals(Role.LOAD_BALANCER.text()))
                        .toList();
        if (removals.isEmpty() && plan.removals().isEmpty()) {
            return List.of();
        }
        agents.hosts().forEach(host -> hosts.put(host.hostId(), host));
        var nodes = new TreeMap<String, NodeVolumes>();
        plan.removals().stream()
                .filter(Plan.Removal::isNode)
                .forEach(
                        it -> nodes.put(it.host(), node(it.host(), erasure(it), Optional.empty())));
        for (Disk disk : readDisks(removals)) {
            report(disk);
            String host = disk.removal().host();
            if (Plan.Removal.runsK3s(disk.removal().role())) {
                var paths = Optional.of(disk.paths()).filter(_ -> disk.error().isEmpty());
                nodes.put(host, node(host, erasure(), paths));
            }
        }
        if (nodes.isEmpty()) {
            return List.of();
        }
        var asked = new LinkedHashSet<>(servers);
        removals.stream()
                .filter(step -> step.role().equals(SERVER))
                .forEach(step -> asked.add(step.hostId().orElseThrow()));
        List<PersistentVolume> inApi = persistentVolumes(asked);
        var volumes = nodes.values().stream().flatMap(it -> it.list(inApi).stream()).toList();
        if (!approval.eraseVolumes()) {
            volumes.stream()
                    .filter(it -> it.fate() == LocalVolume.Fate.ERASED)
                    .forEach(this::refuse);
        }
        return volumes;
    }

    private NodeVolumes node(String host, Erasure erasure, Optional<List<LocalPath>> paths) {
        return new NodeVolumes(host, erasure, stepIds.contains(host + "/node/drain"), paths);
    }

    private Erasure erasure() {
        if (approval.keepsData()) {
            return Erasure.CONFIGURATION;
        }
        return approval.eraseVolumes() ? Erasure.VOLUMES : Erasure.K3S_DATA;
    }

    /** Of the offline hosts only a plain worker is wiped later, and never with its volumes. */
    private Erasure erasure(Plan.Removal removal) {
        if (!removal.unreachable()) {
            return erasure();
        }
        boolean evicted =
                Optional.ofNullable(hosts.get(removal.hostId()))
                        .filter(host -> host.enrolment().retired())
                        .isPresent();
        boolean worker = removal.roles().equals(List.of(Role.WORKER.text()));
        return worker && !evicted && !approval.keepsData() ? Erasure.K3S_DATA : Erasure.NOTHING;
    }

    private boolean canList(HostId host) {
        return Optional.ofNullable(hosts.get(host))
                .filter(it -> it.supports(AgentFeature.KEEPS_VOLUMES))
                .isPresent();
    }

    private List<Disk> readDisks(List<Step> removals) throws InterruptedException {
        var work = new ArrayList<Callable<Disk>>();
        removals.forEach(step -> work.add(() -> readDisk(step)));
        return Servers.together(work);
    }

    private Disk readDisk(Step removal) throws InterruptedException {
        HostId host = removal.hostId().orElseThrow();
        if (!canList(host)) {
            return new Disk(removal, List.of(), OLD_AGENT);
        }
        try {
            return new Disk(removal, ON_DISK.read(agents, host, removal.role(), PATIENCE), "");
        } catch (PagedList.IncompleteException e) {
            return new Disk(removal, List.of(), String.valueOf(e.getMessage()));
        }
    }

    private void report(Disk disk) {
        Step step = disk.removal();
        if (!disk.error().isEmpty()) {
            findings.tell(
                    "%s: cannot list the user data of role %s on the host: %s"
                            .formatted(step.host(), step.role(), disk.error()));
        }
        String deleted =
                disk.paths().stream()
                        .filter(it -> it.kind() == LocalPath.Kind.ADDED_FILE)
                        .map(LocalPath::path)
                        .filter(path -> !approval.keepsData() || Erasure.CONFIGURATION.erases(path))
                        .collect(Collectors.joining(", "));
        if (!deleted.isEmpty()) {
            findings.concern(
                    Blocker.of(
                                    "removing the role deletes files that Davit did not create: "
                                            + deleted,
                                    "copy them to another directory first if you need them")
                            .at(step.host(), step.role()));
        }
    }

    private List<PersistentVolume> persistentVolumes(Set<HostId> servers)
            throws InterruptedException {
        String error = "no API server is running";
        for (HostId id : servers) {
            if (Optional.ofNullable(hosts.get(id)).filter(Servers::runs).isEmpty()) {
                continue;
            }
            try {
                if (canList(id)) {
                    return IN_API.read(agents, id, SERVER, PATIENCE);
                }
                error = "on the control-plane hosts, " + OLD_AGENT;
            } catch (PagedList.IncompleteException e) {
                error = String.valueOf(e.getMessage());
            }
        }
        findings.tell(
                "cannot list the PersistentVolumes, so the plan shows only the directories that the"
                        + " hosts report: "
                        + error);
        return List.of();
    }

    private void refuse(LocalVolume volume) {
        String option = approval.keepsData() ? "--destroy-data" : "--erase-volumes";
        findings.refuse(
                Blocker.of(
                                "cannot keep PersistentVolume %s: %s is in a directory that is erased when K3s is uninstalled"
                                        .formatted(volume.name(), volume.path()),
                                "copy the data elsewhere and delete the PersistentVolume, or accept"
                                        + " the loss with "
                                        + option)
                        .at(volume.host()));
    }
}
