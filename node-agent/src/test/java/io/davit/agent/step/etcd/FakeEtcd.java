package io.davit.agent.step.etcd;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.davit.agent.system.FakeHost;
import io.davit.agent.system.Finished;
import io.davit.common.JavaTls;
import io.davit.common.Keys;
import io.davit.common.Pem;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** etcd as an agent sees it: scripted etcdctl, and the metrics and the gateway on loopback. */
final class FakeEtcd implements AutoCloseable {

    static final long QUOTA = 2L << 30;

    /** The changing requests, in order. */
    final List<String> requests = new CopyOnWriteArrayList<>();

    /** The errors of each member's status. */
    final List<String> errors = new CopyOnWriteArrayList<>();

    /** The member on this host is defragmenting for this many reads of its metrics. */
    final AtomicInteger busyReads = new AtomicInteger();

    /** Member 2 fails this many linearizable reads. */
    final AtomicInteger failingPeerReads = new AtomicInteger();

    final AtomicInteger defragmentations = new AtomicInteger();
    volatile int members = 3;
    volatile long size = QUOTA;
    volatile long peerSize = 1 << 20;
    volatile long inUse = 1 << 20;
    volatile boolean compacted;
    volatile boolean defragTimesOut;

    private final HttpServer metrics;
    private final HttpsServer gateway;

    FakeEtcd(FakeHost host)
            throws IOException, GeneralSecurityException, OperatorCreationException {
        var loopback = new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0);
        var keys = Keys.newP256(new SecureRandom());
        var chain = List.of(certificate(keys));
        metrics = HttpServer.create(loopback, 0);
        metrics.createContext("/metrics", it -> respond(it, metricsText()));
        metrics.start();
        gateway = HttpsServer.create(loopback, 0);
        gateway.setHttpsConfigurator(
                new HttpsConfigurator(JavaTls.client(chain, keys.getPrivate(), chain)));
        gateway.createContext(
                "/v3/maintenance/alarm",
                it -> {
                    requests.add(
                            new String(it.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
                    respond(it, "{}");
                });
        gateway.start();
        host.write(
                "/etc/etcd/etcd.yaml",
                "advertise-client-urls: \"%s\"\nlisten-metrics-urls: \"http://127.0.0.1:%d\"\n"
                        .formatted(url(1), metrics.getAddress().getPort()));
        host.write("/etc/etcd/pki/ca.crt", Pem.ofCertificates(chain));
        host.write("/etc/etcd/pki/server.crt", Pem.ofCertificates(chain));
        host.write("/etc/etcd/pki/server.key", Pem.ofPrivateKey(keys.getPrivate()).revealText());
        host.processes().when(argv -> argv.getFirst().endsWith("/etcdctl"), this::etcdctl);
    }

    private String url(int member) {
        return member == 1
                ? "https://127.0.0.1:" + gateway.getAddress().getPort()
                : "https://198.18.0.1%d:2379".formatted(member);
    }

    private String metricsText() {
        boolean busy = busyReads.get() > 0;
        int finished = defragmentations.get();
        if (busy && busyReads.decrementAndGet() == 0) {
            defragmentations.incrementAndGet();
        }
        return """
        etcd_server_has_leader 1
        etcd_mvcc_db_total_size_in_bytes %d
        etcd_mvcc_db_total_size_in_use_in_bytes %d
        etcd_server_quota_backend_bytes 2.147483648e+09
        etcd_disk_defrag_inflight %d
        etcd_disk_backend_defrag_duration_seconds_count %d
        """
                .formatted(size, inUse, busy ? 1 : 0, finished);
    }

    private Finished etcdctl(List<String> argv) {
        int member =
                IntStream.rangeClosed(1, members)
                        .filter(it -> argv.contains("--endpoints=" + url(it)))
                        .findFirst()
                        .orElseThrow();
        String command =
                argv.stream().skip(1).filter(it -> !it.startsWith("--")).findFirst().orElseThrow();
        return switch (command) {
            case "member" -> ok("{\"members\":[%s]}".formatted(memberList()));
            case "endpoint" -> ok(status(member));
            case "get" ->
                    member == 2 && failingPeerReads.getAndDecrement() > 0
                            ? error("context deadline exceeded")
                            : ok("{}");
            case "compaction" -> compact(argv);
            case "defrag" -> defragment();
            default -> throw new IllegalArgumentException("unexpected command " + argv);
        };
    }

    private Finished compact(List<String> argv) {
        requests.add(String.join(" ", argv.subList(argv.indexOf("compaction"), argv.size())));
        boolean before = compacted;
        compacted = true;
        return before ? error("etcdserver: mvcc: required revision has been compacted") : ok("");
    }

    private Finished defragment() {
        requests.add(failingPeerReads.get() > 0 ? "defrag while a peer does not serve" : "defrag");
        if (defragTimesOut) {
            return error("context deadline exceeded");
        }
        size = inUse;
        defragmentations.incrementAndGet();
        return ok("");
    }

    private String memberList() {
        return IntStream.rangeClosed(1, members)
                .mapToObj(it -> "{\"ID\":%d,\"clientURLs\":[\"%s\"]}".formatted(it, url(it)))
                .collect(Collectors.joining(","));
    }

    private String status(int member) {
        return """
        [{"Status":{"header":{"member_id":%d,"revision":42},"version":"3.6.5","raftIndex":50,
        "dbSize":%d,"errors":[%s]}}]
        """
                .formatted(
                        member,
                        member == 1 ? size : peerSize,
                        errors.stream().map(it -> '"' + it + '"').collect(Collectors.joining(",")));
    }

    private static Finished ok(String text) {
        return new Finished(0, text, "");
    }

    private static Finished error(String text) {
        return new Finished(1, "", "Error: " + text);
    }

    private static void respond(HttpExchange exchange, String text) throws IOException {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(200, body.length);
        try (var out = exchange.getResponseBody()) {
            out.write(body);
        }
    }

    private static X509Certificate certificate(KeyPair keys)
            throws IOException, GeneralSecurityException, OperatorCreationException {
        var name = new X500Name("CN=etcd");
        var builder =
                new JcaX509v3CertificateBuilder(
                        name,
                        BigInteger.ONE,
                        Date.from(Instant.now().minusSeconds(60)),
                        Date.from(Instant.now().plusSeconds(3600)),
                        name,
                        keys.getPublic());
        builder.addExtension(
                Extension.subjectAlternativeName,
                false,
                new GeneralNames(new GeneralName(GeneralName.iPAddress, "127.0.0.1")));
        var signer = new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate());
        return new JcaX509CertificateConverter().getCertificate(builder.build(signer));
    }

    @Override
    public void close() {
        metrics.stop(0);
        gateway.stop(0);
    }
}
