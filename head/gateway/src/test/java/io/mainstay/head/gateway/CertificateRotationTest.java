package io.mainstay.head.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/// Replaces the port's certificate repeatedly while clients connect. Each client must get one of
/// the two certificates, and a response.
class CertificateRotationTest {

    private static final int CLIENTS = 4;
    private static final int CONNECTIONS = 40;

    /// Upper bound while waiting to see both certificates.
    private static final int MAX_CONNECTIONS = 4_000;

    @TempDir Path directory;

    private final Set<String> seen = ConcurrentHashMap.newKeySet();
    private volatile String latest = "";

    /// @return the unexpected responses
    private List<String> connectRepeatedly(SSLContext tls, int port) throws IOException {
        List<String> bad = new ArrayList<>();
        for (int i = 0; i < CONNECTIONS || seen.size() < 2 && i < MAX_CONNECTIONS; i++) {
            try (SSLSocket socket =
                    (SSLSocket)
                            tls.getSocketFactory()
                                    .createSocket(InetAddress.getLoopbackAddress(), port)) {
                socket.setSoTimeout(60_000);
                socket.getOutputStream()
                        .write(
                                "GET / HTTP/1.1\r\nHost: a\r\n\r\n"
                                        .getBytes(StandardCharsets.US_ASCII));
                String response = GatewayFixture.read(socket, 1);
                if (!response.startsWith("HTTP/1.1 200 ") || !response.endsWith("fine")) {
                    bad.add(response);
                }
                X509Certificate shown =
                        (X509Certificate) socket.getSession().getPeerCertificates()[0];
                latest = shown.getSubjectX500Principal().getName();
                seen.add(latest);
            }
        }
        return bad;
    }

    /// Replaces one file after the other, as certificate renewal tools do.
    private static void replace(Path from, Path to) throws IOException {
        Path beside = to.resolveSibling("new.tmp");
        Files.copy(from, beside);
        Files.move(beside, to, StandardCopyOption.ATOMIC_MOVE);
    }

    @Test
    void noConnectionIsLost() throws Exception {
        TestKeys keys = new TestKeys(directory);
        keys.generate("first");
        keys.generate("second");
        TrustManagerFactory trust =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(keys.store());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        Path own = Files.createDirectories(directory.resolve("port"));
        Files.copy(keys.certificate("first"), own.resolve("a.crt"));
        Files.copy(keys.key("first"), own.resolve("a.key"));
        SniCertificateStore certificates = new SniCertificateStore(null, own, null, null);
        try (GatewayFixture gateway = new GatewayFixture(directory.resolve("gateway"));
                ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            gateway.route("all", "no://op", "Respond=200, fine");
            int port = gateway.listen(certificates);
            List<Future<List<String>>> responses = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                responses.add(clients.submit(() -> connectRepeatedly(tls, port)));
            }
            for (int i = 1; responses.stream().anyMatch(one -> !one.isDone()); i++) {
                String next = i % 2 == 0 ? "first" : "second";
                replace(keys.key(next), own.resolve("a.key"));
                certificates.reload();
                replace(keys.certificate(next), own.resolve("a.crt"));
                certificates.reload();
                await().atMost(Duration.ofSeconds(60))
                        .pollInterval(Duration.ofMillis(5))
                        .until(
                                () ->
                                        latest.equals("CN=" + next)
                                                || responses.stream().allMatch(Future::isDone));
            }
            for (Future<List<String>> one : responses) {
                assertThat(one.get()).isEmpty();
            }
        }
        assertThat(seen).containsExactlyInAnyOrder("CN=first", "CN=second");
    }
}
