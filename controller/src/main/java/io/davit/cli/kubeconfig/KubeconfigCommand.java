package io.davit.cli.kubeconfig;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import io.davit.cli.client.CliException;
import io.davit.cli.client.ExitCode;
import io.davit.cli.common.ControllerCall;
import io.davit.cli.common.Invoker;
import io.davit.cli.common.Output;
import io.davit.cli.common.OutputCommand;
import io.davit.cli.common.Times;
import io.davit.cli.kubeconfig.KubeconfigFile.Content;
import io.davit.cli.kubeconfig.KubeconfigFile.LockedException;
import io.davit.cli.kubeconfig.KubeconfigMerge.Merged;
import io.davit.cli.view.OperationTimes;
import io.davit.cli.view.SafeText;
import io.davit.common.Csr;
import io.davit.common.Keys;
import io.davit.common.Pem;
import io.davit.controller.cluster.credentials.Kubeconfig;
import io.davit.controller.state.files.OpenFolder.LinkRefusedException;
import io.davit.proto.operator.v1.KubeconfigRequest;
import io.davit.proto.operator.v1.KubeconfigResponse;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Gives somebody a kubeconfig: printed, as a file, or merged into one. */
@Command(
        name = "kubeconfig",
        description = {
            "Create a kubeconfig for a cluster.",
            "Prints a kubeconfig with a new client certificate, or writes it to a file with mode"
                + " 0600. The cluster, user and context entries are named after the cluster. The"
                + " private key is created on this machine and stays here.",
            "An admin's kubeconfig has full access. A maintainer or viewer is in the group"
                    + " davit:maintainer or davit:viewer, which has no permissions until you bind a"
                    + " role to it (kubectl create clusterrolebinding).",
            "The certificate cannot be revoked and is valid until it expires. The controller"
                    + " records that it issued the certificate.",
            "The command then tests the kubeconfig against the Kubernetes API, and prints a warning"
                    + " with the cause if the test fails."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  davit kubeconfig prod --out ~/.kube/prod",
            "  davit kubeconfig prod --merge --use",
            "  davit kubeconfig prod --ttl 1d --merge ~/.kube/team",
            "  davit kubeconfig prod --user eve --group developers --ttl 12h --out eve.kubeconfig"
        })
public final class KubeconfigCommand extends OutputCommand {

    private static final Duration LONGEST_LIFE = Duration.ofDays(365);
    private static final Duration CHECK_DEADLINE = Duration.ofSeconds(5);
    private static final String USUAL = "\u0000usual";

    @Parameters(paramLabel = "CLUSTER", description = "The cluster's name.")
    private String cluster = "";

