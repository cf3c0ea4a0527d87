package io.davit.controller.lifetime;

import io.davit.common.HostId;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.plan.step.Blocker;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * What a person does who reads a remedy. One that is not known here is a refusal without a way out.
 */
final class Remedies {

    private final World world;
    private ClusterFile goal;
    private Optional<ClusterFile> first = Optional.empty();
    private boolean restore;
    private final Set<String> repairs = new TreeSet<>();
    private final Set<String> lostMembers = new TreeSet<>();

    Remedies(World world, ClusterFile goal) {
        this.world = world;
        this.goal = goal;
    }

    /** The file, as remedies have changed it. */
    ClusterFile goal() {
        return goal;
    }

    /** What has to be applied before it; asked once. */
    Optional<ClusterFile> first() {
        var then = first;
        first = Optional.empty();
        return then;
    }

    /** Members of the pool that are to be given up; asked once. */
    Set<String> lostMembers() {
        var lost = new TreeSet<>(lostMembers);
        lostMembers.clear();
        return lost;
    }

    /** Returns the hosts to repair, and forgets them. */
    Set<String> repairs() {
        var hosts = new TreeSet<>(repairs);
        repairs.clear();
        return hosts;
    }

    void follow(List<Blocker> why, Wishes wishes) {
        String before = wishes.toString();
        why.forEach(it -> follow(it, wishes));
        if (!wishes.toString().equals(before)) {
            first = Optional.empty(); // what helps at once comes before a detour
        }
    }

    private static Optional<MatchResult> find(Blocker why, String pattern) {
        var matcher = Pattern.compile(pattern).matcher(why.remedy());
        return matcher.find() ? Optional.of(matcher.toMatchResult()) : Optional.empty();
    }

    private void follow(Blocker why, Wishes wishes) {
        String host = why.host();
        var replace = find(why, "apply with --replace (\\S+)");
        var giveUp = find(why, "--unreachable (\\w+)");
        var members =
                find(
                        why,
                        "remove the role etcd from (?!this host)(.+) and apply, then add the role"
                                + " again");
        var version = find(why, "(?:set|with) (k3s|etcd)\\.version: (v?\\d+\\.\\d+)");
        var repair = find(why, "^(?!omit --replace).*`davit repair (?:life/)?([a-z0-9-]+)`");
        if (repair.isPresent()) {
            repairs.add(repair.get().group(1));
        } else if (find(why, "allow VRRP").isPresent()) {
            world.fleet.dropVrrp(false);
        } else if (find(why, "--allow-downtime").isPresent()) {
            wishes.allowDowntime = true;
        } else if (find(why, "davit hosts remove").isPresent() && isGone(host)) {
            lostMembers.add(host);
        } else if (members.isPresent()) {
            var fewer = goal;
            for (String name : members.get().group(1).split(", ")) {
                fewer = withoutEtcd(fewer, name);
            }
            first = Optional.of(fewer);
        } else if (replace.isPresent()
                && (!why.remedy().startsWith("bring the host back") || isGone(host))) {
            wishes.replaced.add(replace.get().group(1));
        } else if (find(why, "add --rotate-credentials").isPresent()) {
            wishes.rotateCredentials = true;
        } else if (find(why, "^omit --rotate-credentials").isPresent()) {
            wishes.rotateCredentials = false;
        } else if (find(why, "omit --replace").isPresent()) {
            wishes.replaced.remove(host);
        } else if (find(why, "^omit --unreachable").isPresent()) {
            wishes.unreachable.remove(host);
        } else if (giveUp.isPresent() && isGone(giveUp.get().group(1))) {
            givesUp(giveUp.get().group(1), wishes);
        } else if (find(why, "^the host was evicted and cannot rejoin").isPresent()) {
            goal = goal.without(host);
        } else if (find(why, "davit etcd restore").isPresent()) {
            bringsBackOrRestores();
        } else if (find(why, "^bring (the other .*|at least one .*) back|^repair the other hosts")
                .isPresent()) {
            everybodyComesBack(wishes);
        } else if (find(why, "^bring the host back").isPresent()) {
            comesBack(host, wishes);
        } else if (find(why, "^install the agent on that host").isPresent()) {
            world.newMachine(goal.host(host).orElseThrow());
        } else if (version.isPresent()) {
            var its = version.get();
            var step = withVersion(its.group(1), its.group(2));
            if (find(why, "^first|version: \\S+ (first|before you upgrade)").isPresent()) {
                first = Optional.of(step);
            } else {
                goal = step;
            }
        } else if (find(
                        why,
                        "^repair the control plane first|^add the new load balancers and apply|put"
                                + " this host back into the spec|^keep the old server in the spec")
                .isPresent()) {
            first = Optional.of(withThoseThatLeave());
        } else if (find(why, "`davit why \\S+` for details|^repair etcd first").isPresent()) {
            first = Optional.of(withVersionsOfToday());
        } else if (find(why, "^give it those roles again, or take it out").isPresent()) {
            first = Optional.of(goal.without(host));
        } else if (find(why, "^do not change which hosts have the role etcd").isPresent()) {
            first = Optional.of(accepted());
        } else if (find(
                        why,
                        "^apply again|^check `davit status`|^read `davit logs|fix the cause and"
                            + " apply again|^fix the cause, then apply again|^check whether another"
                            + " program|^review the new plan|^run the command again|^wait for it"
                            + " with `davit operations watch|^run `davit agents upgrade`")
                .isEmpty()) {
            throw new AssertionError("nobody knows what to do about " + why);
        }
    }

