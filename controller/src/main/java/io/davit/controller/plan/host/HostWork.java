package io.davit.controller.plan.host;

import io.davit.controller.model.observed.RoleInventory;
import io.davit.controller.plan.context.PlanBuilder;
import io.davit.controller.plan.context.PlanContext;
import io.davit.controller.plan.context.StepIds;
import io.davit.controller.plan.material.CertificateProfile;
import io.davit.controller.plan.material.Content;
import io.davit.controller.plan.material.Material;
import io.davit.controller.plan.material.Ref;
import io.davit.controller.plan.rotation.Rotation;
import io.davit.controller.plan.rotation.ServerRotation;
import io.davit.controller.plan.step.AgentWork;
import io.davit.controller.plan.step.AgentWork.EnsureCertificate;
import io.davit.controller.plan.step.AgentWork.PrepareRole;
import io.davit.controller.plan.step.AgentWork.WriteFile;
import io.davit.controller.plan.step.BoundHost;
import io.davit.controller.plan.step.ControllerWork;
import io.davit.controller.plan.step.Deadlines;
import io.davit.controller.plan.step.ProbeCall;
import io.davit.controller.plan.step.Reason;
import io.davit.controller.plan.step.Reason.Why;
import io.davit.controller.plan.step.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Drafts the work of one role on one host: each method compares what is wanted with the inventory
 * and drafts a step only where they differ. It remembers what the role's unit would be started
 * with, so that the unit's own step knows whether a restart is needed.
 */
public final class HostWork {

    private final PlanContext context;
    private final PlanBuilder draft;
    private final BoundHost host;
    private final String role;
    private final RoleInventory inventory;

    /** What a unit should have been started with; empty: known only after an earlier step. */
    private final Map<String, Optional<String>> wantedInputs = new TreeMap<>();

    private final ArtifactWork artifacts;

    /** Why an input is another one than before, for people. */
    private final Map<String, String> causes = new TreeMap<>();

    public HostWork(PlanContext context, PlanBuilder draft, BoundHost host, String role) {
        this.context = context;
        this.draft = draft;
        this.host = host;
        this.role = role;
        this.inventory = host.inventory(role);
        this.artifacts = new ArtifactWork(this);
    }

    public String stepId(String what) {
        return host.name() + "/" + role + "/" + what;
    }

    RoleInventory inventory() {
        return inventory;
    }

    BoundHost host() {
        return host;
    }

    public PlanContext world() {
        return context;
    }

    PlanBuilder draft() {
        return draft;
    }

    Map<String, Optional<String>> wantedInputs() {
        return wantedInputs;
    }

    /** Why an input is another one than before. */
    void because(String input, String why) {
        causes.put(input, why);
    }

    /** A cause of a restart, for people: the input, and why it is another one. */
    String cause(String input) {
        String why = causes.getOrDefault(input, "");
        return why.isEmpty() ? input : input + " (" + why + ")";
    }

    /** This plan deletes the Node object of the machine that had this name before. */
    public boolean isNodeForgotten() {
        return draft.has(StepIds.deleteNode(host.name()));
    }

    /** Users, directories, modules. */
    public void prepare() {
        if (!inventory.prepared()) {
            add(
                    "prepare",
                    new PrepareRole(inventory.unprepared()),
                    Why.ABSENT,
                    "",
                    Deadlines.PREPARE);
        }
    }

    /**
     * A package of the OS: from the set that the controller holds for the host's release, else in
     * whatever version the OS has.
     */
    public void osPackage(String name) {
        if (inventory.packages().getOrDefault(name, "").isEmpty()) {
            AgentWork work =
                    host.packageSet(context.catalog(), name)
                            .<AgentWork>map(set ->
                                    new AgentWork.EnsureHeldPackage(
                                            name,
                                            set.packages().getOrDefault(name, ""),
                                            set.file()))
                            .orElseGet(() -> new AgentWork.EnsurePackage(name, ""));
            add("package." + name, work, Why.ABSENT, "", Deadlines.PACKAGE);
        }
    }

    /** A named action of the role's profile, after other steps. */
    public String action(
            String what, AgentWork.RunAction action, Reason reason, List<String> after) {
        draft.add(
                Step.of(stepId(what), action, reason, Deadlines.ACTION)
                        .on(host, role)
                        .after(after));
        return stepId(what);
    }

