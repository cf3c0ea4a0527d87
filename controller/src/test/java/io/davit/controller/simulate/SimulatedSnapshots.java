package io.davit.controller.simulate;

import io.davit.common.Digests;
import io.davit.controller.plan.step.AgentWork.EnsureBlob;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Snapshots of etcd, and the data directories that were made of them: what a cluster's API holds,
 * as far as the simulation knows it.
 */
final class SimulatedSnapshots {

    /**
     * What is in etcd.
     *
     * @param written by a test, through the API
     * @param bootstrapKey a first server has stored what all servers share
     * @param users the agent token as that has it
     */
    record Data(
            String written,
            boolean bootstrapKey,
            String users,
            SimulatedNodes.Saved nodes,
            Set<String> tokens) {}

    /** By the SHA-256 of its file. */
    private final Map<String, Data> snapshots = new HashMap<>();

    /** By name of the data directory; only until it is started. */
    private final Map<String, Start> fresh = new HashMap<>();

    /**
     * What a member begins with.
     *
     * @param parameters with which the data directory was made: who its members are
     */
    record Start(Data data, Map<String, String> parameters) {}

    /** A database of one block, and etcd's checksum behind it. */
    byte[] save(Data data) {
        byte[] database = new byte[512];
        byte[] text = (data.written() + "#" + snapshots.size()).getBytes(StandardCharsets.UTF_8);
        System.arraycopy(text, 0, database, 0, text.length);
        byte[] file = Arrays.copyOf(database, 544);
        System.arraycopy(Digests.sha256(database), 0, file, 512, 32);
        snapshots.put(Digests.sha256Hex(file), data);
        return file;
    }

    /** False if there is no such snapshot. */
    boolean make(String directory, EnsureBlob work) {
        var data = Optional.ofNullable(snapshots.get(work.sha256()));
        data.ifPresent(it -> fresh.put(directory, new Start(it, work.parameters())));
        return data.isPresent();
    }

    /** What a member begins with that starts there for the first time. */
    Optional<Start> begin(String directory) {
        return Optional.ofNullable(fresh.remove(directory));
    }
}
