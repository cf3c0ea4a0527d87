package io.davit.controller.backup.s3;

import io.davit.common.ChunkedInputStream;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/** Reads an object by pieces, so that a connection that breaks costs one of them. */
final class ObjectReader extends ChunkedInputStream {

    /** Who only looks what it is needs no more. */
    private static final int FIRST = 64 << 10;

    private static final int PIECE = 8 << 20;

    private static final Pattern RANGE = Pattern.compile("bytes (\\d+)-\\d+/(\\d+)");

    private final Requests requests;
    private final String key;
    private byte[] piece = {};
    private int next;
    private long fetched;
    private boolean ended;

    ObjectReader(Requests requests, String key) {
        this.requests = requests;
        this.key = key;
    }

    @Override
    public int read(byte[] into, int offset, int count) throws IOException {
        Objects.checkFromIndexSize(offset, count, into.length);
        if (count == 0) {
            return 0;
        }
        if (isAtEnd()) {
            return -1;
        }
        int taken = Math.min(count, piece.length - next);
        System.arraycopy(piece, next, into, offset, taken);
        next += taken;
        return taken;
    }

    private boolean isAtEnd() throws IOException {
        while (next == piece.length && !ended) {
            fetch();
        }
        return next == piece.length;
    }

    /** Gets the next piece. */
    void fetch() throws IOException {
        long last = fetched + (fetched == 0 ? FIRST : PIECE) - 1;
        try {
            var answer =
                    requests.send(
                            Call.of("GET", key, Map.of())
                                    .with("Range", "bytes=%d-%d".formatted(fetched, last)));
            piece = answer.body();
            next = 0;
            fetched += piece.length;
            ended = fetched >= total(answer, fetched - piece.length);
        } catch (RefusedException e) {
            if (!e.isBehindEnd()) {
                throw e;
            }
            ended = true; // nothing is in it
        }
    }

    /** How long all of it is; a store that knows no ranges sends all of it. */
    private long total(HttpResponse<byte[]> answer, long asked) throws IOException {
        var range = RANGE.matcher(answer.headers().firstValue("Content-Range").orElse(""));
        long from = range.matches() ? Long.parseLong(range.group(1)) : 0;
        if (from != asked || answer.body().length == 0 && range.matches()) {
            throw new IOException(
                    "the S3 service returned a different byte range of %s than requested"
                            .formatted(key));
        }
        return range.matches() ? Long.parseLong(range.group(2)) : answer.body().length;
    }
}
