package io.davit.controller.server.startup;

import java.util.List;

/**
 * A key of controller.yaml, as docs/reference/controller.md has it.
 *
 * @param name with its section: "listen.agents"
 * @param otherwise what counts where it is not there; empty: there is none
 */
record ControllerKey(String name, String otherwise, String help) {

    static final List<ControllerKey> ALL =
            List.of(
                    new ControllerKey(
                            "names",
                            "",
                            "List of the DNS names and IP addresses that agents and Davit users use"
                                + " to reach the controller. The controller's certificate contains"
                                + " all of them. The first one is written into new user credentials"
                                + " as the controller's address."),
                    listener(
                            "agents",
                            ControllerConfig.AGENTS,
                            "Address and port for connections from agents."),
                    listener(
                            "enrolment",
                            ControllerConfig.ENROLMENT,
                            "Address and port on which machines enroll with a join token."),
                    listener(
                            "operators",
                            ControllerConfig.OPERATORS,
                            "Address and port for the `davit` command."),
                    new ControllerKey(
                            "listen.monitoring",
                            "127.0.0.1:" + ControllerConfig.MONITORING,
                            "Address and port for Prometheus."),
                    new ControllerKey(
                            "listen.socket",
                            ControllerConfig.DEFAULT_SOCKET.toString(),
                            "Unix socket for the `davit` command when root runs it on this host."),
                    new ControllerKey(
                            "state",
                            ControllerConfig.DEFAULT_STATE.toString(),
                            "Directory for the controller's state and downloaded artifacts."),
                    new ControllerKey(
                            "key-file",
                            ControllerConfig.DEFAULT_KEY_FILE.toString(),
                            "File with the key that encrypts all secrets in the state. A systemd"
                                    + " credential with the same file name takes precedence."),
                    new ControllerKey(
                            "monitoring-token-file",
                            ControllerConfig.DEFAULT_MONITORING_TOKEN.toString(),
                            "File with the bearer token that Prometheus must send."),
                    new ControllerKey(
                            "artifacts.k3s",
                            ControllerConfig.DEFAULT_K3S,
                            "Source of K3s releases: a URL, or a directory on this host."),
                    new ControllerKey(
                            "artifacts.etcd",
                            ControllerConfig.DEFAULT_ETCD,
                            "Source of etcd releases: a URL, or a directory on this host."),
                    new ControllerKey(
                            "artifacts.k3s-channels",
                            ControllerConfig.DEFAULT_CHANNELS,
                            "URL of the K3s channel server, which reports the stable version. If"
                                    + " `artifacts.k3s` is set, this key has no default."),
                    new ControllerKey(
                            "artifacts.k3s-releases",
                            ControllerConfig.DEFAULT_RELEASES,
                            "URL of the list of K3s releases. If `artifacts.k3s` is set, this key"
                                    + " has no default."),
                    new ControllerKey(
                            "limits.enrolments-per-second",
                            "" + ControllerConfig.DEFAULT_ENROLMENTS_PER_SECOND,
                            "Maximum number of enrollments per second from one IP address."),
                    new ControllerKey(
                            "limits.connections-per-address",
                            "" + ControllerConfig.DEFAULT_CONNECTIONS_PER_ADDRESS,
                            "Maximum number of connections from one IP address to each port. Raise"
                                + " it if many operators share an address. Hosts behind NAT cannot"
                                + " join a cluster."),
                    new ControllerKey(
                            "limits.etcd-snapshots",
                            "" + ControllerConfig.DEFAULT_ETCD_SNAPSHOTS,
                            "Number of etcd snapshots to keep for each cluster. The oldest are"
                                    + " deleted first."),
                    new ControllerKey(
                            "snapshots.copies",
                            "",
                            "Location for encrypted off-site copies of all snapshots: a directory"
                                + " on another disk or a network share, or `s3://BUCKET/FOLDER`."),
                    new ControllerKey(
                            "snapshots.s3.endpoint",
                            "",
                            "URL of the S3 service, such as `https://s3.example.test`. The default"
                                    + " is Amazon S3 in the configured region."),
                    new ControllerKey(
                            "snapshots.s3.region",
                            ControllerConfig.DEFAULT_REGION,
                            "Region of the bucket. Services without regions accept any value."),
                    new ControllerKey(
                            "snapshots.s3.credentials-file",
                            ControllerConfig.DEFAULT_S3_CREDENTIALS.toString(),
                            "File with the lines `aws_access_key_id = …` and `aws_secret_access_key"
                                    + " = …`. It must be owned by the user `davit` and have mode"
                                    + " 0600."),
                    new ControllerKey(
                            "snapshots.s3.ca-file",
                            "",
                            "PEM file with the CA certificates for verifying the S3 service. The"
                                    + " default is the operating system's trust store."),
                    new ControllerKey(
                            "snapshots.passphrase-file",
                            ControllerConfig.DEFAULT_PASSPHRASE.toString(),
                            "File whose first line is the passphrase that encrypts the off-site"
                                    + " copies. It must be owned by the user `davit` and have mode"
                                    + " 0600."),
                    new ControllerKey(
                            "snapshots.copies-kept",
                            "" + ControllerConfig.DEFAULT_COPIES,
                            "Number of off-site copies to keep for each cluster. The oldest are"
                                    + " deleted first."),
                    new ControllerKey(
                            "snapshots.trials",
                            ControllerConfig.DEFAULT_TRIALS,
                            "Interval between test restores of each cluster's newest snapshot, such"
                                + " as `24h`, `7d` or `never`. The tests run on the controller's"
                                + " host."));

    private static ControllerKey listener(String name, int port, String help) {
        return new ControllerKey("listen." + name, "0.0.0.0:" + port, help);
    }
}
