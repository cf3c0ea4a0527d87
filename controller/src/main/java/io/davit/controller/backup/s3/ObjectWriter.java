package io.davit.controller.backup.s3;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Writes one object of unknown size: at once if it is small, else in parts that the store puts
 * together at the end. Closed before {@link #finish} it leaves nothing.
 */
public final class ObjectWriter extends OutputStream {

    /** S3 takes 10,000 parts of at least 5 MiB; etcd's data have at most 8 GiB. */
    static final int PART = 8 << 20;

    private final Requests requests;
    private final String key;
    private final byte[] part = new byte[PART];
    private int length;
    private Optional<String> upload = Optional.empty();
    private final List<String> tags = new ArrayList<>();

    ObjectWriter(Requests requests, String key) {
        this.requests = requests;
        this.key = key;
    }

    @Override
    public void write(int single) throws IOException {
        write(new byte[] {(byte) single}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
        int from = offset;
        int left = count;
        while (left > 0) {
            if (length == PART) {
                sendPart();
            }
            int taken = Math.min(left, PART - length);
            System.arraycopy(bytes, from, part, length, taken);
            length += taken;
            from += taken;
            left -= taken;
        }
    }

    private void sendPart() throws IOException {
        if (upload.isEmpty()) {
            var begun = requests.send(Call.of("POST", key, Map.of("uploads", "")));
            upload = Optional.of(Xml.read(begun.body()).text("UploadId"));
        }
        var query = Map.of("partNumber", "" + (tags.size() + 1), "uploadId", upload.orElseThrow());
        var answer = requests.send(put(query));
        tags.add(
                answer.headers()
                        .firstValue("ETag")
                        .orElseThrow(() ->
                                new IOException(
                                        "the S3 service returned no ETag for an uploaded part")));
        length = 0;
    }

    /** With the digest that buckets want whose objects are locked for a time. */
    private Call put(Map<String, String> query) {
        byte[] content = Arrays.copyOf(part, length);
        return Call.of("PUT", key, query)
                .with(content)
                .with("Content-MD5", Base64.getEncoder().encodeToString(md5(content)));
    }

    private static byte[] md5(byte[] content) {
        try {
            return MessageDigest.getInstance("MD5").digest(content);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java runtime has MD5", e);
        }
    }

    /** All was written: the object is there afterwards. */
    public void finish() throws IOException {
        if (upload.isEmpty()) {
            requests.send(put(Map.of()));
            return;
        }
        sendPart();
        var answer =
                requests.send(
                        Call.of("POST", key, Map.of("uploadId", upload.get()))
                                .with(allParts().getBytes(StandardCharsets.UTF_8)));
        // the store may find out that it cannot after it has answered that it does
        if (Xml.read(answer.body()).name().equals("Error")) {
            throw new IOException(
                    "the S3 service cannot complete the multipart upload: "
                            + Xml.read(answer.body()).text("Message"));
        }
        upload = Optional.empty();
    }

    private String allParts() {
        var parts = new StringBuilder("<CompleteMultipartUpload>");
        for (int i = 0; i < tags.size(); i++) {
            parts.append(
                    "<Part><PartNumber>%d</PartNumber><ETag>%s</ETag></Part>"
                            .formatted(i + 1, escaped(tags.get(i))));
        }
        return parts.append("</CompleteMultipartUpload>").toString();
    }

    private static String escaped(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }

    @Override
    public void close() throws IOException {
        if (upload.isPresent()) {
            requests.send(Call.of("DELETE", key, Map.of("uploadId", upload.get())));
            upload = Optional.empty();
        }
    }
}
