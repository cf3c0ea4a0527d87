package io.davit.cli.change;

import picocli.CommandLine.Option;

/** What a person accepts of services that stand alone. */
public final class DowntimeOption {

    @Option(
            names = "--allow-downtime",
            description =
                    "Allow the change to interrupt a service that has no redundancy, such as the"
                            + " only server or a single etcd member.")
    private boolean allowed;

    public boolean isAllowed() {
        return allowed;
    }
}
