package io.mainstay.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/// Checks the requests of [ConditionalWriter] against scripted responses.
class ConditionalWriterTest {

    private record Response(int status, String etag, String body) {}

    private static final Response WRITTEN = new Response(200, "", "{}");
    private static final Response CHANGED = new Response(412, "", "{\"code\":\"changed\"}");

    private final Queue<Response> responses = new ConcurrentLinkedQueue<>();
    private final List<String> writes = new CopyOnWriteArrayList<>();
    private HttpServer server;
    private ConditionalWriter writer;

    @BeforeEach
    void open() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
        URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        writer =
                ConditionalWriter.of(
                        new AdminClient(url, null, null, Duration.ofMinutes(1)), "/jobs/j");
    }

    @AfterEach
    void close() {
        server.stop(0);
    }

    private void respond(HttpExchange exchange) throws IOException {
        if (exchange.getRequestMethod().equals("PUT")) {
            writes.add(
                    exchange.getRequestHeaders().getFirst("If-Match")
                            + " "
                            + new String(
                                    exchange.getRequestBody().readAllBytes(),
                                    StandardCharsets.UTF_8));
        }
        Response response = responses.remove();
        if (!response.etag().isEmpty()) {
            exchange.getResponseHeaders().add("ETag", response.etag());
        }
        byte[] body = response.body().getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(response.status(), body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private static Response version(int number) {
        return new Response(200, "v" + number, "{\"n\":" + number + "}");
    }

    @Test
    void updateMergesAgainAfterAConcurrentChange() {
        responses.addAll(List.of(version(1), CHANGED, version(2), WRITTEN));

        writer.update(current -> current);

        assertThat(writes).containsExactly("v1 {\"n\":1}", "v2 {\"n\":2}");
    }

    @Test
    void updateGivesUpWithAConflict() {
        for (int i = 0; i < 21; i++) {
            responses.addAll(List.of(version(i), CHANGED));
        }

        assertThatThrownBy(() -> writer.update(current -> current))
                .isInstanceOfSatisfying(
                        CliException.class,
                        failure -> assertThat(failure.exitCode()).isEqualTo(ExitCode.CONFLICT));
        assertThat(writes).hasSize(20);
    }
}
