package io.davit.controller.plan.role.controlplane;

import io.davit.common.K3sKeys;
import io.davit.controller.model.observed.HostFacts.NetworkInterface;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.Roles.CredentialedPlanner;
import io.davit.controller.plan.context.RunningVersions;
import io.davit.controller.plan.host.HostWork;
import io.davit.controller.plan.host.K3sToken;
import io.davit.controller.plan.host.NodeVersion;
import io.davit.controller.plan.host.ServiceWork;
import io.davit.controller.plan.host.ServiceWork.Change;
import io.davit.controller.plan.host.ServiceWork.Downtime;
import io.davit.controller.plan.host.SlotPlace;
import io.davit.controller.plan.material.CertificateProfile;
import io.davit.controller.plan.material.Content;
import io.davit.controller.plan.material.MaterialNames;
import io.davit.controller.plan.role.BackendDrain;
import io.davit.controller.plan.role.HostInterface;
import io.davit.controller.plan.role.NodeLabelsConfig;
import io.davit.controller.plan.role.Observers;
import io.davit.controller.plan.role.Profiles;
import io.davit.controller.plan.role.RegistriesConfig;
import io.davit.controller.plan.rollout.NodeTurn;
import io.davit.controller.plan.rollout.Soak;
import io.davit.controller.plan.rollout.TurnGate;
import io.davit.controller.plan.step.Action;
import io.davit.controller.plan.step.AgentWork.RunAction;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.ControllerWork.AwaitProbe;
import io.davit.controller.plan.step.ControllerWork.AwaitTurn;
import io.davit.controller.plan.step.ControllerWork.MarkFirstServerStarted;
import io.davit.controller.plan.step.ControllerWork.MarkFirstServerStarting;
import io.davit.controller.plan.step.ControllerWork.MarkJoined;
import io.davit.controller.plan.step.ControllerWork.MayRestart;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.EtcdState;
import io.davit.controller.plan.step.FirstServer;
import io.davit.controller.plan.step.Milestone;
import io.davit.controller.plan.step.ProbeCall;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Plans k3s servers.
 *
 * <ol>
 *   <li>Every server is prepared beside everything else: binary, CAs (placed before first boot and
 *       never touched again, since k3s may rotate them), tokens, its client certificate for etcd,
 *       configuration.
 *   <li>Exactly one starts on an empty datastore: the one ever chosen, else the lowest name. It is
 *       <em>done</em> when /ping answers and its bootstrap key stands in etcd. Servers that
 *       first-boot together keep different CAs and encryption configs.
 *   <li>Then the others start at once, each until /readyz and its node say so.
 *   <li>Servers that must restart do so after etcd's members, one after another, those that serve
 *       nothing now first: LB drain, restart, /readyz and node, LB ready, and every load balancer
 *       finds it up.
 *   <li>For another version of k3s none begins before the files are on all hosts and a snapshot is
 *       held; and then one after another, also those that do not run: each until its node says that
 *       version, and it has been well for as long as the spec wants.
 *   <li>Before they get another token of their own, the datastore is made to open with both.
 * </ol>
 */
public final class ControlPlaneRole implements CredentialedPlanner {

    static final String ROLE = "control-plane";
    static final String UNIT = "k3s";

    /**
     * At each start k3s takes its users from the configuration, where the agent token may have
     * changed since the first server stored them. An agent that does not know how refuses the step,
     * before anything restarts.
     */
    private static final Map<String, String> UNIT_PARAMETERS = Map.of("users-anew", "true");

    private static final SlotPlace CONFIG =
            SlotPlace.open("control-plane.config", "0600", "root", "root");
    private static final SlotPlace ETCD_CA =
            SlotPlace.open("control-plane.etcd-ca", "0644", "root", "root");
    private static final String ETCD_CLIENT = ROLE + ".etcd-client";
    private static final SlotPlace TOKEN = SlotPlace.secret("control-plane.token");
    private static final SlotPlace NEXT_TOKEN = SlotPlace.secret("control-plane.next-token");
    private static final SlotPlace AGENT_TOKEN = SlotPlace.secret("control-plane.agent-token");
    private static final SlotPlace SERVICE_KEY = SlotPlace.secret("control-plane.service-key");

    private final K3sKeys keys;

    public ControlPlaneRole(K3sKeys keys) {
        this.keys = keys;
    }

