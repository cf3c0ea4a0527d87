package io.davit.agent.step.etcd;

import io.davit.agent.health.Etcd;
import io.davit.agent.health.Etcdctl;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Has etcd bring its data into the form of the minor version before, or out of it again. Each
 * attempt throws until all members say that it is so.
 *
 * <p>Tried with 3.6.14 and 3.7.4. Data change their form some seconds after the command. A second
 * {@code enable} is refused. A downgrade ends by itself once all members run the older version, and
 * else never.
 *
 * @see <a href="https://etcd.io/docs/v3.6/downgrades/downgrade_3_6/">etcd's guide to a
 *     downgrade</a>
 */
final class EtcdDowngrade {

    private static final Duration ANSWER = Duration.ofSeconds(5);

    private final Etcd etcd;
    private final Etcdctl etcdctl;
    private final String own;

    EtcdDowngrade(Etcd etcd, Etcdctl etcdctl, String own) {
        this.etcd = etcd;
        this.etcdctl = etcdctl;
        this.own = own;
    }

    /**
     * The older form alone is not enough: right after an upgrade the data still have it, and are
     * about to lose it.
     */
    String enable(String to) throws IOException, InterruptedException {
        var all = statuses();
        if (all.stream()
                .noneMatch(
                        it -> it.downgradeTo().equals(to) || Etcd.minor(it.version()).equals(to))) {
            etcdctl.downgrade(own, ANSWER, Optional.of(to));
            throw new IOException("the downgrade has just been enabled");
        }
        return inForm(all, to);
    }

    String cancel() throws IOException, InterruptedException {
        var all = statuses();
        if (all.stream().anyMatch(it -> !it.downgradeTo().isEmpty())) {
            etcdctl.downgrade(own, ANSWER, Optional.empty());
            throw new IOException("the downgrade has just been cancelled");
        }
        var running = all.stream().map(it -> Etcd.minor(it.version())).distinct().toList();
        // etcd decides on the form only when it hears from all
        return running.size() == 1 && all.size() == etcd.members(own, ANSWER).size()
                ? inForm(all, running.getFirst())
                : "no downgrade is enabled";
    }

    private static String inForm(List<Etcd.Status> all, String minor) throws IOException {
        for (Etcd.Status member : all) {
            String form =
                    member.storage().isEmpty() ? Etcd.minor(member.version()) : member.storage();
            if (!form.equals(minor)) {
                throw new IOException(
                        "the data of member %s is still in the format of %s"
                                .formatted(member.memberId(), form));
            }
        }
        return "the data of all members is in the format of " + minor;
    }

    private List<Etcd.Status> statuses() throws IOException, InterruptedException {
        var all = new ArrayList<Etcd.Status>();
        for (Etcd.Member member : etcd.members(own, ANSWER)) {
            if (member.learner()) {
                continue; // it may wait for just this to start
            }
            try {
                all.add(etcd.status(member.clientUrl(), ANSWER));
            } catch (IOException e) {
                throw new IOException(member.peerUrl() + " does not respond: " + e.getMessage(), e);
            }
        }
        return all;
    }
}
