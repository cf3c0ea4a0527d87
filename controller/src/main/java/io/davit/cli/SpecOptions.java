package io.davit.cli;

import com.google.protobuf.ByteString;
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
                    "All that hosts know of the cluster is made anew: the tokens, and etcd's"
                            + " authorities. Members, servers and workers restart for it, one"
                            + " member and one server at a time; what was known before opens"
                            + " nothing any more.")
    private boolean rotateCredentials;

    @Option(
            names = "--rotate-agent-token",
            description =
                    "Rotate only the token that workers join with. Servers and workers restart, one"
                            + " server at a time; etcd does not.")
    private boolean rotateAgentToken;

    @Option(
            names = "--replace",
            paramLabel = "NAME",
            description =
                    "This host's machine is gone for good, or was installed anew: the one that"
                            + " connects from its address now takes its place. May be given more"
                            + " than once.")
    private List<String> replace = new ArrayList<>();

    /** The file's content, read now. */
    ByteString yaml() {
        return ByteString.copyFrom(file.read());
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
