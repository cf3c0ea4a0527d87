package io.davit.controller.plan.host;

import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.material.Content;
import io.davit.controller.plan.material.Content.Literal;
import io.davit.controller.plan.material.MaterialNames;

/**
 * Tokens in k3s' secure form, {@code K10<sha256 of server-ca.crt's bytes>::<user>:<password>}. With
 * CAs placed before first boot the whole token is known in advance.
 *
 * @see <a href="https://docs.k3s.io/cli/token">k3s token</a>
 */
public final class K3sToken {

    private K3sToken() {}

    /** What servers join with, and the passphrase of the bootstrap data. */
    public static Content server(PlanContext context) {
        return token(context, "server", MaterialNames.K3S_SERVER_PASSWORD);
    }

    /** The same of another version: a datastore may be older than the last change. */
    public static Content server(PlanContext context, int version) {
        return of(
                "server",
                context.secret(MaterialNames.K3S_SERVER_CA_HASH),
                new Content.SecretRef(MaterialNames.K3S_SERVER_PASSWORD, version));
    }

    /** What workers join with; it opens nothing of a server's. */
    public static Content agent(PlanContext context) {
        return token(context, "node", MaterialNames.K3S_AGENT_PASSWORD);
    }

    private static Content token(PlanContext context, String user, String password) {
        return of(user, context.secret(MaterialNames.K3S_SERVER_CA_HASH), context.secret(password));
    }

    /**
     * @param user "server" or "node"
     * @param caHash of the server CA's file
     */
    public static Content of(String user, Content.Part caHash, Content.Part password) {
        return Content.of(
                new Literal("K10"),
                caHash,
                new Literal("::" + user + ":"),
                password,
                new Literal("\n"));
    }
}
