package io.davit.controller.model.spec;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.K3sKeys;
import io.davit.controller.Specs;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One mistake gives one problem, which names the cause. */
class MistakesTest {

    private static final String VERSION = "version: v1.34.1+k3s1";

    private static ReadSpec read(String yaml) {
        return new SpecReader(K3sKeys.standard()).read(yaml.getBytes(StandardCharsets.UTF_8));
    }

    private static void assertOnlyProblem(String yaml, String expected) {
        assertThat(read(yaml).problems())
                .extracting(it -> it.message() + " → " + it.remedy())
                .singleElement()
                .asString()
                .contains(expected);
    }

    private static String withServerKeys(String minor, String keys) {
        return Specs.SMALL.replace(VERSION, "version: " + minor + ".1\n    server: {" + keys + "}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    kind: Cluster | kind:\u00A0Cluster | non-breaking or invisible space (U+00A0)
                    name: small | name: \u201Csmall\u201D | typographic quote (U+201C)
                    `  name: small` | `\tname: small` | indented with a tab
                    apiVersion: | ~~~yaml\\napiVersion: | Markdown code fence
                    v1.34.1+k3s1 | ${K3S_VERSION} | does not expand variables
                    198.18.0.16 | ${ADDRESS} | does not expand variables
                    v1.34.1+k3s1 | {{ k3s_version }} | does not expand variables
                    3.5.16 | latest | omit the field
                    address: 198.18.0.14 | ip: 198.18.0.14 | did you mean "address"?
                    roles: [control-plane] | role: control-plane | did you mean "roles"?
                    [control-plane] | [contol-plane] | did you mean "control-plane"?
                    198.18.0.16 | "2001:db8::16" | write the host's IPv4 address
                    198.18.0.16 | w2.example.test | DNS names are not resolved
                    name: w2 | name: w2.example.test | before the first dot
                    {disk: ssd} | {disk: } | found no value
                    `  hosts:` | `  upgrade:\\n    drain:\\n  hosts:` | drain: true or drain: false
                    `  hosts:` | `  upgrade: {soak: 5}\\n  hosts:` | invalid duration "5" → write a number and a unit
                    `  hosts:` | `  upgrade: {soak: 2h}\\n  hosts:` | write a duration from 0 to 1h
                    `  hosts:` | `  endpoint: 198.18.0.100\\n  hosts:` | {virtualIp: ADDRESS}
                    [control-plane] | *servers | alias *servers has no complete anchor
                    """)
    void aMistakeInTheFile(String original, String written, String expected) {
        assertThat(Specs.SMALL).contains(original);

        assertOnlyProblem(Specs.SMALL.replace(original, written.replace("\\n", "\n")), expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1.34 | kubelet-arg: [kube-reserved=cpu=200m,memory=512Mi] | in quotes: "kube-reserved=cpu=200m,memory=512Mi"
                    1.36 | kubelet-arg: [eviction-hard=memory.available<1Gi,nodefs.available<5%] | splits this flag at its comma
                    1.34 | kube-apiserver-arg: [enable-admission-plugins=NodeRestriction,EventRateLimit] | splits this flag at its comma
                    1.34 | kubelet-arg: [max-pod=200] | did you mean "max-pods"?
                    1.34 | kube-scheduler-arg: [address=0.0.0.0] | unknown kube-scheduler flag "address"
                    1.34 | kube-apiserver-arg: [feature-gates=MixedProtocolLBService=true] | unknown feature gate "MixedProtocolLBService"
                    1.34 | kubelet-arg: [feature-gates=SidecarContainers=false] | locked to true since Kubernetes v1.33
                    1.30 | kubelet-arg: [feature-gates=ImageVolume=true] | exists only since Kubernetes v1.31
                    1.34 | kubelet-arg: [feature-gates=NodeSwap] | write NAME=true or NAME=false
                    """)
    void aMistakeInAComponentFlag(String minor, String keys, String expected) {
        assertOnlyProblem(withServerKeys(minor, keys), expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    kubelet-arg: [max-pods=200,v=2,--fail_swap_on=false]
                    kubelet-arg: ["kube-reserved=cpu=200m,memory=512Mi", "feature-gates=NodeSwap=true,AllBeta=false"]
                    kube-controller-arg: [bind-address=0.0.0.0], kube-proxy-arg: [proxy-mode=nftables]
                    kube-apiserver-arg: [oidc-issuer-url=https://id.example.test, v=2], kube-cloud-controller-arg: [v=2]
                    """)
    void validFlagsAreAccepted(String keys) {
        var read = read(withServerKeys("1.34", keys));

        assertThat(read.problems()).isEmpty();
        assertThat(read.notes().warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "1.36, something-quite-new=1, check that your Kubernetes version v1.36 has it",
        "1.36, max-pod=200, did you mean \"max-pods\"?",
        "1.31, feature-gates=KMSv2=true, check that your Kubernetes version v1.31 has it"
    })
    void anUnlistedNameOfAnotherVersionIsAWarning(String minor, String flag, String expected) {
        var read = read(withServerKeys(minor, "kubelet-arg: [" + flag + "]"));

        assertThat(read.problems()).isEmpty();
        assertThat(read.notes().warnings()).singleElement().asString().contains(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "kubelet-arg: [kube-reserved=cpu=200m,memory=512Mi]",
                "kubelet-arg: [max-pod=200]",
                "kube-apiserver-arg: [oidc-username-prefix=\u201Csso\u201D]"
            })
    void aStoredSpecWithSuchAMistakeStillOpens(String keys) {
        String yaml = withServerKeys("1.34", keys);

        var stored =
                new SpecReader(K3sKeys.standard())
                        .readAccepted(yaml.getBytes(StandardCharsets.UTF_8), DefaultVersions.NONE);

        assertThat(read(yaml).spec()).isEmpty();
        assertThat(stored.problems()).hasSize(1);
        assertThat(stored.spec().orElseThrow().cluster().toString())
                .contains(keys.replaceAll(".*[\\[,]|]", ""));
    }

    @Test
    void nestedAliasesCannotExpandWithoutLimit() {
        var yaml = new StringBuilder("x-0: &a0 [a, a]\n");
        for (int i = 1; i < 40; i++) {
            yaml.append("x-%1$d: &a%1$d [*a%2$d, *a%2$d]\n".formatted(i, i - 1));
        }

        assertOnlyProblem(yaml + Specs.SMALL, "with its aliases expanded");
    }

    private static String worker(int index, String addressKey) {
        return """
            - name: node-%05d
              %s: 198.18.%d.%d
              roles:
                - worker
              labels:
                topology.kubernetes.io/zone: zone-a
        """
                .formatted(index, addressKey, 1 + index / 250, 1 + index % 250);
    }

    private static String withWorkers(int count, String addressKey) {
        return Specs.SMALL.replace("198.19.0.0/17", "100.64.0.0/10")
                + IntStream.range(0, count)
                        .mapToObj(i -> worker(i, addressKey))
                        .collect(Collectors.joining());
    }

    @Test
    void tenThousandHostsInBlockStyleAreAccepted() {
        ClusterSpec spec = read(withWorkers(10_000, "address")).spec().orElseThrow().cluster();

        assertThat(Survival.withoutEach(spec)).hasSize(10_006);
    }

    @Test
    void aMistakeInEveryHostIsFolded() {
        List<Problem> folded = RepeatedProblems.folded(read(withWorkers(10_000, "ip")).problems());

        assertThat(folded)
                .extracting(Problem::path)
                .containsExactly("hosts[6].ip", "hosts[7].ip", "hosts[8].ip", "hosts[*].ip");
        assertThat(folded.getLast().message()).startsWith("9997 more problems");
    }
}
