package io.davit.agent.profile;

import io.davit.agent.profile.Action.EtcdMaintenanceTask;
import io.davit.agent.profile.Action.EtcdTask.Task;
import io.davit.agent.profile.Artifact.Archive;
import io.davit.agent.profile.Artifact.Member;
import io.davit.common.RestartInputs;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A member of an etcd cluster. Its data directory is named by incarnation and member, so an old one
 * is never used again; a member that has joined does not start without its data.
 */
final class EtcdProfile {

    static final Pattern DATA_DIR = Pattern.compile("[a-z0-9]{8}-[0-9a-f]{32}");

    private static final String MEMBER = "/var/lib/etcd/{{data-dir}}/member";

    private static final String TEMPLATE =
            """
            [Unit]
            Description=etcd, a member of a cluster kept by Davit
            Documentation=https://etcd.io/docs/
            Wants=network-online.target
            After=network-online.target
            StartLimitIntervalSec=0
            %s
            [Service]
            Type=notify
            User=etcd
            Group=etcd
            %sExecStart=/usr/local/bin/etcd --config-file /etc/etcd/etcd.yaml
            Restart=always
            RestartSec=2
            TimeoutStartSec=0
            LimitNOFILE=65536

            [Install]
            WantedBy=multi-user.target
            """;

    private static final String UNIT =
            TEMPLATE.formatted(
                    DataGuard.mounts("/var/lib/etcd"),
                    "{{?joined}}" + DataGuard.directory(MEMBER, "etcd"));

    private static final String UNIT_WITH_ASSERTION =
            TEMPLATE.formatted("{{?joined}}AssertPathExists=" + MEMBER + "\n", "");

    /** A linearizable read: it fails without a quorum, and with an alarm such as NOSPACE. */
    private static final Probe HEALTH =
            new Probe.LoopbackGet("health", 2381, "/health", "\"health\":\"true\"");

    /** etcd's largest recommended database over a tenth of a gigabit network. */
    private static final Duration LONGEST_CATCH_UP = Duration.ofMinutes(30);

    private static final Pattern PEER_URL =
            Pattern.compile("https://[0-9a-zA-Z.:\\[\\]-]{1,260}:2380");

    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

    private static final String DATA = "/var/lib/etcd";
    private static final SystemUser USER = new SystemUser("etcd", DATA);

    /**
     * Members are named by their hosts' ids; what they serve each other stands in the same form.
     */
    private static final Blob.EtcdSnapshot SNAPSHOT =
            new Blob.EtcdSnapshot(
                    "snapshot",
                    Map.of(
                            "data-dir",
                            DATA_DIR,
                            // the one that its member has until then; none on a new host
                            "former",
                            Pattern.compile("(" + DATA_DIR + ")?"),
                            "name",
                            Pattern.compile("[0-9a-f]{32}"),
                            "members",
                            Pattern.compile(
                                    "[0-9a-f]{32}=https://[0-9a-f.:]{3,45}:2380(,[0-9a-f]{32}=https://[0-9a-f.:]{3,45}:2380){0,8}"),
                            "token",
                            Pattern.compile("[A-Za-z0-9.-]{1,128}"),
                            "revisions",
                            Pattern.compile("[1-9][0-9]{8,17}")),
                    DATA,
                    USER);

    /** Anything beside the members' data directories, such as a snapshot saved by hand. */
    private static final UserData USER_DATA =
            new UserData(
                    List.of(),
                    List.of(
                            UserData.Area.of(
                                    DATA,
                                    DATA_DIR + "|\\.restoring|" + Action.SetAside.DIRECTORIES)),
                    List.of());

    private EtcdProfile() {}