    /**
     * A published program that the role runs; its unit restarts when it changes. Where that was
     * started with another version, the new one is only fetched, and put in place right before the
     * restart: a service that dies meanwhile starts as it was.
     */
    public void program(String name, String version) {
        artifacts.draft(name, version, true, false);
    }

    /** Published images; where there are none they come from a registry. */
    public void images(String name, String version) {
        artifacts.draft(name, version, false, true);
    }

    /** What has to come right before the unit starts is drafted now. */
    void draftBeforeStart(List<String> after) {
        artifacts.draftBeforeStart(after);
    }

    /**
     * A certificate whose key is made on the host; an input of the unit when {@code input} is set.
     */
    public void certificate(String slot, CertificateProfile profile, boolean input) {
        certificate(slot, profile, input, List.of());
    }

    private void certificate(
            String slot, CertificateProfile profile, boolean input, List<String> after) {
        var judged = Certificates.judge(inventory.certificate(slot), profile, context.now());
        if (input) {
            wantedInputs.put(
                    slot,
                    judged.isPresent()
                            ? Optional.empty()
                            : inventory
                                    .certificate(slot)
                                    .map(RoleInventory.CertificateState::sha256));
        }
        judged.filter(_ -> !draft.has(stepId("certificate." + slot)))
                .ifPresent(reason ->
                        add(
                                "certificate." + slot,
                                new EnsureCertificate(slot, profile),
                                reason.why(),
                                reason.note(),
                                Deadlines.CERTIFICATE,
                                after));
    }

    /**
     * Drafts earlier than {@link #certificate} that a certificate which is there becomes another
     * one; the id of the step, if there is anything to do.
     *
     * @param before ids of the same for other hosts: it comes after the last of them. Key and
     *     certificate are two files, and a power cut between them must not hit several hosts
     */
    public Optional<String> nextCertificate(
            String slot, CertificateProfile profile, List<String> before) {
        if (inventory.certificate(slot).isPresent()) {
            var last = before.subList(Math.max(0, before.size() - 1), before.size());
            certificate(slot, profile, false, last);
        }
        return Optional.of(stepId("certificate." + slot)).filter(draft::has);
    }

    /** Is there anything at this place now? */
    public boolean has(SlotPlace place) {
        return inventory.slot(place.slot()).isPresent();
    }

    /** A file whose content Davit owns; an input of the unit when {@code input} is set. */
    public void file(SlotPlace place, Content content, boolean input) {
        fileAs("file." + place.slot(), place, content, input, List.of()).ifPresent(draft::add);
    }

    /**
     * The configuration of the program, an input of the unit, written after other steps: keys come
     * and go with versions, so that it changes together with the program.
     */
    public void configuration(SlotPlace place, Content content, List<String> after) {
        fileAs("file." + place.slot(), place, content, true, after)
                .ifPresent(artifacts::draftWithProgram);
    }

    /**
     * Like {@link #configuration(SlotPlace, Content, List)}, but keeps a file that an earlier
     * release wrote for the same spec, so that upgrading Davit restarts nothing. The next real
     * change writes today's form.
     */
    public void configuration(
            SlotPlace place, Content content, Content earlierForm, List<String> after) {
        var digests =
                context.material().digests(host.id(), place.slot(), place.secret(), earlierForm);
        boolean keep = SlotDifference.of(inventory.slot(place.slot()), place, digests).isEmpty();
        configuration(place, keep ? earlierForm : content, after);
    }

    /** The file with the agent token, an input of the unit. */
    public void agentToken(SlotPlace place, Content content) {
        causes.put(place.slot(), Rotation.why(context));
        fileAs("file." + place.slot(), place, content, true, List.of()).ifPresent(draft::add);
    }

    /** A file that is an input of the unit, written after other steps. */
    public void fileAfter(SlotPlace place, Content content, List<String> after) {
        fileAs("file." + place.slot(), place, content, true, after).ifPresent(draft::add);
    }

    /** A file that is written only while it is absent, since the service may change it later. */
    public void fileOnce(SlotPlace place, Content content) {
        if (inventory.slot(place.slot()).isEmpty()) {
            draft.add(
                    write(
                            "file." + place.slot(),
                            place,
                            content,
                            "",
                            new Reason(Why.ABSENT, ""),
                            List.of()));
        }
    }

