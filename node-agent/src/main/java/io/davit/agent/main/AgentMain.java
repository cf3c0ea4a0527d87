package io.davit.agent.main;

import io.davit.agent.enroll.Enroller;
import io.davit.agent.enroll.Renewer;
import io.davit.agent.enroll.TokenSource;
import io.davit.agent.health.HealthMonitor;
import io.davit.agent.identity.HostIdentity;
import io.davit.agent.identity.IdentityStore;
import io.davit.agent.identity.Machine;
import io.davit.agent.journal.Journal;
import io.davit.agent.link.ControllerChannels;
import io.davit.agent.observe.FactsReader;
import io.davit.agent.profile.Catalogue;
import io.davit.agent.session.ControllerLink;
import io.davit.agent.session.Session;
import io.davit.agent.step.engine.Engine;
import io.davit.agent.system.HostClock;
import io.davit.agent.system.HostSystem;
import io.davit.agent.system.UnitJournal;
import io.davit.agent.upgrade.AgentUpgrade;
import io.davit.agent.upgrade.OwnBuild;
import io.davit.common.AtomicFiles;
import io.davit.common.CheckedChain;
import io.davit.common.FingerprintWords;
import io.davit.common.SourceId;
import io.davit.common.StateLock;
import io.davit.proto.agent.v1.HostFacts;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The program davit-agent: puts the parts together in the order in which they start. */
public final class AgentMain {

    private static final Logger LOG = LoggerFactory.getLogger(AgentMain.class);
    private static final Path STATE = CommandLine.DEFAULT_STATE;
    private static final Path HOME = Path.of("/opt/davit/agent");
    private static final Duration STOP_DEADLINE = Duration.ofSeconds(20);

    // As in sysexits(3).
    private static final int USAGE = 64;
    private static final int CANNOT_WORK = 71;
    private static final int CONFIGURATION = 78;

    private AgentMain() {}

    public static void main(String[] arguments) {
        JournalLogging.install();
        System.exit(
                switch (CommandLine.parse(List.of(arguments))) {
                    case CommandLine.Run(Path config, Path state) -> run(config, state);
                    case CommandLine.Doctor asked ->
                            DoctorCommand.show(asked, version(), System.out);
                    case CommandLine.ResetEpoch() -> resetEpoch();
                    case CommandLine.Fingerprint() -> fingerprint();
                    case CommandLine.Version() ->
                            print(
                                    System.out,
                                    "davit-agent "
                                            + SourceId.describe(version(), SourceId.current()),
                                    0);
                    case CommandLine.Help() -> print(System.out, CommandLine.USAGE.strip(), 0);
                    case CommandLine.Wrong(String why) ->
                            print(
                                    System.err,
                                    "davit-agent: " + why + "\n" + CommandLine.USAGE.strip(),
                                    USAGE);
                });
    }

    private static int print(PrintStream to, String text, int code) {
        to.println(text);
        return code;
    }

    private static String version() {
        return Optional.ofNullable(AgentMain.class.getPackage().getImplementationVersion())
                .orElse("unpackaged");
    }