    @Override
    public void plan(PlanContext context, PlanBuilder draft) {
        var servers = new ArrayList<Server>();
        context.touched().stream()
                .filter(host -> host.here() && host.has(Role.CONTROL_PLANE))
                .forEach(host -> servers.add(prepare(context, draft, host)));
        var datastore = new RestoredDatastore(context, draft);
        servers.forEach(server -> datastore.take(server.host(), server.work(), NEXT_TOKEN));
        if (bootstrap(context, servers, draft)) {
            startOthers(context, servers, draft);
        }
    }

    /** One server's drafting. */
    private record Server(BoundHost host, HostWork work, ServiceWork service, boolean joined) {}

    private Server prepare(PlanContext context, PlanBuilder draft, BoundHost host) {
        var work = new HostWork(context, draft, host, ROLE);
        String version = context.spec().k3sVersion().toString();
        work.prepare();
        work.program("k3s", version);
        work.images("k3s-images", version);
        for (String authority : MaterialNames.K3S_CAS) {
            work.fileOnce(
                    SlotPlace.open(ROLE + "." + authority + "-cert", "0644", "root", "root"),
                    Content.of(context.secret(MaterialNames.k3sCertificate(authority))));
            work.fileOnce(
                    SlotPlace.secret(ROLE + "." + authority + "-key"),
                    Content.of(context.secret(MaterialNames.k3sKey(authority))));
        }
        work.fileOnce(SERVICE_KEY, Content.of(context.secret(MaterialNames.K3S_SERVICE_KEY)));
        work.file(ETCD_CA, Content.of(context.secret(MaterialNames.ETCD_CA)), true);
        work.certificate(
                ETCD_CLIENT, etcdClient(context, host), false); // read for each connection to etcd
        work.file(TOKEN, K3sToken.server(context), true);
        work.agentToken(AGENT_TOKEN, K3sToken.agent(context));
        RegistriesConfig.draft(work, ROLE, context.spec().registries());
        NodeLabelsConfig.draft(work, ROLE, host.spec().labelsAndTaints());
        work.configuration(
                CONFIG,
                Content.text(
                        ServerConfig.render(
                                keys,
                                context.spec(),
                                host.spec(),
                                etcd(context, draft),
                                HostInterface.of(host).map(NetworkInterface::name))),
                Content.text(
                        ServerConfig.renderEarlierForm(
                                keys, context.spec(), host.spec(), etcd(context, draft))),
                draft.after(Milestone.MEMBERS_JOINED));
        return new Server(
                host,
                work,
                new ServiceWork(
                        work, UNIT, parameters(context), List.copyOf(UNIT_PARAMETERS.keySet())),
                context.record().hasJoined(ROLE, host.name(), host.id()));
    }

    private static Map<String, String> parameters(PlanContext context) {
        var parameters = new HashMap<>(context.record().restored().parameters());
        parameters.putAll(UNIT_PARAMETERS);
        return parameters;
    }

    /**
     * The addresses of etcd's members: those that are to be, once all of them are there; a server
     * may start at any moment, and has to find one of these.
     */
    private static List<String> etcd(PlanContext context, PlanBuilder draft) {
        boolean someWait =
                context.record().etcd() instanceof EtcdState.Bootstrapped
                        && !draft.reaches(Milestone.MEMBERS_JOINED);
        return someWait
                ? context.record().etcd().members().stream()
                        .sorted(Comparator.comparing(EtcdState.Member::host))
                        .map(EtcdState.Member::address)
                        .toList()
                : context.hosts(Role.ETCD).stream().map(BoundHost::address).toList();
    }

    private static CertificateProfile etcdClient(PlanContext context, BoundHost host) {
        return Profiles.of(
                context,
                MaterialNames.ETCD_ISSUER,
                host.name(),
                List.of(),
                List.of(),
                List.of("clientAuth"));
    }

    @Override
    public List<String> takeNext(PlanContext context, PlanBuilder draft) {
        var ids = new ArrayList<String>();
        var servers = new ArrayList<>(context.here(Role.CONTROL_PLANE));
        // they serve until their turn to leave comes, but for who was given up and is back
        context.leaving(Role.CONTROL_PLANE).stream()
                .filter(BoundHost::here)
                .filter(host -> !context.material().serverCredentials().isWithout(host.id()))
                .forEach(servers::add);
        for (BoundHost host : servers) {
            new HostWork(context, draft, host, ROLE)
                    .nextCertificate(ETCD_CLIENT, etcdClient(context, host), ids)
                    .ifPresent(ids::add);
        }
        opener(context).ifPresent(host -> ids.add(admitNextToken(context, draft, host)));
        return ids;
    }

