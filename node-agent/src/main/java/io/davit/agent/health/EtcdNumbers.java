package io.davit.agent.health;

import io.davit.common.ProbeDetails;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * etcd's own metrics (text format, from the listener on loopback): they cost no process and no
 * certificate, unlike etcdctl. Names as in etcd 3.4 to 3.6.
 */
final class EtcdNumbers {

    private static final String URL = "http://127.0.0.1:2381/metrics";

    /** A member of a busy cluster says 100 to 200 KiB. */
    private static final int BODY_LIMIT = 2 * 1024 * 1024;

    private static final String HAS_LEADER = "etcd_server_has_leader";
    private static final String IS_LEADER = "etcd_server_is_leader";
    private static final String IS_LEARNER = "etcd_server_is_learner";
    private static final String SIZE = "etcd_mvcc_db_total_size_in_bytes";
    private static final String IN_USE = "etcd_mvcc_db_total_size_in_use_in_bytes";
    private static final String QUOTA = "etcd_server_quota_backend_bytes";
    static final String DEFRAGMENTING = "etcd_disk_defrag_inflight";
    static final String DEFRAGMENTATIONS = "etcd_disk_backend_defrag_duration_seconds_count";
    private static final Set<String> WANTED =
            Set.of(
                    HAS_LEADER,
                    IS_LEADER,
                    IS_LEARNER,
                    SIZE,
                    IN_USE,
                    QUOTA,
                    DEFRAGMENTING,
                    DEFRAGMENTATIONS);

    private EtcdNumbers() {}

    static ProbeDetails read(Duration deadline) throws ProbeFailedException, IOException {
        return judge(fetch(URL, deadline));
    }

    static String fetch(String url, Duration deadline) throws IOException {
        var answer = LocalHttp.get(url, deadline, BODY_LIMIT);
        if (answer.status() != 200) {
            throw new IOException("GET /metrics answered " + answer.status());
        }
        return answer.body();
    }

    static ProbeDetails judge(String text) throws ProbeFailedException {
        Map<String, Long> numbers = numbers(text);
        if (!numbers.containsKey(HAS_LEADER)) {
            throw new ProbeFailedException(
                    "the metrics of etcd do not say whether it has a leader");
        }
        var details = details(numbers);
        long size = details.dbSizeBytes();
        long quota = details.dbSizeQuotaBytes();
        if (!details.hasLeader()) {
            throw new ProbeFailedException("it has no leader", details);
        }
        if (quota > 0 && size >= quota) {
            throw new ProbeFailedException(
                    "NOSPACE: the etcd database has %d bytes, and its quota is %d"
                            .formatted(size, quota),
                    details);
        }
        return details;
    }

    static ProbeDetails.EtcdNumbers details(Map<String, Long> numbers) {
        return new ProbeDetails.EtcdNumbers(
                numbers.getOrDefault(HAS_LEADER, 0L) == 1,
                numbers.getOrDefault(IS_LEADER, 0L) == 1,
                numbers.getOrDefault(IS_LEARNER, 0L) == 1,
                numbers.getOrDefault(SIZE, 0L),
                numbers.getOrDefault(IN_USE, 0L),
                numbers.getOrDefault(QUOTA, 0L));
    }

    static Map<String, Long> numbers(String text) {
        var numbers = new HashMap<String, Long>();
        text.lines()
                .forEach(line -> {
                    int space = line.indexOf(' ');
                    if (space > 0 && WANTED.contains(line.substring(0, space))) {
                        try {
                            // gauges are floating point: "2.4576e+04"
                            double value = Double.parseDouble(line.substring(space + 1).strip());
                            numbers.put(line.substring(0, space), (long) value);
                        } catch (NumberFormatException e) {
                            // as if it were not there
                        }
                    }
                });
        return numbers;
    }
}
