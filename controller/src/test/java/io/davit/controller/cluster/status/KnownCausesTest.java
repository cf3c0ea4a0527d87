package io.davit.controller.cluster.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.davit.controller.cluster.status.KnownCauses.Cause;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class KnownCausesTest {

    /** Texts as programs say them → words of the cause that must be found. */
    private static final Map<String, String> TEXTS =
            Map.ofEntries(
                    Map.entry(
                            "error getting node subnet: failed to find interface with specified"
                                    + " node ip",
                            "old address"),
                    Map.entry("etcdserver: corrupt cluster", "CORRUPT alarm"),
                    Map.entry(
                            "open /etc/etcd/pki/peer.key: no such file or directory",
                            "certificate or key file"),
                    Map.entry(
                            "[ALERT] (812) : config : Fatal errors found in configuration.",
                            "configuration file is invalid"),
                    Map.entry(
                            "no API server passes the HAProxy health check (backend k3s):"
                                    + " {s1=MAINT, s2=MAINT L7OK}",
                            "disabled in HAProxy"),
                    Map.entry(
                            "listen tcp 198.18.0.11:2380: bind: cannot assign requested address",
                            "that the host does not have"),
                    Map.entry("panic: failed to open database", "is damaged"),
                    Map.entry(
                            "Error: invalid argument for --feature-gates flag: unrecognized feature"
                                    + " gate: MixedProtocolLBService",
                            "feature gate"),
                    Map.entry(
                            "k3s.service: Main process exited, code=exited, status=203/EXEC",
                            "program is missing"),
                    Map.entry("Unit k3s-agent.service is masked.", "was masked"),
                    Map.entry("etcd.service: Failed with result 'oom-kill'.", "ran out of memory"),
                    Map.entry(
                            "open /var/lib/etcd/x/member/snap/db: permission denied",
                            "owner or mode"),
                    Map.entry("containerd exited: exit status 1", "installation are damaged"),
                    Map.entry(
                            "GET /api/v1/nodes/w1 answered 404: nodes \"w1\" not found",
                            "was deleted outside Davit"),
                    Map.entry(
                            "x509: certificate is valid for 127.0.0.1, 198.18.0.14, not"
                                    + " 198.18.0.100",
                            "does not include the name or address"),
                    Map.entry(
                            "the agent refused: malformed: step s1/control-plane/fetch.k3s is of a"
                                    + " kind that this agent does not know",
                            "agent is older than the controller"),
                    Map.entry(
                            "tls: failed to verify certificate: x509: certificate signed by unknown"
                                    + " authority",
                            "certificate from another CA"),
                    Map.entry(
                            "https://198.18.0.100:6443 serves the CA of another cluster",
                            "certificate from another CA"),
                    Map.entry(
                            "x509: certificate has expired or is not yet valid: current time"
                                    + " 2026-11-23T12:00:00Z is after 2026-11-22T12:00:00Z",
                            "a clock is wrong"),
                    Map.entry(
                            "Node password rejected, duplicate hostname or contents of"
                                    + " '/etc/rancher/node/password' may not match server"
                                    + " node-passwd entry",
                            "joined before with another password"),
                    Map.entry("/etc/rancher/k3s/token holds no K10 token", "token"),
                    Map.entry("failed to normalize token; must be in format K10<CA-HASH>", "token"),
                    Map.entry("GET /readyz answered 401: Unauthorized", "no valid credential"),
                    Map.entry("401 Unauthorized", "no valid credential"),
                    Map.entry("port 6443 is taken by haproxy (pid 811)", "another program listens"),
                    Map.entry(
                            "listen tcp 198.18.0.11:2379: bind: address already in use",
                            "another program listens"),
                    Map.entry(
                            "the clock difference against peer 8211f1d0f64f3269 is too high",
                            "clocks of the machines differ"),
                    Map.entry(
                            "kubelet is configured to not run on a host using cgroup v1",
                            "refuses hosts with cgroup v1"),
                    Map.entry(
                            "level=info msg=\"Node authorization rejected, retrying without client"
                                    + " certificate authentication\"",
                            "reject this node's certificate"),
                    Map.entry(
                            "failed to retrieve agent configuration: Post"
                                    + " \"https://127.0.0.1:6444/v1-k3s/client-kubelet.crt\": http:"
                                    + " ContentLength=190 with Body length 0",
                            "reject this node's certificate"),
                    Map.entry(
                            "level=fatal msg=\"failed to find memory cgroup (v2)\"",
                            "without a cgroup controller"),
                    Map.entry(
                            "Failed to start ContainerManager err=\"[invalid kernel flag:"
                                + " vm/overcommit_memory, expected value: 1, actual value: 0]\"",
                            "kernel setting differs"),
                    Map.entry(
                            "/var is mounted noexec, and programs are run from /var/lib/rancher",
                            "mounted noexec"),
                    Map.entry("etcdserver: mvcc: database space exceeded", "reached its quota"),
                    Map.entry(
                            "numbers: NOSPACE: its database has 2 bytes, of 1 that it may have",
                            "reached its quota"),
                    Map.entry(
                            "write /var/lib/rancher/k3s/agent/x: no space left on device",
                            "file system is full"),
                    Map.entry(
                            "node s1 is not ready: container runtime network not ready:"
                                    + " NetworkReady=false reason:NetworkPluginNotReady"
                                    + " message:Network plugin returns error: cni plugin not"
                                    + " initialized",
                            "no Pod network"),
                    Map.entry("E: Unable to locate package haproxy", "no apt repository"),
                    Map.entry(
                            "cannot install haproxy yet: /var/lib/dpkg/lock-frontend is held by"
                                    + " process 42 (unattended-upgr)",
                            "package or user database"),
                    Map.entry(
                            "E: The package vendor-agent needs to be reinstalled, but I can't find"
                                    + " an archive for it.",
                            "was interrupted"),
                    Map.entry(
                            "E: The list of sources could not be read.", "cannot read any source"),
                    Map.entry(
                            "E: Held packages were changed and -y was used without"
                                    + " --allow-change-held-packages.",
                            "is on hold"),
                    Map.entry(
                            "dpkg (subprocess): unable to execute new haproxy package"
                                    + " pre-installation script (/var/lib/dpkg/tmp.ci/preinst):"
                                    + " Permission denied",
                            "mounted noexec"),
                    Map.entry(
                            "exec /var/lib/rancher/k3s/data/3a5a046c/bin/k3s-server failed:"
                                    + " permission denied",
                            "mounted noexec"),
                    Map.entry(
                            "cannot install haproxy: E: Unable to locate package haproxy; a source"
                                    + " was passed over: E: The repository"
                                    + " 'http://vendor.example.test/gone stable Release' does not"
                                    + " have a Release file.",
                            "or its key has expired"),
                    Map.entry(
                            "flannel exited: failed to get default interface: Unable to find"
                                    + " default route",
                            "no default route"),
                    Map.entry(
                            "1 of 3 voting members would be available, but quorum needs 2",
                            "a safety check refused"),
                    Map.entry(
                            "cannot install haproxy: E: Unable to locate package haproxy; apt"
                                    + " skipped a source: W: Failed to fetch",
                            "or its key has expired"),
                    Map.entry("1 voters would serve, 2 needed", "a safety check refused"),
                    Map.entry("no other control-plane host is ready", "a safety check refused"),
                    Map.entry(
                            "path /usr/local/bin/k3s exists and was not made by Davit",
                            "Davit did not create it"),
                    Map.entry(
                            "level=fatal msg=\"flag provided but not defined: -bogus-key\"",
                            "has an unknown key"),
                    Map.entry(
                            "/var/lib/rancher/k3s/server/cred/ipsec.psk newer than datastore and"
                                    + " could cause a cluster outage",
                            "all servers share"),
                    Map.entry(
                            "\"overlayfs\" snapshotter cannot be enabled for \"/var/lib/rancher\"",
                            "does not support overlayfs"),
                    Map.entry("request cluster ID mismatch", "does not match the etcd cluster"),
                    Map.entry(
                            "the K3s data is missing: /var/lib/rancher/k3s/agent does not exist",
                            "K3s data is not mounted"),
                    Map.entry(
                            "the etcd data is missing: /var/lib/etcd/a/member does not exist",
                            "data of this etcd member"),
                    Map.entry("etcd.service: Assertion failed.", "data of this etcd member"),
                    Map.entry("GET /readyz answered 500: etcd failed", "no quorum"),
                    Map.entry("numbers: it has no leader", "no quorum"),
                    Map.entry("503 Service Unavailable", "is starting"),
                    Map.entry("runtime core not ready", "is starting"),
                    Map.entry("connect timed out: firewall?", "address is unreachable"),
                    Map.entry("readyz: no answer within 8 s", "it hangs"),
                    Map.entry("s1=DOWN L6TOUT", "it hangs"),
                    Map.entry("health: connection refused", "not running"),
                    Map.entry("unit haproxy is inactive", "not running"),
                    Map.entry("its host is away", "not connected to the controller"),
                    Map.entry("the host is offline", "not connected to the controller"),
                    Map.entry("no machine is assigned to this host", "waits for approval"),
                    Map.entry("not managed by Davit: /etc/etcd", "Davit did not create it"),
                    Map.entry("no machine is bound", "waits for approval"),
                    Map.entry("mkdir /sys/fs/cgroup/x: read-only file system", "read-only"),
                    Map.entry("its SHA-256 is another", "its published checksum"));

    private final KnownCauses known = KnownCauses.compiledIn();

    @Test
    void textsOfProgramsAreKnown() {
        TEXTS.forEach((text, words) ->
                assertThat(known.of(text, List.of()))
                        .as(text)
                        .hasValueSatisfying(it -> assertThat(it.cause()).contains(words)));
    }

    /** Nodes are Ready without, and what runs in Pods says only that nothing answers. */
    @Test
    void aFirewallHasToLetInPodsAndServicesToo() {
        assertThat(
                        known.of("dial tcp 10.43.0.1:443: i/o timeout", List.of())
                                .orElseThrow()
                                .remedy())
                .contains("10.42.0.0/16", "10.43.0.0/16");
    }

    @Test
    void everyEntryHasATextThatFindsIt() {
        Set<Cause> found = new HashSet<>();
        TEXTS.keySet().forEach(text -> known.of(text, List.of()).ifPresent(found::add));
        assertThat(found).hasSize(known.size());
    }

    @Test
    void theErrorGoesBeforeTheLogAndTheNewestLineBeforeOlderOnes() {
        assertThat(known.of("no space left on device", List.of("401 Unauthorized")))
                .hasValueSatisfying(it -> assertThat(it.cause()).contains("full"));
        assertThat(
                        known.of(
                                "exit code 1",
                                List.of("401 Unauthorized", "NOSPACE", "nothing special")))
                .hasValueSatisfying(it -> assertThat(it.cause()).contains("quota"));
        assertThat(known.of("something new", List.of("all checks passed"))).isEmpty();
    }

    @Test
    void aSpecificLogLineOutranksASymptom() {
        var log = List.of("panic: failed to open database", "dial tcp: i/o timeout");
        assertThat(known.of("health: connection refused", log))
                .hasValueSatisfying(
                        it -> assertThat(it.remedy()).startsWith("run `davit repair HOST`"));
        assertThat(known.of("health: connection refused", List.of("dial tcp: i/o timeout")))
                .hasValueSatisfying(it -> assertThat(it.cause()).contains("not running"));
    }

    @Test
    void anEntryThatIsNotWholeIsRefused() {
        assertThatThrownBy(() -> KnownCauses.parse("when x\ncause y\n"))
                .hasMessageContaining("expected the lines when, cause and remedy");
    }
}
