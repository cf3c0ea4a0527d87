package io.davit.controller.lifetime;

import io.davit.controller.cluster.change.ApplySpec;
import io.davit.controller.cluster.change.RemoveHosts;
import io.davit.controller.cluster.change.Request;
import io.davit.controller.cluster.change.RestoreSnapshot;
import io.davit.controller.plan.material.CredentialRotation;
import io.davit.controller.plan.step.Approval;
import io.davit.controller.plan.step.Intent;
import io.davit.controller.plan.step.Plan;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** What a person types beside the file's name. */
final class Wishes {

    boolean allowDowntime;
    boolean rotateCredentials;
    final Set<String> unreachable = new TreeSet<>();
    final Set<String> replaced = new TreeSet<>();

    /** Of a restore. */
    final Set<String> off = new TreeSet<>();

    private final Set<String> removals = new TreeSet<>();

    private String seen = "";

    void approve(Plan plan) {
        seen = plan.concerns().isEmpty() ? "" : plan.digest();
        plan.removals().forEach(removal -> removals.add(removal.hostId().value()));
    }

    Request apply(String file) {
        String digest = seen;
        seen = "";
        return new ApplySpec(
                file.getBytes(StandardCharsets.UTF_8),
                new Approval(new Intent.Apply(), allowDowntime, false, unreachable),
                removals,
                CredentialRotation.of(rotateCredentials, false),
                replaced,
                digest,
                "");
    }

    Request remove(Set<String> members) {
        return new RemoveHosts(
                ClusterFile.NAME, members, allowDowntime, false, false, unreachable, removals);
    }

    Request restore(String snapshot, String planDigest) {
        return new RestoreSnapshot(
                ClusterFile.NAME, snapshot, replaced, Map.of(), off, Optional.empty(), planDigest);
    }

    @Override
    public String toString() {
        return "%s%s%s%s%s"
                .formatted(
                        allowDowntime ? " --allow-downtime" : "",
                        rotateCredentials ? " --rotate-credentials" : "",
                        unreachable.isEmpty() ? "" : " --unreachable " + unreachable,
                        replaced.isEmpty() ? "" : " --replace " + replaced,
                        off.isEmpty() ? "" : " --off " + off);
    }
}
