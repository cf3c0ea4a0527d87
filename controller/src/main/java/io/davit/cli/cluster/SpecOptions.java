package io.davit.cli.cluster;

import com.google.protobuf.ByteString;
import io.davit.cli.spec.SpecFile;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What a plan is made of, whether it is only shown or carried out. */
final class SpecOptions {

    @Mixin private SpecFile file = new SpecFile();

    @Option(
            names = "--rotate-credentials",
            description =
                    "Rotate the cluster's tokens and etcd CAs, which invalidates the old ones. etcd"
                            + " members and servers restart one at a time; workers also restart.")
    private boolean rotateCredentials;

    @Option(
            names = "--rotate-agent-token",
            description =
                    "Rotate only the token that workers join with. Servers restart one at a time,"
                            + " and workers also restart. etcd does not restart.")
    private boolean rotateAgentToken;

    @Option(
            names = "--replace",
            paramLabel = "NAME",
            description =
                    "Use this if the machine of this host was lost or reinstalled. The machine that"
                        + " now connects from the host's address in the spec replaces it. Can be"
                        + " repeated.")
    private List<String> replace = new ArrayList<>();

    /** The file's content, read now. */
    ByteString yaml() {
        return ByteString.copyFrom(file.readComplete());
    }

    /** To be shown before line and column. */
    String fileName() {
        return file.shown();
    }

    List<String> replace() {
        return List.copyOf(replace);
    }

    boolean rotateAgentToken() {
        return rotateAgentToken;
    }

    boolean rotateCredentials() {
        return rotateCredentials;
    }
}
