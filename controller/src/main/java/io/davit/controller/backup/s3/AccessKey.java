package io.davit.controller.backup.s3;

import io.davit.common.Secret;
import io.davit.controller.state.files.PrivateFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * By what a store knows us. It comes from a file and from nowhere else: no environment is asked,
 * and no service of a cloud.
 *
 * @param session of credentials that end; empty: they do not
 */
record AccessKey(String id, Secret secret, Optional<Secret> session) {

    private static final Pattern LINE = Pattern.compile("\\s*(aws_[a-z_]+)\\s*=\\s*(\\S+)\\s*");

    /**
     * Reads a file as AWS' own tools have it, with one profile in it.
     *
     * @throws IOException if it cannot be read, others may read it, or a line lacks
     */
    static AccessKey read(Path file) throws IOException {
        PrivateFile.require("credentials file", file);
        Map<String, String> values = new HashMap<>();
        for (String line : Files.readAllLines(file)) {
            var value = LINE.matcher(line);
            if (value.matches() && values.put(value.group(1), value.group(2)) != null) {
                throw new IOException(
                        "%s contains %s twice; keep only one AWS profile (one access key) in the file"
                                .formatted(file, value.group(1)));
            }
        }
        return new AccessKey(
                required(values, "aws_access_key_id", file),
                Secret.ofText(required(values, "aws_secret_access_key", file)),
                Optional.ofNullable(values.get("aws_session_token")).map(Secret::ofText));
    }

    private static String required(Map<String, String> values, String name, Path file)
            throws IOException {
        String value = values.get(name);
        if (value == null) {
            throw new IOException("%s has no line \"%s = …\"".formatted(file, name));
        }
        return value;
    }
}
