package io.davit.agent.step.engine;

import io.davit.agent.journal.LedgerStore;
import io.davit.agent.system.HostFiles;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves files that an earlier release wrote under another name. Each move can be repeated after a
 * crash, and no service restarts for it.
 */
final class RenamedFiles {

    private static final Logger LOG = LoggerFactory.getLogger(RenamedFiles.class);

    /** Old path to new path. K3s reads both names, and the old one would win: it sorts later. */
    private static final Map<String, String> RENAMED =
            Map.of(
                    "/etc/rancher/k3s/config.yaml.d/50-davit-marks.yaml",
                    "/etc/rancher/k3s/config.yaml.d/50-davit-labels-and-taints.yaml");

    private RenamedFiles() {}

    /**
     * Moves those that the ledger lists; a file that Davit did not write stays. A failure, such as
     * a full disk, does not keep the agent from starting: the next start tries again.
     */
    static void move(HostFiles files, LedgerStore ledger) {
        try {
            moveAll(files, ledger);
        } catch (IOException e) {
            LOG.warn("cannot rename a file of an earlier release: {}", e.toString());
        }
    }

    private static void moveAll(HostFiles files, LedgerStore ledger) throws IOException {
        for (var renamed : RENAMED.entrySet()) {
            String from = renamed.getKey();
            String to = renamed.getValue();
            for (String role : ledger.ledger().claimants(from)) {
                ledger.change(it -> it.withPaths(role, List.of(to)));
                if (files.status(from).isPresent()) {
                    files.rename(from, to);
                }
                ledger.change(it -> it.withoutPath(role, from));
            }
        }
    }
}
