package io.mainstay.head.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.common.outbound.OutboundPolicy;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// Every URL points to the test's own server on loopback.
class GuardedDownloaderTest {

    private static final OutboundPolicy OPEN = OutboundPolicy.of(List.of(), true, _ -> false);

    private final Vertx vertx = Vertx.vertx();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private int port;

    @BeforeEach
    void startServer() {
        port =
                vertx.createHttpServer()
                        .requestHandler(this::respond)
                        .listen(0, "127.0.0.1")
                        .await()
                        .actualPort();
    }

    private void respond(HttpServerRequest request) {
        requests.add(request.getHeader("Host") + " " + request.uri());
        switch (request.path()) {
            case "/moved" ->
                    request.response().setStatusCode(302).putHeader("Location", "/keys").end();
            case "/large" -> request.response().end("x".repeat(2 << 20));
            default -> request.response().end("{}");
        }
    }

    @AfterEach
    void stopServer() {
        vertx.close().await();
    }

    private byte[] download(OutboundPolicy policy, String path, boolean configured)
            throws IOException {
        return new GuardedDownloader(vertx, policy, null)
                .download(URI.create("http://localhost:" + port + path), configured);
    }

    @Test
    void theAllowListIsComparedWithTheResolvedAddress() throws IOException {
        OutboundPolicy policy = OutboundPolicy.of(List.of("127.0.0.0/8"), false, _ -> false);

        assertThat(download(policy, "/keys?a=%20", true)).asString().isEqualTo("{}");
        assertThat(requests).containsExactly("localhost:" + port + " /keys?a=%20");
    }

    @Test
    void aForbiddenTargetGetsNoRequest() {
        for (OutboundPolicy policy :
                List.of(
                        OutboundPolicy.of(List.of("192.0.2.0/24"), true, _ -> false),
                        OutboundPolicy.of(List.of(), true, own -> own == port),
                        OutboundPolicy.of(List.of(), false, _ -> false))) {
            assertThatThrownBy(() -> download(policy, "/keys", false))
                    .isInstanceOf(IOException.class);
        }
        assertThat(requests).isEmpty();
    }

    @Test
    void redirectsAndLargeResponsesFail() {
        assertThatThrownBy(() -> download(OPEN, "/moved", true)).hasMessageContaining("302");
        assertThatThrownBy(() -> download(OPEN, "/large", true)).hasMessageContaining("1 MiB");
        assertThat(requests).hasSize(2);
    }

    @Test
    void theProxyOfTheJvmIsUsed() throws IOException {
        String url = "http://localhost:" + port + "/keys";
        ProxySelector proxy = ProxySelector.of(new InetSocketAddress("127.0.0.1", port));

        new GuardedDownloader(vertx, OPEN, proxy).download(URI.create(url), true);

        assertThat(requests).containsExactly("localhost:" + port + " " + url);
    }
}
