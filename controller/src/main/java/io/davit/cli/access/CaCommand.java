package io.davit.cli.access;

import io.davit.cli.client.Connection;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.ControllerCall;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputCommand;
import io.davit.cli.common.Times;
import io.davit.proto.operator.v1.AuthoritiesRequest;
import io.davit.proto.operator.v1.AuthoritiesStatus;
import io.davit.proto.operator.v1.FinishRotationRequest;
import io.davit.proto.operator.v1.RootAuthority;
import java.time.Instant;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Davit's own certificate authorities: without a subcommand, how they stand. */
@Command(
        name = "ca",
        description = {
            "Show and rotate Davit's certificate authorities.",
            "The controller, agents and operators use these CAs to authenticate each other. Each"
                    + " cluster has separate CAs."
        },
        subcommands = {CaCommand.Rotate.class, CaCommand.Back.class, CaCommand.Finish.class},
        footerHeading = "%nExamples:%n",
        footer = {"  davit ca", "  davit ca rotate"})
public final class CaCommand extends OutputCommand {

    private static final AuthoritiesRequest NOTHING = AuthoritiesRequest.getDefaultInstance();

    @Override
    protected int run(Output out) {
        return ask(out, connection -> connection.authorities().status(NOTHING));
    }

    private static int ask(Output out, Function<Connection, AuthoritiesStatus> question) {

        AuthoritiesStatus answer = ControllerCall.controller(question);
        out.show(answer, () -> show(out, answer));
        return ExitCode.OK;
    }

    private static void show(Output out, AuthoritiesStatus answer) {
        out.line("root CA %s signs new certificates".formatted(described(answer.getSigning())));
        if (answer.hasBeside()) {
            out.line(
                    "root CA %s is also trusted; the rotation started %s"
                            .formatted(
                                    described(answer.getBeside()),
                                    Times.relative(answer.getSince(), Instant.now())));
        }
        if (answer.getWaitingCount() == 0) {
            out.line("all %d hosts and operators are up to date".formatted(answer.getFollowed()));
        } else {
            out.line(
                    "%d hosts and operators are up to date; the following ones are not, and would lose access if the rotation finished now:"
                            .formatted(answer.getFollowed()));
            answer.getWaitingList().forEach(who -> out.line("  " + who));
        }
        if (answer.hasBeside()) {
            out.line(
                    answer.getWaitingCount() == 0
                            ? "  → give Prometheus the root CAs (davit monitoring ca), then run"
                                    + " davit ca finish to stop trusting the other CA"
                            : "  → repeat davit ca until all hosts and users are up to date. To"
                                  + " undo the rotation instead, run davit ca rollback to sign with"
                                  + " the other CA again");
        }
    }

    private static String described(RootAuthority root) {
        return "%s… (expires %s)"
                .formatted(
                        root.getPin().substring(0, Math.min(12, root.getPin().length())),
                        Times.relative(root.getNotAfter(), Instant.now()));
    }

    @Command(
            name = "rotate",
            description = {
                "Start a rotation to new certificate authorities.",
                "The new CAs sign all new certificates. The old CAs stay trusted until you run"
                        + " davit ca finish.",
                "Connected hosts get new certificates within seconds, and offline hosts when they"
                    + " reconnect. Davit users get theirs with their next command. No connection is"
                    + " closed, and clusters are not affected."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  davit ca rotate"})
    static final class Rotate extends OutputCommand {

        @Override
        protected int run(Output out) {
            return ask(out, connection -> connection.authorities().rotate(NOTHING));
        }
    }

    @Command(
            name = "back",
            description = {
                "Roll back a CA rotation that is in progress.",
                "The previous CAs sign certificates again. Both sets stay trusted until you run"
                        + " davit ca finish. Alias: davit ca rollback."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  davit ca back"})
    static final class Back extends OutputCommand {

        @Override
        protected int run(Output out) {
            return ask(out, connection -> connection.authorities().goBack(NOTHING));
        }
    }

    @Command(
            name = "finish",
            description = {
                "Finish a CA rotation.",
                "Keeps the new CAs, or the old CAs if you ran davit ca back. Davit stops trusting"
                    + " the other set and destroys its keys. Refused while a host or an operator"
                    + " still needs the other CAs."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  davit ca finish", "  davit ca finish --yes"})
    static final class Finish extends OutputCommand {

        @Option(
                names = {"-y", "--yes", "--force"},
                description =
                        "Finish even if hosts or operators lose access. Restore a host's access"
                            + " with davit token create --for HOST, and an operator's with davit"
                            + " operators add.")
        private boolean yes;

        @Override
        protected int run(Output out) {
            var request = FinishRotationRequest.newBuilder().setCutOff(yes).build();
            return ask(out, connection -> connection.authorities().finish(request));
        }
    }
}
