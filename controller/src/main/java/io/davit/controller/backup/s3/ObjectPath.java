package io.davit.controller.backup.s3;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An object, or all that begin so, as people write it: "s3://backup/davit/".
 *
 * @param key without a leading slash; empty: the whole bucket
 */
public record ObjectPath(String bucket, String key) {

    /** How one begins. */
    public static final String SCHEME = "s3://";

    /** Only what needs no encoding in a URL and means no other folder. */
    private static final Pattern FORM =
            Pattern.compile(SCHEME + "([a-z0-9][a-z0-9.-]{1,61}[a-z0-9])((?:/[A-Za-z0-9._-]+)*)/?");

    /** Empty where the text is none. */
    public static Optional<ObjectPath> parse(String text) {
        var path = FORM.matcher(text);
        return path.matches() && !path.group(2).matches(".*/\\.{1,2}(/.*)?")
                ? Optional.of(new ObjectPath(path.group(1), path.group(2).replaceFirst("/", "")))
                : Optional.empty();
    }

    /** What lies below it under this name. */
    public ObjectPath inside(String name) {
        return new ObjectPath(bucket, key.isEmpty() ? name : key + "/" + name);
    }

    @Override
    public String toString() {
        return SCHEME + bucket + (key.isEmpty() ? "" : "/" + key);
    }
}
