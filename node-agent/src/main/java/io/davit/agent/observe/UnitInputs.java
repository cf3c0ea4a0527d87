package io.davit.agent.observe;

import io.davit.agent.profile.Profile;
import io.davit.agent.profile.Unit;
import io.davit.agent.profile.UnitParameter;
import io.davit.agent.system.CertificateFile;
import io.davit.agent.system.UnitStatus;
import io.davit.common.RestartInputs;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a unit reads at its start, as it is now: name of the input to its digest. A running service
 * needs a restart exactly where this differs from what it was started with.
 */
public final class UnitInputs {

    /** The value of an input that is not there. */
    public static final String ABSENT = "absent";

    /** The value of an input that may have been another one at the start: it equals no digest. */
    public static final String UNKNOWN = "unknown";

    /** k3s renews what has less than 90 days left, since 1.33 less than 120. */
    private static final Duration ENDS_SOON = Duration.ofDays(60);

    /** After a start. */
    private static final Duration UNTIL_RENEWED = Duration.ofMinutes(10);

    /** The input that stands for the text of the unit file. */
    static final String TEMPLATE = "template";

    private UnitInputs() {}

    /**
     * With what is there only now and then: certificates of the service's own that end soon,
     * although it was not started just now.
     *
     * @return a secret slot's value is missing while the inventory key is not known
     */
    public static SortedMap<String, String> now(
            Profile profile,
            Unit unit,
            Map<String, String> parameters,
            UnitStatus status,
            ReadOnlyHost host)
            throws IOException {
        var inputs = atStart(profile, unit, parameters, host);
        Instant now = host.now();
        boolean runs =
                status.started().filter(it -> it.plus(UNTIL_RENEWED).isBefore(now)).isPresent();
        if (runs) {
            endOfIssued(profile, host)
                    .filter(it -> it.isBefore(now.plus(ENDS_SOON)))
                    .ifPresent(it -> inputs.put(RestartInputs.ENDING_CERTIFICATES, it.toString()));
        }
        return inputs;
    }

    /** Of the certificates that the service has made for itself, that of the first. */
    private static Optional<Instant> endOfIssued(Profile profile, ReadOnlyHost host)
            throws IOException {
        var ends = new ArrayList<Instant>();
        for (String path : profile.issued()) {
            CertificateFile.end(host, path).ifPresent(ends::add);
        }
        return ends.stream().min(Comparator.naturalOrder());
    }

    /** What a service has read that starts now. */
    public static SortedMap<String, String> atStart(
            Profile profile, Unit unit, Map<String, String> parameters, ReadOnlyHost host)
            throws IOException {
        var inputs = new TreeMap<String, String>();
        inputs.put(TEMPLATE, unit.templateDigest());
        for (UnitParameter parameter : unit.parameters()) {
            boolean leftOut = parameter.optional() && !parameters.containsKey(parameter.name());
            if (parameter.restarts() && !leftOut) {
                inputs.put(
                        "parameter:" + parameter.name(),
                        parameters.getOrDefault(parameter.name(), ABSENT));
            }
        }
        for (String name : unit.inputs()) {
            var slot = profile.slot(name);
            var certificate = profile.certificate(name);
            if (slot.isPresent()) {
                var reading = host.slot(slot.get());
                String value = reading.map(SlotReading::restartDigest).orElse(ABSENT);
                if (!value.isEmpty()) {
                    inputs.put(name, value);
                }
            } else if (certificate.isPresent()) {
                inputs.put(
                        name,
                        host.certificate(certificate.get())
                                .map(state -> state.getSha256())
                                .orElse(ABSENT));
            } else {
                var artifact = host.ledger().artifacts().get(name);
                inputs.put(name, artifact == null ? ABSENT : artifact.sha256());
            }
        }
        return inputs;
    }

    /** Whether every declared input has a value. */
    public static boolean complete(Unit unit, Map<String, String> inputs) {
        return inputs.keySet().containsAll(unit.inputs());
    }
}
