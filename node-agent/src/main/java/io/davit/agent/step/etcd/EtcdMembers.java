package io.davit.agent.step.etcd;

import io.davit.agent.health.Etcd;
import io.davit.agent.health.Etcd.Member;
import io.davit.agent.health.Etcdctl;
import io.davit.agent.profile.Action.EtcdTask.Task;
import io.davit.agent.step.context.StepContext;
import io.davit.agent.step.context.StepEnded;
import io.davit.common.QuorumGuard;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Tells etcd of a member that joins or leaves, or of a downgrade of all, through the one on this
 * host. What has been done already is left alone: a member is known by its name, which is its
 * HostId, and before its first start, when it has none, by its peer URL.
 *
 * <p>Tried with etcd 3.4.23, 3.5.16 and 3.6.14. Until all members have been connected for five
 * seconds, adding and removing end in {@code unhealthy cluster}. A learner is refused its vote by
 * {@code can only promote a learner member which is in sync with leader}, answers nothing but its
 * own status, and calls itself healthy. Only the leader's own endpoint takes {@code move-leader}.
 * Who is removed ends within a second, and again after each start from its old disk.
 */
public final class EtcdMembers {

    private static final Duration ANSWER = Duration.ofSeconds(5);

    /** A learner that has not started by then does not, whatever is waited for. */
    private static final Duration START = Duration.ofMinutes(3);

    private final StepContext work;
    private final Etcd etcd;
    private final Etcdctl etcdctl;
    private final String name;
    private final String peerUrl;
    private final Set<String> others;
    private final String to;

    public EtcdMembers(StepContext work, Map<String, String> arguments) {
        this.work = work;
        this.etcd = new Etcd(work.system().files(), work.system().processes());
        this.etcdctl = new Etcdctl(work.system().processes());
        this.to = arguments.getOrDefault("to", "");
        this.name = arguments.getOrDefault("member", "");
        this.peerUrl = arguments.getOrDefault("peer-url", "");
        this.others = Set.of(arguments.getOrDefault("others", "").split(",", -1));
    }

    /** What was done, for people; empty if there was nothing to do. */
    public Optional<String> run(Task task) throws StepEnded, IOException, InterruptedException {
        String own = etcd.ownEndpoint();
        return switch (task) {
            case ADD -> patiently("add the etcd member", () -> add(own));
            case PROMOTE -> promote(own);
            case UPDATE -> patiently("update the peer URL of the etcd member", () -> update(own));
            case REMOVE -> patiently("remove the etcd member", () -> remove(own));
            case ENABLE_DOWNGRADE ->
                    patiently(
                            "prepare etcd for " + to,
                            () -> Optional.of(new EtcdDowngrade(etcd, etcdctl, own).enable(to)));
            case CANCEL_DOWNGRADE ->
                    patiently(
                            "cancel the downgrade",
                            () -> Optional.of(new EtcdDowngrade(etcd, etcdctl, own).cancel()));
        };
    }

    /**
     * Again and again, since etcd refuses for a while what it lets happen later: nobody joins or
     * leaves before all have been connected for five seconds, or while they choose a leader.
     */
    private Optional<String> patiently(String doing, EtcdRetry.Attempt<Optional<String>> attempt)
            throws StepEnded, InterruptedException {
        return EtcdRetry.untilDeadline(work, doing, attempt);
    }

    private Optional<Member> find(List<Member> members) {
        return members.stream()
                .filter(it ->
                        it.name().equals(name)
                                || it.name().isEmpty() && it.peerUrl().equals(peerUrl))
                .findFirst();
    }

    private Optional<String> add(String own) throws StepEnded, IOException, InterruptedException {
        var members = etcd.members(own, ANSWER);
        if (find(members).isPresent()) {
            return Optional.empty();
        }
        needOnlyOthers(members);
        etcdctl.json(own, ANSWER, "member", "add", name, "--learner", "--peer-urls=" + peerUrl);
        return Optional.of("added " + peerUrl + " as a learner");
    }

