package io.davit.controller.fleet.session;

import io.davit.common.HostId;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Files on their way to and from hosts. A lost session ends no transfer, as it ends no step; the
 * host's removal does.
 */
final class Transfers {

    /** At once, of one host; an honest one has one or two. */
    static final int MOST = 8;

    private final Map<HostId, List<Transfer>> running = new ConcurrentHashMap<>();

    /** The newest take the place of the oldest, which may be those of dead connections. */
    void add(HostId host, Transfer stream) {
        var old = new ArrayList<Transfer>();
        running.compute(
                host,
                (_, streams) -> {
                    var all = new ArrayList<>(streams == null ? List.of() : streams);
                    all.add(stream);
                    old.addAll(all.subList(0, Math.max(0, all.size() - MOST)));
                    return List.copyOf(all);
                });
        old.forEach(it ->
                it.breakOff(
                        Status.RESOURCE_EXHAUSTED,
                        "the transfer was closed because this host has started %d newer transfers"
                                .formatted(MOST)));
    }

    void remove(HostId host, Transfer stream) {
        running.computeIfPresent(
                host,
                (_, streams) -> {
                    var left = streams.stream().filter(it -> it != stream).toList();
                    return left.isEmpty() ? null : left;
                });
    }

    /** Ends all of a host's transfers. */
    void end(HostId host, String why) {
        running.getOrDefault(host, List.of())
                .forEach(stream -> stream.breakOff(Status.PERMISSION_DENIED, why));
    }
}
