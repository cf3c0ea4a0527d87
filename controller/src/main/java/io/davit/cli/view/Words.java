package io.davit.cli.view;

import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;

/** Formats counts, host lists and empty cells. */
public final class Words {

    private static final int MOST_NAMES = 8;
    private static final int NAMES_IF_SHORTENED = 2;

    private Words() {}

    /** Returns "1 host" or "3 hosts". */
    static String count(long count, String noun) {
        return count + " " + noun + (count == 1 ? "" : "s");
    }

    /** Returns "e1, e2, e3", or "w1, w2 and 298 more" for a long list. */
    static String names(Collection<String> names) {
        return names.size() <= MOST_NAMES
                ? String.join(", ", names)
                : first(names, NAMES_IF_SHORTENED);
    }

    /** Lists at most {@code limit} items, and counts the others. */
    static String first(Collection<String> items, int limit) {
        List<String> shown = items.stream().limit(limit).toList();
        int more = items.size() - shown.size();
        return String.join(", ", shown) + (more == 0 ? "" : " and " + more + " more");
    }

    /** Returns what a host with this role is called, such as "etcd member". */
    static String hostWithRole(String role) {
        return switch (role) {
            case "etcd" -> "etcd member";
            case "load-balancer" -> "load balancer";
            case "control-plane" -> "server";
            default -> role;
        };
    }

    /** Replaces a host's name in a text, so that the texts of different hosts can be compared. */
    static String withoutHost(String text, String host) {
        return text.replaceAll("(?<![\\w./-])" + Pattern.quote(host) + "(?![\\w./-])", "HOST");
    }

    public static String orDash(String text) {
        return text.isEmpty() ? "-" : text;
    }
}
