package io.davit.controller.cluster.credentials;

import io.davit.common.Secret;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Pattern;

/**
 * A kubeconfig with a client certificate of the cluster's own client CA (such a certificate with
 * {@code O=system:masters} is an administrator's), without the key: whoever asked for it has that.
 * Context, cluster and user are named after the cluster.
 */
public final class Kubeconfig {

    private static final Pattern CERTIFICATE =
            Pattern.compile("(?m)^( *)client-certificate-data: .*$");

    private Kubeconfig() {}

    /**
     * @param cluster an RFC 1123 label
     * @param server {@code https://host:port}
     * @param serverCaPem the CA that signs the servers' certificates
     * @param certificatePem the client's, leaf first
     */
    public static String of(
            String cluster, String server, String serverCaPem, String certificatePem) {
        return """
        apiVersion: v1
        kind: Config
        clusters:
        - name: "%1$s"
          cluster:
            server: %2$s
            certificate-authority-data: %3$s
        users:
        - name: "%1$s"
          user:
            client-certificate-data: %4$s
        contexts:
        - name: "%1$s"
          context:
            cluster: "%1$s"
            user: "%1$s"
        current-context: "%1$s"
        """
                .formatted(cluster, server, base64(serverCaPem), base64(certificatePem));
    }

    /** Returns the kubeconfig with the private key of its client certificate. */
    public static String withKey(String kubeconfigYaml, Secret keyPem) {
        return CERTIFICATE
                .matcher(kubeconfigYaml)
                .replaceFirst("$0\n$1client-key-data: " + base64(keyPem.revealText()));
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
