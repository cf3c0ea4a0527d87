package io.davit.controller.serve;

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
                            "DNS names and addresses by which agents and operators reach the"
                                + " controller, as a list. Its certificate has them all; the first"
                                + " stands in new credentials."),
                    listener("agents", ControllerConfig.AGENTS, "Agents."),
                    listener(
                            "enrolment",
                            ControllerConfig.ENROLMENT,
                            "Machines that enrol with a join token."),
                    listener("operators", ControllerConfig.OPERATORS, "The `davit` command."),
                    new ControllerKey(
                            "listen.monitoring",
                            "127.0.0.1:" + ControllerConfig.MONITORING,
                            "Prometheus."),
                    new ControllerKey(
                            "listen.socket",
                            ControllerConfig.DEFAULT_SOCKET.toString(),
                            "Unix socket of root on this machine."),
                    new ControllerKey(
                            "state",
                            ControllerConfig.DEFAULT_STATE.toString(),
                            "Folder of the state and of what was downloaded."),
                    new ControllerKey(
                            "key-file",
                            ControllerConfig.DEFAULT_KEY_FILE.toString(),
                            "The key that seals every secret of the state. A systemd credential of"
                                    + " the same file name goes first."),
                    new ControllerKey(
                            "monitoring-token-file",
                            ControllerConfig.DEFAULT_MONITORING_TOKEN.toString(),
                            "Prometheus' bearer token."),
                    new ControllerKey(
                            "artifacts.k3s",
                            ControllerConfig.DEFAULT_K3S,
                            "Where K3s' releases are: a URL, or a folder of this machine."),
                    new ControllerKey(
                            "artifacts.etcd",
                            ControllerConfig.DEFAULT_ETCD,
                            "The same for etcd's."),
                    new ControllerKey(
                            "artifacts.k3s-channels",
                            ControllerConfig.DEFAULT_CHANNELS,
                            "Who says which K3s is stable. Where `artifacts.k3s` is set nobody is"
                                    + " asked unless this is, too."),
                    new ControllerKey(
                            "artifacts.k3s-releases",
                            ControllerConfig.DEFAULT_RELEASES,
                            "Who lists K3s' versions; the same holds."),
                    new ControllerKey(
                            "limits.enrolments-per-second",
                            "" + ControllerConfig.DEFAULT_ENROLMENTS_PER_SECOND,
                            "Enrolments that one address may begin."),
                    new ControllerKey(
                            "limits.connections-per-address",
                            "" + ControllerConfig.DEFAULT_CONNECTIONS_PER_ADDRESS,
                            "Connections that one address may hold on each port. Where many hosts"
                                    + " come from one address (NAT), at least their number."),
                    new ControllerKey(
                            "limits.etcd-snapshots",
                            "" + ControllerConfig.DEFAULT_ETCD_SNAPSHOTS,
                            "Snapshots of a cluster that are kept; the oldest go."),
                    new ControllerKey(
                            "snapshots.copies",
                            "",
                            "A folder on another disk or a share, or in a bucket"
                                + " (`s3://BUCKET/FOLDER`), in which each snapshot is kept, too,"
                                + " encrypted."),
                    new ControllerKey(
                            "snapshots.s3.endpoint",
                            "",
                            "The bucket's store, such as `https://s3.example.test`. Without it:"
                                    + " Amazon's of the region."),
                    new ControllerKey(
                            "snapshots.s3.region",
                            ControllerConfig.DEFAULT_REGION,
                            "The bucket's region. Stores that have none take any."),
                    new ControllerKey(
                            "snapshots.s3.credentials-file",
                            ControllerConfig.DEFAULT_S3_CREDENTIALS.toString(),
                            "The access key: lines `aws_access_key_id = …` and"
                                    + " `aws_secret_access_key = …`; of the user `davit`, 0600."),
                    new ControllerKey(
                            "snapshots.s3.ca-file",
                            "",
                            "Certificates, PEM, by which the store's has to be signed. Without it:"
                                    + " a CA in the operating system's trust store."),
                    new ControllerKey(
                            "snapshots.passphrase-file",
                            ControllerConfig.DEFAULT_PASSPHRASE.toString(),
                            "What they are encrypted with, on its first line; of the user `davit`,"
                                    + " 0600."),
                    new ControllerKey(
                            "snapshots.copies-kept",
                            "" + ControllerConfig.DEFAULT_COPIES,
                            "Copies of a cluster that are kept there; the oldest go."),
                    new ControllerKey(
                            "snapshots.trials",
                            ControllerConfig.DEFAULT_TRIALS,
                            "How often the newest snapshot of each cluster is restored for trial on"
                                    + " this machine: `24h`, `7d`, `never`."));

    private static ControllerKey listener(String name, int port, String help) {
        return new ControllerKey("listen." + name, "0.0.0.0:" + port, help);
    }
}
