package io.davit.agent.health;

import io.davit.agent.system.HostSystem;
import io.davit.common.ProbeDetails.EtcdStorage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * Reads the size, the alarms and the defragmentation state of the etcd member on this host. A
 * defragmentation blocks etcd's status call, but not its metrics.
 */
public final class EtcdDatabase {

    /** An alarm in the errors of a status: "memberID:10276657743932975437 alarm:NOSPACE ". */
    private static final Pattern ALARM =
            Pattern.compile("(?:memberID:([0-9]+)\\s+)?alarm:([A-Z]+)");

    private final HostSystem system;
    private final Etcd etcd;
    private final Etcdctl etcdctl;

    /**
     * An active alarm.
     *
     * @param memberId the member that raised the alarm, in decimal
     */
    public record Alarm(String memberId, String type) {}

    public EtcdDatabase(HostSystem system) {
        this.system = system;
        this.etcd = new Etcd(system.files(), system.processes());
        this.etcdctl = new Etcdctl(system.processes());
    }

    /** Returns what the metrics report. The components from the status are empty. */
    public EtcdStorage metrics(Duration deadline) throws IOException {
        String url = etcd.firstUrl("listen-metrics-urls") + "/metrics";
        var numbers = EtcdNumbers.numbers(EtcdNumbers.fetch(url, deadline));
        return new EtcdStorage(
                EtcdNumbers.details(numbers),
                numbers.getOrDefault(EtcdNumbers.DEFRAGMENTING, 0L) == 1,
                numbers.getOrDefault(EtcdNumbers.DEFRAGMENTATIONS, 0L),
                system.files().freeBytes("/var/lib/etcd"),
                "",
                "",
                0,
                List.of());
    }

    /** Returns the active alarms of the whole cluster. */
    public List<Alarm> alarms(Duration deadline) throws IOException, InterruptedException {
        return alarms(status(deadline));
    }

    /** Fails unless the member serves a linearizable read; a failure keeps the known details. */
    EtcdStorage probe(Duration deadline)
            throws ProbeFailedException, IOException, InterruptedException {
        Duration each = deadline.dividedBy(3);
        var storage = metrics(each);
        if (storage.defragmenting()) {
            throw new ProbeFailedException("the member is defragmenting its database", storage);
        }
        try {
            storage = withStatus(storage, status(each));
            etcd.read(etcd.ownEndpoint(), each);
            return storage;
        } catch (IOException e) {
            throw new ProbeFailedException(
                    "the member does not serve reads: " + e.getMessage(), storage);
        }
    }

    private JsonNode status(Duration deadline) throws IOException, InterruptedException {
        return etcdctl.json(etcd.ownEndpoint(), deadline, "endpoint", "status")
                .path(0)
                .path("Status");
    }

    private static EtcdStorage withStatus(EtcdStorage metrics, JsonNode status) {
        return new EtcdStorage(
                metrics.numbers(),
                metrics.defragmenting(),
                metrics.defragmentations(),
                metrics.diskFreeBytes(),
                Etcd.hex(status.path("header").path("member_id")),
                status.path("version").asString(""),
                status.path("header").path("revision").asLong(0),
                alarms(status).stream().map(Alarm::type).distinct().sorted().toList());
    }

    private static List<Alarm> alarms(JsonNode status) {
        var alarms = new ArrayList<Alarm>();
        for (JsonNode error : status.path("errors")) {
            var found = ALARM.matcher(error.asString(""));
            if (found.find()) {
                alarms.add(
                        new Alarm(found.group(1) == null ? "0" : found.group(1), found.group(2)));
            }
        }
        return alarms;
    }
}