    private static int run(Path configFile, Path state) {
        var main = Thread.currentThread();
        var stopped = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(main, stopped), "stop"));
        try {
            var config = configuration(configFile);
            if (config.isEmpty()) {
                return CONFIGURATION;
            }
            try (var _ = lock(state)) {
                live(config.get(), state);
            }
            return 0;
        } catch (InterruptedException _) {
            LOG.info("the agent has stopped; the services on this host keep running");
            return 0;
        } catch (IOException | RuntimeException e) {
            LOG.error("the agent failed", e);
            return CANNOT_WORK;
        } finally {
            stopped.countDown();
        }
    }

    /** Makes the state folder if it is missing, and takes it for this process. */
    static StateLock lock(Path state) throws IOException {
        Files.createDirectories(
                state, PosixFilePermissions.asFileAttribute(AtomicFiles.permissions(0700)));
        return StateLock.take(
                state, "another davit-agent is using it; run `systemctl stop davit-agent` first");
    }

    private static Optional<AgentConfig> configuration(Path file) throws InterruptedException {
        try {
            return Optional.of(new ConfigSources(file, credentials()).await(HostClock.ofHost()));
        } catch (AgentConfig.ConfigException e) {
            e.problems().forEach(LOG::error);
        } catch (IOException e) {
            LOG.error("cannot read configuration {}: {}", file, e.toString());
        }
        return Optional.empty();
    }

    private static Optional<Path> credentials() {
        return Optional.ofNullable(System.getenv("CREDENTIALS_DIRECTORY")).map(Path::of);
    }

    /** For comparing with what the controller shows before a host is approved or bound. */
    private static int fingerprint() {
        try {
            return switch (new IdentityStore(STATE).load(Machine.read(Path.of("/")))) {
                case IdentityStore.Found.Usable(HostIdentity identity) ->
                        print(
                                System.out,
                                FingerprintWords.of(identity.chain().getFirst().getPublicKey()),
                                0);
                case IdentityStore.Found.Nothing() ->
                        print(
                                System.err,
                                "this host is not enrolled yet; while it waits for approval,"
                                        + " `journalctl -u davit-agent` shows its fingerprint",
                                CANNOT_WORK);
                case IdentityStore.Found.Stale stale -> print(System.err, stale.why(), CANNOT_WORK);
                case IdentityStore.Found.Broken(String why) -> print(System.err, why, CANNOT_WORK);
            };
        } catch (IOException e) {
            return print(System.err, "cannot read the fingerprint: " + e, CANNOT_WORK);
        }
    }

    /** Lets the next controller be obeyed whatever its epoch, after one with a far higher one. */
    private static int resetEpoch() {
        try (var _ = lock(STATE);
                var journal = Journal.open(STATE.resolve("journal"))) {
            long forgotten = journal.epoch().number();
            journal.forgetEpoch();
            return print(
                    System.out,
                    "epoch %d was reset (the highest counter of controller starts that this agent had stored); run `systemctl start davit-agent` to start the agent again"
                            .formatted(forgotten),
                    0);
        } catch (IOException e) {
            return print(
                    System.err,
                    "davit-agent: cannot reset the stored epoch (the counter of controller starts):"
                            + " "
                            + e.getMessage(),
                    CANNOT_WORK);
        }
    }

    /** On SIGTERM: ends the wait that the agent is in, and waits for it to put things away. */
    private static void stop(Thread main, CountDownLatch stopped) {
        main.interrupt();
        try {
            if (!stopped.await(STOP_DEADLINE.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("the shutdown did not finish within {} s", STOP_DEADLINE.toSeconds());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns a reader for the logs of the agent and of the units that it installs. */
    private static UnitJournal journal(HostSystem system) {
        var units = new ArrayList<>(Catalogue.compiledIn().unitNames());
        units.add("davit-agent");
        return new UnitJournal(system.processes(), units, system.clock()::now);
    }

    private static void live(AgentConfig config, Path state)
            throws IOException, InterruptedException {
        var random = new SecureRandom();
        String runId = HexFormat.of().formatHex(random.generateSeed(8));
        LOG.info("davit-agent {} on Java {}", version(), Runtime.version());

        var system = HostSystem.ofHost(state.resolve("output"));
        var clock = system.clock();
        var reader = new FactsReader(system, Catalogue.compiledIn(), version());
        Supplier<HostFacts> facts = () -> read(reader);

        // The engine comes before the session: what a crash cut off is looked at whether or not
        // there is a controller.
        var link = new ControllerLink();
        try (Engine engine = Engine.open(state, version(), link.ports())) {
            var upgrade =
                    new AgentUpgrade(
                            HOME,
                            state.resolve("switch"),
                            version(),
                            OwnBuild.below(HOME),
                            engine,
                            link.ports().artifacts(),
                            system);
            upgrade.begin();
            try (var monitor =
                            new HealthMonitor(
                                    Catalogue.compiledIn(),
                                    engine,
                                    system.files(),
                                    system.clock(),
                                    random,
                                    link::health);
                    var channels =
                            new ControllerChannels(
                                    CheckedChain.in(state.resolve("controller-chain")));
                    var session =
                            new Session(
                                    config.controller(),
                                    channels,
                                    link,
                                    engine,
                                    upgrade,
                                    journal(system),
                                    facts,
                                    version(),
                                    runId,
                                    clock,
                                    random);
                    var _ = new MemoryReturn(clock)) {
                monitor.start();
                var machine = Machine.read(Path.of("/"));
                var identities = new IdentityStore(state);
                var enroller =
                        new Enroller(
                                config.enrolment(),
                                state,
                                new TokenSource(config.tokenFile(), credentials()),
                                identities,
                                machine,
                                facts,
                                channels,
                                clock,
                                random);
                var renewer = new Renewer(config.enrolment(), channels, identities, clock, random);
                var identity = new OwnIdentity(machine, identities, enroller, renewer);
                new Agent(identity, session).live();
            }
        }
    }

    private static HostFacts read(FactsReader reader) {
        try {
            return reader.read();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return HostFacts.getDefaultInstance();
        }
    }
}
