package io.davit.controller.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.davit.common.ProbeDetails;
import io.davit.common.ProbeDetails.NodeReady;
import io.davit.common.ProbeDetails.Server;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Scripts read these names. */
class ProbeTextTest {

    @Test
    void whatAProbeTellsIsNamesAndValues() {
        assertThat(ProbeText.of(new ProbeDetails.EtcdNumbers(true, false, false, 3, 2, 4)))
                .isEqualTo(
                        Map.of(
                                "has-leader", "true",
                                "leader", "false",
                                "learner", "false",
                                "db-bytes", "3",
                                "db-in-use-bytes", "2",
                                "db-quota-bytes", "4"));
        assertThat(ProbeText.of(new ProbeDetails.VirtualIp("198.18.0.100", true)))
                .isEqualTo(Map.of("address", "198.18.0.100", "held", "true"));
        assertThat(
                        ProbeText.of(
                                new ProbeDetails.Backend(
                                        List.of(
                                                new Server("s1", true, "UP", "L7OK/200"),
                                                new Server("s2", false, "DOWN", "")))))
                .isEqualTo(Map.of("s1", "UP L7OK/200", "s2", "DOWN"));
    }

    @Test
    void aNodeIsReadyOrSaysWhatItLacks() {
        var lacks = new NodeReady("Unknown", "NodeStatusUnknown", "Kubelet stopped posting");
        var silent = new NodeReady("Unknown", "", "no output yet");
        assertThat(
                        ProbeText.of(
                                new ProbeDetails.NodeConditions(
                                        new TreeMap<>(
                                                Map.of(
                                                        "s1", new NodeReady("True", "x", "y"),
                                                        "w1", lacks,
                                                        "w2", silent)))))
                .isEqualTo(
                        Map.of(
                                "s1", "Ready",
                                "w1", "Unknown NodeStatusUnknown: Kubelet stopped posting",
                                "w2", "Unknown: no output yet"));
        assertThat(ProbeText.of(new ProbeDetails.Node("u-1", "v1.34.1+k3s1", lacks)))
                .isEqualTo(
                        Map.of(
                                "uid", "u-1",
                                "kubelet-version", "v1.34.1+k3s1",
                                "ready", "Unknown",
                                "reason", "NodeStatusUnknown",
                                "message", "Kubelet stopped posting"));
    }
}
