package io.davit.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContextsTest {

    @TempDir private Path home;

    private Contexts contexts() {
        return new Contexts(home, Map.of());
    }

    private Path selected(Map<String, String> environment) {
        return new Contexts(home, environment).select(Optional.empty()).folder();
    }

    @Test
    void theOptionBeatsTheEnvironmentWhichBeatsTheCurrentContext() {
        Path a = contexts().add("a", Optional.empty());
        Path b = contexts().add("b", Optional.empty());
        assertThat(selected(Map.of())).isEqualTo(Credential.folderBelow(home));

        contexts().use("a");

        assertThat(selected(Map.of("DAVIT_CONTEXT", "", "DAVIT_CREDENTIAL", ""))).isEqualTo(a);
        assertThat(selected(Map.of("DAVIT_CONTEXT", "b"))).isEqualTo(b);
        assertThat(selected(Map.of("DAVIT_CREDENTIAL", "/ci"))).isEqualTo(Path.of("/ci"));
        var both = new Contexts(home, Map.of("DAVIT_CONTEXT", "a", "DAVIT_CREDENTIAL", "/ci"));
        assertThat(both.select(Optional.of("b")).folder()).isEqualTo(b);

        contexts().use("default");
        assertThat(selected(Map.of())).isEqualTo(Credential.folderBelow(home));
    }

    @Test
    void theTwoVariablesMustAgree() {
        Path a = contexts().add("a", Optional.empty());

        assertThat(selected(Map.of("DAVIT_CONTEXT", "a", "DAVIT_CREDENTIAL", a + "/")))
                .isEqualTo(a);
        assertThatThrownBy(() -> selected(Map.of("DAVIT_CONTEXT", "a", "DAVIT_CREDENTIAL", "/ci")))
                .hasMessage("DAVIT_CONTEXT and DAVIT_CREDENTIAL select different credentials");
    }

    @Test
    void anUnknownContextNeverFallsBackToAnotherController() throws IOException {
        contexts().add("a", Optional.empty());
        contexts().use("a");
        Files.delete(home.resolve(".config/davit/contexts/a"));

        assertThatThrownBy(() -> selected(Map.of())).hasMessage("context \"a\" does not exist");
        assertThatThrownBy(() -> contexts().use("b")).hasMessage("context \"b\" does not exist");
    }

    @Test
    void namesAreValidatedAndNeverOverwritten() {
        for (String name : List.of("", "..", "../credential/address", "/x", "A", "a b")) {
            assertThatThrownBy(() -> contexts().add(name, Optional.empty()))
                    .hasMessageStartingWith("invalid context name");
            assertThatThrownBy(() -> contexts().remove(name))
                    .hasMessageStartingWith("invalid context name");
        }
        contexts().add("a", Optional.empty());
        for (String name : List.of("a", "default")) {
            assertThatThrownBy(() -> contexts().add(name, Optional.of(home)))
                    .hasMessageEndingWith("it already exists");
        }
        assertThat(contexts().names()).containsExactly("a", "default");
    }

    @Test
    void theCurrentAndTheBuiltInContextCannotBeRemoved() {
        contexts().add("a", Optional.empty());
        contexts().use("a");

        assertThatThrownBy(() -> contexts().remove("a")).hasMessageEndingWith("current context");
        assertThatThrownBy(() -> contexts().remove("default")).hasMessageEndingWith("built in");
    }
}