    @Option(
            names = {"--ttl", "--life"},
            paramLabel = "DURATION",
            description = "Lifetime of the certificate, such as 12h (default: 30d, at most 365d).",
            defaultValue = "30d")
    private String life = "30d";

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description =
                    "Create the kubeconfig for this Kubernetes user, who gets permissions only"
                            + " through RBAC. Only Davit admins can use this option.")
    private String user = "";

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            split = ",",
            description = "The Kubernetes groups of --user.")
    private List<String> groups = List.of();

    @Option(
            names = {"-f", "--file", "--out"},
            paramLabel = "FILE",
            description =
                    "Write the kubeconfig to this file. An existing file is first saved as"
                            + " FILE.bak, and then replaced.")
    private Optional<Path> file = Optional.empty();

    @Option(
            names = "--merge",
            paramLabel = "FILE",
            arity = "0..1",
            fallbackValue = USUAL,
            description =
                    "Merge into this file (default: the first file in $KUBECONFIG, or"
                        + " ~/.kube/config). Entries with the cluster's name are replaced. Other"
                        + " entries are kept, but comments may be lost. The previous file is saved"
                        + " as FILE.bak.")
    private Optional<String> merge = Optional.empty();

    @Option(
            names = "--use",
            description = "With --merge, make the cluster kubectl's current context.")
    private boolean use;

    @Option(names = "--no-check", description = "Do not test the kubeconfig.")
    private boolean unchecked;

    @Spec private CommandSpec command = CommandSpec.create();

    @Override
    protected int run(Output out) throws InterruptedException {
        var lifetime = lifetime();
        if (file.isPresent() && merge.isPresent()) {
            throw new CliException(
                    ExitCode.USAGE,
                    "cannot combine --out (-f) with --merge",
                    "use --out to replace a file, or --merge to keep its other entries");
        }
        KubeconfigResponse answer;
        if (file.isEmpty() && merge.isEmpty()) {
            answer = ask(lifetime);
            out.show(answer, () -> out.line(answer.getKubeconfigYaml().stripTrailing()));
        } else {
            Path path = path();
            Written written = write(path, () -> ask(lifetime));
            answer = written.answer();
            // the key stands in the file and nowhere else
            out.show(
                    answer.toBuilder().clearKubeconfigYaml().build(),
                    () -> out.line(told(path, written)));
        }
        if (!unchecked) {
            check(answer, out);
        }
        return ExitCode.OK;
    }

    private KubeconfigResponse ask(Duration lifetime) {
        var pair = Keys.newP256(new SecureRandom());
        var request =
                KubeconfigRequest.newBuilder()
                        .setCluster(cluster)
                        .setLifetime(Durations.fromMillis(lifetime.toMillis()))
                        .setCsr(ByteString.copyFrom(Csr.of(pair)))
                        .setUser(user)
                        .addAllGroups(groups)
                        .build();
        var answer =
                ControllerCall.controller(connection -> connection.clusters().kubeconfig(request));
        return answer.toBuilder()
                .setKubeconfigYaml(
                        Kubeconfig.withKey(
                                answer.getKubeconfigYaml(), Pem.ofPrivateKey(pair.getPrivate())))
                .build();
    }

    private Duration lifetime() {
        var lifetime = Times.parse(life);
        if (lifetime.isZero() || lifetime.compareTo(LONGEST_LIFE) > 0) {
            throw new CliException(
                    ExitCode.USAGE,
                    "invalid certificate lifetime " + life,
                    "use a lifetime from 1s to 365d");
        }
        return lifetime;
    }

    private Path path() {
        return file.orElseGet(() ->
                merge.filter(named -> !named.equals(USUAL))
                        .map(Path::of)
                        .orElseGet(() ->
                                usualFile(
                                        Optional.ofNullable(System.getenv("KUBECONFIG")),
                                        Invoker.current().home())));
    }

    /** What was made, and how it went into the file. */
    record Written(KubeconfigResponse answer, Merged merged) {}

    /**
     * The certificate is asked for when the file is known to be one that can be written, and while
     * the controller is waited for nobody is kept from it.
     */
    public Written write(Path path, Supplier<KubeconfigResponse> ask) {
        try {
            var kubeconfig = KubeconfigFile.at(path, Invoker.current().ownership());
            String now = kubeconfig.look();
            if (merge.isPresent()) {
                KubeconfigMerge.requireReadable(now);
            }
            var answer = ask.get();
            return kubeconfig.replace(there -> {
                var merged =
                        KubeconfigMerge.merge(
                                merge.isPresent() ? there : "",
                                answer.getKubeconfigYaml(),
                                cluster,
                                use);
                return new Content<>(merged.text(), new Written(answer, merged));
            });
        } catch (LockedException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    "cannot write "
                            + path
                            + ": another process holds the lock file "
                            + e.getMessage(),
                    "try again; if kubectl is not running, delete the lock file");
        } catch (UnreadableKubeconfigException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    "cannot merge into %s%s: %s"
                            .formatted(
                                    path,
                                    e.line() > 0 ? ":" + e.line() : "",
                                    SafeText.of(String.valueOf(e.getMessage()))),
                    "the file is unchanged; fix it, or write a separate file with --out FILE");
        } catch (LinkRefusedException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    "cannot write " + path + ": " + e.getMessage(),
                    "as root, Davit does not follow symbolic links that another user could have"
                            + " created; specify the link's target, or run davit kubeconfig as the"
                            + " file's owner");
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    "cannot write " + path + ": " + e,
                    "check the directory's permissions, or omit --out and --merge to print the"
                            + " kubeconfig");
        }
    }

    private String told(Path path, Written written) {
        var merged = written.merged();
        var until =
                OperationTimes.instant(written.answer().getNotAfter())
                        .truncatedTo(ChronoUnit.SECONDS);
        var text = new StringBuilder();
        text.append(
                "kubectl context %s is in %s, valid until %s (%s)"
                        .formatted(cluster, path, until, written.answer().getCommonName()));
        merged.replacedServer()
                .ifPresent(old ->
                        text.append(
                                "\nthe context previously pointed to %s; the old file is saved as %s.bak"
                                        .formatted(old, path)));
        text.append(
                merged.currentContext().equals(cluster)
                        ? ""
                        : "\nthe current context is still %s; add --use to switch"
                                .formatted(merged.currentContext()));
        return text.toString();
    }

    /** The file that kubectl changes. */
    public static Path usualFile(Optional<String> kubeconfigVariable, Path home) {
        return kubeconfigVariable.stream()
                .flatMap(list -> Arrays.stream(list.split(":")))
                .filter(path -> !path.isBlank())
                .findFirst()
                .map(Path::of)
                .orElseGet(() -> home.resolve(".kube/config"));
    }

    private void check(KubeconfigResponse answer, Output out) throws InterruptedException {
        EndpointCheck.Finding finding;
        Access access;
        try {
            access = Access.of(answer.getKubeconfigYaml(), cluster);
            finding = new EndpointCheck(CHECK_DEADLINE).of(access);
        } catch (UnreadableKubeconfigException e) {
            throw new IllegalStateException("the controller's kubeconfig cannot be read", e);
        }
        PrintWriter err = command.commandLine().getErr();
        if (!finding.works()) {
            err.println("warning: " + SafeText.of(finding.text()));
            err.println("  → " + finding.remedy());
        } else if (!output.json() && (file.isPresent() || merge.isPresent())) {
            out.line("tested: %s responds, version %s".formatted(access.server(), finding.text()));
        }
        err.flush();
    }
}
