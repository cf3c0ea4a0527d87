package io.davit.controller.engine.observe;

import io.davit.common.HostId;
import io.davit.controller.engine.ports.ArtifactCatalog;
import io.davit.controller.engine.ports.BlobStore;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.engine.ports.MaterialSource;
import io.davit.controller.engine.ports.Timer;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.fleet.session.HostAwayException;
import io.davit.controller.model.observed.HostFacts;
import io.davit.controller.model.observed.Observation;
import io.davit.controller.model.observed.ObservedCluster;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.spec.ValidSpec;
import io.davit.controller.plan.Planner;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanInput;
import io.davit.controller.plan.context.RolloutProgress;
import io.davit.controller.plan.context.RunningVersions;
import io.davit.controller.plan.material.CredentialRotation;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Bindings;
import io.davit.controller.plan.step.Catalog;
import io.davit.controller.plan.step.ClusterRecord;
import io.davit.controller.plan.step.FirstServer;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.LeastVersions;
import io.davit.controller.plan.step.Plan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Plans on what is so now: asks every host that matters for a new observation, all at once, and
 * hands everything to the pure planner. Changes nothing anywhere.
 */
public final class LivePlanner {

    private static final Duration OBSERVE = Duration.ofSeconds(30);
    private static final Duration READ_NODES = Duration.ofSeconds(10);
    private static final Duration OBSERVE_QUIETLY = Duration.ofSeconds(5);

    private final Agents agents;
    private final MaterialSource material;
    private final ArtifactCatalog artifacts;
    private final Planner planner;
    private final BlobStore blobs;
    private final Timer timer;
    private final PlanTimes times;
    private final NodeReadings nodes;
    private final VirtualIpReadings virtualIp;
    private final StartingServers starting;
    private final EtcdReadings etcd;
    private final SystemWorkloadReadings workloads;

    public LivePlanner(
            Agents agents,
            MaterialSource material,
            ArtifactCatalog artifacts,
            Planner planner,
            BlobStore blobs,
            Timer timer,
            PlanTimes times) {
        this.agents = agents;
        this.material = material;
        this.artifacts = artifacts;
        this.planner = planner;
        this.blobs = blobs;
        this.timer = timer;
        this.times = times;
        this.nodes = new NodeReadings(agents);
        this.virtualIp = new VirtualIpReadings(agents);
        this.starting = new StartingServers(agents);
        this.etcd = new EtcdReadings(agents);
        this.workloads = new SystemWorkloadReadings(agents, timer);
    }

    /**
     * @param bindings of this cluster that are stored; the plan proposes the missing ones
     * @param record {@link ClusterRecord#fresh} for a cluster that does not exist yet
     */
    public Plan plan(ValidSpec spec, Bindings bindings, ClusterRecord record, Approval approval)
            throws InterruptedException {
        return plan(spec, bindings, record, approval, RolloutProgress.NONE);
    }

    /** Plans the next round of a running operation. */
    public Plan plan(
            ValidSpec spec,
            Bindings bindings,
            ClusterRecord record,
            Approval approval,
            RolloutProgress rollout)
            throws InterruptedException {
        return switch (approval.intent()) {
            case Intent.Snapshot snapshot -> snapshot(spec, bindings, record, approval, snapshot);
            case Intent.Reboot _ -> reboots(spec, bindings, record, approval);
            default -> whole(spec, bindings, record, approval, rollout); // observes everything
        };
    }

    /** Asks only the host that it comes from; the rest of the cluster may be in any state. */
    private Plan snapshot(
            ValidSpec spec,
            Bindings bindings,
            ClusterRecord record,
            Approval approval,
            Intent.Snapshot wanted)
            throws InterruptedException {
        String cluster = spec.cluster().name();
        if (blobs.holds(cluster, wanted.name())) {
            return PlanBuilder.empty(cluster, spec.generation());
        }
        var host = bindings.host(wanted.host()).map(Set::of).orElseGet(Set::of);
        long began = System.nanoTime();
        return plan(
                began,
                spec,
                bindings,
                record,
                observe(host, Set.of()),
                Catalog.unknown("a snapshot does not download artifacts", ""),
                approval,
                RolloutProgress.NONE);
    }

    private Plan reboots(ValidSpec spec, Bindings bindings, ClusterRecord record, Approval approval)
            throws InterruptedException {
        long began = System.nanoTime();
        var hosts = readNodes(observe(spec, bindings), servers(spec, bindings, record), READ_NODES);
        var members = bindings.hosts(spec.cluster(), Role.ETCD);
        return plan(
                began,
                spec,
                bindings,
                record,
                etcd.readInto(hosts, members, READ_NODES),
                Catalog.unknown("a reboot does not download artifacts", ""),
                approval,
                RolloutProgress.NONE);
    }

