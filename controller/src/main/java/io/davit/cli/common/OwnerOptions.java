package io.davit.cli.common;

import io.davit.cli.client.CliException;
import io.davit.cli.client.ExitCode;
import io.davit.common.AtomicFiles.Ownership;
import picocli.CommandLine.Option;

/** The option of every command that makes a controller's state. */
public final class OwnerOptions {

    @Option(
            names = "--owner",
            paramLabel = "USER",
            defaultValue = "davit",
            description =
                    "The user and group that the controller runs as (default: ${DEFAULT-VALUE}).")
    private String user = "davit";

    public Ownership ownership() {
        return new Ownership(user, user);
    }

    /**
     * What to say where there is no such user.
     *
     * @param what cannot be done: "init"
     */
    public CliException missing(String what) {
        return new CliException(
                ExitCode.FAILED,
                "cannot %s: user or group %s does not exist".formatted(what, user),
                "install the controller package, which creates the user davit, or choose another"
                        + " user with --owner USER");
    }
}