    void followInRestore(List<Blocker> why, Wishes wishes) {
        for (Blocker it : why) {
            if (find(it, "--off").isPresent() && isGone(it.host())) {
                wishes.off.add(it.host());
            } else if (find(it, "--replace").isPresent() && isGone(it.host())) {
                replaces(it.host(), wishes);
            } else {
                follow(it, wishes);
            }
        }
    }

    private boolean isGone(String host) {
        return world.machine(host).filter(world::isGone).isPresent();
    }

    private void givesUp(String host, Wishes wishes) {
        goal = goal.without(host);
        wishes.unreachable.add(host);
        wishes.replaced.remove(host);
    }

    /** Those that can be have to be back first. */
    private void bringsBackOrRestores() {
        world.cluster().orElseThrow().bindings().byName().values().forEach(world::comesBack);
        restore = !world.fleet.hasQuorum();
    }

    /** Most members are lost for good; asked once. */
    boolean wantsRestore() {
        boolean wanted = restore;
        restore = false;
        return wanted;
    }

    private void everybodyComesBack(Wishes wishes) {
        world.cluster()
                .ifPresent(cluster ->
                        cluster.bindings()
                                .byName()
                                .keySet()
                                .forEach(name -> comesBack(name, wishes)));
    }

    /** Who is evicted leaves; for who is lost otherwise there is another machine. */
    private void comesBack(String host, Wishes wishes) {
        Optional<HostId> machine = world.machine(host);
        if (machine.filter(world::isGone).isEmpty()) {
            machine.ifPresent(world::comesBack);
        } else if (world.members().contains(host)) {
            lostMembers.add(host);
        } else if (goal.host(host).isEmpty()) {
            wishes.unreachable.add(host);
        } else if (world.isEvicted(machine.get())) {
            goal = goal.without(host);
        } else {
            replaces(host, wishes);
        }
    }

    private void replaces(String host, Wishes wishes) {
        wishes.replaced.add(host);
        goal.host(host)
                .filter(it -> !world.isTaken(world.address(host)))
                .ifPresent(world::newMachine);
    }

    private ClusterFile withVersion(String what, String minor) {
        var all = what.equals("k3s") ? ClusterFile.K3S : ClusterFile.ETCD;
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).startsWith(minor + ".")) {
                return what.equals("k3s")
                        ? goal.withVersions(i, goal.etcd())
                        : goal.withVersions(goal.k3s(), i);
            }
        }
        throw new AssertionError("there is no " + what + " " + minor);
    }

    private ClusterFile withVersionsOfToday() {
        var now = accepted();
        return goal.withVersions(now.k3s(), now.etcd());
    }

    private ClusterFile withThoseThatLeave() {
        var whole = goal;
        var cluster = world.cluster().orElseThrow();
        for (String name : cluster.bindings().leaving(cluster.spec().cluster())) {
            var roles = cluster.bindings().roles().getOrDefault(name, List.of());
            whole = with(whole, name, roles);
        }
        for (HostSpec host : cluster.spec().cluster().hosts()) {
            if (goal.host(host.name()).isEmpty()) {
                whole = with(whole, host.name(), host.roles());
            }
        }
        return whole;
    }

    /** Members of the pool stand in no file. */
    private static ClusterFile with(ClusterFile file, String name, List<Role> roles) {
        return name.startsWith("web-")
                ? file
                : file.with(
                        new ClusterFile.Host(
                                Integer.parseInt(name.substring(1)), Set.copyOf(roles), 0));
    }

    private static ClusterFile withoutEtcd(ClusterFile file, String name) {
        var host = file.host(name).orElseThrow().with(Role.ETCD, false);
        return host.roles().isEmpty() ? file.without(name) : file.with(host);
    }

    /** The file that was accepted last. */
    private ClusterFile accepted() {
        var spec = world.cluster().orElseThrow().spec().cluster();
        var file =
                goal.withVersions(
                        ClusterFile.K3S.indexOf(spec.k3sVersion().toString()),
                        ClusterFile.ETCD.indexOf(spec.etcdVersion().toString()));
        for (ClusterFile.Host host : goal.hosts().values()) {
            file = file.without(host.name());
        }
        for (HostSpec host : spec.hosts()) {
            file = with(file, host.name(), host.roles());
        }
        return file;
    }
}
