package io.davit.controller.lifetime;

import io.davit.controller.lifetime.ClusterFile.Host;
import io.davit.controller.model.spec.Role;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** What people do to a cluster's file. Some of it is no valid file; the controller says so. */
final class Edits {

    private static final int FIRST_NUMBER = 11;

    private static final List<String> SETTINGS =
            List.of(
                    "batch: 2",
                    "drain: {}",
                    "pauseAfter: servers",
                    "window: {start: '11:00', end: '12:10', timeZone: UTC}",
                    "checks: [{kind: Deployment, namespace: a, name: b}, {kind: CronJob, namespace:"
                            + " a, name: c}]");

    /** No two hosts ever have the same name. */
    private int next = FIRST_NUMBER;

    private Host host(Role... roles) {
        return new Host(next++, Set.of(roles), 0);
    }

    /** Mostly small ones: they are quick, and have what large ones have. */
    ClusterFile first(Random random) {
        var file =
                new ClusterFile(
                        new TreeMap<>(),
                        random.nextInt(2),
                        random.nextInt(ClusterFile.ETCD.size()),
                        random.nextBoolean(),
                        random.nextInt(4) == 0,
                        0,
                        SETTINGS.stream()
                                .filter(_ -> random.nextInt(3) == 0)
                                .collect(Collectors.joining(", ", "{", "}")));
        int members = random.nextInt(5) < 2 ? 3 : 1;
        int servers = 1 + random.nextInt(2);
        boolean together = random.nextInt(3) == 0;
        for (int i = 0; i < members; i++) {
            file =
                    file.with(
                            together && i < servers
                                    ? host(Role.ETCD, Role.CONTROL_PLANE)
                                    : host(Role.ETCD));
        }
        for (int i = together ? Math.min(members, servers) : 0; i < servers; i++) {
            file = file.with(host(Role.CONTROL_PLANE));
        }
        for (int i = random.nextInt(3); i > 0; i--) {
            file = file.with(host(Role.WORKER));
        }
        for (int i = random.nextInt(3); i > 0; i--) {
            file = file.with(host(Role.LOAD_BALANCER));
        }
        return file;
    }

    private static Host any(ClusterFile file, Random random) {
        var hosts = List.copyOf(file.hosts().values());
        return hosts.get(random.nextInt(hosts.size()));
    }

    ClusterFile comes(ClusterFile file, Random random) {
        return file.with(
                switch (random.nextInt(4)) {
                    case 0 -> host(Role.CONTROL_PLANE);
                    case 1 -> host(Role.LOAD_BALANCER);
                    default -> host(Role.WORKER);
                });
    }

    ClusterFile leaves(ClusterFile file, Random random) {
        return file.without(any(file, random).name());
    }

    ClusterFile moves(ClusterFile file, Random random) {
        return moves(file, any(file, random).name());
    }

    /** Another machine, with another name and address, gets its roles. */
    ClusterFile moves(ClusterFile file, String name) {
        var old = file.host(name).orElseThrow();
        return file.without(name).with(new Host(next++, old.roles(), old.label()));
    }

    /** One, three or five, some on hosts that do something else as well. */
    ClusterFile members(ClusterFile file, Random random) {
        int wanted = 1 + 2 * random.nextInt(3);
        var members = new java.util.ArrayList<>(file.hosts(Role.ETCD));
        Collections.shuffle(members, random);
        var next = file;
        while (members.size() > wanted) {
            var gone = members.removeLast().with(Role.ETCD, false);
            next = gone.roles().isEmpty() ? next.without(gone.name()) : next.with(gone);
        }
        for (int i = members.size(); i < wanted; i++) {
            var others = next.hosts(host -> !host.has(Role.ETCD));
            next =
                    next.with(
                            others.isEmpty() || random.nextBoolean()
                                    ? host(Role.ETCD)
                                    : others.get(random.nextInt(others.size()))
                                            .with(Role.ETCD, true));
        }
        return next;
    }

    ClusterFile labels(ClusterFile file, Random random) {
        var host = any(file, random);
        return file.with(new Host(host.number(), host.roles(), random.nextInt(3)));
    }

    ClusterFile endpoint(ClusterFile file, Random random) {
        return random.nextBoolean()
                ? file.withEndpoint(!file.virtualIp(), file.otherPort())
                : file.withEndpoint(file.virtualIp(), !file.otherPort());
    }

    ClusterFile upgrade(ClusterFile file, Random random) {
        if (random.nextInt(5) == 0) {
            return file.holdingWorkers(random.nextInt(file.k3s() + 1));
        }
        return random.nextInt(3) > 0
                ? file.withVersions(
                        Math.min(file.k3s() + 1 + random.nextInt(2), ClusterFile.K3S.size() - 1),
                        file.etcd())
                : file.withVersions(file.k3s(), (file.etcd() + 1) % ClusterFile.ETCD.size());
    }
}