    static Profile profile() {
        return new ProfileBuilder("etcd")
                .users(USER)
                .directories(
                        Directory.of("/etc/etcd", 0750, "root", "etcd"),
                        Directory.of("/etc/etcd/pki", 0750, "root", "etcd"),
                        Directory.data(DATA, 0700, "etcd", "etcd"))
                .artifacts(
                        new Artifact(
                                "etcd",
                                new Archive(
                                        List.of(
                                                new Member("etcd", true, "/usr/local/bin/etcd"),
                                                new Member(
                                                        "etcdctl", true, "/usr/local/bin/etcdctl"),
                                                new Member(
                                                        "etcdutl",
                                                        false,
                                                        "/usr/local/bin/etcdutl")))))
                .slots(
                        Slot.of(
                                RestartInputs.ETCD_CONFIG,
                                "/etc/etcd/etcd.yaml",
                                0640,
                                "root",
                                "etcd",
                                new EtcdConfigValidator()),
                        Slot.of(
                                "etcd.ca",
                                "/etc/etcd/pki/ca.crt",
                                0644,
                                "root",
                                "root",
                                Validators::certificates),
                        Slot.of(
                                "etcd.peer-ca",
                                "/etc/etcd/pki/peer-ca.crt",
                                0644,
                                "root",
                                "root",
                                Validators::certificates))
                .certificates(
                        CertificateSlot.of("etcd.server", "/etc/etcd/pki/server", "etcd", "etcd"),
                        CertificateSlot.of("etcd.peer", "/etc/etcd/pki/peer", "etcd", "etcd"))
                .units(
                        new Unit(
                                        "etcd",
                                        "/etc/systemd/system/etcd.service",
                                        UNIT,
                                        List.of(
                                                new UnitParameter("data-dir", DATA_DIR, false),
                                                new UnitParameter(
                                                        "joined",
                                                        Pattern.compile("true|false"),
                                                        false)),
                                        // etcd reads the trusted CAs only at its start.
                                        List.of(
                                                "etcd",
                                                RestartInputs.ETCD_CONFIG,
                                                "etcd.ca",
                                                "etcd.peer-ca"),
                                        Unit.Guard.ETCD_QUORUM)
                                .replacing(UNIT_WITH_ASSERTION))
                .actions(
                        // who joins, and the peer URLs of all others
                        membership(
                                "member-add",
                                Task.ADD,
                                Map.of(
                                        "others",
                                        Pattern.compile(PEER_URL + "(," + PEER_URL + "){0,7}"))),
                        new Action.SetAside(DATA, DATA_DIR, List.of(), List.of(), Optional.empty()),
                        membership("member-promote", Task.PROMOTE, Map.of()),
                        membership("member-update", Task.UPDATE, Map.of()),
                        membership("member-remove", Task.REMOVE, Map.of()),
                        new Action.EtcdTask(
                                "downgrade-enable",
                                Map.of("to", Pattern.compile("3\\.[0-9]{1,2}")),
                                LONGEST_CATCH_UP,
                                Task.ENABLE_DOWNGRADE),
                        new Action.EtcdTask(
                                "downgrade-cancel",
                                Map.of(),
                                LONGEST_CATCH_UP,
                                Task.CANCEL_DOWNGRADE),
                        new EtcdMaintenanceTask(
                                "compact-history",
                                Map.of("revision", NUMBER),
                                LONGEST_CATCH_UP,
                                EtcdMaintenanceTask.Task.COMPACT),
                        new EtcdMaintenanceTask(
                                "defragment-member",
                                Map.of(
                                        "revision",
                                        NUMBER,
                                        "defragmentations",
                                        NUMBER,
                                        "allow-downtime",
                                        Pattern.compile("true|false")),
                                LONGEST_CATCH_UP,
                                EtcdMaintenanceTask.Task.DEFRAGMENT),
                        new EtcdMaintenanceTask(
                                "disarm-nospace",
                                Map.of(),
                                LONGEST_CATCH_UP,
                                EtcdMaintenanceTask.Task.DISARM_NOSPACE))
                .ports(new Port(2379, false), new Port(2380, false), new Port(2381, true))
                .probes(
                        new Probe.LocalData("local-data", USER_DATA),
                        HEALTH,
                        new Probe.EtcdMember("member"),
                        new Probe.EtcdStorage("storage"),
                        new Probe.UnitLog("log", "etcd"),
                        new Probe.EtcdKey("bootstrap-key", "/bootstrap/"))
                .watched(
                        new Probe.UnitActive("unit", "etcd"),
                        HEALTH,
                        new Probe.EtcdNumbers("numbers"))
                .dataDirectories(DATA)
                .blobs(SNAPSHOT)
                .build();
    }

    /** About a member that is named by its HostId, as its name in etcd, and by its peer URL. */
    private static Action membership(String name, Task task, Map<String, Pattern> more) {
        var arguments = new HashMap<>(more);
        arguments.put("member", Pattern.compile("[0-9a-f]{32}"));
        arguments.put("peer-url", PEER_URL);
        return new Action.EtcdTask(name, arguments, LONGEST_CATCH_UP, task);
    }
}
