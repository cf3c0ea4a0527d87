package io.davit.controller.model.spec;

import io.davit.controller.model.spec.FieldReader.Found;
import java.util.regex.Pattern;

/**
 * Files that a person puts on the nodes for k3s' first start (an audit policy, an admission
 * configuration). K3s' hardening guide has them below /var/lib/rancher; there they are in the way,
 * since whoever installs k3s wants to find its folders empty.
 *
 * @see <a href="https://docs.k3s.io/security/hardening-guide">CIS hardening guide</a>
 */
final class FilesOnNodes {

    /** Where they may lie: nothing of k3s, Davit or kubeadm is there. */
    static final String PLACE = "/etc/k3s/";

    private static final Pattern IN_THE_WAY = Pattern.compile("/(var/lib|etc)/rancher/(.*/)?");

    /** What k3s makes there itself, before anybody reads it. */
    private static final Pattern K3S_OWN =
            Pattern.compile("/var/lib/rancher/k3s/(server/(tls|cred)|agent)/.*");

    /** Flags of what a component writes itself: audit-log-path, root-dir, log-file. */
    private static final Pattern WRITTEN = Pattern.compile(".*([-_]path|[-_]dir|log[-_]file)");

    private final ProblemList problems;

    FilesOnNodes(ProblemList problems) {
        this.problems = problems;
    }

    /**
     * @param flag or key that names the file
     */
    void check(String flag, String path, Found<?> at) {
        int name = path.lastIndexOf('/') + 1;
        if (IN_THE_WAY.matcher(path.substring(0, name)).matches()
                && !K3S_OWN.matcher(path).matches()
                && !WRITTEN.matcher(flag).matches()) {
            problems.add(
                    at,
                    "file-in-the-way",
                    path + " is in a directory that must be empty when K3s is installed",
                    "put the file on the nodes as " + PLACE + path.substring(name));
        }
    }
}
