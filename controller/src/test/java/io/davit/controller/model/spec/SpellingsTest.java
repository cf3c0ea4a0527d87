package io.davit.controller.model.spec;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.davit.common.K3sKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Each way to write a value that has one clear meaning gives the same cluster. */
class SpellingsTest {

    private static final String SPEC =
            SpecSchemaTest.WHOLE.replace("version: 3.5.16", "version: 3.6.14");

    private static Schema schema;

    @BeforeAll
    static void readSchema() throws IOException {
        schema =
                SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
                        .getSchema(Files.readString(Path.of("../docs/davit-v1.schema.json")));
    }

    private static ClusterSpec read(String yaml) {
        var read =
                new SpecReader(K3sKeys.standard())
                        .read(
                                yaml.getBytes(StandardCharsets.UTF_8),
                                FakeVersions.stable("v1.34.1+k3s1"));
        assertThat(read.problems()).isEmpty();
        return read.spec().orElseThrow().cluster();
    }

    private static JsonNode json(String yaml) {
        return JsonMapper.shared()
                .valueToTree(new Load(LoadSettings.builder().build()).loadFromString(yaml));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    version: v1.34.1+k3s1 | version: 1.34.1                  | version: v1.34.1+k3s1
                    version: v1.34.1+k3s1 | version: v1.34.1                 | version: v1.34.1+k3s1
                    version: v1.34.1+k3s1 | version: v1.34.1-k3s1            | version: v1.34.1+k3s1
                    version: v1.34.1+k3s1 | version: stable                  | version: v1.34.1+k3s1
                    version: v1.34.1+k3s1 | version: 1.34                    | version: v1.34.2+k3s1
                    version: 3.6.14       | version: v3.6.14                 | version: 3.6.14
                    version: 3.6.14       | version: 3.6                     | version: 3.6.14
                    v1.33.2+k3s1          | 1.33.2                           | v1.33.2+k3s1
                    8589934592            | 8Gi                              | 8589934592
                    8589934592            | 2.5 GiB                          | 2684354560
                    8589934592            | 8G                               | 8000000000
                    every: 6h             | every: 1h30m                     | every: 90m
                    every: 6h             | every: 1w                        | every: 7d
                    after: 15m            | after: 1.5h                      | after: 90m
                    soak: 10m             | soak: 300s                       | soak: 5m
                    soak: 10m             | soak: 5min                       | soak: 5m
                    soak: 10m             | soak: 0                          | soak: null
                    timeout: 10m          | timeout: 1m30s                   | timeout: 90s
                    rebootsOnly: false    | rebootsOnly: yes                 | rebootsOnly: true
                    rebootsOnly: false    | rebootsOnly: Off                 | rebootsOnly: false
                    metrics: true         | metrics: no                      | metrics: false
                    roles: [worker]       | roles: worker                    | roles: [worker]
                    roles: [worker]       | roles: [agent]                   | roles: [worker]
                    roles: [control-plane] | roles: [server]                 | roles: [control-plane]
                    roles: [control-plane] | roles: controller+worker        | roles: [control-plane, worker]
                    [etcd, load-balancer, worker] | etcd, lb, node           | [etcd, load-balancer, worker]
                    role: worker          | role: agent                      | role: worker
                    {disk: ssd}           | {gpu: true, rack: 07, v: 1.30}   | {gpu: "true", rack: "07", v: "1.30"}
                    [dedicated=web:NoSchedule] | [{key: a, value: 1, effect: NoExecute}] | [a=1:NoExecute]
                    [dedicated=web:NoSchedule] | [{key: a, effect: NoExecute}] | ["a:NoExecute"]
                    [dedicated=web:NoSchedule] | a=1:NoExecute               | [a=1:NoExecute]
                    [198.19.0.0/17]       | 198.19.0.0/17                    | [198.19.0.0/17]
                    [api.example.test]    | API.Example.test.                | [api.example.test]
                    days: [sat]           | days: sat                        | days: [sat]
                    {timeout: 10m, grace: 30s, onBlocked: skip, rebootsOnly: false} | true  | {}
                    {timeout: 10m, grace: 30s, onBlocked: skip, rebootsOnly: false} | false | null
                    """)
    void aValueMeansTheSameAsItsPlainForm(String original, String written, String plain) {
        assertThat(SPEC).contains(original);
        String yaml = SPEC.replace(original, written);

        assertThat(read(yaml)).isEqualTo(read(SPEC.replace(original, plain)));
        assertThat(schema.validate(json(yaml))).as("the schema accepts it too").isEmpty();
    }

    private static Named<UnaryOperator<String>> form(String name, UnaryOperator<String> change) {
        return Named.of(name, change);
    }

    static Stream<Named<UnaryOperator<String>>> forms() {
        return Stream.of(
                form("empty documents", it -> "---\n---\n" + it + "---\n# end\n---\n"),
                form(
                        "tabs between tokens",
                        it -> it.replace(": ", ":\t").replace("\n", "\t\n\t\n")),
                form("a tab before a comment", it -> "\t# it's a comment\u00A0\n" + it),
                form("JSON with tabs", it -> json(it).toPrettyString().replace("  ", "\t")),
                form("quoted numbers", it -> it.replace("max: 50", "max: \"50\"")),
                form(
                        "a channel",
                        it ->
                                it.replace("version: v1.34.1+k3s1", "")
                                        .replace("channel: null", "channel: stable")),
                form(
                        "an alias",
                        it ->
                                it.replace("17, roles: [worker]", "17, roles: &workers [worker]")
                                        .replace("18, roles: [worker]", "18, roles: *workers")),
                form(
                        "merge keys",
                        it ->
                                "x-a: &a {roles: [worker], name: loses}\nx-b: &b {roles: [etcd]}\n"
                                        + it.replace("18, roles: [worker]", "18, <<: [*a, *b]")));
    }

    @ParameterizedTest
    @MethodSource("forms")
    void aFileMeansTheSameInAnotherForm(UnaryOperator<String> form) {
        assertThat(form.apply(SPEC)).isNotEqualTo(SPEC);
        assertThat(read(form.apply(SPEC))).isEqualTo(read(SPEC));
    }

    @ParameterizedTest
    @CsvSource({"endpoint: api.example.test, 'endpoint: {names: [api.example.test]}'"})
    void aNameAloneIsTheEndpoint(String written, String plain) {
        String section = "endpoint:\n    names: [api.example.test]\n    virtualIp: 198.18.0.100";

        assertThat(read(SPEC.replace(section, written)))
                .isEqualTo(read(SPEC.replace(section, plain)))
                .isNotEqualTo(read(SPEC));
    }
}
