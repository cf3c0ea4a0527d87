package io.davit.controller.backup.s3;

import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A bucket, addressed by its path, which every store understands. An object is there whole or not
 * at all. No method asks anybody but the store.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonS3/latest/API/">S3's API</a>
 */
public final class Bucket {

    private final Requests requests;

    public Bucket(BucketSettings settings, Clock clock) {
        this(settings, clock, Duration.ofSeconds(1));
    }

    Bucket(BucketSettings settings, Clock clock, Duration pause) {
        this.requests = new Requests(settings, clock, pause);
    }

    /**
     * The names of the objects directly in a folder.
     *
     * @param folder what keys begin with, its last slash included; empty: the whole bucket
     */
    public Set<String> names(String folder) throws IOException {
        var names = new TreeSet<String>();
        var query =
                new TreeMap<>(
                        Map.of(
                                "list-type", "2",
                                "prefix", folder,
                                "delimiter", "/",
                                "encoding-type", "url"));
        while (true) {
            var page = Xml.read(requests.send(Call.of("GET", "", query)).body());
            for (Xml object : page.all("Contents")) {
                names.add(key(page, object).substring(folder.length()));
            }
            if (!advance(query, page, Map.of("continuation-token", "NextContinuationToken"))) {
                return names;
            }
        }
    }

    /**
     * Changes the query so that it requests the next page. Returns false after the last page.
     *
     * @param markers query parameters, with the elements of the page that hold their next values
     */
    private static boolean advance(Map<String, String> query, Xml page, Map<String, String> markers)
            throws IOException {
        if (!page.text("IsTruncated").equals("true")) {
            return false;
        }
        var before = Map.copyOf(query);
        markers.forEach((parameter, element) -> {
            if (!page.text(element).isEmpty()) {
                query.put(parameter, page.text(element));
            }
        });
        if (before.equals(query)) {
            throw new IOException("the S3 service returned a truncated list without a next page");
        }
        return true;
    }

    private static String key(Xml page, Xml object) {
        String key = object.text("Key");
        return page.text("EncodingType").equals("url")
                ? URLDecoder.decode(key, StandardCharsets.UTF_8)
                : key;
    }

    /** Whether there is such an object. */
    public boolean has(String key) throws IOException {
        try {
            requests.send(Call.of("HEAD", key, Map.of()));
            return true;
        } catch (RefusedException e) {
            if (e.isNotFound()) {
                return false;
            }
            throw e;
        }
    }

    /** Writes an object of any size; it is there when the writer was told that it is whole. */
    public ObjectWriter write(String key) {
        return new ObjectWriter(requests, key);
    }

    /**
     * Reads an object, piece by piece.
     *
     * @throws IOException if it is not there
     */
    public InputStream open(String key) throws IOException {
        var object = new ObjectReader(requests, key);
        object.fetch();
        return object;
    }

    /** Removes an object, if it is there. */
    public void remove(String key) throws IOException {
        requests.send(Call.of("DELETE", key, Map.of()));
    }

    /**
     * An object that somebody began to write.
     *
     * @param upload its id
     */
    public record Unfinished(String key, String upload, Instant since) {}

    /** Those that begin so; what was sent of them takes room, and costs money. */
    public List<Unfinished> unfinished(String folder) throws IOException {
        var query = new TreeMap<>(Map.of("uploads", "", "prefix", folder));
        var markers =
                Map.of("key-marker", "NextKeyMarker", "upload-id-marker", "NextUploadIdMarker");
        var found = new ArrayList<Unfinished>();
        Xml page;
        do {
            page = Xml.read(requests.send(Call.of("GET", "", query)).body());
            for (Xml upload : page.all("Upload")) {
                String key = upload.text("Key");
                String id = upload.text("UploadId");
                String said = upload.text("Initiated");
                String since = said.isEmpty() ? timeOfFirstPart(key, id) : said;
                if (!since.isEmpty()) {
                    found.add(new Unfinished(key, id, instant(since)));
                }
            }
        } while (advance(query, page, markers));
        return found;
    }

    /**
     * SeaweedFS (4.18) does not say when an upload began. Empty without a part: that takes no room.
     */
    private String timeOfFirstPart(String key, String upload) throws IOException {
        var parts = Xml.read(requests.send(Call.of("GET", key, Map.of("uploadId", upload))).body());
        return parts.all("Part").stream()
                .map(part -> part.text("LastModified"))
                .findFirst()
                .orElse("");
    }

    private static Instant instant(String text) throws IOException {
        try {
            return Instant.parse(text);
        } catch (DateTimeParseException e) {
            throw new IOException("the S3 service's response is not a list of uploads", e);
        }
    }

    /** Removes what was sent of an object that is not whole. */
    public void abandon(Unfinished begun) throws IOException {
        requests.send(Call.of("DELETE", begun.key(), Map.of("uploadId", begun.upload())));
    }
}
