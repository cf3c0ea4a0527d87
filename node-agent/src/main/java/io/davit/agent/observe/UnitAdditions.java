package io.davit.agent.observe;

import io.davit.agent.profile.Unit;
import io.davit.proto.agent.v1.Obstacle;
import io.davit.proto.agent.v1.ObstacleKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What would change a service although its files are ours: drop-ins, settings in the environment
 * files that the unit reads, and in K3s' further configuration files. The first two outlive an
 * uninstallation of K3s, and all may be added at any time. systemd does not tell of drop-ins of a
 * unit that has no file yet, so the folders are read.
 *
 * <p>An environment file is also the place for a proxy, and for what containerd alone reads; a
 * further configuration file that for what one host alone needs. Only what wins over Davit's own
 * settings is told.
 *
 * @see <a href="https://docs.k3s.io/installation/configuration">K3s: a variable wins over the
 *     configuration file</a>
 */
final class UnitAdditions {

    /** systemd.unit(5), the administrator's first. */
    private static final List<String> UNITS =
            List.of(
                    "/etc/systemd/system",
                    "/run/systemd/system",
                    "/usr/local/lib/systemd/system",
                    "/usr/lib/systemd/system");

    private static final List<String> ENVIRONMENTS = List.of("/etc/default", "/etc/sysconfig");

    /** CONFIG: which file Debian's haproxy.service reads. */
    private static final Pattern RULING = Pattern.compile("\\s*(K3S_\\w+|CONFIG)\\s*=.*");

    private static final String CONFIGURATION = "/etc/rancher/k3s/config.yaml.d";

    private static final String CONTAINERD = "/var/lib/rancher/k3s/agent/etc/containerd";

    /** Keys by which a node is one of its cluster. With a plus K3s adds to ours. */
    private static final Pattern JOINING =
            Pattern.compile(
                    "[\"']?(server|(?:agent-)?token(?:-file)?|datastore-[a-z]+|cluster-init|data-dir"
                        + "|cluster-cidr|service-cidr|node-name)[\"']?\\s*:.*");

    private static final int LONGEST = 1 << 20;

    private UnitAdditions() {}

    /**
     * @param installed whether the unit's role is; it may run with them then
     */
    static List<Obstacle> of(Unit unit, boolean installed, ReadOnlyHost host) throws IOException {
        String restart = installed ? "; then run `systemctl restart " + unit.name() + "`" : "";
        var found = new ArrayList<Obstacle>();
        for (String directory : directories(unit, installed)) {
            String additions = directory + "/" + unit.serviceName() + ".d";
            if (host.list(additions).stream()
                    .filter(name -> name.endsWith(".conf"))
                    .anyMatch(name -> !host.ledger().owns(additions + "/" + name))) {
                found.add(
                        obstacle(
                                additions,
                                "%s was not made by Davit and would change the configuration of %s"
                                        .formatted(additions, unit.serviceName()),
                                "check the file, remove it and run `systemctl daemon-reload`%s; put proxy settings in /etc/default/%s"
                                        .formatted(restart, unit.name())));
            }
        }
        for (String directory : ENVIRONMENTS) {
            found.addAll(
                    winning(
                            RULING,
                            directory + "/" + unit.name(),
                            unit,
                            "remove that line"
                                    + restart
                                    + "; you can keep lines with proxy settings",
                            host));
        }
        if (installed && unit.name().startsWith("k3s")) {
            containerdTemplate(unit, host).ifPresent(found::add);
            for (String name : host.list(CONFIGURATION)) {
                String file = CONFIGURATION + "/" + name;
                if (name.endsWith(".yaml") && !host.ledger().owns(file)) {
                    found.addAll(winning(JOINING, file, unit, "remove that key" + restart, host));
                }
            }
        }
        return found;
    }

    /**
     * K3s reads the template under its old name as one of containerd's schema 2, whatever is in it
     * (pkg/agent/containerd/config.go).
     */
    private static Optional<Obstacle> containerdTemplate(Unit unit, ReadOnlyHost host)
            throws IOException {
        String old = CONTAINERD + "/config.toml.tmpl";
        String now = CONTAINERD + "/config-v3.toml.tmpl";
        return host.status(old).isPresent() && host.status(now).isEmpty()
                ? Optional.of(
                        obstacle(
                                old,
                                "%s is a template for containerd 1, but K3s has used containerd 2 since 1.32"
                                        .formatted(old),
                                "rewrite the template as %s (see docs.k3s.io/advanced) and remove the old file; then run `systemctl restart %s`"
                                        .formatted(now, unit.name())))
                : Optional.empty();
    }

    /** What a packaged unit has before is told by the directories that its profile declares. */
    private static List<String> directories(Unit unit, boolean installed) {
        if (!unit.packaged()) {
            return UNITS;
        }
        return installed ? List.of(UNITS.getFirst()) : List.of();
    }

    /**
     * @param names its first group is the name of a setting that wins over ours
     */
    private static List<Obstacle> winning(
            Pattern names, String file, Unit unit, String remedy, ReadOnlyHost host)
            throws IOException {
        if (host.status(file).filter(status -> status.isFile()).isEmpty()) {
            return List.of();
        }
        return new String(host.read(file, LONGEST), StandardCharsets.UTF_8)
                .lines()
                .map(names::matcher)
                .filter(line -> line.matches())
                .map(line -> line.group(1))
                .distinct()
                .map(name ->
                        obstacle(
                                file,
                                "%s sets %s, which overrides Davit's configuration of %s"
                                        .formatted(file, name, unit.serviceName()),
                                remedy))
                .toList();
    }

    private static Obstacle obstacle(String what, String why, String remedy) {
        return Obstacle.newBuilder()
                .setKind(ObstacleKind.OBSTACLE_KIND_NOT_OURS)
                .setWhat(what)
                .setWhy(why)
                .setRemedy(remedy)
                .build();
    }
}