    /** A server whose token opens the datastore; one that was half removed has none. */
    private static Optional<BoundHost> opener(PlanContext context) {
        return context.here(Role.CONTROL_PLANE).stream()
                .filter(host -> context.record().hasJoined(ROLE, host.name(), host.id()))
                .filter(host -> host.inventory(ROLE).slot(TOKEN.slot()).isPresent())
                .findFirst();
    }

    /** From then on a server starts with either token. */
    private static String admitNextToken(PlanContext context, PlanBuilder draft, BoundHost host) {
        var work = new HostWork(context, draft, host, ROLE);
        work.file(NEXT_TOKEN, K3sToken.server(context), false);
        return work.action(
                "admit-next-token",
                new RunAction(Action.ADMIT_NEXT_TOKEN, Map.of()),
                new Reason(Why.ORDER, "servers must accept both the old and the new token"),
                List.of());
    }

    @Override
    public List<String> refuseEarlier(PlanContext context, PlanBuilder draft, List<String> after) {
        return opener(context).stream()
                .map(host ->
                        new HostWork(context, draft, host, ROLE)
                                .action(
                                        "refuse-earlier-tokens",
                                        new RunAction(Action.REFUSE_EARLIER_TOKENS, Map.of()),
                                        new Reason(Why.ORDER, "all servers have the new token"),
                                        after))
                .toList();
    }

    /** The first server up to "done"; false when the others must not be looked at. */
    private static boolean bootstrap(PlanContext context, List<Server> servers, PlanBuilder draft) {
        return switch (context.record().firstServer()) {
            case FirstServer.Started _ -> {
                draft.reached(Milestone.ENDPOINT_ANSWERS, List.of());
                yield true;
            }
            case FirstServer.Starting chosen -> {
                var first =
                        servers.stream()
                                .filter(s ->
                                        s.host().id().equals(chosen.hostId())
                                                && s.host().name().equals(chosen.host()))
                                .findFirst();
                if (first.isEmpty()) {
                    draft.block(
                            context.hosts().containsKey(chosen.host())
                                            && !context.host(chosen.host()).has(Role.CONTROL_PLANE)
                                    ? firstIsNone(chosen.host())
                                    : firstIsAway(chosen.host()));
                    yield false;
                }
                startFirst(context, first.get(), draft, draft.after(Milestone.ETCD_DONE));
                yield true;
            }
            case FirstServer.None _ -> {
                var name = firstOf(context).name();
                var first = servers.stream().filter(s -> s.host().name().equals(name)).findFirst();
                if (first.isEmpty()) {
                    draft.block(firstIsAway(name));
                    yield false;
                }
                var after = new ArrayList<>(draft.after(Milestone.ETCD_DONE));
                after.addAll(draft.lastOf(name));
                var work = first.get().work();
                work.controller(
                        "first",
                        new MarkFirstServerStarting(name, first.get().host().id()),
                        new Reason(Why.ORDER, "one server must start before the others"),
                        after);
                startFirst(context, first.get(), draft, List.of(work.stepId("first")));
                yield true;
            }
        };
    }

    /** On a datastore that is not empty any of them may be. */
    private static BoundHost firstOf(PlanContext context) {
        var here = context.here(Role.CONTROL_PLANE);
        return context.record().restored().times() > 0 && !here.isEmpty()
                ? here.getFirst()
                : context.hosts(Role.CONTROL_PLANE).getFirst();
    }

    private static Blocker firstIsAway(String host) {
        return Blocker.of(
                        "the host is offline; it is the first server, and no other server can start"
                                + " until it has initialized the cluster",
                        "bring the host back online; if you have just restored the cluster, repeat"
                                + " the restore with --off "
                                + host)
                .at(host, ROLE);
    }

    private static Blocker firstIsNone(String host) {
        return Blocker.of(
                        "the host is the first server and may have started to initialize the"
                                + " cluster; no other server can start until it has finished",
                        "keep the role control-plane on this host until the cluster is up")
                .at(host, ROLE);
    }

