package io.davit.agent.main;

import io.davit.agent.doctor.HostDoctor;
import io.davit.agent.doctor.TlsProbe;
import io.davit.agent.identity.IdentityStore;
import io.davit.agent.identity.Machine;
import io.davit.agent.journal.Ledger;
import io.davit.agent.journal.LedgerStore;
import io.davit.agent.link.Address;
import io.davit.agent.profile.Catalogue;
import io.davit.agent.system.HostSystem;
import io.davit.common.Diagnosis;
import io.davit.common.DoctorFinding;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** {@code davit-agent doctor}: what the files of an agent say, then the machine. */
final class DoctorCommand {

    private static final int AGENTS = 7443;
    private static final int ENROLMENT = 7444;

    private final List<DoctorFinding> first = new ArrayList<>();

    private DoctorCommand() {}

    /** Prints what was found; the exit code. */
    static int show(CommandLine.Doctor asked, String version, PrintStream out) {
        try {
            Diagnosis diagnosis = new DoctorCommand().diagnosis(asked, version);
            var text = asked.json() ? diagnosis.json() : diagnosis.text();
            out.write(text.getBytes(StandardCharsets.UTF_8));
            out.flush();
            return diagnosis.exitCode();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Diagnosis.UNWELL;
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    private Diagnosis diagnosis(CommandLine.Doctor asked, String version)
            throws InterruptedException {
        List<Address> listeners = listeners(asked);
        var doctor =
                new HostDoctor(
                        HostSystem.ofHost(asked.state().resolve("output")),
                        Catalogue.compiledIn(),
                        ledger(asked.state()),
                        version,
                        new TlsProbe());
        identity(asked.state());
        var all = new ArrayList<>(first);
        all.addAll(doctor.look(asked.roles(), listeners).findings());
        return new Diagnosis(all);
    }

    /** Those of the command line, else those of the configuration. */
    private List<Address> listeners(CommandLine.Doctor asked) {
        try {
            if (asked.controller().isPresent()) {
                String host = asked.controller().get();
                return List.of(
                        Address.parse(host + ":" + AGENTS), Address.parse(host + ":" + ENROLMENT));
            }
            var config = new ConfigSources(asked.config(), Optional.empty()).find();
            if (config.isPresent()) {
                first.add(DoctorFinding.ok("configuration", asked.config().toString()));
                return List.of(config.get().controller(), config.get().enrolment());
            }
            first.add(
                    DoctorFinding.warn(
                            "configuration",
                            "no controller is set in %s or %s.d/*.conf, so the connection was not checked"
                                    .formatted(asked.config(), asked.config()),
                            "davit-agent doctor --controller HOST"));
        } catch (IllegalArgumentException e) {
            first.add(
                    DoctorFinding.fail(
                            "controller",
                            String.valueOf(e.getMessage()),
                            "give --controller a DNS name or an address, without a port"));
        } catch (AgentConfig.ConfigException e) {
            first.add(
                    DoctorFinding.fail(
                            "configuration",
                            String.join("; ", e.problems()),
                            "fix " + asked.config()));
        } catch (IOException e) {
            first.add(
                    DoctorFinding.warn(
                            "configuration",
                            "cannot read " + asked.config() + ": " + e.getMessage(),
                            "run this as root"));
        }
        return List.of();
    }

    private void identity(Path state) {
        try {
            IdentityCheck.of(new IdentityStore(state), Machine.read(Path.of("/")))
                    .ifPresent(first::add);
        } catch (IOException e) {
            // Only root can read the product UUID and the identity; the ledger check reports that.
        }
    }

    private Ledger ledger(Path state) {
        try {
            if (Files.isDirectory(state) && !Files.isReadable(state)) {
                throw new IOException(state + " is not readable by this user");
            }
            return LedgerStore.open(state.resolve("ledger")).ledger();
        } catch (IOException e) {
            first.add(
                    DoctorFinding.warn(
                            "ledger",
                            "cannot read the record of what Davit installed here: "
                                    + e.getMessage(),
                            "run this as root; otherwise Davit's own files are reported as"
                                    + " conflicts below"));
            return Ledger.EMPTY;
        }
    }
}
