package io.davit.controller.simulate;

import io.davit.common.ConfigYaml;
import io.davit.common.Digests;
import io.davit.common.ProbeDetails;
import io.davit.common.ProbeDetails.EtcdMember;
import io.davit.common.ProbeDetails.ListedMember;
import io.davit.controller.fleet.session.StepOutcome;
import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.plan.step.AgentWork.RunAction;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * etcd's membership as the real one keeps it.
 *
 * <ul>
 *   <li>A member's configuration counts at its first start alone; then its data directory says who
 *       it is. One that joins has to be told exactly the members that there are.
 *   <li>A learner has no vote and serves nothing. It is promoted when it runs.
 *   <li>Nobody joins while a member with a vote does not run, and nobody leaves without a quorum.
 *   <li>Who has left ends as soon as it starts, whatever disk it starts from.
 *   <li>Data directories that were made of a snapshot are those of another etcd, whose members
 *       stand in them.
 * </ul>
 */
final class SimulatedEtcd {

    private static final String ROLE = "etcd";

    /** As old may be what is known of the other members. */
    private static final Duration LOOK = Duration.ofSeconds(5);

    private final Collection<SimulatedHost> hosts;
    private final Consumer<String> violations;
    private final List<Member> members = new ArrayList<>();

    /** Data directory → id of the member whose data are in it. */
    private final Map<String, String> disks = new HashMap<>();

    /** Peer URLs of members that had died before they left. */
    private final Set<String> lost = new HashSet<>();

    final SimulatedDatabases databases;

    private String token = "";
    private boolean established;
    private int changes;

    /** Minor version whose form the data have, and that to which a downgrade is enabled. */
    private String form = "";

    private String downgradeTo = "";

    SimulatedEtcd(Collection<SimulatedHost> hosts, Consumer<String> violations) {
        this.hosts = hosts;
        this.violations = violations;
        this.databases = new SimulatedDatabases(hosts, this, violations);
    }

    /** A member; it has no name before it has started. */
    private static final class Member {
        private final String id;
        private String peerUrl;
        private String name = "";
        private boolean learner;

        private Member(String id, String peerUrl, boolean learner) {
            this.id = id;
            this.peerUrl = peerUrl;
            this.learner = learner;
        }
    }

    private static Map<String, Object> config(SimulatedHost host) {
        var slot = host.role(ROLE).slots.get("etcd.config");
        return slot == null
                ? Map.of()
                : ConfigYaml.parse(new String(slot.content, StandardCharsets.UTF_8));
    }

    /** Its unit starts, or starts again. */
    void starts(SimulatedHost host, String directory) {
        boolean fresh = host.role(ROLE).dataDirectories.add(directory);
        if (fresh && established && disks.containsKey(directory)) {
            violations.accept("member " + host.address + " started empty after bootstrap");
        }
        if (fresh) {
            disks.put(directory, startsFirst(host).map(it -> it.id).orElse("none"));
        }
        var member = find(it -> it.id.equals(disks.get(directory)));
        member.ifPresent(it -> it.name = host.id.value());
        if (member.isEmpty()) {
            violations.accept(host.address + " starts from the disk of a member that has left");
        }
    }

    /**
     * A member starts for the first time in a data directory that was made of a snapshot.
     *
     * @param parameters with which it was made
     * @return whether it is the first one of them, and the data are those of the snapshot from now
     *     on
     */
    boolean beginsWith(SimulatedHost host, String directory, Map<String, String> parameters) {
        String with = parameters.getOrDefault("token", "");
        boolean first = !with.equals(token);
        if (first) {
            hosts.stream()
                    .filter(this::has)
                    .forEach(other ->
                            violations.accept(
                                    other.address + " runs while the cluster's data are replaced"));
            token = with;
            established = true;
            form = "";
            downgradeTo = "";
            members.clear();
            for (String member : parameters.getOrDefault("members", "").split(",", -1)) {
                String url = member.substring(member.indexOf('=') + 1);
                var founder = new Member(newId(url), url, false);
                founder.name = member.substring(0, member.indexOf('='));
                members.add(founder);
            }
        }
        find(it -> it.name.equals(host.id.value())).ifPresent(it -> disks.put(directory, it.id));
        return first;
    }

    private Optional<Member> startsFirst(SimulatedHost host) {
        var config = config(host);
        var told = new TreeSet<String>();
        for (String member : String.valueOf(config.get("initial-cluster")).split(",", -1)) {
            told.add(member.substring(member.indexOf('=') + 1));
        }
        if ("new".equals(config.get("initial-cluster-state"))) {
            found(String.valueOf(config.get("initial-cluster-token")), told);
        }
        var there = new TreeSet<String>();
        members.forEach(it -> there.add(it.peerUrl));
        if (!there.equals(told)) {
            violations.accept(
                    "%s starts with members %s, but there are %s"
                            .formatted(host.address, told, there));
        }
        if (!downgradeTo.isEmpty()) {
            violations.accept(host.address + " joins during a downgrade");
        }
        String own = String.valueOf(config.get("initial-advertise-peer-urls"));
        return find(it -> it.peerUrl.equals(own));
    }

