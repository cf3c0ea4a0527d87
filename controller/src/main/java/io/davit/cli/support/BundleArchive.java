package io.davit.cli.support;

import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.davit.common.Redaction;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/** Writes a tar.gz archive. Every text passes through {@link Redaction} on its way in. */
final class BundleArchive implements Closeable {

    private static final String FOLDER = "davit-support/";

    private final TarArchiveOutputStream tar;

    BundleArchive(OutputStream out) throws IOException {
        tar = new TarArchiveOutputStream(new GZIPOutputStream(out));
        tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
    }

    void addText(String name, String text) throws IOException {
        add(name, Redaction.of(text));
    }

    /** Masks each string before it is encoded, because JSON escapes would hide a secret's form. */
    void addJson(String name, Message message) throws IOException {
        add(name, JsonFormat.printer().print(redacted(message)) + "\n");
    }

    private static Message redacted(Message message) {
        Message.Builder copy = message.toBuilder();
        message.getAllFields()
                .forEach((field, value) -> copy.setField(field, redactedValue(value)));
        return copy.build();
    }

    private static Object redactedValue(Object value) {
        return switch (value) {
            case String text -> Redaction.of(text);
            case Message message -> redacted(message);
            case List<?> list -> list.stream().map(BundleArchive::redactedValue).toList();
            default -> value;
        };
    }

    private void add(String name, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        var entry = new TarArchiveEntry(FOLDER + name);
        entry.setSize(bytes.length);
        entry.setMode(0100600);
        tar.putArchiveEntry(entry);
        tar.write(bytes);
        tar.closeArchiveEntry();
    }

    @Override
    public void close() throws IOException {
        tar.close();
    }
}
