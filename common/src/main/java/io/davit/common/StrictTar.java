package io.davit.common;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarConstants;

/**
 * The canonical tar format of bundles: regular files only, in POSIX.1-1988 (ustar), without times
 * or owners. Any tar program opens these archives. The reader accepts only the exact bytes that the
 * writer produces, so a given list of files has exactly one archive.
 */
public final class StrictTar {

    /** Larger ones do not fit into eleven octal digits. */
    public static final long LONGEST_FILE = (1L << 33) - 1;

    private static final int BLOCK = 512;
    private static final int MAX_ENTRIES = 10_000;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9.,+:~%_=/-]{0,99}");
    private static final String DAMAGED =
            "the file is not a tar archive of regular files (ustar), or it is damaged";
    private static final byte[] MAGIC = {'u', 's', 't', 'a', 'r', 0, '0', '0'};

    private StrictTar() {}

    /** A file of an archive. */
    public record Entry(String name, long sizeBytes) {}

    /** Whether an entry may have this name: a relative path of plain printable characters. */
    public static boolean isName(String name) {
        return NAME.matcher(name).matches()
                && !name.endsWith("/")
                && List.of(name.split("/", -1)).stream()
                        .noneMatch(part -> part.isEmpty() || part.equals(".") || part.equals(".."));
    }

    /** Writes an archive; the stream stays open. */
    public static final class Writer {

        private final OutputStream out;
        private final Set<String> names = new HashSet<>();

        public Writer(OutputStream out) {
            this.out = out;
        }

        /**
         * Adds a file.
         *
         * @throws IOException if the content is not exactly so long, or the name is none
         */
        public void add(String name, long sizeBytes, InputStream content) throws IOException {
            if (!isName(name) || !names.add(name)) {
                throw new IOException(
                        "cannot write %s into the archive: %s"
                                .formatted(
                                        Names.printable(name),
                                        isName(name)
                                                ? "the archive already contains it"
                                                : "the name is not allowed"));
            }
            if (sizeBytes < 0 || sizeBytes > LONGEST_FILE) {
                throw new IOException(
                        "cannot write %s into the archive: its size of %d bytes is not supported"
                                .formatted(name, sizeBytes));
            }
            out.write(header(name, sizeBytes));
            byte[] buffer = new byte[128 * 1024];
            long left = sizeBytes;
            for (int n = content.read(buffer); n >= 0; n = content.read(buffer)) {
                left -= n;
                if (left < 0) {
                    break;
                }
                out.write(buffer, 0, n);
            }
            if (left != 0) {
                throw new IOException(
                        "cannot write %s into the archive: its size changed and is no longer %d bytes"
                                .formatted(name, sizeBytes));
            }
            out.write(new byte[padding(sizeBytes)]);
        }

        /** Writes the end. */
        public void end() throws IOException {
            out.write(new byte[2 * BLOCK]);
            out.flush();
        }

        private static byte[] header(String name, long sizeBytes) {
            byte[] header = new byte[BLOCK];
            put(header, 0, name);
            put(header, 100, "0000644\0");
            put(header, 108, "0000000\0");
            put(header, 116, "0000000\0");
            put(header, 124, "%011o\0".formatted(sizeBytes));
            put(header, 136, "00000000000\0");
            header[156] = '0';
            System.arraycopy(MAGIC, 0, header, 257, MAGIC.length);
            put(header, 148, "%06o\0 ".formatted(checksum(header)));
            return header;
        }

        private static void put(byte[] header, int offset, String text) {
            byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
            System.arraycopy(bytes, 0, header, offset, bytes.length);
        }
    }

    /** Checks the raw headers and padding before {@link TarReader} interprets them. */
    public static final class Reader {

        private final PushbackInputStream in;
        private final TarReader tar;
        private final Set<String> names = new HashSet<>();
        private boolean ended;

        public Reader(InputStream in) {
            this.in = new PushbackInputStream(in, 2 * BLOCK);
            this.tar = new TarReader(this.in, MAX_ENTRIES, Long.MAX_VALUE);
        }

        /**
         * Moves to the next file, whose data is then {@link #content()}. Returns empty at the end.
         *
         * @throws IOException if the archive is truncated or not canonical
         */
        public Optional<Entry> next() throws IOException {
            if (ended) {
                return Optional.empty();
            }
            if (!names.isEmpty()) {
                content().transferTo(OutputStream.nullOutputStream());
            }
            byte[] padding = read(padding(tar.entry().getSize()));
            if (!isZero(padding)) {
                throw new IOException("the archive has unexpected data between two files");
            }
            byte[] header = read(BLOCK);
            if (isZero(header)) {
                if (!isZero(read(BLOCK)) || in.read() >= 0) {
                    throw new IOException("the archive has unexpected data after its end");
                }
                ended = true;
                return Optional.empty();
            }
            Entry entry = check(header);
            if (!names.add(entry.name())) {
                throw new IOException("the archive contains " + entry.name() + " twice");
            }
            in.unread(header);
            in.unread(padding);
            tar.next();
            return Optional.of(entry);
        }

        /** Returns the content of the current file. */
        public InputStream content() {
            return tar.content();
        }

        private byte[] read(int length) throws IOException {
            byte[] bytes = in.readNBytes(length);
            if (bytes.length < length) {
                throw new IOException("the archive is truncated");
            }
            return bytes;
        }

        private static Entry check(byte[] header) throws IOException {
            TarArchiveEntry entry;
            try {
                entry = new TarArchiveEntry(header);
            } catch (IllegalArgumentException | UncheckedIOException e) {
                throw new IOException(DAMAGED, e);
            }
            if (!Arrays.equals(header, 257, 257 + MAGIC.length, MAGIC, 0, MAGIC.length)
                    || !entry.isCheckSumOK()
                    || entry.getSize() > LONGEST_FILE) {
                throw new IOException(DAMAGED);
            }
            String name = Names.printable(entry.getName());
            if (entry.getLinkFlag() != TarConstants.LF_NORMAL || !entry.getLinkName().isEmpty()) {
                throw new IOException("the archive entry " + name + " is not a regular file");
            }
            if (!isName(entry.getName()) || header[345] != 0) { // 345: the name's prefix
                throw new IOException("the archive has an entry with the invalid name " + name);
            }
            if ((entry.getMode() & 07000) != 0) {
                throw new IOException("the archive entry " + name + " is setuid, setgid or sticky");
            }
            if (!Arrays.equals(header, Writer.header(entry.getName(), entry.getSize()))) {
                throw new IOException(
                        "the header of the archive entry " + name + " has unexpected fields");
            }
            return new Entry(entry.getName(), entry.getSize());
        }

        private static boolean isZero(byte[] bytes) {
            return Arrays.equals(bytes, new byte[bytes.length]);
        }
    }

    private static int padding(long sizeBytes) {
        return (int) ((BLOCK - sizeBytes % BLOCK) % BLOCK);
    }

    /** The sum of all bytes, those of the sum itself as spaces. */
    private static int checksum(byte[] header) {
        int sum = 8 * ' ';
        for (int i = 0; i < BLOCK; i++) {
            sum += i >= 148 && i < 156 ? 0 : header[i] & 0xff;
        }
        return sum;
    }
}
