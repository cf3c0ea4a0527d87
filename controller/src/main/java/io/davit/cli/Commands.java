package io.davit.cli;

import io.davit.cli.access.AdminCommand;
import io.davit.cli.access.AuditCommand;
import io.davit.cli.access.CaCommand;
import io.davit.cli.access.ContextCommand;
import io.davit.cli.access.CredentialCommand;
import io.davit.cli.access.OperatorsCommand;
import io.davit.cli.artifact.ArtifactsCommand;
import io.davit.cli.artifact.VersionsCommand;
import io.davit.cli.cluster.ApplyCommand;
import io.davit.cli.cluster.ClustersCommand;
import io.davit.cli.cluster.EventsCommand;
import io.davit.cli.cluster.OperationsCommand;
import io.davit.cli.cluster.PlanCommand;
import io.davit.cli.cluster.StatusCommand;
import io.davit.cli.cluster.WhyCommand;
import io.davit.cli.controller.AdoptCommand;
import io.davit.cli.controller.BackupCommand;
import io.davit.cli.controller.InitCommand;
import io.davit.cli.controller.MonitoringCommand;
import io.davit.cli.controller.RestoreCommand;
import io.davit.cli.controller.ServeCommand;
import io.davit.cli.doctor.DoctorCommand;
import io.davit.cli.etcd.EtcdCommand;
import io.davit.cli.host.AgentsCommand;
import io.davit.cli.host.HostsCommand;
import io.davit.cli.host.RepairCommand;
import io.davit.cli.host.ReplaceCommand;
import io.davit.cli.host.TokenCommand;
import io.davit.cli.kubeconfig.KubeconfigCommand;
import io.davit.cli.spec.SecretCommand;
import io.davit.cli.spec.SimulateCommand;
import io.davit.cli.spec.SpecCommand;
import io.davit.cli.support.LogsCommand;
import io.davit.cli.support.SupportBundleCommand;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.HelpCommand;

/**
 * The table of top-level commands, grouped by task in the order of the root help. The help shows
 * the first sentence of each command's description.
 */
final class Commands {

    /** A heading of the root help, and its commands by name. */
    record Group(String heading, List<Map.Entry<String, Class<?>>> commands) {}

    static final List<Group> GROUPS =
            List.of(
                    new Group(
                            "Create and change clusters",
                            List.of(
                                    Map.entry("spec", SpecCommand.class),
                                    Map.entry("plan", PlanCommand.class),
                                    Map.entry("apply", ApplyCommand.class),
                                    Map.entry("secret", SecretCommand.class),
                                    Map.entry("kubeconfig", KubeconfigCommand.class),
                                    Map.entry("clusters", ClustersCommand.class),
                                    Map.entry("operations", OperationsCommand.class),
                                    Map.entry("simulate", SimulateCommand.class),
                                    Map.entry("versions", VersionsCommand.class))),
                    new Group(
                            "Monitor and troubleshoot",
                            List.of(
                                    Map.entry("status", StatusCommand.class),
                                    Map.entry("why", WhyCommand.class),
                                    Map.entry("logs", LogsCommand.class),
                                    Map.entry("support-bundle", SupportBundleCommand.class),
                                    Map.entry("events", EventsCommand.class),
                                    Map.entry("doctor", DoctorCommand.class),
                                    Map.entry("monitoring", MonitoringCommand.class))),
                    new Group(
                            "Manage hosts",
                            List.of(
                                    Map.entry("token", TokenCommand.class),
                                    Map.entry("hosts", HostsCommand.class),
                                    Map.entry("repair", RepairCommand.class),
                                    Map.entry("replace", ReplaceCommand.class),
                                    Map.entry("agents", AgentsCommand.class))),
                    new Group(
                            "Back up and restore",
                            List.of(
                                    Map.entry("etcd", EtcdCommand.class),
                                    Map.entry("backup", BackupCommand.class),
                                    Map.entry("restore", RestoreCommand.class),
                                    Map.entry("adopt", AdoptCommand.class))),
                    new Group(
                            "Run the controller",
                            List.of(
                                    Map.entry("init", InitCommand.class),
                                    Map.entry("serve", ServeCommand.class),
                                    Map.entry("artifacts", ArtifactsCommand.class),
                                    Map.entry("ca", CaCommand.class))),
                    new Group(
                            "Control access",
                            List.of(
                                    Map.entry("admin", AdminCommand.class),
                                    Map.entry("operators", OperatorsCommand.class),
                                    Map.entry("credential", CredentialCommand.class),
                                    Map.entry("context", ContextCommand.class),
                                    Map.entry("audit", AuditCommand.class))),
                    new Group(
                            "Other commands",
                            List.of(
                                    Map.entry("completion", CompletionCommand.class),
                                    Map.entry("version", VersionCommand.class),
                                    Map.entry("help", HelpCommand.class))));

    /** Commands that describe the other commands. */
    private static final Set<String> NEED_ALL = Set.of("help", "completion");

    private Commands() {}

    static List<Map.Entry<String, Class<?>>> all() {
        return GROUPS.stream().flatMap(group -> group.commands().stream()).toList();
    }

    /** Returns the commands to load for a command line. Loading all of them slows start-up. */
    static List<Map.Entry<String, Class<?>>> neededFor(List<String> arguments) {
        var named =
                all().stream()
                        .filter(it -> arguments.indexOf(it.getKey()) == 0)
                        .filter(it -> !NEED_ALL.contains(it.getKey()))
                        .toList();
        return named.isEmpty() ? all() : named;
    }
}
