package io.davit.controller.backup.s3;

import io.davit.common.Names;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.Set;

/** The store answers, and does not do it. */
final class RefusedException extends IOException {

    private static final long serialVersionUID = 1L;

    private static final Set<Integer> PASSING = Set.of(429, 500, 502, 503, 504);

    private final int status;

    private RefusedException(int status, String text) {
        super(text);
        this.status = status;
    }

    /**
     * Makes sense of an answer.
     *
     * @param answer its body is XML where the store itself says why; a proxy on the way says
     *     anything
     */
    static RefusedException of(BucketSettings settings, HttpResponse<byte[]> answer) {
        int status = answer.statusCode();
        String code = "" + status;
        String more = "";
        // Amazon sends the header even where it sends no body, such as in an answer to HEAD.
        String region = answer.headers().firstValue("x-amz-bucket-region").orElse("");
        try {
            var error = Xml.read(answer.body());
            code = error.text("Code").isEmpty() ? code : error.text("Code");
            more = error.text("Message");
            region = region.isEmpty() ? error.text("Region") : region;
        } catch (IOException e) {
            // the number has to do
        }
        return new RefusedException(
                status,
                "%s refused the request: %s%s%s"
                        .formatted(
                                settings.endpoint(),
                                Names.printable(code),
                                more.isEmpty() ? "" : " (" + Names.printable(more) + ")",
                                remedy(settings, status, code, Names.printable(region))));
    }

    private static String remedy(BucketSettings settings, int status, String code, String region) {
        boolean redirected = status / 100 == 3;
        if ((redirected || status == 400)
                && !region.isEmpty()
                && !region.equals(settings.region())) {
            return "; bucket %s is in region %s, not %s: set snapshots.s3.region to %2$s, and make snapshots.s3.endpoint match if it is set"
                    .formatted(settings.bucket(), region, settings.region());
        }
        if (redirected) {
            return "; signed requests cannot follow a redirect: check snapshots.s3.endpoint and"
                    + " snapshots.s3.region";
        }
        return switch (code) {
            case "NoSuchBucket" ->
                    "; create the bucket " + settings.bucket() + ", or configure a different one";
            case "InvalidAccessKeyId", "SignatureDoesNotMatch" ->
                    "; check the access key in " + settings.credentials();
            case "AccessDenied", "403" ->
                    "; the access key needs permission to list the bucket and to read, write and"
                            + " delete its objects";
            case "RequestTimeTooSkewed" -> "; set this machine's clock";
            case "AuthorizationHeaderMalformed" ->
                    "; check whether the bucket is in region %s; Davit signs its requests for region %s"
                            .formatted(region.isEmpty() ? "another" : region, settings.region());
            default -> "";
        };
    }

    /** There is no such thing. */
    boolean isNotFound() {
        return status == 404;
    }

    /** What was asked for lies behind the end. */
    boolean isBehindEnd() {
        return status == 416;
    }

    /** It may do it when it is asked again. */
    boolean passes() {
        return PASSING.contains(status);
    }
}
