package io.davit.common;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** The size of an input that is held in memory. A larger input is refused, never truncated. */
public record SizeLimit(int bytes) {

    public static SizeLimit kibibytes(int count) {
        return new SizeLimit(count << 10);
    }

    public static SizeLimit mebibytes(int count) {
        return new SizeLimit(count << 20);
    }

    /**
     * Reads the stream to its end.
     *
     * @param what names the input in the error, such as "the output of findmnt"
     * @throws ExceededException if the input is larger than this limit
     */
    public byte[] read(InputStream in, String what) throws IOException {
        byte[] content = in.readNBytes(bytes);
        if (in.read() >= 0) {
            throw exceededBy(what);
        }
        return content;
    }

    /** Reads the stream like {@link #read} and decodes it as UTF-8. */
    public String readText(InputStream in, String what) throws IOException {
        return new String(read(in, what), StandardCharsets.UTF_8);
    }

    /** Returns the error for an input that is larger than this limit. */
    public ExceededException exceededBy(String what) {
        return new ExceededException(what + " is larger than the limit of " + this);
    }

    @Override
    public String toString() {
        if (bytes % (1 << 20) == 0) {
            return (bytes >> 20) + " MiB";
        }
        return bytes % (1 << 10) == 0 ? (bytes >> 10) + " KiB" : bytes + " bytes";
    }

    /** An input is larger than its limit. Reading it again does not help. */
    public static final class ExceededException extends IOException {

        private static final long serialVersionUID = 1L;

        private ExceededException(String message) {
            super(message);
        }
    }
}
