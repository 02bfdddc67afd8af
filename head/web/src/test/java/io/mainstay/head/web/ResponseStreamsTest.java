package io.mainstay.head.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.common.MappedList;
import io.mainstay.common.memory.PoolKind;
import io.vertx.core.Vertx;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

class ResponseStreamsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String ITEM = "x".repeat(997);

    private final Vertx vertx = HttpEventLoops.start(1);
    private final HttpClient client = HttpClient.newHttpClient();
    private final WebServerConfig config = WebServerConfig.plain("test", "127.0.0.1", 0);
    private final AtomicInteger encodedItems = new AtomicInteger();

    @AfterEach
    void close() {
        client.close();
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    /// Responds with `items` items of 1,000 bytes, and fails at item `failAt`.
    private WebServer start() throws IOException {
        return WebServer.start(
                vertx,
                1,
                config,
                request -> {
                    int failAt = Integer.parseInt(request.getParam("failAt", "-1"));
                    List<String> items =
                            Collections.nCopies(Integer.parseInt(request.getParam("items")), ITEM);
                    JsonResponses.send(
                            request,
                            200,
                            MappedList.of(
                                    items,
                                    item -> {
                                        if (encodedItems.incrementAndGet() == failAt) {
                                            throw new IllegalStateException("planted");
                                        }
                                        return item;
                                    }));
                });
    }

    private HttpResponse<String> get(WebServer server, String query) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + server.port() + "/?" + query);
        return client.send(
                HttpRequest.newBuilder(uri).timeout(TIMEOUT).build(), BodyHandlers.ofString());
    }

    private long poolBytes() {
        return config.traffic().pool(PoolKind.HTTP_STREAMS).usedBytes();
    }

    @ParameterizedTest
    @CsvSource({"1, true", "1048, true", "1049, false", "9000, false"})
    void everySizeArrivesWhole(int items, boolean hasLength) throws Exception {
        try (WebServer server = start()) {
            HttpResponse<String> response = get(server, "items=" + items);

            assertThat(
                            response.body()
                                    .equals(JsonResponses.toJson(Collections.nCopies(items, ITEM))))
                    .isTrue();
            assertThat(response.headers().firstValue("Content-Type")).contains("application/json");
            assertThat(response.headers().firstValue("Content-Length").isPresent())
                    .isEqualTo(hasLength);
        }
    }

    @Test
    void aFailureAfterTheFirstChunkIsNoCompleteResponse() throws Exception {
        try (WebServer server = start()) {
            assertThatThrownBy(() -> get(server, "items=9000&failAt=5000"))
                    .isInstanceOf(IOException.class);
            assertThat(poolBytes()).isZero();
        }
    }

    @Test
    void clientsThatStopReadingMakeWayForOneThatReads() throws Exception {
        int items = 1_000_000;
        List<Socket> stalled = new ArrayList<>();
        try (WebServer server = start()) {
            for (int i = 0; i < ResponseStreams.THREADS; i++) {
                Socket socket = new Socket("127.0.0.1", server.port());
                stalled.add(socket);
                socket.getOutputStream()
                        .write(
                                "GET /?items=%d HTTP/1.1\r\nHost: localhost\r\n\r\n"
                                        .formatted(items)
                                        .getBytes(StandardCharsets.US_ASCII));
                assertThat(socket.getInputStream().read()).isEqualTo('H');
            }

            assertThat(get(server, "items=2000").body()).hasSize(2_000_001);
            assertThat(encodedItems.get()).isLessThan(items / 10);
        } finally {
            for (Socket socket : stalled) {
                socket.close();
            }
        }
    }
}
