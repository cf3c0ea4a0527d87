package io.davit.controller.model.spec;

import io.davit.controller.model.spec.ClusterSpec.HostSpec;
import io.davit.controller.model.version.Versions;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Map;

/** Changes values in a file's text, and nothing around them: comments and order stay. */
public final class SpecText {

    private SpecText() {}

    /**
     * A value, and another one in its place.
     *
     * @param from the first character that may be the value's
     */
    private record Change(int from, String value, String next) {

        String in(String text) {
            int at = text.indexOf(value, from);
            return at < 0
                    ? text
                    : text.substring(0, at) + next + text.substring(at + value.length());
        }
    }

    /**
     * The file with another address of a host.
     *
     * @param yaml UTF-8, as it was read
     * @param read of this very file, without problems
     * @param host one of its hosts
     */
    public static byte[] withAddress(byte[] yaml, ReadSpec read, HostSpec host, String address) {
        String text = new String(yaml, StandardCharsets.UTF_8);
        int index = read.spec().orElseThrow().cluster().hosts().indexOf(host);
        return change(text, read, "hosts[" + index + "].address", host.address(), address)
                .in(text)
                .getBytes(StandardCharsets.UTF_8);
    }

    /**
     * The file with other versions of K3s and etcd, where it names them.
     *
     * @param yaml UTF-8, as it was read
     * @param read of this very file, without problems
     */
    public static byte[] withVersions(byte[] yaml, ReadSpec read, Versions versions) {
        String text = new String(yaml, StandardCharsets.UTF_8);
        var changes = new ArrayList<Change>();
        Map.of("k3s.version", versions.k3s(), "etcd.version", versions.etcd())
                .forEach((path, version) ->
                        read.places()
                                .text(path)
                                .ifPresent(written ->
                                        changes.add(
                                                change(
                                                        text,
                                                        read,
                                                        path,
                                                        written,
                                                        version.toString()))));
        read.places()
                .text("k3s.channel")
                .ifPresent(channel -> {
                    Change value =
                            change(text, read, "k3s.channel", channel, versions.k3s().toString());
                    changes.add(value);
                    changes.add(
                            new Change(
                                    text.lastIndexOf("channel", value.from()),
                                    "channel",
                                    "version"));
                });
        // the later one first, so that the place of the other stays
        changes.sort(Comparator.comparingInt(Change::from).reversed());
        String next = text;
        for (Change change : changes) {
            next = change.in(next);
        }
        return next.getBytes(StandardCharsets.UTF_8);
    }

    private static Change change(
            String text, ReadSpec read, String path, String value, String next) {
        var place = read.places().of(path);
        int line = 0;
        for (int i = 1; i < place.line(); i++) {
            line = text.indexOf('\n', line) + 1;
        }
        return new Change(line + place.column() - 1, value, next);
    }
}
