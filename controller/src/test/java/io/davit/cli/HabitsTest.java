package io.davit.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.cli.client.ExitCode;
import io.davit.cli.manual.CommandText;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.Model.OptionSpec;

/** Commands and options that users know from other tools. No test here calls a controller. */
class HabitsTest {

    /**
     * Returns the command that a line runs, with the long names and the values of its arguments.
     */
    private static String parsed(String line) {
        String[] words = line.split(" ");
        var root = Davit.commandLine(words);
        assertThat(root.getSubcommands()).as("loaded commands").hasSize(1);
        var result = root.parseArgs(words).asCommandLineList().getLast().getParseResult();
        var text = new StringBuilder(result.commandSpec().qualifiedName());
        for (var argument : result.matchedArgs()) {
            if (argument instanceof OptionSpec option) {
                text.append(' ').append(option.longestName());
            }
            if (argument.arity().max() > 0) {
                argument.stringValues().forEach(value -> text.append(' ').append(value));
            }
        }
        return text.toString();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    --version                       | version --client
                    get nodes -o wide               | hosts list --output wide
                    get operations                  | operations
                    operations show op1             | why op1
                    operation get op1               | why op1
                    get snapshots                   | etcd snapshots
                    get tokens                      | token list
                    get contexts                    | context list
                    get cluster prod                | status prod
                    get spec prod                   | spec show prod
                    describe host w1                | why w1
                    describe prod -o json           | why prod --output json
                    diff -f c.yaml                  | plan --file c.yaml
                    validate -f c.yaml              | spec validate --file c.yaml
                    health                          | status
                    host ls --cluster prod          | hosts list --cluster prod
                    node rm rm                      | hosts remove rm
                    operations list -n 3            | operations --limit 3
                    agents list                     | agents
                    artifact ls                     | artifacts
                    etcd snapshots list             | etcd snapshots
                    etcd snapshots list prod        | etcd snapshots prod
                    snapshot ls                     | etcd snapshots
                    etcd snapshot delete one        | etcd snapshots remove one
                    etcd snapshot prod              | etcd snapshot prod
                    etcd snapshot -- list           | etcd snapshot list
                    tokens                          | token list
                    tokens delete abc               | token revoke abc
                    hosts revoke 3f9a01             | hosts evict 3f9a01
                    ca rollback                     | ca back
                    controller backup file          | backup file
                    config use-context prod         | context use prod
                    agents upgrade --version 1 -y   | agents upgrade --version 1 --yes
                    kubeconfig a --ttl 1d --out f   | kubeconfig a --life 1d --file f
                    hosts readmit --for 1d          | hosts readmit --ttl 1d
                    adopt --without a               | adopt --unreachable a
                    etcd restore s --off a          | etcd restore s --unreachable a
                    --context a get hosts           | hosts list --context a
                    hosts --debug --context=a ls    | hosts list --debug --context a
                    why -- --context                | why --context
                    """)
    void aHabitRunsTheRightCommand(String typed, String meant) {
        assertThat(parsed(typed)).isEqualTo("davit " + meant);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    reset                           | davit clusters remove NAME
                    destroy prod                    | davit clusters remove NAME
                    delete cluster prod             | davit clusters remove NAME
                    upgrade                         | change the version in the spec
                    rollback                        | --with-versions
                    install                         | davit spec example
                    drain w1                        | use kubectl
                    nodes drain w1                  | use kubectl
                    get pods                        | unknown resource "pods"
                    get pods                        | use kubectl
                    get pods                        | one of these words: hosts, clusters
                    get hosts remove 3f9a01         | davit why --help
                    get backup file                 | one of these words: hosts, clusters
                    ca rotate --dry-run             | run davit ca to see
                    adopt --confirm --dry-run       | without --confirm
                    hosts remove 3f9a01 --dry-run   | run davit hosts to see
                    kubeconfig a --dry-run=server   | davit plan -f FILE
                    --context prod spec example     | omit --context
                    hosts --cluster a reboot w1     | davit hosts list --cluster
                    """)
    void anythingElseRunsNothingAndNamesTheRightCommand(String line, String advice) {
        Typed result = Typed.run(line);

        assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).contains(advice);
    }

    @Test
    void removingAClusterStillNeedsItsNameTwice() {
        for (String line : List.of("prod --destroy-data -y", "--destroy-data --yes prod")) {
            Typed result = Typed.run("clusters remove " + line);

            assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
            assertThat(result.err()).contains("Missing required parameter");
        }
    }

    @Test
    void everyCommandWithYesAlsoHasTheShortForm() {
        for (CommandText command : CommandText.all(Davit.commandLine())) {
            OptionSpec yes = command.spec().findOption("--yes");
            if (yes != null) {
                assertThat(yes.names()).as(command.spec().qualifiedName()).contains("-y");
            }
        }
    }

    @Test
    void theRootHelpListsEachCommandOnceInAShortLine() {
        List<String> help = Typed.run("--help").out().lines().toList();

        assertThat(help).contains("Manage hosts:", "First steps:");
        assertThat(help).allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(80));
        for (var command : Commands.all()) {
            assertThat(help)
                    .filteredOn(line -> line.matches("  " + command.getKey() + "  +[A-Z].*"))
                    .as(command.getKey())
                    .hasSize(1);
        }
    }
}
