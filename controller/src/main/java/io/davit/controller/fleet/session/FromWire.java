package io.davit.controller.fleet.session;

import io.davit.common.Names;
import io.davit.controller.model.observed.AddonState;
import io.davit.controller.model.observed.AgentFeature;
import io.davit.controller.model.observed.HostFacts;
import io.davit.controller.model.observed.Observation;
import io.davit.controller.model.observed.RoleInventory;
import io.davit.proto.agent.v1.ObstacleKind;
import io.davit.proto.agent.v1.Outcome;
import io.davit.proto.agent.v1.StepPhase;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What agents say, as our own types. {@link MessageLimit} has seen to it that texts are in plain
 * lines.
 */
final class FromWire {

    private static final int MOST_LINES = 50;

    private FromWire() {}

    static Observation observation(io.davit.proto.agent.v1.Observation message) {
        Map<String, RoleInventory> roles = new HashMap<>();
        message.getRolesList().forEach(role -> roles.put(role.getRole(), inventory(role)));
        return new Observation(
                ForeignTime.instant(message.getObservedAtMs()),
                facts(message.getFacts()),
                roles,
                message.getWithoutSecretDigests(),
                message.getFeaturesList().stream()
                        .flatMap(it -> feature(it).stream())
                        .collect(Collectors.toSet()));
    }

    private static Optional<AgentFeature> feature(io.davit.proto.agent.v1.AgentFeature feature) {
        return switch (feature) {
            case AGENT_FEATURE_SETS_DATA_ASIDE -> Optional.of(AgentFeature.SETS_DATA_ASIDE);
            case AGENT_FEATURE_ADDONS -> Optional.of(AgentFeature.ADDONS);
            case AGENT_FEATURE_KEEPS_VOLUMES -> Optional.of(AgentFeature.KEEPS_VOLUMES);
            case AGENT_FEATURE_REGISTRY_AUTH -> Optional.of(AgentFeature.REGISTRY_AUTH);
            case AGENT_FEATURE_PAGES_NODES -> Optional.of(AgentFeature.PAGES_NODES);
            case AGENT_FEATURE_MAINTAINS_ETCD -> Optional.of(AgentFeature.MAINTAINS_ETCD);
            case AGENT_FEATURE_UNSPECIFIED, UNRECOGNIZED -> Optional.empty();
        };
    }

    static HostFacts facts(io.davit.proto.agent.v1.HostFacts message) {
        return new HostFacts(
                Names.printable(message.getHostname()),
                Names.printable(message.getMachineId()),
                Names.printable(message.getProductUuid()),
                Names.printable(message.getOsId()),
                Names.printable(message.getOsVersion()),
                Names.printable(message.getArch()),
                message.getCpus(),
                message.getMemoryBytes(),
                message.getCgroupVersion(),
                message.getAddressesList().stream().map(Names::printable).toList(),
                message.getInterfacesList().stream()
                        .map(card ->
                                new HostFacts.NetworkInterface(
                                        Names.printable(card.getName()),
                                        Names.printable(card.getAddress()),
                                        card.getPrefix(),
                                        card.getPlace()))
                        .toList(),
                message.getHasDefaultRoute(),
                message.getFileSystemsList().stream()
                        .map(found ->
                                new HostFacts.FileSystem(
                                        found.getDirectory(),
                                        found.getSizeBytes(),
                                        found.getFreeBytes()))
                        .toList(),
                Names.printable(message.getBootId()),
                Names.printable(message.getAgentVersion()),
                message.getListeningPortsList(),
                message.getKernelDefaultsList().stream().map(Names::printable).toList(),
                message.getRebootBecauseList().stream().map(Names::printable).toList());
    }

