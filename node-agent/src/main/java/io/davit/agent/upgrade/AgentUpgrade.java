package io.davit.agent.upgrade;

import io.davit.agent.step.context.ArtifactSource;
import io.davit.agent.step.engine.Engine;
import io.davit.agent.system.HostSystem;
import io.davit.common.DavitVersion;
import io.davit.common.Names;
import io.davit.proto.agent.v1.CommitAgent;
import io.davit.proto.agent.v1.UpgradeAgent;
import io.davit.proto.agent.v1.UpgradeProgress;
import io.davit.proto.agent.v1.UpgradeRefused;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts another build of the agent on trial.
 *
 * <ol>
 *   <li>An order is held to what may be: the epoch that is obeyed, a version at most one minor
 *       below this one, an archive that did not fail here before, room on the disk.
 *   <li>The archive is fetched, held to its SHA-256, unpacked into {@code .new}, held to its own
 *       SHA256SUMS, and only then gets the name of its build. What lies there already is held to it
 *       again and not fetched.
 *   <li>Nothing is changed while a step runs or waits. From here on the engine takes none.
 *   <li>The change is written down, and davit-agent-switch started. It ends this process.
 *   <li>A build on trial takes no steps until the controller keeps it; then it writes that down,
 *       and the script is content.
 * </ol>
 *
 * Until the fourth nothing that runs has changed; from then on the script brings it to an end, also
 * after a power loss.
 */
public final class AgentUpgrade implements SelfUpgrade {

    /** How long a build may take until it is committed. */
    static final Duration TRIAL = Duration.ofSeconds(60);

    static final String SWITCH = "davit-agent-switch";

    private static final Logger LOG = LoggerFactory.getLogger(AgentUpgrade.class);
    private static final Duration UNTIL_SWITCHED = Duration.ofSeconds(150);
    private static final Duration LOOK = Duration.ofSeconds(1);
    private static final long LONGEST_ARCHIVE = 512L << 20;

    private final InstalledBuilds builds;
    private final SwitchFiles files;
    private final String version;
    private final String build;
    private final Engine engine;
    private final HostSystem system;

    /**
     * @param home where the builds and the link {@code current} are: /opt/davit/agent
     * @param state shared with davit-agent-switch: /var/lib/davit/agent/switch
     * @param version of the running agent
     * @param build of the running agent; empty if it runs from none
     */
    public AgentUpgrade(
            Path home,
            Path state,
            String version,
            String build,
            Engine engine,
            ArtifactSource artifacts,
            HostSystem system) {
        this.builds = new InstalledBuilds(home, artifacts, system);
        this.files = new SwitchFiles(state);
        this.version = version;
        this.build = build;
        this.engine = engine;
        this.system = system;
    }

    /** On trial no step is taken; to be called before there is a session. */
    public void begin() throws InterruptedException {
        if (files.pending().isPresent()) {
            try {
                // it goes on where it was cut off; while it runs this does nothing
                system.systemd().start(SWITCH);
            } catch (IOException e) {
                LOG.warn("cannot start {}: {}", SWITCH, e.getMessage());
            }
        }
        if (onTrial()) {
            LOG.info(
                    "the new agent (build {}) is being tested; it is rolled back unless the"
                            + " controller confirms that it works",
                    build);
            engine.holdBack("the controller has not confirmed the agent's upgrade yet");
        }
    }

    private boolean onTrial() {
        return !build.isEmpty()
                && files.pending().map(SwitchFiles.Pending::to).equals(Optional.of(build))
                && !files.committed().equals(build);
    }

    @Override
    public Status status() {
        return new Status(build, onTrial(), files.outcome());
    }

    @Override
    public void upgrade(UpgradeAgent order, Consumer<UpgradeProgress> tell)
            throws InterruptedException {
        var telling = new Telling(order, tell);
        LOG.info(
                "upgrade request {}: replacing this agent ({}) with {}",
                Names.printable(order.getOrderId()),
                build,
                Names.printable(order.getBuild()));
        telling.doing("checking the installed builds");
        try {
            judge(order);
            if (!builds.has(order)) {
                builds.bring(order, telling::doing);
            }
            putOnTrial(order, telling);
        } catch (RefusedException e) {
            telling.refused(e);
        } catch (IOException e) {
            telling.refused(
                    new RefusedException(
                            "cannot",
                            "cannot install build %s: %s"
                                    .formatted(order.getBuild(), e.getMessage()),
                            "run `davit logs HOST davit-agent` for details"));
        }
    }

    private void judge(UpgradeAgent order)
            throws RefusedException, IOException, InterruptedException {
        if (order.getEpoch() == 0
                || order.getEpoch() != engine.highestEpoch()
                || !order.getEpochId().equals(engine.epochId())) {
            throw new RefusedException(
                    "stale_epoch",
                    "the upgrade request is outdated: it has epoch %d, but this agent has accepted epoch %d; the epoch increases each time the controller starts"
                            .formatted(order.getEpoch(), engine.highestEpoch()));
        }
        if (build.isEmpty() || !system.systemd().unit(SWITCH).exists()) {
            throw new RefusedException(
                    "cannot",
                    "cannot replace this agent: it was installed without the systemd unit "
                            + SWITCH
                            + ", which performs upgrades",
                    "run `install.sh --agent` from the newest archive on the host");
        }
        var fault = malformed(order);
        if (fault.isPresent()) {
            throw new RefusedException(
                    "not_valid", "the upgrade request is malformed: " + fault.get());
        }
        if (order.getBuild().equals(build)) {
            throw new RefusedException(
                    "same_build", "the agent already runs the requested Davit build " + build);
        }
        tooOld(order);
        if (files.isBad(order.getSha256()) && !order.getAgain()) {
            throw new RefusedException(
                    "known_bad",
                    "an earlier upgrade to agent build "
                            + order.getBuild()
                            + " was rolled back on this host",
                    "run `davit agents upgrade --again` to retry");
        }
    }

