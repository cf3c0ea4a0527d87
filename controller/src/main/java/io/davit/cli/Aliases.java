package io.davit.cli;

import java.util.ArrayList;
import java.util.List;

/**
 * Rewrites the first words of a command line to the command that they stand for. This happens
 * before parsing, so aliases appear in no command list, and only the real command is loaded.
 *
 * <p>Verbs such as {@code delete} and {@code reset} mean different things in different tools. They
 * are not aliases; {@link Hints} names the right command instead.
 */
final class Aliases {

    private static final String LISTS =
            "hosts|host|nodes|node|clusters|cluster|operations|operation|operators|operator|agents"
                    + "|agent|artifacts|artifact|tokens|token|contexts|context|events|event"
                    + "|snapshots|snapshot|versions|releases";

    /**
     * The rules, applied once each and in order. In a pattern, {@code a|b} matches either word,
     * {@code *} matches any word that is not an option, and a final {@code .} requires that only
     * options follow. In a replacement, {@code $N} is the Nth matched word.
     */
    private static final String[][] RULES = {
        // kubectl's verbs
        {"get|list|ls " + LISTS + " .", "$2 list"},
        {"get cluster|clusters *", "status $3"},
        {"get spec|specs *", "spec show $3"},
        {"get|describe host|hosts|node|nodes|cluster|clusters|operation|operations *", "why $3"},
        {"describe host|hosts|node|nodes .", "hosts"},
        {"describe cluster|clusters .", "status"},
        {"describe * .", "why $2"},
        {"config get-contexts", "context list"},
        {"config use-context", "context use"},
        {"config current-context", "context current"},
        {"config delete-context", "context remove"},
        // other names of top-level commands
        {"--version|-V|-v", "version --client"},
        {"diff", "plan"},
        {"validate", "spec validate"},
        {"health", "status"},
        {"releases", "versions"},
        {"controller init|serve|backup|restore|adopt", "$2"},
        // singular and plural
        {"host|node|nodes", "hosts"},
        {"cluster", "clusters"},
        {"operation", "operations"},
        {"operator", "operators"},
        {"agent", "agents"},
        {"artifact", "artifacts"},
        {"event", "events"},
        {"tokens .", "token list"},
        {"tokens", "token"},
        {"contexts", "context"},
        {"credentials", "credential"},
        {"specs", "spec"},
        {"log", "logs"},
        {"snapshot|snapshots", "etcd $1"},
        {"etcd snapshot list|ls", "etcd snapshots $3"},
        {"etcd snapshot remove|rm|delete *", "etcd snapshots $3 $4"},
        // list and remove
        {"hosts|clusters|operators|token|context ls", "$1 list"},
        {"operations|agents|artifacts|events|versions list|ls", "$1"},
        {"audit list|ls", "audit tail"},
        {"hosts|clusters|operators|artifacts|context rm|delete", "$1 remove"},
        {"token remove|rm|delete", "token revoke"},
        {"etcd snapshots rm|delete", "etcd snapshots remove"},
        {"etcd snapshots list|ls", "etcd snapshots"},
        // clearer names of subcommands
        {"hosts revoke|ban", "hosts evict"},
        {"hosts describe", "why"},
        {"operations show|get|describe *", "why $3"},
        {"ca rollback", "ca back"},
        {"ca status", "ca"},
        {"context get-contexts", "context list"},
        {"context use-context", "context use"},
        {"context current-context", "context current"},
        {"context delete-context", "context remove"},
    };

    private Aliases() {}

    /** Returns the command line with real command names. Arguments and options stay unchanged. */
    static List<String> resolve(List<String> typed) {
        List<String> words = typed;
        for (String[] rule : RULES) {
            words = apply(rule[0].split(" "), rule[1], words);
        }
        return words;
    }

    private static List<String> apply(String[] pattern, String replacement, List<String> words) {
        for (int i = 0; i < pattern.length; i++) {
            if (!matches(pattern[i], words, i)) {
                return words;
            }
        }
        var result = new ArrayList<String>();
        for (String word : replacement.split(" ")) {
            result.add(word.startsWith("$") ? words.get(word.charAt(1) - '1') : word);
        }
        int matched = pattern.length - (pattern[pattern.length - 1].equals(".") ? 1 : 0);
        result.addAll(words.subList(matched, words.size()));
        return result;
    }

    private static boolean matches(String pattern, List<String> words, int index) {
        boolean present = index < words.size();
        boolean argument = present && !words.get(index).startsWith("-");
        return switch (pattern) {
            case "*" -> argument;
            case "." -> !argument;
            default -> present && List.of(pattern.split("\\|")).contains(words.get(index));
        };
    }
}
