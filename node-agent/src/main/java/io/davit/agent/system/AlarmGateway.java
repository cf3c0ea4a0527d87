package io.davit.agent.system;

import io.davit.agent.json.Json;
import io.davit.common.Secret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import javax.net.ssl.SSLContext;

/**
 * Clears single alarms through the JSON gateway of the etcd member on this host. {@code etcdctl
 * alarm disarm} cannot do that: it clears all alarms, including CORRUPT.
 */
public final class AlarmGateway {

    private static final String PKI = "/etc/etcd/pki/";
    private static final int FILE_LIMIT = 256 * 1024;

    private final FileView files;

    public AlarmGateway(FileView files) {
        this.files = files;
    }

    /** Clears the NOSPACE alarm that the member with this decimal ID raised. */
    public void disarmNoSpace(String endpoint, String memberId, Duration deadline)
            throws IOException {
        var request =
                Json.object()
                        .put("action", "DEACTIVATE")
                        .put("memberID", memberId)
                        .put("alarm", "NOSPACE");
        GatewayDatastore.post(
                endpoint + "/v3/maintenance/alarm",
                Json.write(request).getBytes(StandardCharsets.UTF_8),
                tls(),
                (int) deadline.toMillis());
    }

    private SSLContext tls() throws IOException {
        try {
            return ClientTls.of(
                    text("ca.crt"), text("server.crt"), Secret.ofText(text("server.key")));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException("cannot use " + PKI + "server.crt: " + e.getMessage(), e);
        }
    }

    private String text(String name) throws IOException {
        return new String(files.read(PKI + name, FILE_LIMIT), StandardCharsets.UTF_8);
    }
}
