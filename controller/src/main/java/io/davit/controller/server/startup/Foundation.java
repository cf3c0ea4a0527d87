package io.davit.controller.server.startup;

import io.davit.common.HostId;
import io.davit.common.Secret;
import io.davit.common.StateLock;
import io.davit.controller.artifact.cache.ArtifactStore;
import io.davit.controller.artifact.cache.ReleaseCatalog;
import io.davit.controller.backup.archive.RestoredMark;
import io.davit.controller.backup.archive.UnknownAgents;
import io.davit.controller.cluster.agentupgrade.AgentPackages;
import io.davit.controller.fleet.enroll.Hosts;
import io.davit.controller.fleet.enroll.Renewals;
import io.davit.controller.fleet.session.Epoch;
import io.davit.controller.fleet.session.GrpcAgents;
import io.davit.controller.fleet.session.SessionTiming;
import io.davit.controller.fleet.session.StoredEpoch;
import io.davit.controller.security.access.OperatorCalls;
import io.davit.controller.security.access.Operators;
import io.davit.controller.security.audit.AuditChain;
import io.davit.controller.security.audit.AuditKeeper;
import io.davit.controller.security.audit.Changes;
import io.davit.controller.security.pki.ControllerPki;
import io.davit.controller.state.files.Room;
import io.davit.controller.state.store.KeyFile;
import io.davit.controller.state.store.Records;
import io.davit.controller.state.store.SealedSecrets;
import io.davit.controller.state.store.SqliteStore;
import io.davit.controller.state.store.StateStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Optional;

/**
 * What everything else of the controller stands on: the state under its lock, its secrets, the
 * epoch, the hierarchy and the hosts.
 */
public final class Foundation implements AutoCloseable {

    static final String INVENTORY_MASTER = "inventory-master";

    private final ControllerConfig config;
    private final StateLock lock;
    private final SqliteStore store;
    private final Records records;
    private final SealedSecrets secrets;
    private final Changes changes;
    private final AuditKeeper audit;
    private final Epoch epoch;
    private final Optional<RestoredMark> restored;
    private final UnknownAgents unknownAgents;
    private final ControllerPki pki;
    private final OperatorCalls operatorCalls;
    private final Operators operators;
    private final Hosts hosts;
    private final Renewals renewals;
    private final GrpcAgents agents;
    private final Secret inventoryMaster;
    private final ReleaseCatalog releases;
    private final ArtifactStore artifacts;
    private final AgentPackages agentPackages;
    private final Room room = new Room();
    private final Clock clock;
    private final SecureRandom random;

    private Foundation(
            ControllerConfig config,
            StateLock lock,
            SqliteStore store,
            SealedSecrets secrets,
            SessionTiming timing,
            Clock clock,
            SecureRandom random)
            throws IOException {
        this.config = config;
        this.lock = lock;
        this.store = store;
        this.secrets = secrets;
        this.clock = clock;
        this.random = random;
        this.records = new Records(store);
        Secret auditKey = secrets.require(records, Changes.KEY_NAME);
        this.changes = new Changes(store, auditKey, clock);
        this.audit = new AuditKeeper(changes, records, new AuditChain(auditKey, clock));
        this.restored = RestoredMark.find(records);
        this.epoch =
                restored.isPresent()
                        ? Epoch.onlyLooking(random)
                        : StoredEpoch.next(changes, random);
        this.unknownAgents = new UnknownAgents(clock);
        this.pki = ControllerPki.load(records, secrets, clock, random);
        this.operatorCalls = new OperatorCalls(clock);
        this.operators = new Operators(changes, records, operatorCalls, pki, clock, random);
        this.hosts = new Hosts(changes, records, pki, clock, random);
        this.inventoryMaster = secrets.require(records, INVENTORY_MASTER);
        this.agents =
                new GrpcAgents(epoch, Version.current(), inventoryMaster, hosts, timing, clock);
        this.renewals = new Renewals(changes, records, pki, agents, clock);
        Path held = config.state().resolve("artifacts");
        this.releases = new ReleaseCatalog(held, config.k3sSource(), config.etcdSource(), store);
        this.artifacts = new ArtifactStore(held, releases, room);
        this.agentPackages =
                new AgentPackages(
                        InstalledFiles.agents(),
                        AgentPackages.importDirectory(config.state()),
                        changes,
                        records);
    }

