package io.davit.agent.profile;

import io.davit.agent.profile.UserData.Area;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The units of k3s, as its own install.sh writes them (K3s, commit 0136cf25), with the whole
 * configuration in the file below /etc/rancher/k3s.
 */
final class K3sUnits {

    static final String CONFIG = "/etc/rancher/k3s/config.yaml";
    static final String TOKEN = "/etc/rancher/k3s/token";
    static final String AGENT_TOKEN = "/etc/rancher/k3s/agent-token";

    /** The servers' token that follows, while the datastore is prepared for it. */
    static final String NEXT_TOKEN = "/etc/rancher/k3s/next-token";

    private static final String TEMPLATE =
            """
            [Unit]
            Description=Lightweight Kubernetes (k3s %1$s), kept by Davit
            Documentation=https://k3s.io
            Wants=network-online.target
            After=network-online.target
            StartLimitIntervalSec=0
            %3$s
            [Service]
            Type=notify
            EnvironmentFile=-/etc/default/%%N
            EnvironmentFile=-/etc/sysconfig/%%N
            KillMode=process
            Delegate=yes
            User=root
            LimitNOFILE=1048576
            LimitNPROC=infinity
            LimitCORE=infinity
            TasksMax=infinity
            TimeoutStartSec=0
            Restart=always
            RestartSec=5s
            %4$sExecStartPre=-/sbin/modprobe br_netfilter
            ExecStartPre=-/sbin/modprobe overlay
            {{?users-anew}}ExecStartPre=-/bin/rm -f /var/lib/rancher/k3s/server/cred/passwd
            %2$sExecStart=/usr/local/bin/k3s %1$s

            [Install]
            WantedBy=multi-user.target
            """;

    private static final String VOLUMES = "/var/lib/rancher/k3s/storage";

    private static final String MOUNTS =
            DataGuard.mounts(
                    "/var/lib/rancher", "/var/lib/rancher/k3s", VOLUMES, "/var/lib/kubelet");

    private static final String DATA_CHECKS =
            DataGuard.directory(DataGuard.K3S_MARKER, "K3s") + DataGuard.fstabEntry(VOLUMES, "K3s");

    /** Of servers and agents alike. */
    static final Probe KUBELET = new Probe.LoopbackGet("kubelet", 10248, "/healthz", "ok");

    /** What a kubelet and its companions have from a server; fetched anew at each start. */
    static final List<String> AGENT_CERTIFICATES =
            Stream.of(
                            "client-kubelet",
                            "serving-kubelet",
                            "client-kube-proxy",
                            "client-k3s-controller")
                    .map(name -> "/var/lib/rancher/k3s/agent/" + name + ".crt")
                    .toList();

    /**
     * A worker remembers the servers that it has met, asks these first when it starts, and leaves
     * one only when a connection fails (K3s, pkg/agent/loadbalancer). A server that was thrown out
     * may still listen. So whoever gets another token forgets them all, and comes by the endpoint.
     */
    private static final String FORGET_SERVERS =
            "ExecStartPre=-/usr/bin/find /var/lib/rancher/k3s -maxdepth 3 -name"
                    + " k3s-*-load-balancer.json ! -newer /etc/rancher/k3s/token -delete\n";

    /**
     * How often the cluster's datastore was restored from a snapshot when this was started: what
     * runs since before knows objects that are no more, and perhaps not its own node. Left out
     * where that never happened.
     */
    private static final UnitParameter RESTORES =
            new UnitParameter("restores", Pattern.compile("([1-9][0-9]{0,5})?"), true);

    /**
     * K3s creates agent, data and server in its data directory, and its local-path provisioner
     * creates one directory per volume in storage. The manifests are the packaged components (K3s,
     * manifests/).
     */
    static final UserData USER_DATA =
            new UserData(
                    List.of(
                            Area.of("/var/lib/rancher", "k3s|" + Pattern.quote(UserData.NOTE)),
                            Area.of(
                                    "/var/lib/rancher/k3s",
                                    "agent|data|server|storage|" + Action.SetAside.DIRECTORIES),
                            Area.of("/var/lib/rancher/k3s/storage", "")),
                    List.of(
                            Area.of("/etc/rancher", "k3s|node"),
                            Area.of(
                                    "/etc/rancher/k3s",
                                    "(config|k3s|registries)\\.yaml|config\\.yaml\\.d|etcd"
                                            + "|(agent-|next-)?token"),
                            Area.of("/etc/rancher/k3s/config.yaml.d", "50-davit-.*"),
                            Area.of("/var/lib/rancher/k3s/agent/pod-manifests", ""),
                            Area.of("/var/lib/rancher/k3s/server/logs", ""),
                            Area.of(
                                    "/var/lib/rancher/k3s/server/manifests",
                                    "(ccm|coredns|local-storage|rolebindings|runtimes|traefik)\\.yaml"
                                        + "|metrics-server")),
                    List.of("/var/lib/longhorn"));

    /**
     * The state that K3s can rebuild from its binary, its configuration and the datastore. The kept
     * paths are those where users add files. The kubelet does not start with a damaged checkpoint.
     */
    static final Action.SetAside SET_ASIDE =
            new Action.SetAside(
                    "/var/lib/rancher/k3s",
                    Pattern.compile("agent|data|server"),
                    List.of(
                            "agent/images",
                            "agent/pod-manifests",
                            "agent/etc/kubelet.conf.d",
                            "agent/etc/containerd/config.toml.tmpl",
                            "agent/etc/containerd/config-v3.toml.tmpl",
                            "agent/etc/containerd/config.toml.d",
                            "agent/etc/containerd/config-v3.toml.d",
                            "server/logs",
                            "server/manifests",
                            "server/static"),
                    List.of(
                            "/var/lib/kubelet/cpu_manager_state",
                            "/var/lib/kubelet/memory_manager_state"),
                    Optional.of("/etc/rancher/node/password"));