    private static void startFirst(
            PlanContext context, Server first, PlanBuilder draft, List<String> after) {
        var work = first.work();
        first.service().draft(false, Downtime.NONE, after);
        work.await(
                "await-ping",
                List.of(ProbeCall.of("ping")),
                Deadlines.HEALTHY,
                new Reason(Why.NOT_READY, "the first server must respond"),
                after);
        work.controller(
                "await-bootstrap-key",
                new AwaitProbe(
                        Observers.of(
                                context,
                                draft,
                                Role.ETCD,
                                "whether the first server's bootstrap data is stored"),
                        "etcd",
                        ProbeCall.of("bootstrap-key"),
                        Deadlines.HEALTHY),
                new Reason(Why.NOT_READY, "the first server must store its bootstrap data in etcd"),
                List.of());
        work.controller(
                "first-done",
                new MarkFirstServerStarted(first.host().name(), first.host().id()),
                new Reason(Why.ORDER, "the other servers can now start"),
                List.of());
        draft.reached(Milestone.ENDPOINT_ANSWERS, List.of(work.stepId("first-done")));
        joins(context, first);
    }

    /** The API is already down if no etcd member is at the address that the servers know. */
    private static boolean hasLostEtcd(PlanContext context) {
        var members = context.record().etcd().members();
        return !members.isEmpty()
                && members.stream()
                        .allMatch(member ->
                                context.here(Role.ETCD).stream()
                                        .anyMatch(host ->
                                                host.id().equals(member.hostId())
                                                        && !host.address()
                                                                .equals(member.address())));
    }

    private static void startOthers(PlanContext context, List<Server> servers, PlanBuilder draft) {
        var downtime =
                new Downtime(
                        servers.size() == 1 && !hasLostEtcd(context),
                        "the Kubernetes API is unavailable while the only ready server restarts",
                        context.hosts(Role.CONTROL_PLANE).size() == 1
                                ? "it is the only control-plane host"
                                : "no other control-plane host is online");
        var endpoint = draft.after(Milestone.ENDPOINT_ANSWERS);
        var healthy = new ArrayList<>(endpoint);
        healthy.addAll(draft.after(Milestone.MAY_UPGRADE));
        // who has restarted for another version has to be well before the next one does
        var running = new RunningVersions(context);
        boolean upgrade =
                context.touched().stream().filter(BoundHost::here).anyMatch(running::isOtherK3s);
        for (Server server : servers) {
            if (server.service().change() == Change.RESTART
                    || draft.has(server.work().stepId("await-ping"))) {
                continue;
            }
            server.service().draft(server.joined(), downtime, upgrade ? healthy : endpoint);
            var drain = new BackendDrain(context, draft, server.host().name());
            boolean drained = !drain.leftovers().isEmpty();
            boolean said = NodeVersion.awaited(context, server.host()).isEmpty();
            if (!server.joined() || !server.service().settled() || drained || !said || upgrade) {
                String ready = joins(context, server);
                healthy.add(ready);
                healthy.addAll(drain.endLeftovers(List.of(ready)));
                if (upgrade) {
                    new NodeTurn(context, draft, server.host())
                            .giveBack(List.of(ready))
                            .ifPresent(healthy::add);
                }
                if (running.anyOtherServer() || upgrade && !running.anyWorkerAsWanted()) {
                    healthy.addAll(soak(context, draft, server));
                }
            }
        }
        var restarting =
                servers.stream()
                        .filter(server -> server.service().change() == Change.RESTART)
                        .filter(server -> !draft.has(server.work().stepId("await-ping")))
                        .toList();
        if (!restarting.isEmpty()) {
            // a server that misses a member for a moment does not count as ready
            healthy.addAll(draft.after(Milestone.ETCD_SETTLED));
        }
        restarting.stream()
                .sorted(Comparator.comparing(server -> turn(context, draft, server)))
                .forEach(server -> restart(context, draft, server, downtime, healthy));
        var settled = new ArrayList<>(draft.after(Milestone.ENDPOINT_SETTLED));
        settled.addAll(healthy);
        draft.reached(Milestone.ENDPOINT_SETTLED, settled);
    }

    /**
     * One by one, those first that are missed least: that serve nothing now (they may serve again
     * before their turn comes), or that an interrupted operation has left drained.
     */
    private static int turn(PlanContext context, PlanBuilder draft, Server server) {
        if (server.service().restartsUnnoticed()) {
            return 0;
        }
        return isInHand(context, draft, server.host()) ? 1 : 2;
    }