    /**
     * Opens the state and begins an epoch.
     *
     * @throws IOException naming what is missing or held by another controller
     */
    static Foundation open(
            ControllerConfig config, SessionTiming timing, Clock clock, SecureRandom random)
            throws IOException {
        Path file = config.state().resolve(SqliteStore.FILE_NAME);
        if (!Files.exists(file)) {
            throw new IOException(
                    "cannot open state %s: there is no such file; create it with `davit init`"
                            .formatted(file));
        }
        StateLock lock =
                StateLock.take(
                        config.state(),
                        "another controller is using it; stop that controller first");
        SqliteStore store = null;
        try {
            var secrets = new SealedSecrets(KeyFile.read(keyFile(config), random));
            store = SqliteStore.open(file);
            return new Foundation(config, lock, store, secrets, timing, clock, random);
        } catch (IOException | RuntimeException failure) {
            if (store != null) {
                store.close();
            }
            lock.close();
            throw failure;
        }
    }

    /** systemd's copy of the key file, where the unit gives one: the file itself is root's. */
    private static Path keyFile(ControllerConfig config) {
        String credentials = System.getenv("CREDENTIALS_DIRECTORY");
        Path name = config.keyFile().getFileName();
        if (credentials != null && name != null) {
            Path credential = Path.of(credentials).resolve(name.toString());
            if (Files.isReadable(credential)) {
                return credential;
            }
        }
        return config.keyFile();
    }

    /** As read at the start. */
    public ControllerConfig config() {
        return config;
    }

    /** The state itself, for what changes too often for an audit row each. */
    public StateStore store() {
        return store;
    }

    /** Reading of the state. */
    public Records records() {
        return records;
    }

    /** The only way to change the state. */
    public Changes changes() {
        return changes;
    }

    /** What looks after the record of the changes. */
    AuditKeeper audit() {
        return audit;
    }

    /** Sealed secrets in the state. */
    public SealedSecrets secrets() {
        return secrets;
    }

    /** That of this start, by which agents tell it from older ones. */
    public Epoch epoch() {
        return epoch;
    }

    /** The mark of a state that came from a backup; while it stands this controller only looks. */
    public Optional<RestoredMark> restored() {
        return restored;
    }

    /** Agents that the state does not accept. */
    public UnknownAgents unknownAgents() {
        return unknownAgents;
    }

    /** The controller's own certificates. */
    public ControllerPki pki() {
        return pki;
    }

    /** The calls that operators have open. */
    public OperatorCalls operatorCalls() {
        return operatorCalls;
    }

    /** Who may ask the controller. */
    public Operators operators() {
        return operators;
    }

    /** The hosts, as the state knows them. */
    public Hosts hosts() {
        return hosts;
    }

    /** What renews the hosts' certificates. */
    Renewals renewals() {
        return renewals;
    }

    /** The hosts, as their sessions reach them. */
    public GrpcAgents agents() {
        return agents;
    }

    /** The room on the controller's disks. */
    public Room room() {
        return room;
    }

    /** What is published. */
    public ReleaseCatalog releases() {
        return releases;
    }

    /** The published files that are held. */
    public ArtifactStore artifacts() {
        return artifacts;
    }

    /** The builds that agents may be upgraded to. */
    public AgentPackages agentPackages() {
        return agentPackages;
    }

    /** The key of a host's digests of secret slots; the host gets it in its Welcome. */
    public Secret inventoryKey(HostId host) {
        return GrpcAgents.inventoryKey(inventoryMaster, host);
    }

    /** The time. */
    public Clock clock() {
        return clock;
    }

    /** Randomness fit for keys. */
    public SecureRandom random() {
        return random;
    }

    @Override
    public void close() throws IOException {
        store.close();
        lock.close();
    }
}
