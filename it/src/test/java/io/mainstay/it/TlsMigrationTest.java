package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.it.redis.RawRedisSocket;
import io.mainstay.it.transactions.SeataWireClient;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestCertificate;

import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/// Tests every port during and after a migration to TLS, with keys in OpenSSL's traditional formats.
@Timeout(300)
@LongTest
@Tag("access")
class TlsMigrationTest {

    private static final List<String> HTTP_PORTS =
            List.of("http", "eureka", "rabbitmq", "rabbitmq-metrics", "dtm", "nacos");

    @TempDir Path directory;

    private TestCertificate original;
    private SSLContext trust;
    private Map<String, String> addresses;

    /// @param algorithm `RSA` for a PKCS #1 key, or `EC` for a SEC 1 key
    private EmbeddedNode start(String algorithm, String... settings) throws Exception {
        TestCertificate certificate = TestCertificate.create(directory.resolve("tls"), algorithm);
        char[] password = TestCertificate.PASSWORD.toCharArray();
        KeyStore store = KeyStore.getInstance(certificate.keyStore().toFile(), password);
        byte[] traditional =
                PrivateKeyInfo.getInstance(store.getKey("node", password).getEncoded())
                        .getPrivateKey()
                        .getOctets();
        Files.writeString(
                certificate.key(),
                "-----BEGIN %s PRIVATE KEY-----\n%s\n-----END %1$s PRIVATE KEY-----\n"
                        .formatted(algorithm, Base64.getMimeEncoder().encodeToString(traditional)));
        original = certificate;
        trust = trusting(certificate);
        Path routes =
                Files.writeString(
                        directory.resolve("routes.yaml"),
                        """
                        spring.cloud.gateway.routes:
                          - {id: all, uri: "no://op", predicates: ["Path=/**"], filters: ["SetStatus=204"]}
                        """);
        List<String> all = new ArrayList<>(List.of(settings));
        all.addAll(
                List.of(
                        "tls.certificate=" + certificate.certificate(),
                        "tls.key=" + certificate.key(),
                        "gateway.config=" + routes,
                        "gateway.port=0",
                        "gateway-tls.port=0"));
        EmbeddedNode node =
                EmbeddedNode.start(directory.resolve("node"), all.toArray(String[]::new));
        addresses = node.addresses();
        return node;
    }

