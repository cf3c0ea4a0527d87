package io.davit.agent.system;

import io.davit.agent.json.Json;
import io.davit.common.ConfigYaml;
import io.davit.common.Secret;
import io.davit.common.SizeLimit;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Speaks to etcd's JSON gateway, with the endpoints and the certificate of the k3s server: there is
 * no etcdctl on its host. One member is asked after the other until one answers.
 *
 * @see <a href="https://etcd.io/docs/latest/dev-guide/api_grpc_gateway/">etcd's gateway</a>
 */
public final class GatewayDatastore implements Datastore {

    private static final String CONFIG = "/etc/rancher/k3s/config.yaml";
    private static final String PKI = "/etc/rancher/k3s/etcd/";
    private static final int FILE_LIMIT = 256 * 1024;
    private static final SizeLimit ANSWER_LIMIT = SizeLimit.mebibytes(8);

    private final FileView files;

    public GatewayDatastore(FileView files) {
        this.files = files;
    }

    @Override
    public List<Entry> below(String prefix, Duration deadline) throws IOException {
        byte[] end = prefix.getBytes(StandardCharsets.UTF_8);
        end[end.length - 1]++; // the first key that does not begin so
        JsonNode answer =
                ask(
                        "range",
                        Json.object().put("key", base64(prefix)).put("range_end", base64(end)),
                        deadline);
        var found = new ArrayList<Entry>();
        for (JsonNode row : answer.path("kvs")) {
            found.add(
                    new Entry(
                            new String(bytes(row.path("key")), StandardCharsets.UTF_8),
                            bytes(row.path("value")),
                            row.path("mod_revision").asLong(0)));
        }
        return found;
    }

    @Override
    public boolean create(String key, byte[] value, Duration deadline) throws IOException {
        ObjectNode change = Json.object();
        change.putObject("request_put").put("key", base64(key)).put("value", base64(value));
        return swap(key, 0, change, deadline);
    }

    @Override
    public boolean delete(String key, long revision, Duration deadline) throws IOException {
        ObjectNode change = Json.object();
        change.putObject("request_delete_range").put("key", base64(key));
        return swap(key, revision, change, deadline);
    }

    private boolean swap(String key, long revision, ObjectNode change, Duration deadline)
            throws IOException {
        ObjectNode swap = Json.object();
        swap.putArray("compare")
                .addObject()
                .put("key", base64(key))
                .put("target", "MOD")
                .put("result", "EQUAL")
                .put("mod_revision", "" + revision);
        swap.putArray("success").add(change);
        return ask("txn", swap, deadline).path("succeeded").asBoolean(false);
    }

    private JsonNode ask(String method, ObjectNode request, Duration deadline) throws IOException {
        var tls = tls();
        byte[] body = Json.write(request).getBytes(StandardCharsets.UTF_8);
        var members = members();
        int patience = Math.max(1, (int) deadline.toMillis() / (2 * members.size()));
        var failures = new ArrayList<String>();
        for (String member : members) {
            try {
                return post(member + "/v3/kv/" + method, body, tls, patience);
            } catch (IOException e) {
                failures.add(member + ": " + Printable.line(String.valueOf(e.getMessage()), 200));
            }
        }
        throw new IOException("no etcd member responds: " + String.join("; ", failures));
    }

    static JsonNode post(String url, byte[] body, SSLContext tls, int patienceMillis)
            throws IOException {
        var connection = (HttpsURLConnection) URI.create(url).toURL().openConnection();
        connection.setSSLSocketFactory(tls.getSocketFactory());
        connection.setConnectTimeout(patienceMillis);
        connection.setReadTimeout(patienceMillis);
        connection.setDoOutput(true);
        connection.setRequestProperty("Content-Type", "application/json");
        try {
            try (var out = connection.getOutputStream()) {
                out.write(body);
            }
            if (connection.getResponseCode() != 200) {
                throw new IOException("the member answered " + connection.getResponseCode());
            }
            try (var in = connection.getInputStream()) {
                return Json.read(ANSWER_LIMIT.read(in, "the answer"));
            }
        } catch (JacksonException e) {
            throw new IOException("the member's answer is not valid JSON", e);
        } finally {
            connection.disconnect();
        }
    }

    private List<String> members() throws IOException {
        try {
            if (ConfigYaml.parse(text(CONFIG)).get("datastore-endpoint") instanceof String all) {
                return List.of(all.split(",", -1));
            }
        } catch (IllegalArgumentException e) {
            throw new IOException("cannot read " + CONFIG + ": " + e.getMessage(), e);
        }
        throw new IOException("cannot read " + CONFIG + ": no datastore-endpoint");
    }

    private SSLContext tls() throws IOException {
        try {
            return ClientTls.of(
                    text(PKI + "ca.crt"),
                    text(PKI + "client.crt"),
                    Secret.ofText(text(PKI + "client.key")));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException("cannot use " + PKI + "client.crt: " + e.getMessage(), e);
        }
    }

    private String text(String path) throws IOException {
        return new String(files.read(path, FILE_LIMIT), StandardCharsets.UTF_8);
    }

    private static String base64(String text) {
        return base64(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static byte[] bytes(JsonNode base64) {
        return Base64.getDecoder().decode(base64.asString(""));
    }
}
