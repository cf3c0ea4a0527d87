package io.davit.cli.spec;

import io.davit.cli.client.ExitCode;
import io.davit.cli.common.ControllerCall;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputCommand;
import io.davit.cli.common.Times;
import io.davit.proto.operator.v1.ListSecretsRequest;
import io.davit.proto.operator.v1.ListSecretsResponse;
import io.davit.proto.operator.v1.RemoveSecretRequest;
import io.davit.proto.operator.v1.SetSecretRequest;
import io.davit.proto.operator.v1.SetSecretResponse;
import io.davit.proto.operator.v1.StoredSecret;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Manages the secrets that specs refer to. Without a subcommand, lists them. */
@Command(
        name = "secret",
        description = {
            "Store passwords that a spec refers to.",
            "A spec refers to a secret with {secret: NAME}. The controller stores the value"
                    + " encrypted, and no command shows it."
        },
        subcommands = {
            SecretCommand.SetSecret.class,
            SecretCommand.ListSecrets.class,
            SecretCommand.RemoveSecret.class
        },
        footerHeading = "%nExamples:%n",
        footer = "  davit secret list")
public final class SecretCommand extends OutputCommand {

    @Override
    protected int run(Output out) {
        return new ListSecrets().run(out);
    }

    @Command(
            name = "set",
            description = {
                "Store or replace a secret.",
                "Reads the value from a prompt, from standard input or from a file. The cluster"
                        + " need not exist yet."
            },
            footerHeading = "%nExamples:%n",
            footer = "  davit secret set prod registry --from-file password.txt")
    static final class SetSecret extends OutputCommand {

        @Parameters(
                index = "0",
                paramLabel = "CLUSTER",
                description = "The cluster whose spec uses the secret.")
        private String cluster = "";

        @Parameters(index = "1", paramLabel = "NAME", description = "The name of the secret.")
        private String name = "";

        @Option(
                names = "--from-file",
                paramLabel = "FILE",
                description =
                        "Read the value from this file. A line break at the end of a one-line value"
                                + " is dropped.")
        private Optional<Path> file = Optional.empty();

        @Override
        protected int run(Output out) {
            var request =
                    SetSecretRequest.newBuilder()
                            .setCluster(cluster)
                            .setName(name)
                            .setValue(SecretInput.read(file))
                            .build();
            SetSecretResponse answer = ControllerCall.controller(it -> it.secrets().set(request));
            out.show(
                    answer,
                    () -> {
                        out.line(
                                "Secret %s of cluster %s %s."
                                        .formatted(
                                                name,
                                                cluster,
                                                answer.getChanged()
                                                        ? "is stored"
                                                        : "is unchanged"));
                        if (answer.getChanged() && answer.getSecret().getInUse()) {
                            out.line(
                                    "The cluster still uses the old value. Next: davit apply -f"
                                            + " FILE");
                        }
                    });
            return ExitCode.OK;
        }
    }

    @Command(
            name = "list",
            description = "List secrets, without their values.",
            footerHeading = "%nExamples:%n",
            footer = "  davit secret list prod")
    static final class ListSecrets extends OutputCommand {

        @Parameters(
                arity = "0..1",
                paramLabel = "CLUSTER",
                description = "List only this cluster's secrets.")
        private String cluster = "";

        @Override
        protected int run(Output out) {
            ListSecretsResponse answer =
                    ControllerCall.controller(it ->
                            it.secrets()
                                    .list(
                                            ListSecretsRequest.newBuilder()
                                                    .setCluster(cluster)
                                                    .build()));
            out.show(
                    answer,
                    () ->
                            out.table(
                                    List.of("CLUSTER", "NAME", "IN USE", "UPDATED", "UPDATED BY"),
                                    answer.getSecretsList().stream()
                                            .map(ListSecrets::row)
                                            .toList()));
            return ExitCode.OK;
        }

        private static List<String> row(StoredSecret secret) {
            return List.of(
                    secret.getCluster(),
                    secret.getName(),
                    secret.getInUse() ? "yes" : "no",
                    Times.relative(secret.getUpdatedAt(), Instant.now()),
                    secret.getUpdatedBy());
        }
    }

    @Command(
            name = "remove",
            description = "Remove a secret that no spec refers to.",
            footerHeading = "%nExamples:%n",
            footer = "  davit secret remove prod registry")
    static final class RemoveSecret extends OutputCommand {

        @Parameters(
                index = "0",
                paramLabel = "CLUSTER",
                description = "The cluster that has the secret.")
        private String cluster = "";

        @Parameters(index = "1", paramLabel = "NAME", description = "The name of the secret.")
        private String name = "";

        @Override
        protected int run(Output out) {
            StoredSecret answer =
                    ControllerCall.controller(it ->
                            it.secrets()
                                    .remove(
                                            RemoveSecretRequest.newBuilder()
                                                    .setCluster(cluster)
                                                    .setName(name)
                                                    .build()));
            out.show(
                    answer,
                    () -> out.line("Secret %s of cluster %s is removed.".formatted(name, cluster)));
            return ExitCode.OK;
        }
    }
}
