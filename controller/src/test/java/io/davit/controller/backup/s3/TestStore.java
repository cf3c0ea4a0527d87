package io.davit.controller.backup.s3;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.davit.common.AtomicFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A store on loopback with one bucket. It does what S3's documentation says of the requests that it
 * knows, holds every one of them to its signature, and tells names two at a time.
 */
public final class TestStore implements AutoCloseable {

    public static final String BUCKET = "backup";
    static final String ID = "AKIAIOSFODNN7EXAMPLE";
    private static final String SECRET = "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY";
    private static final String REGION = "eu-test-1";

    private static final int PAGE = 2;
    private static final int SMALLEST_PART = 5 << 20;
    private static final Pattern RANGE = Pattern.compile("bytes=(\\d+)-(\\d+)");

    private final HttpServer server;
    private String movedTo = "";
    private final Clock clock;
    private final TreeMap<String, byte[]> objects = new TreeMap<>();
    private final TreeMap<String, Upload> uploads = new TreeMap<>();
    private final List<String> requests = new ArrayList<>();
    private int failures;
    private boolean refuses;

    private record Upload(String key, String since, TreeMap<Integer, byte[]> parts) {}

    public TestStore(Clock clock) throws IOException {
        this.clock = clock;
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", this::answer);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.start();
    }

    /** How it is reached, with its access key in a new file of this folder. */
    public BucketSettings settings(Path folder) throws IOException {
        return settings(folder, SECRET);
    }

    BucketSettings settings(Path folder, String secret) throws IOException {
        Path credentials = folder.resolve("s3.credentials");
        Files.writeString(
                credentials,
                "[default]\naws_access_key_id = %s\naws_secret_access_key=%s\n"
                        .formatted(ID, secret));
        Files.setPosixFilePermissions(credentials, AtomicFiles.permissions(0600));
        return new BucketSettings(
                URI.create("http://127.0.0.1:" + server.getAddress().getPort()),
                REGION,
                BUCKET,
                credentials,
                Optional.empty());
    }

    /** The next requests, so many, are refused as by a busy store. */
    public synchronized void fail(int times) {
        failures = times;
    }

    /** This access key may nothing from now on, or all again. */
    public synchronized void refuse(boolean now) {
        refuses = now;
    }

    public synchronized List<String> keys() {
        return List.copyOf(objects.keySet());
    }

    /** Puts an object there by other means. */
    public synchronized void put(String key, byte[] content) {
        objects.put(key, content);
    }

    /** Objects that somebody began to write. */
    public synchronized List<String> begun() {
        return uploads.values().stream().map(Upload::key).toList();
    }

    /** Answers like Amazon for a bucket in another region: 301 without a Location header. */
    synchronized void moveTo(String region) {
        movedTo = region;
    }

    synchronized List<String> requests() {
        return List.copyOf(requests);
    }