    /**
     * The boots that are to end: those of these hosts now, or of all of the cluster that say that
     * they need another one.
     */
    public Intent.Reboot boots(AcceptedCluster cluster, Set<String> names)
            throws InterruptedException {
        var observed = observe(cluster.spec(), cluster.bindings());
        var boots = new TreeMap<String, String>();
        names.forEach(name -> boots.put(name, ""));
        for (HostSpec host : cluster.spec().cluster().hosts()) {
            cluster.bindings()
                    .host(host.name())
                    .flatMap(observed::host)
                    .filter(ObservedHost::connected)
                    .flatMap(ObservedHost::observation)
                    .map(Observation::facts)
                    .filter(facts ->
                            names.isEmpty()
                                    ? !facts.rebootBecause().isEmpty()
                                    : names.contains(host.name()))
                    .ifPresent(facts -> boots.put(host.name(), facts.bootId()));
        }
        return new Intent.Reboot(boots);
    }

    /** Which versions the servers and etcd's members of an accepted cluster run now. */
    public RunningVersions running(AcceptedCluster cluster) throws InterruptedException {
        var spec = cluster.spec();
        var servers = servers(spec, cluster.bindings(), cluster.record());
        var asked = new HashSet<>(servers);
        asked.addAll(cluster.bindings().hosts(spec.cluster(), Role.ETCD));
        return planner.running(
                new PlanInput(
                        spec,
                        cluster.bindings(),
                        cluster.record(),
                        readNodes(observe(asked, Set.of()), servers, READ_NODES),
                        Catalog.unknown("a read-only check does not download artifacts", ""),
                        material.material(spec.cluster().name()),
                        timer.now(),
                        Approval.of(false)));
    }

    private Plan whole(
            ValidSpec spec,
            Bindings bindings,
            ClusterRecord record,
            Approval approval,
            RolloutProgress rollout)
            throws InterruptedException {
        long began = System.nanoTime();
        var seen = observe(spec, bindings);
        boolean built = record.firstServer() instanceof FirstServer.Started;
        boolean takeDown = approval.intent() instanceof Intent.TakeDown;
        // Later it is the cluster's own, also where its holder leaves or is away.
        var hosts =
                !built && !takeDown && approval.onlyHosts().isEmpty()
                        ? virtualIp.readInto(seen, spec.cluster())
                        : seen;
        var observed =
                !takeDown && built
                        ? etcd.readInto(
                                readNodes(hosts, servers(spec, bindings, record), READ_NODES),
                                bindings.hosts(spec.cluster(), Role.ETCD),
                                record,
                                spec.cluster().etcdVersion(),
                                READ_NODES)
                        : hosts;
        observed = workloads.readInto(observed, spec.cluster(), servers(spec, bindings, record));
        return plan(
                began,
                spec,
                bindings,
                record,
                observed,
                catalog(spec, observed),
                approval,
                rollout);
    }

    /**
     * What it would take to have a cluster as it was accepted, for whoever looks again and again:
     * its hosts are asked one after another and not for long, and nobody outside is asked.
     */
    public Plan planQuietly(AcceptedCluster cluster) throws InterruptedException {
        var bindings = cluster.bindings();
        long began = System.nanoTime();
        var hosts = observeInTurn(bindings);
        var observed =
                cluster.record().firstServer() instanceof FirstServer.Started
                        ? readNodes(
                                hosts,
                                servers(cluster.spec(), bindings, cluster.record()),
                                OBSERVE_QUIETLY)
                        : hosts;
        var spec = cluster.spec();
        var archs = archs(spec, observed);
        var etcdVersion = spec.cluster().etcdVersion();
        var known = artifacts.known(spec.cluster().k3sVersion(), etcdVersion, archs);
        if (spec.cluster().holdsWorkers()) {
            known = known.and(artifacts.known(spec.cluster().workerVersion(), etcdVersion, archs));
        }
        return plan(
                began,
                spec,
                bindings,
                cluster.record(),
                observed,
                known,
                Approval.of(true),
                RolloutProgress.NONE);
    }

    /** Also those that are to be servers no more: until they have left they can tell. */
    private static List<HostId> servers(ValidSpec spec, Bindings bindings, ClusterRecord record) {
        var servers = new LinkedHashSet<>(bindings.hosts(spec.cluster(), Role.CONTROL_PLANE));
        bindings.byName().entrySet().stream()
                .filter(host ->
                        record.hasJoined(Role.CONTROL_PLANE.text(), host.getKey(), host.getValue()))
                .forEach(host -> servers.add(host.getValue()));
        return List.copyOf(servers);
    }

