package io.davit.agent.health;

import io.davit.agent.system.KubeApi;
import io.davit.common.ProbeDetails;
import io.davit.common.ProbeDetails.RequestedApi;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.regex.Pattern;

/**
 * Which API versions that Kubernetes is going to drop this host's API server was asked for since it
 * started. It counts them itself; versions of custom resources are not among them.
 *
 * @see <a
 *     href="https://kubernetes.io/docs/reference/using-api/deprecation-guide/#locate-use-of-deprecated-apis">Locate
 *     use of deprecated APIs</a>
 */
final class RequestedApis {

    private static final String METRIC = "apiserver_requested_deprecated_apis{";
    private static final Pattern LABEL = Pattern.compile("([a-z_]+)=\"([^\"\\\\]*)\"");

    private RequestedApis() {}

    static ProbeDetails read(KubeApi api, Duration deadline)
            throws ProbeFailedException, IOException, InterruptedException {
        var answer = api.lines("/metrics", METRIC, deadline);
        if (!answer.ok()) {
            throw K3sProbes.refused("/metrics", answer, "");
        }
        var apis =
                answer.body()
                        .lines()
                        .map(RequestedApis::api)
                        .filter(it -> !it.removedRelease().isEmpty())
                        .distinct()
                        .toList();
        return new ProbeDetails.RequestedApis(
                ApiReader.forOneReply(apis, "deprecated APIs in use"));
    }

    /** Its subresources are asked for by the same name. */
    private static RequestedApi api(String line) {
        var labels = new HashMap<String, String>();
        LABEL.matcher(line).results().forEach(it -> labels.put(it.group(1), it.group(2)));
        String group = labels.getOrDefault("group", "");
        String version = labels.getOrDefault("version", "");
        return new RequestedApi(
                group.isEmpty() ? version : group + "/" + version,
                labels.getOrDefault("resource", ""),
                labels.getOrDefault("removed_release", ""));
    }
}
