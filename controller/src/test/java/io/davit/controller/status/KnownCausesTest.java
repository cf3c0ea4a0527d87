package io.davit.controller.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.davit.controller.status.KnownCauses.Cause;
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
                            "x509: certificate is valid for 127.0.0.1, 198.18.0.14, not"
                                    + " 198.18.0.100",
                            "does not have the name or address"),
                    Map.entry(
                            "the agent refused: malformed: step s1/control-plane/fetch.k3s is of a"
                                    + " kind that this agent does not know",
                            "agent is older than the controller"),
                    Map.entry(
                            "tls: failed to verify certificate: x509: certificate signed by unknown"
                                    + " authority",
                            "certificate of another CA"),
                    Map.entry(
                            "https://198.18.0.100:6443 serves the CA of another cluster",
                            "certificate of another CA"),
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
                            "no longer let this node in"),
                    Map.entry(
                            "failed to retrieve agent configuration: Post"
                                    + " \"https://127.0.0.1:6444/v1-k3s/client-kubelet.crt\": http:"
                                    + " ContentLength=190 with Body length 0",
                            "no longer let this node in"),
                    Map.entry(
                            "level=fatal msg=\"failed to find memory cgroup (v2)\"",
                            "without a controller of cgroups"),
                    Map.entry(
                            "Failed to start ContainerManager err=\"[invalid kernel flag:"
                                + " vm/overcommit_memory, expected value: 1, actual value: 0]\"",
                            "other settings than it wants"),
                    Map.entry(
                            "/var is mounted noexec, and programs are run from /var/lib/rancher",
                            "mounted noexec"),
                    Map.entry("etcdserver: mvcc: database space exceeded", "at its quota"),
                    Map.entry(
                            "numbers: NOSPACE: its database has 2 bytes, of 1 that it may have",
                            "at its quota"),
                    Map.entry(
                            "write /var/lib/rancher/k3s/agent/x: no space left on device",
                            "file system is full"),
                    Map.entry(
                            "node s1 is not ready: container runtime network not ready:"
                                    + " NetworkReady=false reason:NetworkPluginNotReady"
                                    + " message:Network plugin returns error: cni plugin not"
                                    + " initialized",
                            "no network for pods"),
                    Map.entry("E: Unable to locate package haproxy", "no archive"),
                    Map.entry(
                            "cannot install haproxy yet: /var/lib/dpkg/lock-frontend is held by"
                                    + " process 42 (unattended-upgr)",
                            "changing the packages or users"),
                    Map.entry(
                            "E: The package vendor-agent needs to be reinstalled, but I can't find"
                                    + " an archive for it.",
                            "was cut off"),
                    Map.entry("E: The list of sources could not be read.", "reads none of them"),
                    Map.entry(
                            "E: Held packages were changed and -y was used without"
                                    + " --allow-change-held-packages.",
                            "forbidden apt"),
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
                            "is gone or its key has ended"),
                    Map.entry(
                            "flannel exited: failed to get default interface: Unable to find"
                                    + " default route",
                            "no default route"),
                    Map.entry("1 voters would serve, 2 needed", "the guard refused"),
                    Map.entry("no other control-plane host is ready", "the guard refused"),
                    Map.entry(
                            "path /usr/local/bin/k3s exists and was not made by Davit",
                            "Davit did not make it"),
                    Map.entry(
                            "level=fatal msg=\"flag provided but not defined: -bogus-key\"",
                            "does not know a key"),
                    Map.entry(
                            "/var/lib/rancher/k3s/server/cred/ipsec.psk newer than datastore and"
                                    + " could cause a cluster outage",
                            "another cluster's"),
                    Map.entry(
                            "\"overlayfs\" snapshotter cannot be enabled for \"/var/lib/rancher\"",
                            "cannot carry overlayfs"),
                    Map.entry("request cluster ID mismatch", "do not belong together"),
                    Map.entry("etcd.service: Assertion failed.", "data of this etcd member"),
                    Map.entry("GET /readyz answered 500: etcd failed", "no quorum"),
                    Map.entry("numbers: it has no leader", "no quorum"),
                    Map.entry("503 Service Unavailable", "is starting"),
                    Map.entry("runtime core not ready", "is starting"),
                    Map.entry("connect timed out: firewall?", "nothing answers at that address"),
                    Map.entry("readyz: no answer within 8 s", "it hangs"),
                    Map.entry("s1=DOWN L6TOUT", "it hangs"),
                    Map.entry("health: connection refused", "not running"),
                    Map.entry("unit haproxy is inactive", "not running"),
                    Map.entry("its host is away", "no session with the controller"),
                    Map.entry("no machine is bound", "waits for approval"),
                    Map.entry("mkdir /sys/fs/cgroup/x: read-only file system", "read-only"),
                    Map.entry("its SHA-256 is another", "not the one that was published"));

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
        assertThat(known.of("something new", List.of("all is well"))).isEmpty();
    }

    @Test
    void anEntryThatIsNotWholeIsRefused() {
        assertThatThrownBy(() -> KnownCauses.parse("when x\ncause y\n"))
                .hasMessageContaining("want when, cause, remedy");
    }
}