    private static RoleInventory inventory(io.davit.proto.agent.v1.RoleInventory role) {
        Map<String, RoleInventory.SlotState> slots = new HashMap<>();
        role.getSlotsList()
                .forEach(slot ->
                        slots.put(
                                slot.getSlot(),
                                new RoleInventory.SlotState(
                                        slot.getDigest(),
                                        slot.getRestartDigest(),
                                        slot.getMode(),
                                        slot.getOwner(),
                                        slot.getGroup())));
        Map<String, RoleInventory.UnitState> units = new HashMap<>();
        role.getUnitsList().forEach(unit -> units.put(unit.getUnit(), unit(unit)));
        Map<String, RoleInventory.ArtifactState> artifacts = new HashMap<>();
        role.getArtifactsList()
                .forEach(artifact ->
                        artifacts.put(
                                artifact.getArtifact(),
                                new RoleInventory.ArtifactState(
                                        artifact.getVersion(),
                                        artifact.getSha256(),
                                        artifact.getInPlace(),
                                        artifact.getFetchedSha256())));
        Map<String, String> packages = new HashMap<>();
        role.getPackagesList()
                .forEach(found -> packages.put(found.getPackage(), found.getVersion()));
        Map<String, RoleInventory.CertificateState> certificates = new HashMap<>();
        role.getCertificatesList()
                .forEach(found -> certificates.put(found.getSlot(), certificate(found)));
        return new RoleInventory(
                role.getRole(),
                slots,
                units,
                artifacts,
                packages,
                certificates,
                role.getPrepared(),
                role.getUnpreparedList(),
                role.getObstaclesList().stream().map(FromWire::obstacle).toList(),
                role.getInstalled(),
                role.getDataDirectoriesList(),
                role.hasLoadBalancer()
                        ? Optional.of(loadBalancer(role.getLoadBalancer()))
                        : Optional.empty());
    }

    private static RoleInventory.LoadBalancerState loadBalancer(
            io.davit.proto.agent.v1.LoadBalancerState state) {
        Map<String, RoleInventory.BackendState> backends = new HashMap<>();
        state.getBackendsList()
                .forEach(found ->
                        backends.put(
                                found.getName(),
                                new RoleInventory.BackendState(
                                        found.getName(),
                                        found.getStatus(),
                                        found.getCheck(),
                                        found.getSessions(),
                                        found.getDrained())));
        return new RoleInventory.LoadBalancerState(state.getServing(), state.getError(), backends);
    }

    private static RoleInventory.UnitState unit(io.davit.proto.agent.v1.UnitState unit) {
        return new RoleInventory.UnitState(
                unit.getLoadState(),
                unit.getActiveState(),
                unit.getSubState(),
                unit.getEnabled(),
                unit.getStartedWithMap(),
                unit.getInputsNowMap(),
                unit.getParametersMap(),
                unit.getInvocationId(),
                unit.getRestarts(),
                unit.getUnitFileCurrent());
    }

    private static RoleInventory.CertificateState certificate(
            io.davit.proto.agent.v1.CertificateState found) {
        return new RoleInventory.CertificateState(
                found.getIssuerSha256(),
                found.getCommonName(),
                found.getDnsNamesList(),
                found.getIpAddressesList(),
                found.getExtendedKeyUsagesList(),
                ForeignTime.instant(found.getNotAfterMs()),
                found.getSha256(),
                found.getKeyMatches());
    }

    private static RoleInventory.Obstacle obstacle(io.davit.proto.agent.v1.Obstacle found) {
        return new RoleInventory.Obstacle(
                kind(FirstReleaseAgents.kind(found)),
                found.getWhat(),
                found.getWhy(),
                found.getRemedy());
    }