    private ObservedCluster readNodes(
            ObservedCluster hosts, List<HostId> servers, Duration patience)
            throws InterruptedException {
        return nodes.readInto(starting.readInto(hosts, servers, patience), servers, patience);
    }

    /**
     * Runs the pure planner. {@code began} is the {@link System#nanoTime} before the observation.
     */
    private Plan plan(
            long began,
            ValidSpec spec,
            Bindings bindings,
            ClusterRecord record,
            ObservedCluster observed,
            Catalog catalog,
            Approval approval,
            RolloutProgress rollout) {
        long observedAt = System.nanoTime();
        Plan plan =
                planner.plan(
                        new PlanInput(
                                spec,
                                bindings,
                                record,
                                observed,
                                catalog,
                                material.material(spec.cluster().name()),
                                timer.now(),
                                approval,
                                rollout));
        times.planned(
                Duration.ofNanos(observedAt - began),
                Duration.ofNanos(System.nanoTime() - observedAt));
        return plan;
    }

    /** Returns the versions that the cluster's credentials have after this rotation. */
    public LeastVersions versionsAfter(
            CredentialRotation rotation, ClusterRecord record, String cluster) {
        var all = LeastVersions.after(material.material(cluster), record);
        return switch (rotation) {
            case NONE -> LeastVersions.ANY;
            case AGENT_TOKEN -> new LeastVersions(all.agentToken(), 0);
            case ALL -> all;
        };
    }

    private ObservedCluster observeInTurn(Bindings bindings) throws InterruptedException {
        Set<HostId> bound = Set.copyOf(bindings.byName().values());
        var hosts = new ArrayList<ObservedHost>();
        for (ObservedHost host : agents.hosts()) {
            hosts.add(
                    host.connected() && bound.contains(host.hostId())
                            ? ask(host, OBSERVE_QUIETLY)
                            : host);
        }
        return ObservedCluster.of(hosts);
    }

    private ObservedCluster observe(ValidSpec spec, Bindings bindings) throws InterruptedException {
        var addresses = new HashSet<String>();
        spec.cluster().hosts().stream().map(HostSpec::address).forEach(addresses::add);
        return observe(Set.copyOf(bindings.byName().values()), addresses);
    }

    private ObservedCluster observe(Set<HostId> bound, Set<String> addresses)
            throws InterruptedException {
        var hosts = new ArrayList<ObservedHost>();
        var asked = new ArrayList<Future<ObservedHost>>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (ObservedHost host : agents.hosts()) {
                boolean matters =
                        bound.contains(host.hostId()) || addresses.contains(host.peerAddress());
                if (matters && host.connected()) {
                    asked.add(threads.submit(() -> ask(host, OBSERVE)));
                } else {
                    hosts.add(host);
                }
            }
            for (Future<ObservedHost> answer : asked) {
                hosts.add(answer.get());
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException(
                    "cannot read the state of the hosts: " + e.getCause(), e);
        }
        return ObservedCluster.of(hosts);
    }

    private ObservedHost ask(ObservedHost host, Duration patience) throws InterruptedException {
        try {
            return agents.observe(host.hostId(), patience);
        } catch (HostAwayException e) {
            return new ObservedHost(
                    host.hostId(),
                    host.peerAddress(),
                    false,
                    host.observation(),
                    host.age(),
                    host.clockOffset(),
                    host.enrolment());
        }
    }

    private Catalog catalog(ValidSpec spec, ObservedCluster observed) throws InterruptedException {
        var archs = archs(spec, observed);
        var catalog = planned(spec.cluster(), archs);
        for (ClusterSpec later : spec.next()) {
            catalog = catalog.and(planned(later, archs));
        }
        return catalog.with(artifacts.packageSets());
    }

    private Catalog planned(ClusterSpec spec, Set<String> archs) throws InterruptedException {
        var files = artifacts.planned(spec.k3sVersion(), spec.etcdVersion(), archs);
        return spec.holdsWorkers()
                ? files.and(artifacts.planned(spec.workerVersion(), spec.etcdVersion(), archs))
                : files;
    }

    private static Set<String> archs(ValidSpec spec, ObservedCluster observed) {
        var archs = new TreeSet<String>();
        List<String> addresses = spec.cluster().hosts().stream().map(HostSpec::address).toList();
        observed.hosts().values().stream()
                .filter(host -> addresses.contains(host.peerAddress()))
                .forEach(host -> host.observation().ifPresent(o -> archs.add(o.facts().arch())));
        archs.retainAll(HostFacts.ARCHITECTURES);
        return archs;
    }
}
