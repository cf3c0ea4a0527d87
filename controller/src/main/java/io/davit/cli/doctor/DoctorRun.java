package io.davit.cli.doctor;

import io.davit.cli.client.Connection;
import io.davit.cli.client.Credential;
import io.davit.cli.common.OutputOptions;
import io.davit.common.Diagnosis;
import io.davit.controller.server.startup.Version;
import io.davit.proto.operator.v1.VersionRequest;
import io.davit.proto.operator.v1.VersionResponse;
import java.nio.file.Path;
import java.time.Clock;

/** Sends for the doctors, and shows what they found; apart, as {@code SpecCheck} is. */
final class DoctorRun {

    private DoctorRun() {}

    static int ofOperator(OutputOptions output) {
        var doctor =
                new OperatorDoctor(
                        new ThisMachine(), DoctorRun::ask, Clock.systemUTC(), Version.current());
        return show(doctor.look(Credential.usualFolder(), System.getenv()), output);
    }

    static int ofController(Path config, OutputOptions output) throws InterruptedException {
        return show(new ControllerDoctor(new ThisMachine(), config).look(), output);
    }

    private static VersionResponse ask(Credential credential) {
        try (Connection connection = Connection.open(credential)) {
            return connection.ask(c -> c.controller().version(VersionRequest.getDefaultInstance()));
        }
    }

    private static int show(Diagnosis diagnosis, OutputOptions output) {
        if (output.json()) {
            output.out().data(diagnosis.json());
        } else {
            output.out().line(diagnosis.text().stripTrailing());
        }
        return diagnosis.exitCode();
    }
}
