package io.davit.controller.plan.rollout;

import io.davit.controller.model.observed.RoleInventory.UnitState;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.version.EtcdGround;
import io.davit.controller.model.version.EtcdVersion;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.RunningVersions;
import io.davit.controller.plan.step.Blocker;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.EtcdState;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * When etcd may get another version, judged by what its members run.
 *
 * <ol>
 *   <li>Up, one minor version at a time, and from a patch that is safe for it. Back to the one
 *       before while a member still runs that: until the last has another, all speak the older one.
 *       Afterwards by a downgrade, where etcd has one ({@link EtcdVersion#goesBackTo}).
 *   <li>All members are here; and before the first restart all of them serve. Nobody joins
 *       meanwhile.
 * </ol>
 *
 * @see <a href="https://etcd.io/docs/v3.6/upgrades/upgrade_3_6/">etcd's guide to its upgrades</a>
 */
public final class EtcdUpgradeRules {

    private static final String ROLE = Role.ETCD.text();

    private final PlanContext context;
    private final PlanBuilder draft;
    private final RunningVersions running;
    private final EtcdVersion wanted;

    private EtcdUpgradeRules(PlanContext context, PlanBuilder draft) {
        this.context = context;
        this.draft = draft;
        this.running = new RunningVersions(context);
        this.wanted = context.spec().etcdVersion();
    }

    public static void check(PlanContext context, PlanBuilder draft) {
        new EtcdUpgradeRules(context, draft).check();
    }

    private void check() {
        if (context.isRestoring() || !(context.record().etcd() instanceof EtcdState.Bootstrapped)) {
            return; // nothing serves that could be worse afterwards
        }
        context.here(Role.ETCD).forEach(this::betweenTwo);
        var members = new TreeMap<EtcdVersion, String>();
        for (BoundHost member : context.hosts(Role.ETCD)) {
            running.etcd(member).ifPresent(it -> members.putIfAbsent(it, member.name()));
        }
        if (members.keySet().equals(Set.of(wanted))) {
            return;
        }
        for (BoundHost member : context.leaving(Role.ETCD)) {
            running.etcd(member)
                    .filter(_ -> member.here())
                    .ifPresent(it -> members.putIfAbsent(it, member.name()));
        }
        if (Set.of(wanted).containsAll(members.keySet())) {
            return;
        }
        var oldest = members.firstEntry();
        var newest = members.lastEntry();
        if (!oldest.getKey().equals(wanted) && !newest.getKey().goesBackTo(wanted)) {
            draft.block(back(newest.getKey(), newest.getValue()));
            return;
        }
        notYet(oldest.getKey(), oldest.getValue()).ifPresent(draft::block);
        boolean untouched = !members.containsKey(wanted) && !isInPlace();
        if (untouched) {
            nobodyJoins(oldest.getKey()); // later it may be in the place of one that was lost
        }
        allServe(newest.getKey(), untouched);
    }

    /** A program is in place that its member was not restarted with: nobody knows what it runs. */
    private void betweenTwo(BoundHost member) {
        var inventory = member.inventory(ROLE);
        boolean runs = inventory.unit("etcd").filter(UnitState::running).isPresent();
        inventory
                .artifact("etcd")
                .map(placed -> placed.version())
                .filter(placed -> runs && running.etcd(member).isEmpty())
                .filter(placed -> !placed.equals(wanted.toString()))
                .ifPresent(placed ->
                        draft.block(
                                Blocker.of(
                                                "etcd %s is installed on this host, but the member has not yet"
                                                                .formatted(placed)
                                                        + " restarted with it",
                                                "first set etcd.version: %s in the spec and apply"
                                                        .formatted(placed))
                                        .at(member.name(), ROLE)));
    }

    /** A member would start with the wanted version: from there the only way is on. */
    private boolean isInPlace() {
        return context.here(Role.ETCD).stream()
                .filter(host -> !joins(host))
                .flatMap(host -> host.inventory(ROLE).artifact("etcd").stream())
                .anyMatch(placed -> placed.version().equals(wanted.toString()));
    }

    private Blocker back(EtcdVersion newest, String member) {
        var between =
                EtcdGround.of(newest.minor() - 1)
                        .map(EtcdGround::taken)
                        .filter(it ->
                                newest.goesBackTo(it)
                                        && it.minor() > wanted.minor()
                                        && it.goesBackTo(wanted));
        if (between.isPresent()) {
            return first(
                    "cannot downgrade etcd to %s in one step: %s runs %s"
                            .formatted(wanted, member, newest),
                    between.get().toString());
        }
        return Blocker.of(
                        "cannot downgrade etcd to %s: %s runs %s, and this downgrade is possible only during an unfinished upgrade, while a member still runs %s"
                                .formatted(wanted, member, newest, wanted),
                        "set etcd.version: %s in the spec; to roll back to an older version and its data, run `davit etcd restore SNAPSHOT --with-versions`"
                                .formatted(newest))
                .at("", ROLE);
    }

    /** Another version has to come first. */
    private Optional<Blocker> notYet(EtcdVersion oldest, String member) {
        if (wanted.minor() <= oldest.minor()) {
            return Optional.empty();
        }
        var ground = EtcdGround.of(oldest.minor());
        if (ground.filter(it -> it.isAbove(oldest)).isPresent()) {
            return ground.map(it ->
                    first(
                            "etcd %s on %s cannot be upgraded safely to %d.%d; that upgrade requires at least %s"
                                    .formatted(
                                            oldest,
                                            member,
                                            oldest.major(),
                                            oldest.minor() + 1,
                                            it.least()),
                            it.taken().toString()));
        }
        if (wanted.minor() == oldest.minor() + 1) {
            return Optional.empty();
        }
        int next = oldest.minor() + 1;
        return Optional.of(
                first(
                        "etcd must be upgraded one minor version at a time, and %s runs %s"
                                .formatted(member, oldest),
                        EtcdGround.of(next)
                                .map(it -> it.taken().toString())
                                .orElse(oldest.major() + "." + next + ".x")));
    }

    private static Blocker first(String cause, String version) {
        return Blocker.of(
                        cause,
                        "first set etcd.version: %s in the spec and apply".formatted(version))
                .at("", ROLE);
    }

    private boolean joins(BoundHost host) {
        return context.record().etcd().members().stream()
                .noneMatch(it -> it.hostId().equals(host.id()));
    }

    private void nobodyJoins(EtcdVersion now) {
        context.hosts(Role.ETCD).stream()
                .filter(this::joins)
                .forEach(host ->
                        draft.block(
                                first(
                                        "%s cannot join etcd while the etcd version is changing"
                                                .formatted(host.name()),
                                        now.toString())));
    }

    /**
     * @param newest that any member runs
     * @param before nobody has had a turn yet: what does not serve was like that
     */
    private void allServe(EtcdVersion newest, boolean before) {

        for (BoundHost member : context.hosts(Role.ETCD)) {
            if (joins(member)) {
                continue;
            }
            boolean serves =
                    member.inventory(ROLE).unit("etcd").filter(UnitState::active).isPresent();
            if (!member.here() || before && !serves) {
                draft.block(
                        Blocker.of(
                                        (member.here()
                                                        ? "the etcd member is unhealthy"
                                                        : "the host is offline")
                                                + "; changing the etcd version requires all members"
                                                + " to be healthy",
                                        member.here()
                                                ? "run `davit why %s` for details; to start the member, apply with etcd.version: %s first, and change the version afterwards"
                                                        .formatted(member.name(), newest)
                                                : member.wayBack())
                                .at(member.name(), ROLE));
            }
        }
    }
}
