package io.davit.agent.system;

import io.davit.common.LabelsAndTaints;
import io.davit.common.LabelsAndTaints.Taint;
import tools.jackson.databind.JsonNode;

/** What a Node object says about Davit. */
public final class KubeNode {

    /** Annotation: the cluster that Davit cordoned the node for. */
    public static final String CORDONED_BY = "davit.io/cordoned-by";

    /** The name that release 6719f907 used for {@link LabelsAndTaints#ANNOTATION}. */
    public static final String OLD_LABELS_AND_TAINTS = "davit.io/marks";

    private KubeNode() {}

    /** The cluster that Davit cordoned it for; empty where it was not Davit. */
    public static String cordonedBy(JsonNode node) {
        return annotation(node, CORDONED_BY);
    }

    /** The status of its condition Ready; empty before its kubelet has said anything. */
    public static String ready(JsonNode node) {
        for (JsonNode condition : node.path("status").path("conditions")) {
            if (condition.path("type").asString("").equals("Ready")) {
                return condition.path("status").asString("");
            }
        }
        return "";
    }

    /** "v1.34.1+k3s1" */
    public static String kubeletVersion(JsonNode node) {
        return node.path("status").path("nodeInfo").path("kubeletVersion").asString("");
    }

    /** The labels and taints that are Davit's, whether or not the node still has them. */
    public static LabelsAndTaints owned(JsonNode node) {
        String current = annotation(node, LabelsAndTaints.ANNOTATION);
        String text = current.isEmpty() ? annotation(node, OLD_LABELS_AND_TAINTS) : current;
        try {
            return text.isEmpty() ? LabelsAndTaints.NONE : LabelsAndTaints.parse(text);
        } catch (IllegalArgumentException e) {
            // somebody wrote there: nothing that it names is taken for Davit's
            return LabelsAndTaints.NONE;
        }
    }

    /** Whether the node has these, and says that they are Davit's. */
    public static boolean keeps(JsonNode node, LabelsAndTaints wanted) {
        JsonNode labels = node.path("metadata").path("labels");
        return owned(node).equals(wanted)
                && wanted.labels().entrySet().stream()
                        .allMatch(l -> l.getValue().equals(labels.path(l.getKey()).asString(null)))
                && wanted.parts().stream().allMatch(taint -> has(node, taint));
    }

    private static boolean has(JsonNode node, Taint taint) {
        for (JsonNode it : node.path("spec").path("taints")) {
            if (taint.equals(taint(it))) {
                return true;
            }
        }
        return false;
    }

    /** One of {@code spec.taints}. */
    public static Taint taint(JsonNode it) {
        return new Taint(
                it.path("key").asString(""),
                it.path("value").asString(""),
                it.path("effect").asString(""));
    }

    private static String annotation(JsonNode node, String key) {
        return node.path("metadata").path("annotations").path(key).asString("");
    }
}
