package io.davit.controller.plan.step;

import io.davit.common.Kind;
import io.davit.controller.plan.material.CertificateProfile;
import io.davit.controller.plan.material.Content;
import io.davit.controller.plan.material.Ref;
import io.davit.controller.plan.step.Catalog.ArtifactFile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The closed set of things an agent may be told to do; the same set as on the wire. */
public sealed interface AgentWork extends Work {

    /** The published file that the agent gets from the controller for it. */
    default Optional<ArtifactFile> published() {
        return Optional.empty();
    }

    /**
     * An exact published file at its place.
     *
     * @param version as published: "v1.34.1+k3s1", "3.5.16"
     * @param sha256 of the file as published, lower-case hex
     * @param fileName as published
     */
    @Kind("EnsureArtifact")
    @Traits(Trait.PREPARES_HOST)
    record EnsureArtifact(
            String artifact,
            String version,
            String arch,
            String sha256,
            long sizeBytes,
            String fileName)
            implements AgentWork {

        public static EnsureArtifact of(ArtifactFile file) {
            return new EnsureArtifact(
                    file.artifact(),
                    file.version(),
                    file.arch(),
                    file.sha256(),
                    file.sizeBytes(),
                    file.fileName());
        }

        public ArtifactFile file() {
            return new ArtifactFile(artifact, version, arch, fileName, sha256, sizeBytes);
        }

        @Override
        public Optional<ArtifactFile> published() {
            return Optional.of(file());
        }

        @Override
        public String what() {
            return artifact + " " + version + " (" + arch + ")";
        }
    }

    /** Another version of what is in place, on the disk beside it; nothing notices. */
    @Kind("FetchArtifact")
    @Traits(Trait.PREPARES_HOST)
    record FetchArtifact(ArtifactFile file) implements AgentWork {
        @Override
        public Optional<ArtifactFile> published() {
            return Optional.of(file);
        }

        @Override
        public String what() {
            return "%s %s (%s)".formatted(file.artifact(), file.version(), file.arch());
        }
    }

    /**
     * An OS package named in the profile.
     *
     * @param version empty: any installed one is right, else what the OS offers
     */
    @Kind("EnsurePackage")
    @Traits(Trait.PREPARES_HOST)
    record EnsurePackage(String packageName, String version) implements AgentWork {
        @Override
        public String what() {
            return version.isEmpty() ? packageName : packageName + " " + version;
        }
    }

    /**
     * The same from a set that the controller holds: the host's own sources are not asked.
     *
     * @param offered the version that the set has
     */
    @Kind("EnsureHeldPackage")
    @Traits(Trait.PREPARES_HOST)
    record EnsureHeldPackage(String packageName, String offered, ArtifactFile set)
            implements AgentWork {
        @Override
        public Optional<ArtifactFile> published() {
            return Optional.of(set);
        }

        @Override
        public String what() {
            return "%s %s (cached for %s)".formatted(packageName, offered, set.version());
        }
    }

    /** A key made on the host and a certificate that the controller signs for it. */
    @Kind("EnsureCertificate")
    record EnsureCertificate(String slot, CertificateProfile profile) implements AgentWork {
        @Override
        public String what() {
            return slot;
        }
    }

    /**
     * The content of a file place.
     *
     * @param secret the slot holds a secret: its digest is an HMAC and its diff is masked
     * @param previousDigest the slot digest that must be there now; empty: the file must not exist
     */
    @Kind("WriteFile")
    record WriteFile(String slot, Content content, boolean secret, String previousDigest)
            implements AgentWork {
        @Override
        public String what() {
            return slot;
        }
    }

    /**
     * A unit's file, enablement and state.
     *
     * @param restartBecause inputs that differ from what the unit was started with; empty: no
     *     restart
     * @param allowDowntime a person has accepted that the service is away meanwhile
     * @param wholeCluster its like stops on every host: there is no quorum to keep
     */
    @Kind("EnsureService")
    record EnsureService(
            String unit,
            Desired desired,
            Map<String, String> parameters,
            List<String> restartBecause,
            boolean allowDowntime,
            boolean wholeCluster)
            implements AgentWork {

        public EnsureService {
            parameters = Collections.unmodifiableSortedMap(new TreeMap<>(parameters));
            restartBecause = List.copyOf(restartBecause);
        }

        /** Of a cluster that goes on. */
        public EnsureService(
                String unit,
                Desired desired,
                Map<String, String> parameters,
                List<String> restartBecause,
                boolean allowDowntime) {
            this(unit, desired, parameters, restartBecause, allowDowntime, false);
        }

        /** It ends and is disabled; the cluster goes on. */
        public static EnsureService stopped(String unit) {
            return new EnsureService(unit, Desired.STOPPED, Map.of(), List.of(), false);
        }

        /** The whole cluster stands still. */
        public static EnsureService stoppedEverywhere(String unit) {
            return new EnsureService(unit, Desired.STOPPED, Map.of(), List.of(), true, true);
        }

        @Override
        public String what() {
            return unit;
        }
    }

    /** Of a unit. */
    enum Desired {
        /** Enabled and active, started with today's inputs. */
        RUNNING,
        /** Disabled and inactive. */
        STOPPED
    }

