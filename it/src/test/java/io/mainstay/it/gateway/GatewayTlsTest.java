package io.mainstay.it.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestCertificate;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;

import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/// Tests several host names on one port, each with its own certificate, and replacing a certificate
/// while clients are connected.
@LongTest
class GatewayTlsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir Path directory;

    /// Trusts any server, because the test inspects the certificates itself.
    private static final class TrustAllManager implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {
            throw new IllegalStateException("no server asks here");
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {
            // The test inspects the certificate.
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }

    private static SSLSocket connect(int port, String name) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {new TrustAllManager()}, new SecureRandom());
        SSLSocket socket =
                (SSLSocket)
                        context.getSocketFactory()
                                .createSocket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(60_000);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setServerNames(List.of(new SNIHostName(name)));
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }

    private static String subject(SSLSocket socket) throws Exception {
        var own = (X509Certificate) socket.getSession().getPeerCertificates()[0];
        return own.getSubjectX500Principal().getName();
    }

    private static String subject(int port, String name) throws Exception {
        try (SSLSocket socket = connect(port, name)) {
            return subject(socket);
        }
    }

    private static String get(SSLSocket socket) throws IOException {
        socket.getOutputStream()
                .write("GET /a HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        byte[] start = socket.getInputStream().readNBytes(12);
        socket.getInputStream().skipNBytes(socket.getInputStream().available());
        return new String(start, StandardCharsets.US_ASCII);
    }

    @Test
    void eachNameHasItsCertificateAndANewOneIsLoadedAtRunTime() throws Exception {
        Path certificates = Files.createDirectories(directory.resolve("certificates"));
        TestCertificate shop =
                TestCertificate.create(directory.resolve("1"), "EC", "CN=shop", "shop.example");
        TestCertificate all =
                TestCertificate.create(directory.resolve("2"), "RSA", "CN=all", "*.bank.example");
        TestCertificate next =
                TestCertificate.create(directory.resolve("3"), "EC", "CN=next", "shop.example");
        Files.copy(all.certificate(), certificates.resolve("a.crt"));
        Files.copy(all.key(), certificates.resolve("a.key"));
        Path own = Files.createDirectories(certificates.resolve("shop.example"));
        Files.copy(shop.certificate(), own.resolve("fullchain.pem"));
        Files.copy(shop.key(), own.resolve("privkey.pem"));
        Path routes = directory.resolve("routes.yml");
        Files.writeString(
                routes,
                "spring.cloud.gateway.routes: [{id: a, uri: 'no://op', filters: [Respond=200]}]");
        int port = ReservedPorts.reserve();
        try (NodeProcess node =
                NodeProcess.start(
                        directory.resolve("node"),
                        "gateway.port=0",
                        "gateway-tls.port=" + port,
                        "gateway.config=" + routes,
                        "gateway-tls.certificates=" + certificates)) {
            assertThat(subject(port, "shop.example")).isEqualTo("CN=shop");
            assertThat(subject(port, "x.bank.example")).isEqualTo("CN=all");
            assertThat(subject(port, "else.example")).isEqualTo("CN=all");
            try (SSLSocket open = connect(port, "shop.example")) {
                assertThat(get(open)).isEqualTo("HTTP/1.1 200");
                // A key is not used without its matching certificate, whichever file is replaced
                // first.
                replace(next.key(), own.resolve("privkey.pem"));
                replace(next.certificate(), own.resolve("fullchain.pem"));
                Conditions.await(
                        "the new certificate",
                        TIMEOUT,
                        () -> subject(port, "shop.example").equals("CN=next"));
                assertThat(get(open)).isEqualTo("HTTP/1.1 200");
            }
            assertThat(node.process().isAlive()).isTrue();
        }
    }

    private static void replace(Path from, Path to) throws IOException {
        Path beside = to.resolveSibling("new.tmp");
        Files.copy(from, beside);
        Files.move(beside, to, StandardCopyOption.ATOMIC_MOVE);
    }
}
