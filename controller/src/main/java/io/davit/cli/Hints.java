package io.davit.cli;

import java.util.Arrays;
import java.util.Optional;

/** Names the right command for words that users know from other tools and that Davit lacks. */
final class Hints {

    private static final String APPLY = ", then run davit apply -f FILE";

    /** A regular expression for the command and the unknown word, and the advice. First wins. */
    private static final String[][] HINTS = {
        {
            "get|list|ls",
            "run davit get with one of these words: hosts, clusters, operations, events, agents,"
                + " artifacts, snapshots, versions, tokens, operators or contexts; for Kubernetes"
                + " objects, use kubectl"
        },
        {"describe|inspect", "run davit why with the name of one host, cluster or operation"},
        {
            "reset|destroy|teardown",
            "to remove a cluster, run davit clusters remove NAME with --keep-data or --destroy-data"
        },
        {
            "delete|remove|rm",
            "to remove a cluster, run davit clusters remove NAME; to remove a host, delete it from"
                    + " the spec"
                    + APPLY
                    + "; for unassigned hosts and pool members, run davit hosts remove"
        },
        {
            "(clusters |hosts )?(upgrade|update)",
            "to upgrade K3s or etcd, change the version in the spec"
                    + APPLY
                    + "; to upgrade Davit's agents, run davit agents upgrade"
        },
        {
            "(clusters )?(rollback|downgrade|undo)",
            "run davit operations watch OPERATION to see how an upgrade can be rolled back; to"
                    + " restore the data and the versions, run davit etcd restore SNAPSHOT"
                    + " --with-versions"
        },
        {
            "install|bootstrap|up|(clusters )?create",
            "to create a cluster, write a spec (davit spec example)"
                    + APPLY
                    + "; to install the controller and the agents, see davit --help"
        },
        {
            "join|hosts (add|join|create)",
            "create a token with davit token create, install the agent on the host, add the host to"
                    + " the spec"
                    + APPLY
        },
        {"(clusters )?(scale|edit|patch|label|taint)", "change the spec" + APPLY},
        {
            "(hosts )?(drain|cordon|uncordon)",
            "use kubectl to drain or cordon a node; davit hosts reboot drains each node itself"
        },
        {"reboot|restart", "to reboot hosts one at a time, run davit hosts reboot HOST"},
        {"approve", "run davit hosts approve HOST, or davit operations approve OPERATION"},
        {
            "cancel|pause|resume|watch|wait",
            "run davit operations with watch, pause, resume or cancel"
        },
        {
            "config|login|context set-context",
            "to add a controller, run davit context add NAME; for kubectl, run davit kubeconfig"
                    + " CLUSTER"
        },
        {"controller", "run davit controller with one of init, serve, backup, restore or adopt"},
        {"users?", "run davit operators to list Davit's users"},
        {"etcd (status|members?|health)", "run davit status to see the etcd members"},
        {
            "clusters remove --dry-run",
            "omit --yes: the command then lists the affected hosts and asks before it changes"
                    + " anything"
        },
        {
            "hosts remove --dry-run",
            "run davit hosts to see the hosts. Removing pool members asks for confirmation unless"
                    + " you add --yes; removing a host by ID does not ask"
        },
        {"adopt --dry-run", "run davit adopt without --confirm, which changes nothing"},
        {"init --dry-run", "run davit doctor controller, which checks this machine"},
        {
            "(hosts|ca|artifacts|operators|operations|agents) \\w+ --dry-run",
            "this command has no preview; run davit $NOUN to see the current state"
        },
        {"etcd .* --dry-run", "this command has no preview; run davit etcd snapshots for a list"},
        {"token \\w+ --dry-run", "this command has no preview; run davit token list for a list"},
        {
            ".*--dry-run",
            "this command has no preview; to preview a change to a cluster, run davit plan -f FILE"
        },
        {
            ".* --context",
            "this command does not use a credential, so a context has no effect; omit --context"
        },
    };

    private Hints() {}

    /**
     * Returns the advice for an unknown word.
     *
     * @param typed the command without "davit", followed by the word: "hosts drain"
     */
    static Optional<String> of(String typed) {
        return Arrays.stream(HINTS)
                .filter(hint -> typed.matches(hint[0]))
                .findFirst()
                .map(hint -> hint[1].replace("$NOUN", typed.split(" ", 2)[0]));
    }
}