    private void found(String with, Set<String> told) {
        if (with.equals(token)) {
            return;
        }
        if (established) {
            violations.accept("a second etcd was bootstrapped: " + with);
        }
        form = "";
        token = with;
        members.clear();
        told.forEach(url -> members.add(new Member(newId(url), url, false)));
    }

    private String newId(String url) {
        return Digests.sha256Hex(token + url + changes++).substring(0, 16);
    }

    private Optional<Member> find(Predicate<Member> which) {
        return members.stream().filter(which).findFirst();
    }

    private Optional<Member> memberOf(SimulatedHost host) {
        return host.unit(ROLE, "etcd")
                .filter(unit -> unit.started && !unit.hung && listensOn(unit, host.address))
                .map(unit -> disks.get(unit.parameters.get("data-dir")))
                .flatMap(id -> find(it -> it.id.equals(id)));
    }

    private static boolean listensOn(SimulatedHost.Unit unit, String address) {
        byte[] config = unit.read.get("etcd.config");
        return config == null
                || new String(config, StandardCharsets.UTF_8).contains("//" + address + ":2379");
    }

    List<String> peerUrls() {
        return members.stream().map(it -> it.peerUrl).toList();
    }

    private StepOutcome update(Member member, String url) {
        if (find(it -> !it.id.equals(member.id) && it.peerUrl.equals(url)).isPresent()) {
            return new StepOutcome.Failed("etcdserver: Peer URLs already exists", List.of());
        }
        lost.add(member.peerUrl);
        member.peerUrl = url;
        return new StepOutcome.Changed("updated " + url);
    }

    private Set<String> running() {
        var ids = new HashSet<String>();
        hosts.stream()
                .filter(host -> !databases.isDefragmenting(host))
                .forEach(host -> memberOf(host).ifPresent(it -> ids.add(it.id)));
        return ids;
    }

    private boolean isQuorum(Predicate<Member> without) {
        var running = running();
        long votes = members.stream().filter(it -> !it.learner).count();
        long there =
                members.stream()
                        .filter(it -> !it.learner && running.contains(it.id))
                        .filter(without.negate())
                        .count();
        return there > votes / 2;
    }

    boolean hasQuorum() {
        boolean quorum = isQuorum(_ -> false);
        established |= quorum;
        return quorum;
    }

    boolean hasQuorumWithout(Collection<SimulatedHost> others) {
        var missed = others.stream().flatMap(host -> memberOf(host).stream()).toList();
        return isQuorum(missed::contains);
    }

    /** It answers linearizable reads. */
    boolean serves(SimulatedHost host) {
        return memberOf(host).filter(it -> !it.learner).isPresent()
                && !databases.isDefragmenting(host)
                && hasQuorum();
    }

    /** It runs, and is or may become a member: one that has left ends at once. */
    boolean has(SimulatedHost host) {
        return memberOf(host).isPresent();
    }

    /** A member at this address serves. */
    boolean servesAt(String address) {
        return hosts.stream().anyMatch(host -> host.address.equals(address) && serves(host));
    }

    /**
     * A member at this address has a vote, whether or not its machine is there now; or it did not
     * run when it was taken out, so that nobody has lost it by that.
     */
    boolean votesAt(String address) {
        String url = "https://" + address + ":2380";
        return find(it -> !it.learner && it.peerUrl.equals(url)).isPresent() || lost.contains(url);
    }

    /**
     * Its unit restarts: for a moment the others are alone. Nobody can know of one that dies
     * between the last look and the restart.
     */
    void restarts(SimulatedHost host, boolean allowDowntime, Instant now) {
        var member = memberOf(host);
        boolean foreseeable = hosts.stream().noneMatch(other -> hasJustDied(other, now));
        if (!allowDowntime && serves(host) && !isQuorum(it -> it == member.get()) && foreseeable) {
            violations.accept("etcd has no quorum while " + host.address + " restarts");
        }
    }

    private static boolean hasJustDied(SimulatedHost host, Instant now) {
        return Optional.ofNullable(host.role(ROLE).units.get("etcd"))
                .flatMap(unit -> unit.diedAt)
                .filter(died -> died.plus(LOOK).isAfter(now))
                .isPresent();
    }

    /** The role goes, with its data. */
    void roleGoes(SimulatedHost host) {
        if (memberOf(host).isPresent() && host.enrolment.approved()) {
            violations.accept("etcd member " + host.address + " goes while its cluster stays");
        }
    }

