package io.davit.cli.host;

import com.google.protobuf.ByteString;
import io.davit.cli.change.ClusterChange;
import io.davit.cli.change.StartOptions;
import io.davit.cli.client.CliException;
import io.davit.cli.client.Connection;
import io.davit.cli.client.ExitCode;
import io.davit.cli.cluster.PlanCommand;
import io.davit.cli.common.Output;
import io.davit.cli.spec.SpecFile;
import io.davit.common.AtomicFiles;
import io.davit.common.K3sKeys;
import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.spec.OfflineVersions;
import io.davit.controller.model.spec.ReadSpec;
import io.davit.controller.model.spec.SpecReader;
import io.davit.controller.model.spec.SpecText;
import io.davit.proto.operator.v1.ApplyRequest;
import io.davit.proto.operator.v1.Host;
import io.davit.proto.operator.v1.ListHostsRequest;
import io.davit.proto.operator.v1.PlanRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/**
 * Applies a spec in which another machine has the place of a lost one. The file is written once the
 * controller has accepted it, so that a refusal leaves it as it was. A class of its own for the
 * reason that {@code SpecCheck} has.
 */
record Replacement(
        Connection controller,
        Output out,
        StartOptions start,
        SpecFile file,
        boolean yes,
        boolean rotateCredentials,
        boolean allowDowntime,
        boolean dryRun) {

    /**
     * @param with the machine that is to take the place; empty: to be found
     * @return the exit code
     */
    int run(String name, String with) {
        byte[] yaml = file.read();
        var read =
                new SpecReader(K3sKeys.standard())
                        .read(file.withAddonFiles(yaml), new OfflineVersions());
        var host = host(read, name);
        var next =
                new SpareHosts(
                                controller
                                        .ask(c ->
                                                c.hosts()
                                                        .list(
                                                                ListHostsRequest
                                                                        .getDefaultInstance()))
                                        .getHostsList(),
                                read.spec().orElseThrow().cluster())
                        .forPlaceOf(host, with);
        byte[] wanted =
                next.getAddress().equals(host.address())
                        ? yaml
                        : SpecText.withAddress(yaml, read, host, next.getAddress());
        if (wanted != yaml && !dryRun) {
            requireWritable();
        }
        if (!out.json()) {
            out.line(taking(name, next));
        }
        if (dryRun) {
            var preview =
                    PlanRequest.newBuilder()
                            .setSpecYaml(ByteString.copyFrom(file.withAddonFiles(wanted)))
                            .setFileName(file.shown())
                            .setAllowDowntime(allowDowntime)
                            .setRotateCredentials(rotateCredentials)
                            .addReplace(name)
                            .build();
            return PlanCommand.show(
                    controller.ask(c -> c.clusters().plan(preview)), out, start.verbose());
        }
        var request =
                ApplyRequest.newBuilder()
                        .setSpecYaml(ByteString.copyFrom(file.withAddonFiles(wanted)))
                        .setFileName(file.shown())
                        .setAllowDowntime(allowDowntime)
                        .setRotateCredentials(rotateCredentials)
                        .addReplace(name)
                        .setIdempotencyKey(UUID.randomUUID().toString());
        return new ClusterChange(controller, out, start, yes, "yes", "--yes")
                .make((digest, removals) -> {
                    var answer =
                            controller.ask(c ->
                                    c.clusters()
                                            .apply(
                                                    request.setPlanDigest(digest)
                                                            .clearRemovals()
                                                            .addAllRemovals(removals)
                                                            .build()));
                    if (answer.hasOperationId() && wanted != yaml) {
                        write(wanted, name, next.getAddress());
                    }
                    return answer;
                });
    }

    private static String taking(String name, Host next) {
        return "selected machine %s (%s) at %s to replace %s"
                .formatted(next.getHostId(), next.getHostname(), next.getAddress(), name);
    }

    private HostSpec host(ReadSpec read, String name) {
        if (read.spec().isEmpty()) {
            throw new CliException(
                    ExitCode.FAILED,
                    "cannot replace %s: %s is not a valid spec".formatted(name, file.shown()),
                    "to list the errors, run davit spec validate -f " + file.name());
        }
        return read.spec()
                .get()
                .cluster()
                .host(name)
                .orElseThrow(() ->
                        new CliException(
                                ExitCode.FAILED,
                                "cannot replace %s: %s has no host with this name"
                                        .formatted(name, file.shown()),
                                "check the name; to replace a pool member, remove it with davit"
                                        + " hosts remove and boot a new machine"));
    }

    private void requireWritable() {
        if (file.name().equals("-") || !isWritable(Path.of(file.name()))) {
            throw new CliException(
                    ExitCode.USAGE,
                    "cannot write the new address to %s".formatted(file.shown()),
                    "specify a writable file in a writable directory with -f FILE");
        }
    }

    /** A new file takes its place, so its folder counts as well. */
    private static boolean isWritable(Path file) {
        try {
            Path target = file.toRealPath();
            return Files.isWritable(target) && Files.isWritable(target.resolveSibling("."));
        } catch (IOException e) {
            return false;
        }
    }

    private void write(byte[] yaml, String name, String address) {
        try {
            Path target = Path.of(file.name()).toRealPath();
            int mode = (Integer) Files.getAttribute(target, "unix:mode") & 0777;
            AtomicFiles.write(target, yaml, mode);
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    "the operation has started, but the new address could not be written to %s: %s"
                            .formatted(file.shown(), e.getMessage()),
                    "before the next apply, set the address %s for host %s in the spec"
                            .formatted(address, name));
        }
        if (!out.json()) {
            out.line("%s: changed the address of %s to %s".formatted(file.shown(), name, address));
        }
    }
}
