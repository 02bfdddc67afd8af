package io.mainstay.it.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestCertificate;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManagerFactory;

/// Tests mutual TLS: clients authenticate with a certificate, the gateway forwards their identity,
/// and the gateway presents its own certificate to the service.
@LongTest
class ClientCertificatesTest {

    private static final String ROUTES =
            """
            spring.cloud.gateway:
              clients.ann: { certificate: ann, roles: buyer }
              routes:
                - id: known
                  uri: %1$s
                  predicates: [ Path=/known ]
                  filters: [ RequireClient=certificate, RequireRole=buyer, "SetRequestHeader=X-User, {caller}" ]
                  metadata: { client-certificate: shop }
                - id: bare
                  uri: %1$s
                  predicates: [ Path=/bare ]
            """;

    @TempDir Path directory;

    /// @param own the certificate to present, or `null` for none
    private static SSLContext tls(@Nullable TestCertificate own, TestCertificate trusted)
            throws Exception {
        KeyManagerFactory keys =
                KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(
                own == null ? null : store(own.keyStore()), TestCertificate.PASSWORD.toCharArray());
        TrustManagerFactory trust =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store(trusted.trustStore()));
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(own == null ? null : keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    private static KeyStore store(Path file) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(file)) {
            store.load(in, TestCertificate.PASSWORD.toCharArray());
        }
        return store;
    }

    /// Starts a service that requires a client certificate and echoes what it received.
    private static HttpsServer service(SSLContext tls) throws IOException {
        HttpsServer server =
                HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(
                new HttpsConfigurator(tls) {
                    @Override
                    public void configure(HttpsParameters parameters) {
                        SSLParameters needed = tls.getDefaultSSLParameters();
                        needed.setNeedClientAuth(true);
                        parameters.setSSLParameters(needed);
                    }
                });
        server.createContext("/", ClientCertificatesTest::handle);
        server.start();
        return server;
    }

    private static void handle(HttpExchange exchange) throws IOException {
        var headers = exchange.getRequestHeaders();
        String heard =
                ((HttpsExchange) exchange).getSSLSession().getPeerPrincipal().getName()
                        + " "
                        + headers.getFirst("X-User")
                        + " "
                        + headers.getFirst("Client-Cert");
        byte[] body = heard.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(200, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private static HttpResponse<String> get(SSLContext tls, String url) throws Exception {
        try (HttpClient client = HttpClient.newBuilder().sslContext(tls).build()) {
            return client.send(
                    HttpRequest.newBuilder(URI.create(url)).header("Client-Cert", ":bGll:").build(),
                    HttpResponse.BodyHandlers.ofString());
        }
    }

    @Test
    void clientCertificateIsForwardedAndRouteCertificateIsPresented() throws Exception {
        TestCertificate ann =
                TestCertificate.create(directory.resolve("ann"), "EC", "CN=ann,O=Shop");
        TestCertificate port = TestCertificate.create(directory.resolve("port"), "EC", "CN=port");
        TestCertificate shop = TestCertificate.create(directory.resolve("shop"), "EC", "CN=shop");
        TestCertificate service =
                TestCertificate.create(directory.resolve("service"), "EC", "CN=s");
        Path shown = Files.createDirectories(directory.resolve("shown"));
        Files.copy(shop.certificate(), shown.resolve("shop.crt"));
        Files.copy(shop.key(), shown.resolve("shop.key"));
        HttpsServer orders = service(tls(service, shop));
        Path routes = directory.resolve("routes.yml");
        Files.writeString(
                routes, ROUTES.formatted("https://localhost:" + orders.getAddress().getPort()));
        int listens = ReservedPorts.reserve();
        try (NodeProcess node =
                NodeProcess.start(
                        directory.resolve("node"),
                        "gateway.port=0",
                        "gateway.config=" + routes,
                        "gateway.service-ca=" + service.certificate(),
                        "gateway.service-certificates=" + shown,
                        "gateway-tls.port=" + listens,
                        "gateway-tls.client-ca=" + ann.certificate(),
                        "tls.certificate=" + port.certificate(),
                        "tls.key=" + port.key())) {
            String url = "https://localhost:" + listens;
            assertThat(get(tls(ann, port), url + "/known").body())
                    .startsWith("CN=shop ann :MII")
                    .endsWith(":");
            assertThat(get(tls(null, port), url + "/known").body()).contains("client-missing");
            assertThat(get(tls(null, port), url + "/bare").statusCode())
                    .as("the service wants a certificate, and this route has none")
                    .isEqualTo(502);
            assertThat(node.process().isAlive()).isTrue();
        } finally {
            orders.stop(0);
        }
    }
}
