package io.davit.controller.cluster.status;

import io.davit.controller.cluster.status.Finding.RoleNotOk;
import io.davit.controller.engine.ports.ClusterStore.AcceptedCluster;
import io.davit.controller.engine.ports.HealthCheck;
import io.davit.controller.fleet.health.HealthReports;
import io.davit.controller.fleet.session.Agents;
import io.davit.controller.plan.step.Blocker;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;

/** Turns the findings of {@code davit status} into the reasons why an apply did not succeed. */
public final class RemainingProblems implements HealthCheck {

    /** Each problem costs a request for its log. */
    private static final int MAX_LISTED = 50;

    private static final String REPAIR = "run `davit repair HOST`";

    private final KnownCauses causes = KnownCauses.compiledIn();
    private final Agents agents;
    private final HealthReports reports;
    private final Clock clock;

    public RemainingProblems(Agents agents, HealthReports reports, Clock clock) {
        this.agents = agents;
        this.reports = reports;
        this.clock = clock;
    }

    @Override
    public List<Blocker> damage(AcceptedCluster cluster) throws InterruptedException {
        var readings = read(cluster);
        var damage = new ArrayList<Blocker>();
        for (Finding finding : Findings.of(readings).stream().limit(MAX_LISTED).toList()) {
            if (finding instanceof RoleNotOk role) {
                var log = ServiceLog.read(agents, readings, role);
                if (causes.of(role.said(), log)
                        .filter(it -> !it.symptom() && it.remedy().startsWith(REPAIR))
                        .isPresent()) {
                    damage.add(blocker(cluster.record().cluster(), role, log));
                }
            }
        }
        return damage;
    }

    private ClusterReadings read(AcceptedCluster cluster) throws InterruptedException {
        var roles = new RoleProbes(agents).read(cluster);
        return ClusterReadings.ofHosts(cluster, agents.hosts(), reports, roles, clock.instant());
    }

    @Override
    public List<Blocker> problems(AcceptedCluster cluster) throws InterruptedException {
        var readings = read(cluster);
        String name = cluster.record().cluster();
        var findings = Findings.of(readings).stream().filter(Finding::degrades).toList();
        var problems = new ArrayList<Blocker>();
        for (Finding finding : findings.stream().limit(MAX_LISTED).toList()) {
            var log =
                    finding instanceof RoleNotOk role
                            ? ServiceLog.read(agents, readings, role)
                            : List.<String>of();
            problems.add(blocker(name, finding, log));
        }
        if (findings.size() > MAX_LISTED) {
            problems.add(
                    Blocker.of(
                                    "%d more problems".formatted(findings.size() - MAX_LISTED),
                                    "run `davit status %s` to list them".formatted(name))
                            .at("", "", STEP));
        }
        return problems;
    }

    /** Returns whether the remedy of a problem is {@code davit etcd defrag}. */
    public static boolean needsDefragmentation(Blocker problem) {
        return problem.remedy().startsWith("run `davit etcd defrag`");
    }

    Blocker blocker(String cluster, Finding finding, List<String> log) {
        var known = causes.of(finding.said(), log);
        String cause = finding.text();
        String remedy = finding.remedy();
        String role = "";
        if (finding instanceof RoleNotOk unhealthy) {
            role = unhealthy.health().role().text();
            cause =
                    known.map(it -> "%s (%s)".formatted(it.cause(), finding.said()))
                            .orElse(finding.said());
            remedy = known.map(KnownCauses.Cause::remedy).orElse(REPAIR);
        }
        if (remedy.startsWith("run `davit apply")) { // that has just been tried
            remedy = REPAIR;
        }
        String subject = finding.host().isEmpty() ? "HOST" : cluster + "/" + finding.host();
        return Blocker.of(cause, remedy.replace(" HOST", " " + subject))
                .at(finding.host(), role, STEP);
    }
}
