package io.davit.cli.host;

import com.google.protobuf.util.Durations;
import io.davit.cli.client.CliException;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.CommandGroup;
import io.davit.cli.common.ControllerCall;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputCommand;
import io.davit.cli.common.Times;
import io.davit.proto.operator.v1.CreateTokenRequest;
import io.davit.proto.operator.v1.CreateTokenResponse;
import io.davit.proto.operator.v1.ListTokensRequest;
import io.davit.proto.operator.v1.ListTokensResponse;
import io.davit.proto.operator.v1.RevokeTokenRequest;
import io.davit.proto.operator.v1.RevokeTokenResponse;
import io.davit.proto.operator.v1.Token;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Tokens by which machines become hosts. */
@Command(
        name = "token",
        description = "Create, list and revoke join tokens for hosts.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            TokenCommand.Create.class,
            TokenCommand.ListTokens.class,
            TokenCommand.Revoke.class
        },
        footerHeading = "%nExamples:%n",
        footer = {"  davit token create --uses 6 --auto-approve > token", "  davit token list"})
public final class TokenCommand extends CommandGroup {

    @Command(
            name = "create",
            description = {
                "Create a join token.",
                "The token is shown only once. Save it to a file, and copy that file to each"
                        + " machine that should enroll."
            },
            footerHeading = "%nExamples:%n",
            footer = {
                "  davit token create --uses 6 --auto-approve > token",
                "  davit token create --roles worker --cidr 192.0.2.0/24 --ttl 24h > token",
                "  davit token create --pool prod/web --cidr 192.0.2.0/24 --max 50 > token",
                "  davit token create --for prod/e2 > token"
            })
    static final class Create extends OutputCommand {

        @Option(
                names = "--uses",
                paramLabel = "N",
                defaultValue = "1",
                description = "How many machines can enroll with the token (default: 1).")
        private int uses = 1;

        @Option(
                names = "--pool",
                paramLabel = "CLUSTER/POOL",
                description =
                        "Create a pool token. Machines that enroll with it become workers of this"
                                + " pool without approval. Requires --cidr and --max.")
        private String pool = "";

        @Option(
                names = "--max",
                paramLabel = "N",
                defaultValue = "0",
                description =
                        "The maximum number of hosts that can be enrolled with this pool token at"
                                + " the same time.")
        private int max;

        @Option(
                names = "--rate",
                paramLabel = "N",
                defaultValue = "0",
                description = "How many hosts can join per minute with a pool token (default: 60).")
        private int rate;

        @Option(
                names = "--ttl",
                paramLabel = "DURATION",
                description =
                        "Lifetime of the token, such as 30m (default: 1h, at most 24h; for a pool"
                                + " token, default: 365d, at most 3650d).")
        private String ttl = "";

        @Option(
                names = "--auto-approve",
                description = "Approve hosts automatically. Single-use tokens always do this.")
        private boolean autoApprove;

        @Option(
                names = "--roles",
                paramLabel = "ROLE",
                split = ",",
                description =
                        "The roles that the token's hosts are allowed to have (default: all).")
        private List<String> roles = List.of();

        @Option(
                names = "--cluster",
                paramLabel = "NAME",
                description = "Allow the token's hosts to join only this cluster.")
        private String cluster = "";

        @Option(
                names = {"--host", "--for"},
                paramLabel = "HOST",
                description =
                        "Re-enroll a known host that has lost its key, or whose certificate expired"
                                + " too long ago to be renewed. The host keeps its name and roles.")
        private String host = "";

        @Option(
                names = "--cidr",
                paramLabel = "NETWORK",
                description = "Accept the token only from this network, such as 192.0.2.0/24.")
        private String cidr = "";

