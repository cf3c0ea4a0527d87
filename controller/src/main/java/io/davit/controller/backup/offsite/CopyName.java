package io.davit.controller.backup.offsite;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The name of a copy: "prod-20261123-160501-k7qm.snapshot".
 *
 * @param snapshot its name; those of a cluster sort by time
 */
record CopyName(String cluster, String snapshot) {

    private static final Pattern FORM =
            Pattern.compile("([a-z0-9-]{1,63})-(\\d{8}-\\d{6}-[a-z0-9]{4})\\.snapshot");

    static Optional<CopyName> parse(String file) {
        var name = FORM.matcher(file);
        return name.matches()
                ? Optional.of(new CopyName(name.group(1), name.group(2)))
                : Optional.empty();
    }

    String file() {
        return cluster + "-" + snapshot + ".snapshot";
    }
}
