package io.davit.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.cli.access.AdminDoor;
import io.davit.cli.client.Connection;
import io.davit.cli.client.Credential;
import io.davit.cli.client.ExitCode;
import io.davit.controller.server.startup.ControllerRig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Contexts and global options against two running controllers. */
class TwoControllersTest {

    private final String realHome = System.getProperty("user.home");

    @TempDir private Path home;
    private ControllerRig prod;
    private ControllerRig staging;

    @BeforeEach
    void start() throws IOException {
        System.setProperty("user.home", home.toString());
        assertThat(Credential.usualFolder())
                .as("unset DAVIT_CREDENTIAL and DAVIT_CONTEXT for the tests")
                .isEqualTo(Credential.folderBelow(home));
        prod = ControllerRig.start(home.resolve("prod"));
        staging = ControllerRig.start(home.resolve("staging"));
        prod.newAdmin("paula").write(Credential.folderBelow(home));
        staging.newAdmin("sam").write(home.resolve("sam"));
        ok("context add staging --credential " + home.resolve("sam"));
    }

    @AfterEach
    void stop() {
        System.setProperty("user.home", realHome);
        prod.close();
        staging.close();
    }

    private static String ok(String line) {
        Typed result = Typed.run(line);
        assertThat(result.exitCode()).as(result.toString()).isZero();
        return result.out();
    }

    @Test
    void eachCommandReachesTheSelectedController() {
        ok("token create");
        ok("--context staging token create");
        assertThat(ok("get tokens")).contains("paula").doesNotContain("operator/sam");

        ok("context use staging");

        assertThat(ok("context current")).isEqualTo("staging\n");
        assertThat(ok("context")).containsPattern("\\* +staging +\\S+:\\d+ ");
        assertThat(ok("get tokens -o yaml"))
                .contains("createdBy: operator/sam")
                .doesNotContain("paula");
        assertThat(ok("get tokens --context default")).contains("paula");
        assertThat(new AdminDoor(prod.socket()).ask(Connection::address, Connection::address))
                .as("the local controller's socket does not override a context")
                .isEqualTo(Credential.read(home.resolve("sam")).address());

        ok("context use default");
        assertThat(ok("context rm staging")).contains(home.resolve("sam") + " was not deleted");
        assertThat(home.resolve("sam/operator.key")).exists();
        assertThat(Typed.run("hosts --context staging").exitCode()).isEqualTo(ExitCode.USAGE);
    }

    @Test
    void aNewContextGetsItsCredentialFromAnAdmin() throws IOException {
        assertThat(ok("context add bob")).contains("davit credential request --context bob");
        Path request = Files.writeString(home.resolve("r"), ok("credential request --context bob"));
        String signed =
                ok("operators add bob --access viewer --context staging --request " + request);
        ok("credential accept --context bob " + Files.writeString(home.resolve("c"), signed));

        assertThat(ok("hosts --context bob --cluster dev")).startsWith("no hosts in cluster dev");
        assertThat(Credential.read(Credential.folderBelow(home)).address())
                .isNotEqualTo(Credential.read(home.resolve("sam")).address());
    }

    @Test
    void confirmationsAndErrorsNameTheContext() {
        Typed result = Typed.run("clusters remove a --keep-data -y b --context staging");

        assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(result.err())
                .startsWith("Using context staging\ncannot remove cluster a")
                .endsWith("(context: staging)\n");
    }

    @Test
    void debugLogsCallsButNoSecrets() {
        Typed result = Typed.run("token create --debug");

        assertThat(result.err()).contains("Tokens/Create: OK after").doesNotContain("dvt1.");
        assertThat(result.out()).startsWith("dvt1.").hasLineCount(1);
        assertThat(Typed.run("token revoke x --debug").err()).contains("Caused by:");
        assertThat(Typed.run("token revoke x").err()).doesNotContain("debug:", "Caused by:");
    }
}