    private synchronized void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] body = exchange.getRequestBody().readAllBytes();
            String path = exchange.getRequestURI().getRawPath();
            requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
            if (!movedTo.isEmpty()) {
                exchange.getResponseHeaders().set("x-amz-bucket-region", movedTo);
                refuse(exchange, "301 PermanentRedirect");
                return;
            }
            String refusal =
                    failures-- > 0
                            ? "503 SlowDown"
                            : refuses
                                    ? "403 AccessDenied"
                                    : new SignatureCheck(ID, SECRET, REGION)
                                            .against(exchange, body);
            if (!refusal.isEmpty()) {
                refuse(exchange, refusal);
            } else if (exchange.getRequestMethod().equals("PUT")
                    && !md5(body).equals(exchange.getRequestHeaders().getFirst("Content-MD5"))) {
                refuse(exchange, "400 BadDigest");
            } else if (!path.startsWith("/" + BUCKET)) {
                refuse(exchange, "404 NoSuchBucket");
            } else {
                String key = path.substring(BUCKET.length() + 1).replaceFirst("^/", "");
                answer(exchange, key, query(exchange), body);
            }
        }
    }

    private static String md5(byte[] body) {
        try {
            byte[] digest = MessageDigest.getInstance("MD5").digest(body);
            return Base64.getEncoder().encodeToString(digest);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static TreeMap<String, String> query(HttpExchange exchange) {
        var query = new TreeMap<String, String>();
        String raw = Optional.ofNullable(exchange.getRequestURI().getRawQuery()).orElse("");
        for (String pair : raw.split("&", -1)) {
            String[] halves = (pair + "=").split("=", -1);
            query.put(halves[0], URLDecoder.decode(halves[1], StandardCharsets.UTF_8));
        }
        return query;
    }

    private void answer(
            HttpExchange exchange, String key, TreeMap<String, String> query, byte[] body)
            throws IOException {
        String what =
                exchange.getRequestMethod()
                        + (key.isEmpty() ? " bucket" : "")
                        + (query.containsKey("uploads") ? " uploads" : "")
                        + (query.containsKey("uploadId") ? " upload" : "");
        switch (what) {
            case "GET bucket" -> send(exchange, 200, names(query));
            case "GET bucket uploads" ->
                    send(exchange, 200, uploads(query.getOrDefault("upload-id-marker", "")));
            case "PUT" -> {
                objects.put(key, body);
                send(exchange, 200, "");
            }
            case "POST uploads" -> {
                String id = "upload" + requests.size();
                uploads.put(id, new Upload(key, clock.instant().toString(), new TreeMap<>()));
                send(exchange, 200, "<R><UploadId>%s</UploadId></R>".formatted(id));
            }
            case "PUT upload" -> {
                int number = Integer.parseInt(query.getOrDefault("partNumber", ""));
                upload(query).parts().put(number, body);
                exchange.getResponseHeaders().set("ETag", tag(number));
                send(exchange, 200, "");
            }
            case "POST upload" -> complete(exchange, query, body);
            case "DELETE upload" -> {
                uploads.remove(query.get("uploadId"));
                exchange.sendResponseHeaders(204, -1);
            }
            case "DELETE" -> {
                objects.remove(key);
                exchange.sendResponseHeaders(204, -1);
            }
            case "HEAD", "GET" -> object(exchange, key);
            default -> refuse(exchange, "501 NotImplemented");
        }
    }

    private static String tag(int part) {
        return "\"%d&%d\"".formatted(part, part);
    }

    private Upload upload(TreeMap<String, String> query) {
        return Objects.requireNonNull(uploads.get(query.getOrDefault("uploadId", "")));
    }

    private void complete(HttpExchange exchange, TreeMap<String, String> query, byte[] body)
            throws IOException {
        var parts = upload(query).parts();
        String wanted =
                parts.keySet().stream()
                        .map(number ->
                                "<Part><PartNumber>%d</PartNumber><ETag>%s</ETag></Part>"
                                        .formatted(number, tag(number).replace("&", "&amp;")))
                        .collect(Collectors.joining());
        boolean small =
                parts.headMap(parts.lastKey()).values().stream()
                        .anyMatch(part -> part.length < SMALLEST_PART);
        if (small || !new String(body, StandardCharsets.UTF_8).contains(">" + wanted + "<")) {
            // after its first bytes an answer cannot become another one
            send(exchange, 200, " \n<Error><Code>x</Code><Message>bad parts</Message></Error>");
            return;
        }
        int length = parts.values().stream().mapToInt(part -> part.length).sum();
        byte[] whole = new byte[length];
        int at = 0;
        for (byte[] part : parts.values()) {
            System.arraycopy(part, 0, whole, at, part.length);
            at += part.length;
        }
        objects.put(upload(query).key(), whole);
        uploads.remove(query.get("uploadId"));
        send(exchange, 200, " \n<?xml version=\"1.0\"?><CompleteMultipartUploadResult/>");
    }

    private void object(HttpExchange exchange, String key) throws IOException {
        byte[] content = objects.get(key);
        if (content == null) {
            refuse(exchange, "404 NoSuchKey");
            return;
        }
        var range =
                RANGE.matcher(
                        Optional.ofNullable(exchange.getRequestHeaders().getFirst("Range"))
                                .orElse(""));
        if (!range.matches()) {
            exchange.sendResponseHeaders(200, -1);
            return;
        }
        int from = Integer.parseInt(range.group(1));
        if (from >= content.length) {
            refuse(exchange, "416 InvalidRange");
            return;
        }
        int to = Math.min(content.length, Integer.parseInt(range.group(2)) + 1);
        exchange.getResponseHeaders()
                .set("Content-Range", "bytes %d-%d/%d".formatted(from, to - 1, content.length));
        exchange.sendResponseHeaders(206, to - from);
        exchange.getResponseBody().write(Arrays.copyOfRange(content, from, to));
    }

    private String names(TreeMap<String, String> query) {
        String prefix = query.getOrDefault("prefix", "");
        String after =
                URLDecoder.decode(
                        query.getOrDefault("continuation-token", ""), StandardCharsets.UTF_8);
        var all =
                objects.keySet().stream()
                        .filter(key -> key.startsWith(prefix))
                        .filter(key -> key.indexOf('/', prefix.length()) < 0)
                        .filter(key -> key.compareTo(after) > 0)
                        .toList();
        var page = all.stream().limit(PAGE).toList();
        var answer = new StringBuilder("<ListBucketResult><EncodingType>url</EncodingType>");
        page.forEach(
                key -> answer.append("<Contents><Key>%s</Key></Contents>".formatted(encoded(key))));
        boolean more = all.size() > page.size();
        answer.append("<IsTruncated>%s</IsTruncated>".formatted(more));
        if (more) {
            answer.append(
                    "<NextContinuationToken>%s</NextContinuationToken>"
                            .formatted(encoded(page.getLast())));
        }
        return answer.append("</ListBucketResult>").toString();
    }

    private static String encoded(String key) {
        return URLEncoder.encode(key, StandardCharsets.UTF_8);
    }

    private String uploads(String after) {
        var all = new TreeMap<>(uploads).tailMap(after, false);
        var page = all.entrySet().stream().limit(PAGE).toList();
        String end =
                all.size() == page.size()
                        ? "</R>"
                        : "<IsTruncated>true</IsTruncated><NextUploadIdMarker>%s</NextUploadIdMarker></R>"
                                .formatted(page.getLast().getKey());
        return page.stream()
                .map(it ->
                        "<Upload><Key>%s</Key><UploadId>%s</UploadId><Initiated>%s</Initiated></Upload>"
                                .formatted(it.getValue().key(), it.getKey(), it.getValue().since()))
                .collect(Collectors.joining("", "<R>", end));
    }

    /**
     * @param why "404 NoSuchKey"
     */
    private static void refuse(HttpExchange exchange, String why) throws IOException {
        send(
                exchange,
                Integer.parseInt(why.substring(0, 3)),
                "<?xml version=\"1.0\"?>\n<Error><Code>%s</Code><Message>no</Message></Error>"
                        .formatted(why.substring(4)));
    }

    private static void send(HttpExchange exchange, int status, String text) throws IOException {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        boolean none = body.length == 0 || exchange.getRequestMethod().equals("HEAD");
        exchange.sendResponseHeaders(status, none ? -1 : body.length);
        if (!none) {
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