    /** A named action of the profile. */
    @Kind("RunAction")
    record RunAction(String action, Map<String, String> args) implements AgentWork {

        public RunAction {
            args = Collections.unmodifiableSortedMap(new TreeMap<>(args));
        }

        public RunAction(Action action, Map<String, String> args) {
            this(action.text(), args);
        }

        public Optional<Action> type() {
            return Action.of(action);
        }

        /** Every action does nothing if its change is already in place. */
        @Override
        public boolean has(Trait trait) {
            return trait == Trait.REPEATABLE || type().filter(it -> it.has(trait)).isPresent();
        }

        @Override
        public String what() {
            return action;
        }
    }

    /**
     * Users, directories, kernel modules as the profile declares them.
     *
     * @param unprepared what is missing, as the host says; for people
     */
    @Kind("PrepareRole")
    @Traits(Trait.PREPARES_HOST)
    record PrepareRole(List<String> unprepared) implements AgentWork {

        public PrepareRole {
            unprepared = List.copyOf(unprepared);
        }

        @Override
        public String what() {
            return unprepared.isEmpty() ? "users and directories" : String.join(", ", unprepared);
        }
    }

    /** Waits until all probes succeed for {@code stableFor} without a break. */
    @Kind("AwaitHealthy")
    @Traits(Trait.READ_ONLY)
    record AwaitHealthy(List<ProbeCall> probes, Duration stableFor) implements AgentWork {

        public AwaitHealthy {
            probes = List.copyOf(probes);
        }

        @Override
        public String what() {
            return String.join(", ", probes.stream().map(ProbeCall::toString).toList());
        }
    }

    /**
     * Ends a role on a host. Destructive, so it accepts only an id that is known.
     *
     * @param host the HostId it is meant for
     * @param wholeCluster every member of the cluster ends: there is no quorum to keep
     * @param eraseVolumes local volumes are erased with the role's data; otherwise they stay
     */
    @Kind("RemoveRole")
    record RemoveRole(Ref.Known host, Disposal data, boolean wholeCluster, boolean eraseVolumes)
            implements AgentWork {
        @Override
        public String what() {
            if (eraseVolumes) {
                return "role, its data and its volumes";
            }
            return "role" + (data == Disposal.DESTROY ? " and its data" : ", keeping its data");
        }
    }

    /**
     * A file that the agent makes, sends and removes again.
     *
     * @param blob what of the role: "snapshot"
     * @param name under which the controller keeps it; empty: that of the operation
     */
    @Kind("StoreBlob")
    @Traits(Trait.IMPLIED_BY_SPEC)
    record StoreBlob(String blob, String name) implements AgentWork {
        @Override
        public String what() {
            return name.isEmpty() ? blob : blob + " " + name;
        }
    }

    /**
     * Something that the agent makes of a file which the controller holds.
     *
     * @param blob what of the role: "snapshot"
     * @param name under which the controller keeps it
     * @param sha256 of the file, lower-case hex
     */
    @Kind("EnsureBlob")
    record EnsureBlob(
            String blob, String name, String sha256, long sizeBytes, Map<String, String> parameters)
            implements AgentWork {

        public EnsureBlob {
            parameters = Collections.unmodifiableSortedMap(new TreeMap<>(parameters));
        }

        @Override
        public String what() {
            return "data of %s %s".formatted(blob, name);
        }
    }

    /**
     * The host boots anew; nothing where it has since.
     *
     * @param bootId of the boot that ends, as the kernel has it
     * @param allowDowntime a person has accepted that what stands alone is away meanwhile
     */
    @Kind("Reboot")
    @Traits(Trait.DISRUPTIVE)
    record Reboot(String bootId, boolean allowDowntime) implements AgentWork {
        @Override
        public String what() {
            return "the host";
        }
    }

    /**
     * A Helm chart or a manifest, applied through the API server on this host.
     *
     * @param objects a JSON array of Kubernetes objects, without stored secrets
     * @param secretValues the chart's values if they refer to secrets, and otherwise empty
     * @param deletes the objects that the step may delete
     */
    @Kind("EnsureAddon")
    record EnsureAddon(
            String name,
            AddonGoal goal,
            String namespace,
            String objects,
            Content secretValues,
            boolean once,
            List<String> deletes)
            implements AgentWork {
        public EnsureAddon {
            deletes = List.copyOf(deletes);
        }

        /** Returns work that only waits until the add-on is healthy. */
        public static EnsureAddon await(String name) {
            return new EnsureAddon(name, AddonGoal.AWAIT, "", "[]", Content.of(), false, List.of());
        }

        /** Returns the content whose digest the agent records after a successful apply. */
        public Content identity() {
            var parts = new ArrayList<>(secretValues.parts());
            parts.addFirst(new Content.Literal(namespace + "\n" + objects));
            return new Content(parts);
        }

        @Override
        public boolean has(Trait trait) {
            return trait == (goal == AddonGoal.AWAIT ? Trait.READ_ONLY : Trait.IMPLIED_BY_SPEC);
        }

        @Override
        public String what() {
            return "add-on " + name;
        }
    }

    /** What a step does with an add-on. */
    enum AddonGoal {
        APPLY,
        AWAIT,
        REMOVE
    }

    /** Of a removed role's data. */
    enum Disposal {
        KEEP,
        DESTROY
    }
}
