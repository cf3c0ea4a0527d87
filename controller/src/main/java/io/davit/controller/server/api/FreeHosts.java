package io.davit.controller.server.api;

import io.davit.common.HostId;
import io.davit.controller.fleet.enroll.HostRecord;
import io.davit.controller.fleet.enroll.Hosts;
import io.davit.controller.fleet.enroll.Retirement;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.model.observed.ObservedHost;
import io.davit.proto.operator.v1.Finding;
import io.davit.proto.operator.v1.WhyResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Hosts that are in no cluster, and what each of them waits for. */
final class FreeHosts {

    private static final int SHOWN_DIGITS = 12;

    private final Hosts hosts;
    private final Agents agents;

    FreeHosts(Hosts hosts, Agents agents) {
        this.hosts = hosts;
        this.agents = agents;
    }

    /**
     * @param subject a machine's name, or the first digits of an id
     * @param seen clusters that may be told of
     * @return empty if no host in no cluster has that name
     */
    Optional<WhyResponse> of(String subject, Predicate<String> seen) {
        var found = all(seen).stream().filter(host -> names(subject, host)).toList();
        return found.isEmpty() ? Optional.empty() : Optional.of(answer(subject, found));
    }

    /** What may be asked about by name. */
    List<String> subjects(Predicate<String> seen) {
        return all(seen).stream().map(host -> host.description().hostname()).distinct().toList();
    }

    private List<HostRecord> all(Predicate<String> seen) {
        var places = hosts.bindings();
        return hosts.all().stream()
                .filter(host -> !places.containsKey(host.id()))
                .filter(host ->
                        hosts.retirement(new HostId(host.id()))
                                .filter(it -> !seen.test(it.cluster()))
                                .isEmpty())
                .toList();
    }

    private static boolean names(String subject, HostRecord host) {
        return subject.equals(host.description().hostname())
                || Hosts.isIdPrefix(subject, host.id());
    }

    private WhyResponse answer(String subject, List<HostRecord> found) {
        String summary =
                found.size() == 1
                        ? "host %s (%s) is not in a cluster"
                                .formatted(
                                        found.getFirst().description().hostname(),
                                        shown(found.getFirst()))
                        : "%d hosts match this name; none of them is in a cluster"
                                .formatted(found.size());
        return WhyResponse.newBuilder()
                .setSubject("host " + subject)
                .setSummary(summary)
                .addAllFindings(found.stream().map(this::finding).toList())
                .build();
    }

    private static String shown(HostRecord host) {
        return host.id().substring(0, SHOWN_DIGITS);
    }

    private Finding finding(HostRecord host) {
        var finding =
                Finding.newBuilder()
                        .setHost(host.description().hostname())
                        .setWhat(shown(host) + " is " + host.state().text());
        String remove = "davit hosts remove " + shown(host);
        switch (host.state()) {
            case PENDING ->
                    finding.setError(
                                    "the host is waiting for an admin to check its fingerprint and"
                                            + " approve it")
                            .setRemedy(
                                    "if `davit-agent fingerprint` on the host prints \"%s\", run `davit hosts approve %s`"
                                            .formatted(host.fingerprintWords(), shown(host)));
            case ACTIVE -> {
                if (!connected(host)) {
                    finding.setError("the host's agent is offline");
                }
            }
            case RETIRED ->
                    finding.setError(retired(host))
                            .setRemedy(
                                    "`"
                                            + remove
                                            + "` revokes the host's access; the machine can then"
                                            + " enroll again as a new host");
            case BANNED ->
                    finding.setError(
                                    "the host was removed, so its certificate and key are no longer"
                                            + " accepted")
                            .setRemedy(
                                    "to enroll the machine again, run `install.sh --uninstall"
                                        + " --purge` on it, then run `install.sh --agent` with a"
                                        + " new join token");
        }
        return finding.build();
    }

    private String retired(HostRecord host) {
        var retirement = hosts.retirement(new HostId(host.id()));
        String left =
                retirement
                        .map(it ->
                                "the host was force-removed from cluster %s, where it was named %s"
                                        .formatted(it.cluster(), it.name()))
                        .orElse("the host was force-removed from its cluster");
        if (retirement.flatMap(Retirement::wipedAt).isPresent()) {
            return left + "; that cluster's services have been removed from it";
        }
        return left
                + (connected(host)
                        ? "; it may still be running that cluster's services"
                        : "; it has not reconnected since, and may still be running that cluster's"
                                + " services");
    }

    private boolean connected(HostRecord host) {
        return agents.hosts().stream()
                .filter(seen -> seen.hostId().value().equals(host.id()))
                .anyMatch(ObservedHost::connected);
    }
}