    private Optional<Step> fileAs(
            String what, SlotPlace place, Content content, boolean input, List<String> after) {
        var digests = context.material().digests(host.id(), place.slot(), place.secret(), content);
        if (ServerRotation.isIn(content)) {
            causes.put(place.slot(), ServerRotation.why(context));
        }
        if (input) {
            wantedInputs.put(place.slot(), digests.map(Material.SlotDigests::restartDigest));
        }
        var there = inventory.slot(place.slot());
        var reason = SlotDifference.of(there, place, digests);
        return reason.map(r ->
                write(
                        what,
                        place,
                        content,
                        there.map(RoleInventory.SlotState::digest).orElse(""),
                        r,
                        after));
    }

    /**
     * A second content of the same slot, later in the same plan; {@code first} is what it replaces.
     */
    public void fileAfterwards(
            SlotPlace place, Content first, Content then, Reason reason, List<String> after) {
        String previous =
                context.material()
                        .digests(host.id(), place.slot(), place.secret(), first)
                        .map(Material.SlotDigests::digest)
                        .orElse("");
        draft.add(
                write(
                        "file." + place.slot() + "-afterwards",
                        place,
                        then,
                        previous,
                        reason,
                        after));
    }

    private Step write(
            String what,
            SlotPlace place,
            Content content,
            String previous,
            Reason reason,
            List<String> after) {
        var needed = new ArrayList<>(after);
        var knownAfter = new ArrayList<String>();
        boolean refers = content.parts().stream().anyMatch(Content.SecretRef.class::isInstance);
        if (refers && !context.material().made()) {
            needed.add(StepIds.MATERIAL);
            knownAfter.add("content (known after " + StepIds.MATERIAL + ")");
        }
        if (Rotation.isMadeBy(draft, content)) {
            needed.add(Rotation.STEP);
            knownAfter.add("content (known after " + Rotation.STEP + ")");
        }
        if (ServerRotation.isIn(content)) {
            if (draft.has(StepIds.SERVER_CREDENTIALS)) {
                needed.add(StepIds.SERVER_CREDENTIALS);
                knownAfter.add("content (known after " + StepIds.SERVER_CREDENTIALS + ")");
            }
            if (draft.has(ServerRotation.GIVE)) {
                needed.add(ServerRotation.GIVE);
            }
        }
        String why = causes.getOrDefault(place.slot(), "");
        return Step.of(
                        stepId(what),
                        new WriteFile(place.slot(), content, place.secret(), previous),
                        reason.why() == Why.DIFFERS && !why.isEmpty()
                                ? new Reason(reason.why(), reason.note() + "; " + why)
                                : reason,
                        Deadlines.FILE)
                .on(host, role)
                .after(needed)
                .withKnownAfter(knownAfter);
    }

    /** Waits on the host until all probes succeed. */
    public void await(
            String what,
            List<ProbeCall> probes,
            Duration deadline,
            Reason reason,
            List<String> after) {
        draft.add(
                Step.of(
                                stepId(what),
                                new AgentWork.AwaitHealthy(probes, Duration.ZERO),
                                reason,
                                deadline)
                        .on(host, role)
                        .after(after));
    }

    /** Something the controller does for this host, in the host's order. */
    public void controller(String what, ControllerWork work, Reason reason, List<String> after) {
        Duration deadline =
                work instanceof ControllerWork.AwaitProbe await
                        ? await.deadline()
                        : Deadlines.CONTROLLER;
        draft.add(
                Step.of(stepId(what), work, reason, deadline)
                        .about(host.name(), role)
                        .after(after));
    }

    private void add(String what, AgentWork work, Why why, String note, Duration deadline) {
        add(what, work, why, note, deadline, List.of());
    }

    private void add(
            String what,
            AgentWork work,
            Why why,
            String note,
            Duration deadline,
            List<String> after) {
        List<String> makers =
                work instanceof EnsureCertificate ensure
                                && ensure.profile().issuerSha256()
                                        instanceof Ref.OutputOf(var maker)
                        ? List.of(maker)
                        : List.of();
        draft.add(
                Step.of(stepId(what), work, new Reason(why, note), deadline)
                        .on(host, role)
                        .after(Stream.concat(makers.stream(), after.stream()).toList())
                        .withKnownAfter(
                                makers.stream()
                                        .map(maker -> "issuer (known after " + maker + ")")
                                        .toList()));
    }
}
