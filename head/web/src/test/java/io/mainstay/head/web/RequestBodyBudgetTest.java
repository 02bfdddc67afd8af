package io.mainstay.head.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.common.memory.MemoryPool;
import io.vertx.core.Vertx;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

class RequestBodyBudgetTest {

    private final MemoryPool budget = MemoryPool.withLimit(40_000);

    @Test
    void largeBodiesAreRejectedWhileOthersHoldTheBudget() throws Exception {
        Vertx vertx = Vertx.vertx();
        try (WebServer server =
                WebServer.start(
                        vertx,
                        1,
                        WebServerConfig.plain("test", "127.0.0.1", 0),
                        request ->
                                RequestBodyReader.read(
                                        request, 1 << 20, budget, _ -> request.response().end()))) {
            try (Socket stalled = post(server, 60_000, 50_000)) {
                await().until(() -> budget.usedBytes() == 50_000);

                assertThat(status(server, 20_000)).isEqualTo("HTTP/1.1 503");
                assertThat(status(server, 1_000)).isEqualTo("HTTP/1.1 200");
                assertThat(budget.usedBytes()).isEqualTo(50_000);
                stalled.shutdownOutput();
            }
            await().until(() -> budget.usedBytes() == 0);

            assertThat(status(server, 500_000)).isEqualTo("HTTP/1.1 200");
            assertThat(budget.usedBytes()).isZero();
        } finally {
            vertx.close().toCompletionStage().toCompletableFuture().join();
        }
    }

    private static String status(WebServer server, int bytes) throws IOException {
        try (Socket socket = post(server, bytes, bytes)) {
            return new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
        }
    }

    private static Socket post(WebServer server, int declaredBytes, int sentBytes)
            throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
        socket.setSoTimeout(30_000);
        String request =
                "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s"
                        .formatted(declaredBytes, "x".repeat(sentBytes));
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }
}