    /** What a real agent's actions on the membership do. */
    StepOutcome act(SimulatedHost teller, RunAction work) {
        if (!serves(teller)) {
            return new StepOutcome.Failed("etcdserver: request timed out", List.of());
        }
        String name = work.args().getOrDefault("member", "");
        String url = work.args().getOrDefault("peer-url", "");
        var member =
                find(it -> it.name.equals(name) || it.name.isEmpty() && it.peerUrl.equals(url));
        return switch (work.action()) {
            case "member-add" ->
                    member.isPresent()
                            ? nothing()
                            : add(
                                    url,
                                    work.args().getOrDefault("others", ""),
                                    !"false".equals(work.args().get("learner")));
            case "downgrade-enable", "downgrade-cancel" ->
                    downgrade(work.args().getOrDefault("to", ""));
            case "member-update" -> update(member.orElseThrow(), url);
            case "member-promote" -> promote(member);
            case "member-remove" -> member.isEmpty() ? nothing() : remove(member.get());
            default -> throw new IllegalArgumentException("no action " + work.action());
        };
    }

    String downgradeTo() {
        return downgradeTo;
    }

    private StepOutcome downgrade(String to) {
        if (running().size() < members.size()) {
            return new StepOutcome.Failed("a member does not answer", List.of());
        }
        downgradeTo = to;
        settleForm();
        return new StepOutcome.Changed("the data have the form of " + form);
    }

    private static String line(SimulatedHost host) {
        return host.unit(ROLE, "etcd")
                .flatMap(it -> EtcdVersion.parse(it.program))
                .map(EtcdVersion::line)
                .orElse("");
    }

    /** A member has started, with the program that was in place. */
    void started(SimulatedHost host) {
        databases.started(host);
        if (established && has(host) && line(host).compareTo(form) < 0) {
            violations.accept("etcd %s starts on data of %s".formatted(line(host), form));
        }
        settleForm();
    }

    private void settleForm() {
        var lines = hosts.stream().filter(this::has).map(SimulatedEtcd::line).sorted().toList();
        if (!lines.isEmpty() && lines.size() == members.size()) {
            downgradeTo = lines.getLast().equals(downgradeTo) ? "" : downgradeTo;
            form = downgradeTo.isEmpty() ? lines.getFirst() : downgradeTo;
        }
    }

    private static StepOutcome nothing() {
        return new StepOutcome.Changed("nothing to do");
    }

    private StepOutcome add(String url, String others, boolean learner) {
        var there = new TreeSet<String>();
        members.forEach(it -> there.add(it.peerUrl));
        if (!there.equals(new TreeSet<>(List.of(others.split(",", -1))))) {
            return new StepOutcome.Blocked("etcd has the members " + there, "");
        }
        if (!members.stream().allMatch(it -> it.learner || running().contains(it.id))) {
            return new StepOutcome.Failed("etcdserver: unhealthy cluster", List.of());
        }
        if (members.stream().anyMatch(it -> it.learner)) {
            violations.accept("a second learner joins");
        }
        members.add(new Member(newId(url), url, learner));
        return new StepOutcome.Changed("added " + url);
    }

    private StepOutcome promote(Optional<Member> member) {
        if (member.isEmpty() || !running().contains(member.get().id)) {
            return new StepOutcome.Failed("it has not started yet", List.of());
        }
        member.get().learner = false;
        lost.remove(member.get().peerUrl);
        return new StepOutcome.Changed("promoted");
    }

    private StepOutcome remove(Member member) {
        long votes = members.stream().filter(it -> !it.learner && it != member).count();
        long running =
                members.stream()
                        .filter(it -> !it.learner && it != member && running().contains(it.id))
                        .count();
        if (running <= votes / 2) {
            return new StepOutcome.Blocked("the quorum guard refuses", "");
        }
        if (!running().contains(member.id)) {
            lost.add(member.peerUrl);
        }
        members.remove(member);
        settleForm();
        return new StepOutcome.Changed("removed " + member.peerUrl);
    }

    /** As its agent reads it. */
    ProbeDetails reading(SimulatedHost host) {
        var own = memberOf(host);
        if (own.isEmpty()) {
            return ProbeDetails.NONE;
        }
        var listed =
                members.stream().map(it -> new ListedMember(it.id, it.name, it.learner)).toList();
        String leader = members.stream().map(it -> it.id).sorted().findFirst().orElse("0");
        return new EtcdMember(
                own.get().id,
                leader,
                own.get().learner,
                100,
                20480,
                serves(host),
                listed,
                line(host).compareTo("3.6") < 0 ? "" : downgradeTo);
    }

    /** Names of those with a vote. */
    Set<String> names() {
        var names = new TreeSet<String>();
        members.stream().filter(it -> !it.learner).forEach(it -> names.add(it.name));
        return names;
    }
}
