package io.davit.agent.health;

import io.davit.agent.json.Json;
import io.davit.agent.profile.Probe;
import io.davit.agent.system.FileView;
import io.davit.agent.system.KubeApi;
import io.davit.agent.system.KubeNode;
import io.davit.agent.system.Printable;
import io.davit.common.ConfigYaml;
import io.davit.common.Digests;
import io.davit.common.ProbeDetails;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** What k3s answers: over TLS without credentials, and to its admin. */
final class K3sProbes {

    private static final int FILE_LIMIT = 256 * 1024;
    private static final int PINGS_BY_ONE_CA = 60;

    private final FileView files;
    private final KubeApi api;

    /** The certificate authority of this host's cluster, once an endpoint has served it. */
    private volatile String clusterCa = "";

    private final AtomicInteger pings = new AtomicInteger();

    K3sProbes(FileView files, KubeApi api) {
        this.files = files;
        this.api = api;
    }

    ProbeDetails tlsGet(Probe.TlsGet probe, Duration deadline)
            throws ProbeFailedException, IOException {
        String ca = new String(files.read(probe.caFile(), FILE_LIMIT), StandardCharsets.UTF_8);
        var answer =
                LocalHttp.get("https://127.0.0.1:" + probe.port() + probe.path(), ca, deadline);
        if (answer.status() != 200 || !answer.body().strip().equals(probe.expected())) {
            throw new ProbeFailedException(
                    "GET %s answered %d".formatted(probe.path(), answer.status()));
        }
        return ProbeDetails.NONE;
    }

    /** A failing check is named as the API server names it: "[-]etcd failed: reason withheld". */
    ProbeDetails checks(Probe.ApiChecks probe, Duration deadline)
            throws ProbeFailedException, IOException, InterruptedException {
        var answer = api.send(KubeApi.Request.get(probe.path() + "?verbose"), deadline);
        if (!answer.ok()) {
            String failing =
                    answer.body()
                            .lines()
                            .filter(line -> line.startsWith("[-]"))
                            .map(line -> line.substring(3).replace(": reason withheld", ""))
                            .collect(Collectors.joining(", "));
            throw refused(probe.path(), answer, failing);
        }
        return ProbeDetails.NONE;
    }

    /** The kubelet says its version when it starts; what the node says else may be older. */
    ProbeDetails nodeVersion(String name, String version, Duration deadline)
            throws ProbeFailedException, IOException, InterruptedException {
        var details = node(name, deadline);
        if (!details.kubeletVersion().equals(version)) {
            throw new ProbeFailedException(
                    "node %s still runs %s".formatted(name, details.kubeletVersion()), details);
        }
        return details;
    }

    /**
     * The kubelet says its boot together with its conditions: from then on they are of this one.
     */
    ProbeDetails nodeBooted(String name, String before, Duration deadline)
            throws ProbeFailedException, IOException, InterruptedException {
        if (get("/api/v1/nodes/" + name, deadline)
                .at("/status/nodeInfo/bootID")
                .asString("")
                .equals(before)) {
            throw new ProbeFailedException(
                    "node %s has not reported its status since it booted".formatted(name));
        }
        return ProbeDetails.NONE;
    }

    private ProbeDetails.Node node(String name, Duration deadline)
            throws ProbeFailedException, IOException, InterruptedException {
        JsonNode node = get("/api/v1/nodes/" + name, deadline);
        return new ProbeDetails.Node(
                node.path("metadata").path("uid").asString(""),
                KubeNode.kubeletVersion(node),
                ready(node));
    }

    ProbeDetails node(Probe.Node probe, String name, Duration deadline)
            throws ProbeFailedException, IOException, InterruptedException {
        var details = node(name, deadline);
        if (probe.mustBeReady() && !details.ready().isTrue()) {
            throw new ProbeFailedException(
                    "node %s is not ready: %s".formatted(name, details.ready().message()), details);
        }
        return details;
    }

    /** What the API answers. */
    private JsonNode get(String path, Duration deadline)
            throws ProbeFailedException, IOException, InterruptedException {
        return read(path, api.send(KubeApi.Request.get(path), deadline));
    }

    /** An answer's JSON; where it was refused, the server's reason. */
    static JsonNode read(String path, KubeApi.Answer answer) throws ProbeFailedException {
        if (!answer.ok()) {
            throw refused(path, answer, "");
        }
        return json(answer.body());
    }

    ProbeDetails ownNode(String configFile, Duration deadline)
            throws ProbeFailedException, IOException, InterruptedException {
        return node(new Probe.Node("own-node", true), setting(configFile, "node-name"), deadline);
    }

