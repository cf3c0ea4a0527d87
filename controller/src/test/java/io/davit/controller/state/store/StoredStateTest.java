package io.davit.controller.state.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.davit.common.HostId;
import io.davit.common.Releases;
import io.davit.common.Secret;
import io.davit.controller.plan.step.ClusterRecord;
import io.davit.controller.plan.step.EtcdState;
import io.davit.controller.plan.step.FirstServer;
import io.davit.controller.plan.step.Restored;
import io.davit.controller.security.audit.AuditChain;
import io.davit.controller.state.migration.Migration;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;

/**
 * Checks the controller's state against its examples. {@code stored/TABLE.json} has documents of
 * one table by id, in today's format. Each release has such a folder too.
 */
class StoredStateTest {

    private static final Path GOLDEN = Path.of("src/test/resources/stored");

    private static final int NEWEST = 1 + Migration.all().size();

    /** Of the audit chain and of sealed secrets. */
    private static final Secret KEY = Secret.of(new byte[32]);

    private final JavaClasses program =
            new ClassFileImporter()
                    .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                    .importPackages("io.davit.controller");
    private final Map<String, Table<?>> tables = tables();
    private final Json json = new Json();

    private Map<String, Table<?>> tables() {
        var found = new TreeMap<String, Table<?>>();
        program.stream()
                .flatMap(type -> type.getFields().stream())
                .filter(field -> field.getRawType().isEquivalentTo(Table.class))
                .map(StoredStateTest::table)
                .forEach(table -> found.put(table.name(), table));
        return found;
    }

