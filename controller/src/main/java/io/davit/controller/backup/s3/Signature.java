package io.davit.controller.backup.s3;

import java.io.ByteArrayInputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Clock;
import java.util.Locale;
import java.util.Set;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.identity.spi.AwsSessionCredentialsIdentity;

/**
 * Signs requests, what they send included, as AWS Signature Version 4 wants it for S3.
 *
 * @param endpoint of the store
 * @param path of the bucket in it
 */
record Signature(URI endpoint, String path, String region, Clock clock) {

    private static final AwsV4HttpSigner SIGNER = AwsV4HttpSigner.create();

    /** Java sends these by itself. */
    private static final Set<String> JAVAS = Set.of("host", "content-length");

    HttpRequest sign(Call call, AccessKey key) {
        var request =
                SdkHttpRequest.builder()
                        .method(SdkHttpMethod.fromValue(call.method()))
                        .uri(endpoint)
                        .encodedPath(path + (call.key().isEmpty() ? "" : "/" + call.key()));
        call.query().forEach(request::putRawQueryParameter);
        call.headers().forEach(request::putHeader);
        var signed =
                SIGNER.sign(it ->
                                it.identity(identity(key))
                                        .request(request.build())
                                        .payload(() -> new ByteArrayInputStream(call.body()))
                                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "s3")
                                        .putProperty(AwsV4HttpSigner.REGION_NAME, region)
                                        .putProperty(AwsV4HttpSigner.DOUBLE_URL_ENCODE, false)
                                        .putProperty(AwsV4HttpSigner.NORMALIZE_PATH, false)
                                        .putProperty(AwsV4HttpSigner.SIGNING_CLOCK, clock))
                        .request();
        var ready =
                HttpRequest.newBuilder(signed.getUri())
                        .method(call.method(), BodyPublishers.ofByteArray(call.body()));
        signed.forEachHeader((name, values) -> {
            if (!JAVAS.contains(name.toLowerCase(Locale.ROOT))) {
                values.forEach(value -> ready.header(name, value));
            }
        });
        return ready.build();
    }

    private static AwsCredentialsIdentity identity(AccessKey key) {
        String secret = key.secret().revealText();
        return key.session().isPresent()
                ? AwsSessionCredentialsIdentity.create(
                        key.id(), secret, key.session().get().revealText())
                : AwsCredentialsIdentity.create(key.id(), secret);
    }
}