    private K3sUnits() {}

    /**
     * What a server has made for itself, for a year; a start renews what ends within 120 days.
     *
     * @see <a href="https://docs.k3s.io/cli/certificate">k3s certificate</a>
     */
    static List<String> serverCertificates() {
        return Stream.concat(
                        Stream.of(
                                        "serving-kube-apiserver",
                                        "client-kube-apiserver",
                                        "client-admin",
                                        "client-auth-proxy",
                                        "client-controller",
                                        "client-scheduler",
                                        "client-k3s-cloud-controller",
                                        "client-supervisor")
                                .map(name -> "/var/lib/rancher/k3s/server/tls/" + name + ".crt"),
                        AGENT_CERTIFICATES.stream())
                .toList();
    }

    static Slot registries(String role) {
        return Slot.of(
                        role + ".registries",
                        "/etc/rancher/k3s/registries.yaml",
                        0600,
                        "root",
                        "root",
                        new RegistriesValidator())
                .ifWanted();
    }

    /** What a node registers with; no unit starts anew for it. */
    static Slot labelsAndTaints(String role) {
        return Slot.of(
                        role + ".labels-and-taints",
                        "/etc/rancher/k3s/config.yaml.d/50-davit-labels-and-taints.yaml",
                        0600,
                        "root",
                        "root",
                        Validators::nodeMarks)
                .ifWanted();
    }

    /**
     * The users' file goes before each start. K3s keeps a copy of it in the datastore, as its first
     * server saved it, and never saves it again. A server whose file is newer than that copy and
     * differs from it, since the agent token has changed, dies at its start: "newer than datastore
     * and could cause a cluster outage". One without the file takes the copy and then sets both
     * passwords from its configuration (pkg/cluster/bootstrap.go and pkg/daemons/control/deps of
     * K3s). It needs no order among servers, and holds for a start by hand and for a reboot.
     */
    static Unit server(List<String> inputs) {
        return unit(
                "k3s",
                "server",
                List.of(
                        new UnitParameter("users-anew", Pattern.compile("true|false"), false),
                        RESTORES),
                inputs,
                "");
    }

    static Unit agent(List<String> inputs) {
        return unit("k3s-agent", "agent", List.of(RESTORES), inputs, FORGET_SERVERS)
                .replacing(TEMPLATE.formatted("agent", "", "", ""));
    }

    private static Unit unit(
            String name,
            String command,
            List<UnitParameter> parameters,
            List<String> inputs,
            String beforeStart) {
        return new Unit(
                        name,
                        "/etc/systemd/system/" + name + ".service",
                        TEMPLATE.formatted(command, beforeStart, MOUNTS, DATA_CHECKS),
                        parameters,
                        inputs,
                        Unit.Guard.NONE)
                .replacing(TEMPLATE.formatted(command, beforeStart, "", ""));
    }

    /**
     * As k3s-killall.sh and k3s-uninstall.sh have it (K3s, install.sh, commit 0136cf25), and what
     * Cilium and Calico leave: K3s' documentation has Cilium's interfaces go first, then its rules,
     * or the host loses its network. Deleting cilium_host takes its peer cilium_net along.
     */
    static Leftovers leftovers(String unit) {
        var cgroups = List.of("system.slice/" + unit + ".service", "kubepods.slice", "kubepods");
        var mounts =
                List.of(
                        "/run/k3s/",
                        "/var/lib/kubelet/pods/",
                        "/var/lib/kubelet/plugins/",
                        "/run/netns/cni-");
        var bridges = List.of("cni0");
        var interfaces =
                List.of(
                        "cilium_host",
                        "cilium_net",
                        "cilium_vxlan",
                        "cilium_geneve",
                        "cilium_wg0",
                        "vxlan.calico",
                        "cni0",
                        "flannel.1",
                        "flannel-v6.1",
                        "flannel-wg",
                        "flannel-wg-v6",
                        "kube-ipvs0");
        var chains = List.of("kube-", "cni-", "flannel", "cilium", "cali-", "cali:");
        var programDirectories = List.of("/usr/sbin", "/var/lib/rancher/k3s/data/current/bin/aux");
        var directories = List.of("/run/k3s", "/run/flannel", "/var/lib/cni");
        var dataDirectories = List.of("/var/lib/kubelet");
        return new Leftovers(
                cgroups,
                mounts,
                bridges,
                interfaces,
                chains,
                programDirectories,
                directories,
                dataDirectories);
    }

    static Artifact program() {
        return new Artifact(
                "k3s",
                new Artifact.Program(
                        "k3s",
                        List.of(
                                "/usr/local/bin/k3s",
                                "/usr/local/bin/kubectl",
                                "/usr/local/bin/crictl",
                                "/usr/local/bin/ctr")));
    }

    static Artifact images() {
        return new Artifact(
                "k3s-images",
                new Artifact.Copied(
                        "/var/lib/rancher/k3s/agent/images",
                        "[A-Za-z0-9][A-Za-z0-9._+-]{0,126}\\.tar(\\.gz|\\.zst)?"));
    }
}