    private static RoleInventory.Obstacle.Kind kind(ObstacleKind kind) {
        return switch (kind) {
            case OBSTACLE_KIND_NOT_OURS -> RoleInventory.Obstacle.Kind.NOT_OURS;
            case OBSTACLE_KIND_PORT_IN_USE -> RoleInventory.Obstacle.Kind.PORT_IN_USE;
            case OBSTACLE_KIND_UNSUPPORTED_SYSTEM -> RoleInventory.Obstacle.Kind.UNSUPPORTED_SYSTEM;
            case OBSTACLE_KIND_NO_PACKAGE_SOURCE -> RoleInventory.Obstacle.Kind.NO_PACKAGE_SOURCE;
            case OBSTACLE_KIND_LEFTOVER_NETWORK -> RoleInventory.Obstacle.Kind.LEFTOVER_NETWORK;
            case OBSTACLE_KIND_NOEXEC -> RoleInventory.Obstacle.Kind.NOEXEC;
            case OBSTACLE_KIND_CGROUPS -> RoleInventory.Obstacle.Kind.CGROUPS;
            case OBSTACLE_KIND_DATA_MISSING -> RoleInventory.Obstacle.Kind.DATA_MISSING;
            case OBSTACLE_KIND_UNSPECIFIED, UNRECOGNIZED -> RoleInventory.Obstacle.Kind.OTHER;
        };
    }

    static CheckResult check(io.davit.proto.agent.v1.CheckResult result) {
        String step = result.getStepId();
        return switch (result.getKindCase()) {
            case UNCHANGED -> new CheckResult.Unchanged(step);
            case ADDON -> {
                var it = result.getAddon();
                yield new CheckResult.OfAddon(
                        step,
                        new AddonState(
                                it.getExists(),
                                it.getDigest(),
                                it.getObjectsList(),
                                it.getRelease(),
                                it.getHandedOver(),
                                it.getDriftList(),
                                it.getUnhealthyList()),
                        it.getDiff());
            }
            case WOULD_CHANGE ->
                    new CheckResult.WouldChange(
                            step,
                            result.getWouldChange().getChange(),
                            result.getWouldChange().getDiff(),
                            result.getWouldChange().getDeferredList(),
                            result.getWouldChange().getRestarts());
            case CANNOT_TELL ->
                    FirstReleaseAgents.isRefused(result.getCannotTell())
                            ? new CheckResult.Refused(step, result.getCannotTell().getWhy())
                            : new CheckResult.CannotTell(
                                    step,
                                    result.getCannotTell().getWhy(),
                                    result.getCannotTell().getRemedy());
            case KIND_NOT_SET ->
                    new CheckResult.CannotTell(
                            step,
                            "the agent's reply is of a type that this controller does not know",
                            "");
        };
    }

    static StepOutcome outcome(Outcome outcome) {
        return switch (outcome.getKindCase()) {
            case UNCHANGED -> new StepOutcome.Unchanged();
            case CHANGED -> new StepOutcome.Changed(outcome.getChanged().getWhat());
            case RETRY ->
                    new StepOutcome.Retry(
                            ForeignTime.length(outcome.getRetry().getAfter()),
                            outcome.getRetry().getWhy());
            case BLOCKED ->
                    new StepOutcome.Blocked(
                            outcome.getBlocked().getWhy(), outcome.getBlocked().getRemedy());
            case FAILED ->
                    FirstReleaseAgents.isStale(outcome.getFailed())
                            ? new StepOutcome.Stale(outcome.getFailed().getWhy())
                            : new StepOutcome.Failed(
                                    outcome.getFailed().getWhy(),
                                    lines(outcome.getFailed().getLogLinesList()));
            case KIND_NOT_SET ->
                    new StepOutcome.Failed(
                            "the agent's reply is of a type that this controller does not know",
                            List.of());
        };
    }

    static String phase(StepPhase phase) {
        return switch (phase) {
            case STEP_PHASE_CHECK -> "check";
            case STEP_PHASE_APPLY -> "apply";
            case STEP_PHASE_VERIFY -> "verify";
            case STEP_PHASE_UNSPECIFIED, UNRECOGNIZED -> "";
        };
    }

    static List<String> lines(List<String> lines) {
        if (lines.size() <= MOST_LINES) {
            return List.copyOf(lines);
        }
        var shown = new ArrayList<>(lines.subList(0, MOST_LINES - 1));
        shown.add("… and %d more".formatted(lines.size() - shown.size()));
        return List.copyOf(shown);
    }
}