    /** What of the order is not as the protocol has it, and what it should be. */
    private static Optional<String> malformed(UpgradeAgent order) {
        String version = order.getVersion();
        if (!order.getOrderId().matches("[A-Za-z0-9-]{1,64}")) {
            return wrong("request ID", order.getOrderId(), "1 to 64 letters, digits and hyphens");
        }
        if (!order.getSha256().matches("[0-9a-f]{64}")) {
            return wrong("SHA-256", order.getSha256(), "64 lower-case hex digits");
        }
        if (order.getSizeBytes() <= 0 || order.getSizeBytes() > LONGEST_ARCHIVE) {
            return Optional.of(
                    "size is %d bytes; expected 1 to %d"
                            .formatted(order.getSizeBytes(), LONGEST_ARCHIVE));
        }
        if (DavitVersion.parse(version).isEmpty()) {
            return wrong("version", version, "a version such as 0.2.1");
        }
        return DavitVersion.isBuild(order.getBuild()) && order.getBuild().startsWith(version + "-")
                ? Optional.empty()
                : wrong("build", order.getBuild(), version + "- followed by 12 hex digits");
    }

    private static Optional<String> wrong(String what, String is, String wanted) {
        return Optional.of(
                "%s is \"%s\"; expected %s".formatted(what, Names.printable(is), wanted));
    }

    /** An older agent reads what this one wrote only if it is the one before it. */
    private void tooOld(UpgradeAgent order) throws RefusedException {
        var next = DavitVersion.parse(order.getVersion());
        var own = DavitVersion.parse(version);
        if (next.isPresent()
                && own.isPresent()
                && next.get().compareTo(own.get()) < 0
                && !next.get().worksWith(own.get())) {
            throw new RefusedException(
                    "too_old",
                    "version %s is more than one minor version older than this agent's %s"
                            .formatted(next.get(), version),
                    "downgrade one minor version at a time");
        }
    }

    private void putOnTrial(UpgradeAgent order, Telling telling)
            throws RefusedException, IOException, InterruptedException {
        if (files.pending().isPresent()) {
            throw new RefusedException("busy", "another upgrade of this agent is in progress");
        }
        if (!engine.rest(
                "this agent is about to be replaced by the new agent, build " + order.getBuild())) {
            throw new RefusedException("busy", "a step is running on this host");
        }
        telling.doing("switching to " + order.getBuild());
        try {
            files.ask(
                    new SwitchFiles.Pending(
                            order.getOrderId(),
                            build,
                            order.getBuild(),
                            order.getSha256(),
                            TRIAL.toSeconds(),
                            bootId()));
            system.systemd().start(SWITCH);
            awaitEnd();
        } catch (IOException | RefusedException e) {
            files.withdraw();
            engine.goOn();
            throw e;
        }
    }

    /** This process ends meanwhile, unless the script does not do its work. */
    private void awaitEnd() throws RefusedException, InterruptedException {
        long until = system.clock().nanoTime() + UNTIL_SWITCHED.toNanos();
        while (files.pending().isPresent()) {
            if (system.clock().nanoTime() - until > 0) {
                throw new RefusedException(
                        "cannot",
                        "%s has not replaced this agent within %d s"
                                .formatted(SWITCH, UNTIL_SWITCHED.toSeconds()),
                        "run `journalctl -u " + SWITCH + "` on the host for details");
            }
            system.clock().sleep(LOOK);
        }
        throw new RefusedException(
                "cannot",
                files.outcome()
                        .map(it -> it.getWhy())
                        .orElse(
                                SWITCH
                                        + " finished without replacing the agent and reported no"
                                        + " reason"),
                "run `journalctl -u " + SWITCH + "` on the host for details");
    }

    private String bootId() throws IOException {
        return Files.readString(
                        system.files().resolve("/proc/sys/kernel/random/boot_id"),
                        StandardCharsets.US_ASCII)
                .strip();
    }

    @Override
    public void commit(CommitAgent commit, Consumer<UpgradeProgress> tell) {
        if (build.isEmpty() || !commit.getBuild().equals(build)) {
            LOG.warn(
                    "the controller confirmed build {}, but this agent is build {}",
                    Names.printable(commit.getBuild()),
                    build);
            return;
        }
        try {
            if (onTrial()) {
                files.commit(build);
                engine.goOn();
                LOG.info("the controller confirmed build {}", build);
            }
            tell.accept(UpgradeProgress.newBuilder().setBuild(build).setCommitted(true).build());
        } catch (IOException e) {
            LOG.error("cannot record that build {} is confirmed: {}", build, e.toString());
        }
    }

    /** Tells of one order. */
    private record Telling(UpgradeAgent order, Consumer<UpgradeProgress> tell) {

        private UpgradeProgress.Builder about() {
            return UpgradeProgress.newBuilder()
                    .setOrderId(order.getOrderId())
                    .setBuild(order.getBuild());
        }

        void doing(String what) {
            tell.accept(about().setDoing(what).build());
        }

        void refused(RefusedException why) {
            LOG.warn(
                    "refused upgrade request {}: {} ({})",
                    Names.printable(order.getOrderId()),
                    Names.printable(why.why()),
                    why.code());
            tell.accept(
                    about().setRefused(
                                    UpgradeRefused.newBuilder()
                                            .setCode(why.code())
                                            .setWhy(why.why())
                                            .setRemedy(why.remedy()))
                            .build());
        }
    }
}
