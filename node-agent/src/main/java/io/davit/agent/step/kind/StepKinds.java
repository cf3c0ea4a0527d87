package io.davit.agent.step.kind;

import io.davit.agent.profile.Catalogue;
import io.davit.agent.step.context.StepKind;
import io.davit.agent.step.download.ArtifactContent;
import io.davit.agent.step.etcd.EtcdGuard;
import io.davit.agent.system.HostSystem;
import io.davit.proto.agent.v1.Step;
import java.security.SecureRandom;
import java.util.Optional;

/** The closed set of kinds. */
public final class StepKinds {

    private final StepKind artifact;
    private final StepKind fetch;
    private final StepKind osPackage;
    private final StepKind certificate;
    private final StepKind writeFile = new WriteFileKind();
    private final StepKind service;
    private final StepKind action = new RunActionKind();
    private final StepKind prepare = new PrepareRoleKind();
    private final StepKind await = new AwaitHealthyKind();
    private final StepKind remove;
    private final StepKind madeOfBlob = new EnsureBlobKind();
    private final StepKind blob;
    private final StepKind reboot;
    private final StepKind addon;

    public StepKinds(HostSystem system, Catalogue catalogue, String arch) {
        var guard = new EtcdGuard(system);
        var content = new ArtifactContent(arch);
        this.artifact = new EnsureArtifactKind(content);
        this.fetch = new FetchArtifactKind(content);
        this.osPackage = new EnsurePackageKind(system.processes(), arch);
        this.certificate = new EnsureCertificateKind(new SecureRandom());
        this.service = new EnsureServiceKind(guard);
        this.remove = new RemoveRoleKind(guard, catalogue);
        this.blob = new StoreBlobKind(system);
        this.addon = new EnsureAddonKind(system);
        this.reboot = new RebootKind(guard, catalogue);
    }

    /** Empty if the step is of no kind that this agent knows. */
    public Optional<StepKind> of(Step step) {
        return switch (step.getKindCase()) {
            case ENSURE_ARTIFACT -> Optional.of(artifact);
            case FETCH_ARTIFACT -> Optional.of(fetch);
            case ENSURE_PACKAGE -> Optional.of(osPackage);
            case ENSURE_CERTIFICATE -> Optional.of(certificate);
            case WRITE_FILE -> Optional.of(writeFile);
            case ENSURE_SERVICE -> Optional.of(service);
            case RUN_ACTION -> Optional.of(action);
            case PREPARE_ROLE -> Optional.of(prepare);
            case AWAIT_HEALTHY -> Optional.of(await);
            case REMOVE_ROLE -> Optional.of(remove);
            case ENSURE_BLOB -> Optional.of(madeOfBlob);
            case STORE_BLOB -> Optional.of(blob);
            case ENSURE_ADDON -> Optional.of(addon);
            case REBOOT -> Optional.of(reboot);
            case KIND_NOT_SET -> Optional.empty();
        };
    }
}
