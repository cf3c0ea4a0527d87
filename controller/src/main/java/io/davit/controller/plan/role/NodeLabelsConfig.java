package io.davit.controller.plan.role;

import io.davit.common.ConfigYaml;
import io.davit.common.LabelsAndTaints;
import io.davit.controller.plan.host.HostWork;
import io.davit.controller.plan.host.SlotPlace;
import io.davit.controller.plan.material.Content;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The labels and taints that a node registers with, in a file of their own beside config.yaml: k3s
 * reads it when it starts and heeds it only while it registers, so a change of it restarts nobody.
 * The node that is there already is changed through the API.
 *
 * @see <a href="https://docs.k3s.io/installation/configuration#multiple-config-files">multiple
 *     config files</a>
 */
public final class NodeLabelsConfig {

    private NodeLabelsConfig() {}

    /** Drafts the file where a host has labels or taints, or had some once. */
    public static void draft(HostWork work, String role, LabelsAndTaints wanted) {
        var place = SlotPlace.open(role + ".labels-and-taints", "0600", "root", "root");
        if (!wanted.equals(LabelsAndTaints.NONE) || work.has(place)) {
            work.file(place, Content.text(render(wanted)), false);
        }
    }

    static String render(LabelsAndTaints wanted) {
        var config = new TreeMap<String, List<String>>();
        config.put(
                "node-label",
                wanted.labels().entrySet().stream().map(NodeLabelsConfig::pair).toList());
        config.put("node-taint", wanted.taints());
        return ConfigYaml.render(config);
    }

    private static String pair(Map.Entry<String, String> label) {
        return label.getKey() + "=" + label.getValue();
    }
}
