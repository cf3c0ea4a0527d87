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
import io.davit.controller.server.metrics.ActivityMetrics;
import io.davit.controller.server.metrics.TimedStateStore;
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
 * The core services, on which the rest of the controller is built.
 *
 * @param config the configuration as read at start-up
 * @param lock keeps other controllers out of the state
 * @param store direct access to the state, for writes that are too frequent to audit
 * @param changes audited writes to the state
 * @param epoch identifies this start, so that agents can reject older controllers
 * @param restored present if the state came from a backup; the controller is then read-only
 * @param unknownAgents agents that the state does not accept
 * @param pki the controller's own certificates
 * @param operatorCalls the calls that operators have open
 * @param hosts the stored hosts
 * @param renewals renews the hosts' certificates
 * @param agents the sessions with the hosts
 * @param inventoryMaster the secret from which each {@link #inventoryKey} is derived
 * @param room reservations of the controller's disk space
 * @param releases the published versions
 * @param artifacts the cache of published files
 * @param agentPackages the builds to which agents can be upgraded
 */
public record Foundation(
        ControllerConfig config,
        StateLock lock,
        StateStore store,
        Records records,
        SealedSecrets secrets,
        Changes changes,
        AuditKeeper audit,
        Epoch epoch,
        Optional<RestoredMark> restored,
        UnknownAgents unknownAgents,
        ControllerPki pki,
        OperatorCalls operatorCalls,
        Operators operators,
        Hosts hosts,
        Renewals renewals,
        GrpcAgents agents,
        Secret inventoryMaster,
        Room room,
        ReleaseCatalog releases,
        ArtifactStore artifacts,
        AgentPackages agentPackages,
        ActivityMetrics metrics,
        Clock clock,
        SecureRandom random)
        implements AutoCloseable {

    static final String INVENTORY_MASTER = "inventory-master";

    private static Foundation of(
            ControllerConfig config,
            StateLock lock,
            SqliteStore database,
            SealedSecrets secrets,
            SessionTiming timing,
            Clock clock,
            SecureRandom random)
            throws IOException {
        var metrics = new ActivityMetrics();
        var store = new TimedStateStore(database, metrics);
        var records = new Records(store);
        Secret auditKey = secrets.require(records, Changes.KEY_NAME);
        var changes = new Changes(store, auditKey, clock);
        var audit = new AuditKeeper(changes, records, new AuditChain(auditKey, clock));
        var restored = RestoredMark.find(records);
        Epoch epoch =
                restored.isPresent()
                        ? Epoch.onlyLooking(random)
                        : StoredEpoch.next(changes, random);
        var pki = ControllerPki.load(records, secrets, clock, random);
        var calls = new OperatorCalls(clock);
        var hosts = new Hosts(changes, records, pki, clock, random);
        Secret inventoryMaster = secrets.require(records, INVENTORY_MASTER);
        var agents =
                new GrpcAgents(epoch, Version.current(), inventoryMaster, hosts, timing, clock);
        var room = new Room();
        Path cache = config.state().resolve("artifacts");
        var releases = new ReleaseCatalog(cache, config.k3sSource(), config.etcdSource(), store);
        Path imported = AgentPackages.importDirectory(config.state());
        return new Foundation(
                config,
                lock,
                store,
                records,
                secrets,
                changes,
                audit,
                epoch,
                restored,
                new UnknownAgents(clock),
                pki,
                calls,
                new Operators(changes, records, calls, pki, clock, random),
                hosts,
                new Renewals(changes, records, pki, agents, clock),
                agents,
                inventoryMaster,
                room,
                releases,
                new ArtifactStore(cache, releases, room),
                new AgentPackages(InstalledFiles.agents(), imported, changes, records),
                metrics,
                clock,
                random);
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
            return of(config, lock, store, secrets, timing, clock, random);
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

    /** The key of a host's digests of secret slots; the host gets it in its Welcome. */
    public Secret inventoryKey(HostId host) {
        return GrpcAgents.inventoryKey(inventoryMaster, host);
    }

    @Override
    public void close() throws IOException {
        store.close();
        lock.close();
    }
}
