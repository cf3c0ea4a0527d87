package io.davit.cli.doctor;

import io.davit.cli.client.CliException;
import io.davit.cli.client.Credential;
import io.davit.common.Diagnosis;
import io.davit.common.DoctorFinding;
import io.davit.common.HostNeeds;
import io.davit.common.Pem;
import io.davit.proto.operator.v1.VersionResponse;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Looks at the machine of a person who uses davit: credential, controller, clock, terminal. */
public final class OperatorDoctor {

    private static final Duration SOON = Duration.ofDays(14);
    private static final String NEW_ONE = "run davit admin new NAME on the controller machine";

    private final Surroundings machine;
    private final Controller controller;
    private final Clock clock;
    private final String version;
    private final List<DoctorFinding> found = new ArrayList<>();

    /** The controller, asked once. */
    @FunctionalInterface
    public interface Controller {

        /**
         * @throws CliException if it does not answer, with the reason
         */
        VersionResponse version(Credential credential);
    }

    /**
     * Makes one.
     *
     * @param version of this command
     */
    public OperatorDoctor(
            Surroundings machine, Controller controller, Clock clock, String version) {
        this.machine = machine;
        this.controller = controller;
        this.clock = clock;
        this.version = version;
    }

    /**
     * Everything at once.
     *
     * @param folder of the credential
     */
    public Diagnosis look(Path folder, Map<String, String> environment) {
        Optional<Credential> credential = credential(folder);
        credential.ifPresent(it -> {
            permissions(folder);
            certificate(it);
            address(it);
            controller(it);
        });
        terminal(environment);
        return new Diagnosis(found);
    }

    private Optional<Credential> credential(Path folder) {
        try {
            Credential credential = Credential.read(folder);
            found.add(DoctorFinding.ok("credential", folder.toString()));
            return Optional.of(credential);
        } catch (CliException e) {
            found.add(DoctorFinding.fail("credential", String.valueOf(e.getMessage()), e.remedy()));
            return Optional.empty();
        }
    }

    private void permissions(Path folder) {
        String key = folder.resolve("operator.key").toString();
        int mode = machine.mode(key).orElse(0);
        found.add(
                (mode & 077) == 0
                        ? DoctorFinding.ok("key", "readable only by its owner")
                        : DoctorFinding.fail(
                                "key",
                                "other users can read %s (mode %o)".formatted(key, mode),
                                "run chmod 0600 "
                                        + key
                                        + "; replace the credential if the key may have been"
                                        + " copied"));
    }

    private void certificate(Credential credential) {
        X509Certificate leaf;
        try {
            leaf = Pem.certificates(credential.certificateChainPem()).getFirst();
        } catch (IllegalArgumentException e) {
            found.add(
                    DoctorFinding.fail(
                            "certificate", "cannot be read: " + e.getMessage(), NEW_ONE));
            return;
        }
        Instant end = leaf.getNotAfter().toInstant();
        Duration left = Duration.between(clock.instant(), end);
        if (left.isNegative()) {
            found.add(DoctorFinding.fail("certificate", "expired at " + end, NEW_ONE));
        } else if (clock.instant().isBefore(leaf.getNotBefore().toInstant())) {
            found.add(
                    DoctorFinding.fail(
                            "certificate",
                            "not valid until %s, which is in the future for this machine's clock"
                                    .formatted(leaf.getNotBefore().toInstant()),
                            "correct the clock of this machine"));
        } else if (left.compareTo(SOON) < 0) {
            found.add(
                    DoctorFinding.warn(
                            "certificate",
                            "expires in " + left.toDays() + " days, at " + end,
                            NEW_ONE));
        } else {
            found.add(DoctorFinding.ok("certificate", left.toDays() + " days left, until " + end));
        }
    }

    private void address(Credential credential) {
        String host = credential.address().replaceFirst(":\\d+$", "").replaceAll("[\\[\\]]", "");
        List<String> addresses = machine.resolve(host);
        found.add(
                addresses.isEmpty()
                        ? DoctorFinding.fail(
                                "name " + host,
                                "does not resolve",
                                "add this name to DNS or /etc/hosts; the controller's certificate"
                                        + " is issued for it")
                        : DoctorFinding.ok("name " + host, String.join(", ", addresses)));
    }

    private void controller(Credential credential) {
        VersionResponse answer;
        Instant before = clock.instant();
        try {
            answer = controller.version(credential);
        } catch (CliException e) {
            found.add(DoctorFinding.fail("controller", String.valueOf(e.getMessage()), e.remedy()));
            return;
        }
        Instant after = clock.instant();
        found.add(DoctorFinding.ok("controller", credential.address() + " responds"));
        if (answer.hasNow()) {
            clock(answer, before, after);
        }
        found.add(
                answer.getVersion().equals(version)
                        ? DoctorFinding.ok("version", version + " on the client and the controller")
                        : DoctorFinding.warn(
                                "version",
                                "the client is %s, but the controller is %s"
                                        .formatted(version, answer.getVersion()),
                                "use the same version of davit as the controller"));
    }

    /** Against the middle of the question: the answer was made somewhere in it. */
    private void clock(VersionResponse answer, Instant before, Instant after) {
        var theirs =
                Instant.ofEpochSecond(answer.getNow().getSeconds(), answer.getNow().getNanos());
        var middle = before.plus(Duration.between(before, after).dividedBy(2));
        Duration offset = Duration.between(theirs, middle);
        String said =
                "%.1f s %s the controller's clock"
                        .formatted(
                                offset.abs().toMillis() / 1000.0,
                                offset.isNegative() ? "behind" : "ahead of");
        String remedy = "run systemd-timesyncd or chrony on both machines";
        if (offset.abs().compareTo(HostNeeds.CLOCK_LIMIT) > 0) {
            found.add(DoctorFinding.fail("clock", said, remedy));
        } else if (offset.abs().compareTo(HostNeeds.CLOCK_WARNING) > 0) {
            found.add(DoctorFinding.warn("clock", said, remedy));
        } else {
            found.add(DoctorFinding.ok("clock", said));
        }
    }

    private void terminal(Map<String, String> environment) {
        String term = environment.getOrDefault("TERM", "");
        boolean able = !term.isEmpty() && !term.equals("dumb");
        boolean colours = environment.getOrDefault("NO_COLOR", "").isEmpty();
        found.add(
                DoctorFinding.ok(
                        "terminal",
                        able
                                ? term + (colours ? "" : ", without colors (NO_COLOR)")
                                : "basic terminal; davit apply prints progress as plain lines"));
    }
}
