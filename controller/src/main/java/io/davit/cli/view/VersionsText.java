package io.davit.cli.view;

import static io.davit.cli.view.Words.orDash;

import com.google.protobuf.Timestamp;
import io.davit.proto.operator.v1.VersionSource;
import io.davit.proto.operator.v1.VersionsResponse;

/**
 * Versions for people: channels, the newest of each minor version, and how old that knowledge is.
 */
public final class VersionsText {

    private VersionsText() {}

    public static String of(VersionsResponse answer) {
        var text = new StringBuilder();
        if (answer.getChannelsCount() > 0) {
            var columns = new Columns("").row("CHANNEL", "K3S", "ETCD");
            answer.getChannelsList().stream()
                    .filter(c -> !c.getName().matches("v\\d+\\.\\d+"))
                    .forEach(c ->
                            columns.row(
                                    c.getName(), c.getK3SVersion(), orDash(c.getEtcdVersion())));
            text.append(columns).append('\n');
        }
        if (answer.getMinorsCount() > 0) {
            var columns = new Columns("").row("MINOR", "NEWEST", "ETCD", "RELEASES");
            answer.getMinorsList()
                    .forEach(m ->
                            columns.row(
                                    m.getMinor(),
                                    m.getNewest(),
                                    orDash(m.getEtcdVersion()),
                                    "" + m.getReleases()));
            text.append(columns).append('\n');
        }
        if (answer.getSourcesCount() == 0) {
            text.append(
                    "no source of version information: artifacts.k3s points to a mirror, so Davit"
                        + " does not read the upstream version lists; set artifacts.k3s-channels or"
                        + " artifacts.k3s-releases in controller.yaml\n");
        }
        answer.getSourcesList().forEach(source -> text.append(told(source, answer.getNow())));
        return text.toString();
    }

    private static String told(VersionSource source, Timestamp now) {
        String who = source.getKind() + " " + source.getPlace();
        String age =
                source.hasAnsweredAt()
                        ? ", checked " + age(now.getSeconds() - source.getAnsweredAt().getSeconds())
                        : "";
        return source.getFailure().isEmpty()
                ? "from the " + who + age + "\n"
                : "! cannot query the %s: %s%s\n"
                        .formatted(
                                who,
                                source.getFailure(),
                                age.isEmpty() ? "" : "; last" + age.substring(1));
    }

    private static String age(long seconds) {
        return Lengths.of(Math.max(0, seconds)) + " ago";
    }
}