    static ProbeDetails.NodeReady ready(JsonNode node) {
        for (JsonNode condition : node.path("status").path("conditions")) {
            if (condition.path("type").asString("").equals("Ready")) {
                return new ProbeDetails.NodeReady(
                        condition.path("status").asString("Unknown"),
                        condition.path("reason").asString(""),
                        condition.path("message").asString(""));
            }
        }
        return new ProbeDetails.NodeReady(
                "Unknown", "", "the node has not reported its status yet");
    }

    /** The endpoint by which this host has joined. */
    ProbeDetails ownEndpoint(String configFile, String tokenFile, Duration deadline)
            throws ProbeFailedException, IOException {
        URI server = URI.create(setting(configFile, "server"));
        String host = String.valueOf(server.getHost()).replaceAll("[\\[\\]]", "");
        try {
            return endpoint(tokenFile, host, String.valueOf(server.getPort()), deadline);
        } catch (IOException e) {
            throw new IOException("%s: %s".formatted(server, e.getMessage()), e);
        }
    }

    private String setting(String configFile, String key) throws ProbeFailedException, IOException {
        try {
            String text = new String(files.read(configFile, FILE_LIMIT), StandardCharsets.UTF_8);
            if (ConfigYaml.parse(text).get(key) instanceof String value) {
                return value;
            }
        } catch (IllegalArgumentException e) {
            throw new ProbeFailedException(
                    "cannot read %s: %s".formatted(configFile, e.getMessage()));
        }
        throw new ProbeFailedException("%s has no %s".formatted(configFile, key));
    }

    static ProbeFailedException refused(String path, KubeApi.Answer answer, String failing) {
        String why = failing;
        if (why.isEmpty()) {
            try {
                why = json(answer.body()).path("message").asString("");
            } catch (ProbeFailedException e) {
                why = answer.body().strip();
            }
        }
        return new ProbeFailedException(
                "GET %s answered %d%s"
                        .formatted(
                                path,
                                answer.status(),
                                why.isEmpty() ? "" : ": " + Printable.line(why, 200)));
    }

    private static JsonNode json(String text) throws ProbeFailedException {
        try {
            return Json.read(text);
        } catch (JacksonException e) {
            throw new ProbeFailedException("the API server's answer is not valid JSON");
        }
    }

    /**
     * 1. fetch the CA that the endpoint serves; 2. compare its SHA-256 with the hash in the token
     * (a K10 token holds the hash of these very bytes); 3. GET /ping trusting that CA. Once it is
     * known, the first two are done every {@value #PINGS_BY_ONE_CA} times.
     */
    ProbeDetails endpoint(String tokenFile, String address, String port, Duration deadline)
            throws ProbeFailedException, IOException {
        String token = new String(files.read(tokenFile, FILE_LIMIT), StandardCharsets.UTF_8);
        if (!token.matches("K10[0-9a-f]{64}::[\\s\\S]*")) {
            throw new ProbeFailedException(tokenFile + " holds no K10 token");
        }
        String wanted = token.substring(3, 67);
        String host = address.contains(":") ? "[" + address + "]" : address;
        String url = "https://" + host + ":" + port;
        if (pings.getAndIncrement() % PINGS_BY_ONE_CA == 0
                || !Digests.sha256Hex(clusterCa).equals(wanted)) {
            clusterCa = servedCa(url, wanted, deadline);
        }
        try {
            ping(url, clusterCa, deadline);
        } catch (IOException e) {
            if (e.getCause() instanceof SSLException) {
                servedCa(url, wanted, deadline); // it may be another cluster's
            }
            throw e;
        }
        return ProbeDetails.NONE;
    }

    private static String servedCa(String url, String wanted, Duration deadline)
            throws ProbeFailedException, IOException {
        var ca = LocalHttp.getUntrusted(url + "/cacerts", deadline);
        if (ca.status() != 200) {
            throw new ProbeFailedException(
                    "GET %s/cacerts answered %d".formatted(url, ca.status()));
        }
        if (!Digests.sha256Hex(ca.body()).equals(wanted)) {
            throw new ProbeFailedException(url + " serves the CA of another cluster");
        }
        return ca.body();
    }

    private static void ping(String url, String ca, Duration deadline)
            throws ProbeFailedException, IOException {
        var ping = LocalHttp.get(url + "/ping", ca, deadline);
        if (ping.status() != 200 || !ping.body().strip().equals("pong")) {
            throw new ProbeFailedException("GET %s/ping answered %d".formatted(url, ping.status()));
        }
    }
}