    private static Table<?> table(JavaField constant) {
        try {
            var field = constant.reflect();
            field.setAccessible(true);
            return (Table<?>) field.get(null);
        } catch (IllegalAccessException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns the examples of a table, by id. */
    private static Map<String, String> documents(String table) throws Exception {
        Path file = GOLDEN.resolve(table + ".json");
        var found = new LinkedHashMap<String, String>();
        JsonMapper.shared()
                .readTree(Files.readString(file))
                .properties()
                .forEach(document -> found.put(document.getKey(), document.getValue().toString()));
        return found;
    }

    @Test
    void everyTableHasAGoldenFile() throws Exception {
        assertThat(program.get(Table.class).getConstructorCallsToSelf())
                .as("each table is made once, as a constant")
                .hasSameSizeAs(tables.keySet());
        try (var files = Files.list(GOLDEN)) {
            assertThat(files.map(file -> file.getFileName().toString().replaceAll("\\..*", "")))
                    .hasSameElementsAs(tables.keySet());
        }
    }

    @Test
    void whatWasStoredIsReadAndWrittenAsItWas() throws Exception {
        for (Table<?> table : tables.values()) {
            for (var document : documents(table.name()).entrySet()) {
                String key = table.key(document.getKey());
                assertThat(json.write(json.read(document.getValue(), table.type(), key)))
                        .as(key)
                        .isEqualTo(document.getValue());
            }
        }
    }

    @Test
    void everythingThatCanBeStoredStandsInAGoldenFile() throws Exception {
        var wanted = new TreeSet<String>();
        var found = new TreeSet<String>();
        for (Table<?> table : tables.values()) {
            addPiecesOf(table.type(), wanted);
            for (String text : documents(table.name()).values()) {
                addPieces(json.read(text, table.type(), table.name()), found);
            }
        }
        assertThat(found).containsExactlyElementsOf(wanted);
    }

    /** Components of records, kinds of choices, constants of enums. */
    private static void addPiecesOf(Type type, Set<String> found) {
        if (type instanceof ParameterizedType generic) {
            Stream.of(generic.getActualTypeArguments()).forEach(it -> addPiecesOf(it, found));
        } else if (type instanceof Class<?> choice && choice.isSealed()) {
            Stream.of(choice.getPermittedSubclasses()).forEach(it -> addPiecesOf(it, found));
        } else if (type instanceof Class<?> some && some.isEnum()) {
            Stream.of(some.getEnumConstants()).forEach(it -> addPieces(it, found));
        } else if (type instanceof Class<?> record && record.isRecord()) {
            found.add(record.getName());
            for (RecordComponent component : record.getRecordComponents()) {
                found.add(record.getName() + "." + component.getName());
                addPiecesOf(component.getGenericType(), found);
            }
        }
    }

    private static void addPieces(Object value, Set<String> found) {
        switch (value) {
            case Optional<?> there -> there.ifPresent(it -> addPieces(it, found));
            case Collection<?> values -> values.forEach(it -> addPieces(it, found));
            case Map<?, ?> values -> {
                addPieces(values.keySet(), found);
                addPieces(values.values(), found);
            }
            case Enum<?> constant ->
                    found.add(constant.getDeclaringClass().getName() + "." + constant.name());
            case Record record -> {
                found.add(record.getClass().getName());
                for (RecordComponent component : record.getClass().getRecordComponents()) {
                    Object content = content(record, component);
                    if (!Set.of(Optional.empty(), List.of(), Set.of(), Map.of())
                            .contains(content)) {
                        found.add(record.getClass().getName() + "." + component.getName());
                    }
                    addPieces(content, found);
                }
            }
            default -> {}
        }
    }

    private static Object content(Record record, RecordComponent component) {
        try {
            component.getAccessor().setAccessible(true);
            return component.getAccessor().invoke(record);
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }

    /** Every table, field, kind and constant that the release could store is in its examples. */
    @ParameterizedTest
    @MethodSource(Releases.ALL)
    void everyDocumentOfAReleaseOpens(String release, @TempDir Path directory) throws Exception {
        var documents = StateFiles.documents(Releases.file(release, "stored"));
        int format =
                Integer.parseInt(Files.readString(Releases.file(release, "state-format")).strip());
        Path file = StateFiles.write(directory.resolve("state.db"), format, documents);

        try (var store = SqliteStore.open(file)) {
            var records = new Records(store);
            assertThat(tables.values().stream().flatMap(table -> records.all(table).stream()))
                    .hasSameSizeAs(documents.keySet());
        }
    }

    @Test
    void theAuditChainAndTheSecretsOfTheExamplesOpen(@TempDir Path directory) throws Exception {
        Path file =
                StateFiles.write(
                        directory.resolve("state.db"), NEWEST, StateFiles.documents(GOLDEN));
        try (var store = SqliteStore.open(file)) {
            var records = new Records(store);
            assertThat(
                            new AuditChain(KEY, Clock.systemUTC())
                                    .check(records, Optional.empty())
                                    .problem())
                    .isEmpty();
            assertThat(
                            new SealedSecrets(new Sealer("golden", KEY, new SecureRandom()))
                                    .require(records, "cluster/small/k3s/server-password")
                                    .reveal())
                    .isEqualTo("correct horse".getBytes(StandardCharsets.UTF_8));
        }
    }

    @Test
    void theMarksOfABootstrapMeanWhatTheyMeant() throws Exception {
        var host = new HostId("3f9a01c24be7d0586a1b2c3d4e5f6071");
        var table = Optional.ofNullable(tables.get("cluster")).orElseThrow();
        String text = Optional.ofNullable(documents("cluster").get("small-1")).orElseThrow();
        Object stored = json.read(text, table.type(), "small-1");

        assertThat(stored)
                .extracting("record")
                .isEqualTo(
                        new ClusterRecord(
                                "small-1",
                                3,
                                new EtcdState.Bootstrapping(
                                        "q7w2m4zk",
                                        "small-8f2c41",
                                        List.of(
                                                new EtcdState.Member(
                                                        "e1",
                                                        host,
                                                        "198.18.0.11",
                                                        "q7w2m4zk-" + host))),
                                new FirstServer.Starting("s1", host),
                                Map.of("etcd/e1", host),
                                new Restored(1, 1_000_041_223, 1),
                                Optional.empty()));
    }
}