    /** An interrupted operation has taken its clients or its Pods. */
    private static boolean isInHand(PlanContext context, PlanBuilder draft, BoundHost host) {
        return context.isCordonedByUs(host)
                || !new BackendDrain(context, draft, host.name()).leftovers().isEmpty();
    }

    /** Restarts one server behind its load balancers; what the next one waits for is added. */
    private static void restart(
            PlanContext context,
            PlanBuilder draft,
            Server server,
            Downtime downtime,
            List<String> healthy) {
        var drain = new BackendDrain(context, draft, server.host().name());
        var node = new NodeTurn(context, draft, server.host());
        boolean upgrade =
                server.service().restartsForUpgrade()
                        && new RunningVersions(context).isOlderK3s(server.host());
        if (upgrade) {
            if (drain.leftovers().isEmpty()) { // else its restart is all that is left of its turn
                healthy.addAll(TurnGate.before(context, draft, server.host(), healthy));
            }
            TurnGate.othersServe(draft, server.host(), Role.CONTROL_PLANE, "may-drain", healthy);
            node.drainForUpgrade(healthy);
        }
        if (drain.applies()) {
            server.work()
                    .controller(
                            "may-restart",
                            new MayRestart(server.host().id(), context.allowDowntime()),
                            new Reason(Why.ORDER, "another server must be ready"),
                            healthy);
            // a load balancer that fails to drain brings nobody to this server for long: its own
            // check finds the server down
            server.work()
                    .controller(
                            "drained",
                            new AwaitTurn(
                                    drain.begin(List.of(server.work().stepId("may-restart")))),
                            new Reason(Why.ORDER, "the server must not receive new connections"),
                            List.of());
        }
        if (upgrade) {
            TurnGate.othersServe(draft, server.host(), Role.CONTROL_PLANE, "may-upgrade", healthy);
        }
        server.service().draft(server.joined(), downtime, healthy);
        String ready = joins(context, server);
        healthy.add(ready);
        healthy.addAll(
                drain.applies() ? drain.end(List.of(ready)) : drain.endLeftovers(List.of(ready)));
        if (new RunningVersions(context).isOtherK3s(server.host())) {
            node.giveBack(List.of(ready)).ifPresent(healthy::add);
            healthy.addAll(soak(context, draft, server));
        }
    }

    private static List<String> soak(PlanContext context, PlanBuilder draft, Server server) {
        return Soak.draft(context, draft, server.host(), ROLE, ProbeCall.of("readyz"));
    }

    /** Waits for the server and its node, and remembers the first time; the id of the wait. */
    private static String joins(PlanContext context, Server server) {
        var work = server.work();
        String name = server.host().name();
        var id = server.host().id();
        boolean another =
                context.record().wasAnothers(Role.CONTROL_PLANE, name, id)
                        || context.hasNodeOfBefore(server.host())
                        || server.host()
                                .k3s()
                                .filter(unit ->
                                        context.record()
                                                .isNewToData(Role.CONTROL_PLANE, name, id, unit))
                                .isPresent();
        if (another && !work.isNodeForgotten()) {
            forgetPassword(work, name);
        }
        work.await(
                "await",
                Stream.of(
                                Optional.of(ProbeCall.of("readyz")),
                                NodeVersion.awaited(context, server.host()),
                                Optional.of(context.nodeIsUp(server.host())))
                        .flatMap(Optional::stream)
                        .toList(),
                Deadlines.NODE_READY,
                new Reason(Why.NOT_READY, "the API server and the node must be ready"),
                List.of());
        if (!server.joined()) {
            work.controller(
                    "joined",
                    new MarkJoined(server.host().name(), server.host().id(), ROLE),
                    new Reason(Why.ORDER, "first successful start"),
                    List.of());
        }
        return work.stepId("await");
    }

    /**
     * K3s keeps a password of the machine that had this name before, and there was no server to
     * delete it. This one lets itself in until its API is up; then it may refuse itself.
     */
    private static void forgetPassword(HostWork work, String name) {
        work.await(
                "await-api",
                List.of(ProbeCall.of("readyz")),
                Deadlines.HEALTHY,
                new Reason(Why.NOT_READY, "the API server must be ready"),
                List.of());
        work.action(
                "forget-password",
                new RunAction(Action.NODE_FORGET_PASSWORD, Map.of("name", name, "uid", "")),
                new Reason(Why.REPLACED, "node password"),
                List.of());
    }
}
