package io.davit.cli.spec;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.K3sKeys;
import io.davit.controller.Specs;
import io.davit.controller.model.spec.ClusterSpec;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.Role;
import io.davit.controller.model.spec.SpecReader;
import io.davit.proto.operator.v1.Host;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SpecDraftTest {

    private static List<Host> hosts(String... names) {
        return IntStream.range(0, names.length)
                .mapToObj(i ->
                        Host.newBuilder()
                                .setHostname(names[i])
                                .setAddress("198.18.0." + (8 + i))
                                .setState("active")
                                .setConnected(true)
                                .build())
                .toList()
                .reversed();
    }

    private static ClusterSpec read(String yaml) {
        String versioned = yaml + "  k3s: {version: v1.34.1+k3s1}\n  etcd: {version: 3.6.14}\n";
        var read =
                new SpecReader(K3sKeys.standard()).read(versioned.getBytes(StandardCharsets.UTF_8));
        assertThat(read.problems()).as(yaml).isEmpty();
        return read.spec().orElseThrow().cluster();
    }

    @Test
    void everyNumberOfHostsGivesAValidSpecWithAnOddNumberOfEtcdMembers() {
        for (int count = 1; count <= 6; count++) {
            var hosts =
                    hosts(IntStream.range(0, count).mapToObj(i -> "vm" + i).toArray(String[]::new));
            for (Optional<String> virtualIp :
                    List.of(Optional.<String>empty(), Optional.of("198.18.0.100"))) {
                ClusterSpec spec = read(SpecDraft.of("main", virtualIp, hosts));

                assertThat(spec.hosts()).hasSize(count).anyMatch(host -> host.has(Role.WORKER));
                assertThat(
                                spec.hosts().stream()
                                        .filter(host -> host.has(Role.ETCD))
                                        .map(HostSpec::name))
                        .isEqualTo(count < 3 ? List.of("vm0") : List.of("vm0", "vm1", "vm2"));
                assertThat(spec.endpoint().virtualIp()).isEqualTo(virtualIp);
            }
        }
    }

    @Test
    void hostNamesBecomeUniqueValidNamesAndNeverYaml() {
        var hosts =
                hosts("Web_1.example.test", "ubuntu", "ubuntu", "007", "null", "", "x}\n  y: [");

        assertThat(read(SpecDraft.of("1", Optional.empty(), hosts)).hosts())
                .extracting(HostSpec::name)
                .containsExactly("web-1", "ubuntu", "ubuntu-2", "007", "null", "host", "host-2");
    }

    @Test
    void onlyApprovedConnectedHostsInNoClusterAreAvailable() {
        Host host = hosts("vm").getFirst();

        assertThat(SpecDraft.isAvailable(host)).isTrue();
        assertThat(
                        List.of(
                                host.toBuilder().setState("pending"),
                                host.toBuilder().setConnected(false),
                                host.toBuilder().setNameInCluster("w1")))
                .noneMatch(other -> SpecDraft.isAvailable(other.build()));
    }

    /** Guards {@code davit spec show}, which prints an accepted spec without escaping it. */
    @Test
    void aSpecWithATerminalEscapeInACommentIsRefused() {
        String yaml = "# \u001b[2J\n" + Specs.SMALL;

        assertThat(
                        new SpecReader(K3sKeys.standard())
                                .read(yaml.getBytes(StandardCharsets.UTF_8))
                                .spec())
                .isEmpty();
    }
}
