package io.davit.proto;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.davit.proto.operator.v1.PlanRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** {@code -o json} prints the operator API's answers, so their field names are an interface too. */
class JsonFieldsTest {

    /** A list in 6719f907 and an object since 147a85a3; see docs/compatibility-policy.md. */
    private static final String CHANGED_TYPE = "Clusters\\.\\w+\\.refused\\[].*";

    private static final FileDescriptor TODAY = PlanRequest.getDescriptor().getFile();

    @ParameterizedTest
    @MethodSource("io.davit.proto.CompatibilityTest#protocols")
    void everyFieldOfAReleaseHasItsNameAndType(Path protocol) throws Exception {
        var released =
                FileDescriptorSet.parseFrom(Files.readAllBytes(protocol)).getFileList().stream()
                        .filter(file -> file.getName().equals(TODAY.getName()))
                        .findFirst()
                        .orElseThrow();
        Set<String> missing =
                fields(
                        FileDescriptor.buildFrom(
                                released, TODAY.getDependencies().toArray(FileDescriptor[]::new)));
        assertThat(missing).hasSizeGreaterThan(300);

        missing.removeAll(fields(TODAY));
        missing.removeIf(field -> field.matches(CHANGED_TYPE));

        assertThat(missing).isEmpty();
    }

    private static Set<String> fields(FileDescriptor api) {
        var fields = new TreeSet<String>();
        for (var service : api.getServices()) {
            for (var method : service.getMethods()) {
                add(service.getName() + "." + method.getName(), method.getOutputType(), fields);
            }
        }
        return fields;
    }

    private static void add(String path, Descriptor message, Set<String> fields) {
        for (FieldDescriptor field : message.getFields()) {
            String name = path + "." + field.getJsonName() + (field.isRepeated() ? "[]" : "");
            fields.add(name + " " + field.getJavaType());
            switch (field.getJavaType()) {
                case MESSAGE -> add(name, field.getMessageType(), fields);
                case ENUM ->
                        field.getEnumType()
                                .getValues()
                                .forEach(it -> fields.add(name + " " + it.getName()));
                default -> {}
            }
        }
    }
}
