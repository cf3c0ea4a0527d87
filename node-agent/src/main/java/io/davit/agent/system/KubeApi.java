package io.davit.agent.system;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** The Kubernetes API of the k3s server on this host, asked as its admin. */
public interface KubeApi {

    /** For a JSON body that replaces or creates. */
    String JSON = "application/json";

    /** For a JSON body that changes only what it names (RFC 7386). */
    String MERGE_PATCH = "application/merge-patch+json";

    /** To accept of a list only its objects' metadata: names, labels, owners. */
    String METADATA = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1";

    /**
     * What is asked.
     *
     * @param method "GET", "POST", "PUT", "PATCH", "DELETE"
     * @param path absolute, with its query, encoded: "/api/v1/nodes/w1"
     * @param contentType of the body; empty: there is none
     * @param accept form of the answer
     */
    record Request(String method, String path, String contentType, String body, String accept) {

        /** Answered in the usual form. */
        public Request(String method, String path, String contentType, String body) {
            this(method, path, contentType, body, JSON + ", */*");
        }

        public static Request get(String path) {
            return new Request("GET", path, "", "");
        }

        /** Asks for a list in the form {@link #METADATA}. */
        public static Request metadata(String path) {
            return new Request("GET", path, "", "", METADATA);
        }

        public static Request delete(String path) {
            return new Request("DELETE", path, "", "");
        }
    }

    /**
     * What was answered, whatever its status.
     *
     * @param status of HTTP
     * @param retryAfter the Retry-After header, if the server sent one
     */
    record Answer(int status, String body, Optional<Duration> retryAfter) {

        /** Creates an answer without a Retry-After header. */
        public Answer(int status, String body) {
            this(status, body, Optional.empty());
        }

        public boolean ok() {
            return status >= 200 && status < 300;
        }
    }

    /**
     * Asks once.
     *
     * @throws io.davit.common.SizeLimit.ExceededException if the answer is too large for memory
     * @throws IOException with a reason for people if there is no whole answer within the deadline:
     *     k3s has no admin credential yet, nothing listens, the certificate is not its CA's
     */
    Answer send(Request request, Duration deadline) throws IOException, InterruptedException;

    /**
     * Gets a long text, and of it only the lines that begin so.
     *
     * @param path absolute, encoded: "/metrics"
     * @return the lines, each with a line feed behind it; what was refused is answered whole
     * @throws IOException as {@link #send}
     */
    Answer lines(String path, String beginning, Duration deadline)
            throws IOException, InterruptedException;
}