    /** The new one is told who is there, and does not start if that is not so. */
    private void needOnlyOthers(List<Member> members) throws StepEnded {
        var there = members.stream().map(Member::peerUrl).collect(Collectors.toSet());
        for (Member member : members) {
            if (!others.contains(member.peerUrl())) {
                throw StepEnded.blocked(
                        "etcd has a member that Davit does not know: %s, %s"
                                .formatted(member.id(), member.peerUrl()),
                        "if the member is not needed, run `etcdctl member remove %s`; then apply again"
                                .formatted(member.id()));
            }
        }
        var missing = new TreeSet<>(others);
        missing.removeAll(there);
        if (!missing.isEmpty()) {
            throw StepEnded.blocked(
                    "%s is no longer an etcd member".formatted(String.join(", ", missing)),
                    "run `davit repair HOST` for the host with that address");
        }
    }

    /** The voters stay the same. etcd itself refuses the update without a quorum. */
    private Optional<String> update(String own)
            throws StepEnded, IOException, InterruptedException {
        var member = find(etcd.members(own, ANSWER)).orElseThrow(this::isNoMember);
        if (member.peerUrl().equals(peerUrl)) {
            return Optional.empty();
        }
        etcdctl.json(own, ANSWER, "member", "update", member.id(), "--peer-urls=" + peerUrl);
        return Optional.of(
                "changed the peer URL from %s to %s".formatted(member.peerUrl(), peerUrl));
    }

    private Optional<String> promote(String own) throws StepEnded, InterruptedException {
        long startsBy = work.system().clock().nanoTime() + START.toNanos();
        return patiently(
                "promote the learner",
                () -> {
                    var learner = find(etcd.members(own, ANSWER)).orElseThrow(this::isNoMember);
                    if (!learner.learner()) {
                        return Optional.empty();
                    }
                    if (learner.name().isEmpty()) {
                        needInTime(startsBy);
                        throw new IOException("the learner has not started yet");
                    }
                    try {
                        etcdctl.promote(own, ANSWER, learner.id());
                    } catch (IOException e) {
                        throw new IOException(progress(own, learner, e), e);
                    }
                    return Optional.of(peerUrl + " has caught up and is now a voting member");
                });
    }

    private StepEnded isNoMember() {
        return StepEnded.stale("etcd has no member " + peerUrl);
    }

    private void needInTime(long end) throws StepEnded {
        if (work.system().clock().nanoTime() >= end) {
            throw StepEnded.blocked(
                    "the new etcd member did not join within %d s".formatted(START.toSeconds()),
                    "run `davit logs HOST etcd`, and check that the host can reach port 2380 of the"
                            + " other members");
        }
    }

    /** How far it is, if that can be told; else why it has no vote yet. */
    private String progress(String own, Member learner, IOException refusal)
            throws InterruptedException {
        try {
            long has = etcd.status(learner.clientUrl(), ANSWER).raftIndex();
            long all = etcd.status(own, ANSWER).raftIndex();
            return has < all
                    ? "the learner is catching up: Raft log entry %d of %d".formatted(has, all)
                    : String.valueOf(refusal.getMessage());
        } catch (IOException e) {
            return String.valueOf(refusal.getMessage());
        }
    }

    private Optional<String> remove(String own)
            throws StepEnded, IOException, InterruptedException {
        var leaves = find(etcd.members(own, ANSWER));
        if (leaves.isEmpty()) {
            return Optional.empty();
        }
        String id = leaves.get().id();
        var reading = etcd.reading(ANSWER);
        var verdict = QuorumGuard.mayTouch(QuorumGuard.Action.REMOVE, id, reading.members(), false);
        if (!(verdict instanceof QuorumGuard.Allowed)) {
            throw StepEnded.blocked(
                    "cannot remove %s from etcd: %s".formatted(peerUrl, verdict.why()),
                    "start the other etcd members first");
        }
        if (etcd.status(own, ANSWER).leaderId().equals(id)) {
            // only the leader itself hands the lead over
            etcdctl.json(leaves.get().clientUrl(), ANSWER, "move-leader", reading.ownId());
        }
        etcdctl.json(own, ANSWER, "member", "remove", id);
        return Optional.of("removed " + peerUrl);
    }
}
