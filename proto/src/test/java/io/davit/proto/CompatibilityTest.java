package io.davit.proto;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.davit.proto.agent.v1.FinishRequest;
import io.davit.proto.agent.v1.HealthReport;
import io.davit.proto.agent.v1.Hello;
import io.davit.proto.agent.v1.HostFacts;
import io.davit.proto.agent.v1.Observation;
import io.davit.proto.agent.v1.ProbeDetails;
import io.davit.proto.agent.v1.Step;
import io.davit.proto.operator.v1.PlanRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Verifies today's protocol against that of each release; see released/README.md. */
class CompatibilityTest {

    private static final Path RELEASES = Path.of("../released");

    private static FileDescriptorSet today() {
        var set = FileDescriptorSet.newBuilder();
        for (FileDescriptor file :
                List.of(
                        HostFacts.getDescriptor().getFile(),
                        FinishRequest.getDescriptor().getFile(),
                        Step.getDescriptor().getFile(),
                        ProbeDetails.getDescriptor().getFile(),
                        Observation.getDescriptor().getFile(),
                        HealthReport.getDescriptor().getFile(),
                        Hello.getDescriptor().getFile(),
                        PlanRequest.getDescriptor().getFile())) {
            set.addFile(file.toProto());
        }
        return set.build();
    }

    static List<Path> protocols() throws IOException {
        try (var files = Files.walk(RELEASES, 2)) {
            return files.filter(it -> it.toString().endsWith(".binpb")).sorted().toList();
        }
    }

    private static FileDescriptorSet released() throws IOException {
        return FileDescriptorSet.parseFrom(
                Files.readAllBytes(RELEASES.resolve("147a85a3/protocol.binpb")));
    }

    /** Release 147a85a3 changed parts of the protocol of 6719f907. Those differences are listed. */
    @ParameterizedTest
    @MethodSource("protocols")
    void nothingReleasedIsTakenBack(Path protocol) throws Exception {
        var released = FileDescriptorSet.parseFrom(Files.readAllBytes(protocol));
        List<String> known =
                protocol.startsWith(RELEASES.resolve("6719f907"))
                        ? Files.readAllLines(
                                Path.of("src/test/resources/differences-from-6719f907.txt"))
                        : List.of();

        assertThat(Compatibility.breaks(released, today())).isEqualTo(known);
    }

    /** Writes today's protocol to the file in the argument, for a new release. */
    public static void main(String[] arguments) throws IOException {
        Files.write(Path.of(arguments[0]), today().toByteArray(), StandardOpenOption.CREATE_NEW);
    }

    @Test
    void everyReleasedPieceIsMissedWhenItGoes() throws Exception {
        int removed = 0;
        var released = released();
        for (int f = 0; f < released.getFileCount(); f++) {
            var file = released.getFile(f);
            for (int m = 0; m < file.getMessageTypeCount(); m++) {
                for (int n = 0; n < file.getMessageType(m).getFieldCount(); n++) {
                    var without = file.toBuilder();
                    without.getMessageTypeBuilder(m).removeField(n);
                    assertThat(
                                    Compatibility.breaks(
                                            released,
                                            released.toBuilder().setFile(f, without).build()))
                            .hasSize(1);
                    removed++;
                }
            }
            for (int s = 0; s < file.getServiceCount(); s++) {
                for (int n = 0; n < file.getService(s).getMethodCount(); n++) {
                    var without = file.toBuilder();
                    without.getServiceBuilder(s).removeMethod(n);
                    assertThat(
                                    Compatibility.breaks(
                                            released,
                                            released.toBuilder().setFile(f, without).build()))
                            .hasSize(1);
                    removed++;
                }
            }
        }
        System.out.println(
                "protocol: " + removed + " removals of fields and methods are each noticed");
        assertThat(removed).isGreaterThan(200);
    }

    @Test
    void aFieldMayNotGoEvenIfItIsReserved() throws Exception {
        var released = released();
        var file = released.getFile(0);
        var message = file.getMessageType(0);
        var without =
                message.toBuilder()
                        .removeField(0)
                        .addReservedName(message.getField(0).getName())
                        .addReservedRange(
                                DescriptorProto.ReservedRange.newBuilder()
                                        .setStart(message.getField(0).getNumber())
                                        .setEnd(message.getField(0).getNumber() + 1));
        var now =
                released.toBuilder()
                        .setFile(0, file.toBuilder().setMessageType(0, without))
                        .build();
        assertThat(Compatibility.breaks(released, now)).hasSize(1);
    }
}
