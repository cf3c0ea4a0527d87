package io.davit.common;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/**
 * Streams the entries of an untrusted tar archive. Rejects an archive that exceeds its limits, ends
 * inside an entry, or has a name that is absolute or contains {@code ..}.
 */
public final class TarReader implements Closeable {

    private static final int BUFFER = 128 * 1024;

    private final Source source;
    private final TarArchiveInputStream tar;
    private final int maxEntries;
    private int entries;
    private TarArchiveEntry entry = new TarArchiveEntry("");

    /** Reads an uncompressed archive. The limit on bytes includes headers and skipped entries. */
    public TarReader(InputStream in, int maxEntries, long maxBytes) {
        this.source = new Source(in, maxBytes);
        this.tar =
                new TarArchiveInputStream(source) {
                    @Override
                    public void close() {} // closing an entry's content leaves the archive open
                };
        this.maxEntries = maxEntries;
    }

    /** Opens a tar.gz file. The limit on bytes applies after decompression. */
    public static TarReader gzip(Path file, int maxEntries, long maxBytes) throws IOException {
        var in = new BufferedInputStream(Files.newInputStream(file), BUFFER);
        try {
            return new TarReader(new GZIPInputStream(in, BUFFER), maxEntries, maxBytes);
        } catch (IOException e) {
            in.close();
            throw e;
        }
    }

    /** Moves to the next entry. Returns false at the end of the archive. */
    public boolean next() throws IOException {
        TarArchiveEntry next = tar.getNextEntry();
        if (next == null) {
            return false;
        }
        entry = next;
        if (++entries > maxEntries) {
            throw new IOException("the archive has more than " + maxEntries + " entries");
        }
        String name = entry.getName();
        if (name.startsWith("/") || List.of(name.split("/", -1)).contains("..")) {
            throw new IOException(
                    "the entry " + Names.printable(name) + " points outside the archive");
        }
        source.expect(entry.getSize());
        return true;
    }

    /** Returns the header of the current entry. */
    public TarArchiveEntry entry() {
        return entry;
    }

    /** Returns the content of the current entry. */
    public InputStream content() {
        return tar;
    }

    public boolean isRegularFile() {
        return entry.isFile() && !isSpecial();
    }

    public boolean isDirectory() {
        return entry.isDirectory() && !isSpecial();
    }

    /**
     * The library also reports these types as a file, or as a directory if the name ends in "/".
     */
    private boolean isSpecial() {
        return entry.isSymbolicLink()
                || entry.isLink()
                || entry.isSparse()
                || entry.isCharacterDevice()
                || entry.isBlockDevice()
                || entry.isFIFO();
    }

    /**
     * Rejects the current entry if it is setuid, setgid or too large.
     *
     * @param name the entry's name in the error
     */
    public void requireSafe(String name, long maxBytes) throws IOException {
        if ((entry.getMode() & 06000) != 0) {
            throw new IOException("the entry " + Names.printable(name) + " is setuid or setgid");
        }
        if (entry.getSize() > maxBytes) {
            throw new IOException(
                    "the entry %s has %d bytes; the limit is %d"
                            .formatted(Names.printable(name), entry.getSize(), maxBytes));
        }
    }

    /** Writes the current entry to a new file. Fails if a file or link has that path. */
    public void extract(Path target, int mode) throws IOException {
        Files.copy(tar, target);
        Files.setPosixFilePermissions(target, AtomicFiles.permissions(mode));
    }

    @Override
    public void close() throws IOException {
        source.in.close();
    }

    /** Counts the archive's bytes. Skipping reads too, so a digest below sees every byte. */
    private static final class Source extends ChunkedInputStream {

        private final InputStream in;
        private final long maxBytes;
        private long position;
        private long entryEnd;

        Source(InputStream in, long maxBytes) {
            this.in = in;
            this.maxBytes = maxBytes;
        }

        void expect(long bytes) throws IOException {
            requireWithinLimit(bytes);
            entryEnd = position + bytes;
        }

        private void requireWithinLimit(long bytes) throws IOException {
            if (bytes > maxBytes - position) {
                throw new IOException("the archive unpacks to more than " + maxBytes + " bytes");
            }
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            int n = in.read(buffer, offset, length);
            if (n < 0 && position < entryEnd) {
                throw new IOException("the archive is truncated");
            }
            requireWithinLimit(n);
            position += Math.max(n, 0);
            return n;
        }
    }
}