        @Override
        protected int run(Output out) {
            if (max < 0 || rate < 0) {
                throw new CliException(
                        ExitCode.USAGE,
                        "cannot create token: --max and --rate must not be negative",
                        "");
            }
            if (uses < 1) {
                throw new CliException(
                        ExitCode.USAGE,
                        "cannot create token: --uses is " + uses + ", but must be at least 1",
                        "");
            }
            var request =
                    CreateTokenRequest.newBuilder()
                            .setUses(uses)
                            .setAutoApprove(autoApprove)
                            .addAllRoles(roles)
                            .setCluster(cluster)
                            .setCidr(cidr)
                            .setPool(pool)
                            .setHost(host)
                            .setMaxMembers(max)
                            .setJoinsPerMinute(rate);
            if (!ttl.isEmpty()) {
                request.setTtl(Durations.fromMillis(Times.parse(ttl).toMillis()));
            }
            CreateTokenResponse answer =
                    ControllerCall.controller(
                            connection -> connection.tokens().create(request.build()));
            // the token alone on standard output, so that scripts can take it as it is
            out.show(answer, () -> out.line(answer.getToken()));
            return ExitCode.OK;
        }
    }

    @Command(
            name = "list",
            description = "List join tokens, without their secrets.",
            footerHeading = "%nExamples:%n",
            footer = {"  davit token list"})
    static final class ListTokens extends OutputCommand {

        @Override
        protected int run(Output out) {
            ListTokensResponse answer =
                    ControllerCall.controller(connection ->
                            connection.tokens().list(ListTokensRequest.getDefaultInstance()));
            out.show(answer, () -> table(out, answer));
            return ExitCode.OK;
        }

        /** A pool token's is its pool, a host's is that host. */
        private static String cluster(Token token) {
            if (!token.getHostId().isEmpty()) {
                return "host " + token.getHostId().substring(0, 12);
            }
            if (!token.getPool().isEmpty()) {
                return token.getPool();
            }
            return token.getCluster().isEmpty() ? "any" : token.getCluster();
        }

        private static void table(Output out, ListTokensResponse answer) {
            var rows = new ArrayList<List<String>>();
            for (Token token : answer.getTokensList()) {
                rows.add(
                        List.of(
                                token.getId(),
                                token.getRevoked()
                                        ? "revoked"
                                        : Times.relative(token.getExpiresAt(), Instant.now()),
                                token.getPool().isEmpty()
                                        ? token.getUses() + "/" + token.getMaxUses()
                                        : token.getMembers() + "/" + token.getMaxMembers(),
                                token.getAutoApprove() ? "automatic" : "manual",
                                token.getRolesCount() == 0
                                        ? "any"
                                        : String.join(",", token.getRolesList()),
                                cluster(token),
                                token.getCidr().isEmpty() ? "any" : token.getCidr(),
                                token.getCreatedBy()));
            }
            out.table(
                    List.of(
                            "TOKEN",
                            "EXPIRES",
                            "USED",
                            "APPROVAL",
                            "ROLES",
                            "CLUSTER",
                            "FROM",
                            "CREATED BY"),
                    rows);
        }
    }

    @Command(
            name = "revoke",
            description = {
                "Revoke a join token.",
                "Hosts that already enrolled with it stay enrolled."
            },
            footerHeading = "%nExamples:%n",
            footer = {"  davit token revoke abcdefghij"})
    static final class Revoke extends OutputCommand {

        @Parameters(
                paramLabel = "ID",
                description =
                        "The token's ID from davit token list. This is the 10 characters after"
                                + " \"dvt1.\", not the whole token.")
        private String id = "";

        @Override
        protected int run(Output out) {
            RevokeTokenResponse answer =
                    ControllerCall.controller(connection ->
                            connection
                                    .tokens()
                                    .revoke(RevokeTokenRequest.newBuilder().setId(id).build()));
            out.show(answer, () -> said(out, answer.getToken()));
            return ExitCode.OK;
        }

        private static void said(Output out, Token token) {
            out.line("token " + token.getId() + " is revoked");
            if (!token.getPool().isEmpty()) {
                out.line(
                        "Its %d hosts stay enrolled. Current and former pool members know the K3s agent token of cluster %s. To rotate that K3s token, run: davit apply -f FILE --rotate-credentials"
                                .formatted(
                                        token.getMembers(),
                                        token.getPool()
                                                .substring(0, token.getPool().indexOf('/'))));
            }
        }
    }
}