    private static SSLContext trusting(TestCertificate certificate) throws Exception {
        TrustManagerFactory managers = TrustManagerFactory.getInstance("PKIX");
        managers.init(
                KeyStore.getInstance(
                        certificate.trustStore().toFile(), TestCertificate.PASSWORD.toCharArray()));
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, managers.getTrustManagers(), null);
        return context;
    }

    private void assertRenewalNeedsNoRestart() throws Exception {
        TestCertificate renewed = TestCertificate.create(directory.resolve("renewed"), "EC");
        Path live = directory.resolve("tls");
        Files.write(
                live.resolve(renewed.certificate().getFileName()),
                Files.readAllBytes(renewed.certificate()));
        // A new context cannot resume a session.
        trust = trusting(original);
        for (String listener : addresses.keySet()) {
            assertSpeaksTls(listener);
        }

        Files.write(live.resolve(renewed.key().getFileName()), Files.readAllBytes(renewed.key()));
        trust = trusting(renewed);
        // The gateway polls its files.
        Conditions.await(
                "the gateway's new certificate",
                Duration.ofMinutes(1),
                () -> {
                    tls("gateway-tls").close();
                    return true;
                });
        for (String listener : addresses.keySet()) {
            assertSpeaksTls(listener);
        }
    }

    private int port(String listener) {
        return URI.create(addresses.get(listener)).getPort();
    }

    private Socket plaintext(String listener) throws IOException {
        return new Socket("127.0.0.1", port(listener));
    }

    private SSLSocket tls(String listener) throws IOException {
        SSLSocket socket =
                (SSLSocket) trust.getSocketFactory().createSocket("127.0.0.1", port(listener));
        if (listener.contains("grpc")) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            socket.setSSLParameters(parameters);
        }
        socket.startHandshake();
        return socket;
    }

    private void assertSpeaksTls(String listener) throws IOException {
        try (SSLSocket socket = tls(listener)) {
            assertThat(socket.getSession().getPeerCertificates()).as(listener).hasSize(1);
        }
    }

    /// Sends a request that changes nothing, but that is subject to the check of its origin.
    private HttpResponse<String> post(String scheme, String listener, String originScheme)
            throws Exception {
        String authority = "://127.0.0.1:" + port(listener);
        try (HttpClient client =
                HttpClient.newBuilder()
                        .sslContext(trust)
                        .version(HttpClient.Version.HTTP_1_1)
                        .build()) {
            return client.send(
                    HttpRequest.newBuilder(URI.create(scheme + authority + "/api/v1/users"))
                            .header("Origin", originScheme + authority)
                            .POST(BodyPublishers.ofString("{}"))
                            .build(),
                    BodyHandlers.ofString());
        }
    }

    private static String beginTransaction(Socket socket) throws IOException {
        try (SeataWireClient client = new SeataWireClient(socket)) {
            assertThat(client.registerTm("shop", "")).isTrue();
            return client.begin();
        }
    }

    @Test
    void duringAMigrationEveryProtocolIsServedWithAndWithoutTls() throws Exception {
        try (EmbeddedNode _ =
                start(
                        "EC",
                        "tls.allow-plaintext=true",
                        "grpc-tls.enabled=true",
                        "grpc-tls.port=0",
                        "dtm-grpc-tls.enabled=true",
                        "dtm-grpc-tls.port=0")) {
            for (String listener : HTTP_PORTS) {
                assertThat(post("https", listener, "https").statusCode())
                        .as(listener)
                        .isEqualTo(post("http", listener, "http").statusCode());
            }
            assertThat(post("https", "http", "https").body()).doesNotContain("cross-site");
            assertThat(post("https", "http", "http").body()).contains("cross-site");
            assertThat(beginTransaction(plaintext("seata"))).isNotEmpty();
            assertThat(beginTransaction(tls("seata"))).isNotEmpty();
            for (String listener : List.of("grpc", "dtm-grpc", "kafka", "zookeeper", "gateway")) {
                assertThat(addresses.get(listener)).doesNotStartWith("https");
                assertSpeaksTls(listener + "-tls");
            }
            assertThat(addresses).containsKey("amqp");
            try (var plain = new RawRedisSocket(plaintext("redis"));
                    var secure = new RawRedisSocket(tls("redis"))) {
                assertThat(plain.call("SET a b")).isEqualTo("+OK");
                assertThat(secure.call("GET a", "QUIT", "PING")).isEqualTo("b | +OK | closed");
            }
            assertSpeaksTls("amqps");
            assertSpeaksTls("nacos-grpc");
        }
    }

    @Test
    void whenTlsIsRequiredEveryOpenPortSpeaksOnlyTls() throws Exception {
        try (EmbeddedNode _ =
                start(
                        "RSA",
                        "tls.required=true",
                        "zookeeper.tree-ports=0",
                        "zookeeper-tls.tree-ports=0")) {
            assertThat(addresses)
                    .containsOnlyKeys(
                            "http",
                            "eureka",
                            "grpc",
                            "amqps",
                            "rabbitmq",
                            "rabbitmq-metrics",
                            "kafka-tls",
                            "rocketmq",
                            "rocketmq-broker",
                            "zookeeper-tls",
                            "zookeeper-tls-tree-2",
                            "redis",
                            "redis-sentinel",
                            "openwire",
                            "stomp",
                            "stomp-ws",
                            "mqtt",
                            "mqtt-ws",
                            "gateway-tls",
                            "dtm",
                            "dtm-grpc",
                            "seata",
                            "nacos",
                            "nacos-grpc");
            for (String listener : addresses.keySet()) {
                assertSpeaksTls(listener);
            }
            for (String listener : HTTP_PORTS) {
                assertThatThrownBy(() -> post("http", listener, "http"))
                        .isInstanceOf(IOException.class);
            }
            assertThat(beginTransaction(tls("seata"))).isNotEmpty();
            assertThatThrownBy(() -> beginTransaction(plaintext("seata")))
                    .isInstanceOf(IOException.class);

            assertRenewalNeedsNoRestart();
        }
    }
}
