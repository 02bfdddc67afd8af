package io.mainstay.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;

/// Tests the client against raw HTTP/1.1 responses. [ExitCodeTest] runs commands against a full
/// HTTP server.
class AdminClientTest {

    /// The raw responses, one per request.
    private final BlockingQueue<String> responses = new LinkedBlockingQueue<>();

    private final BlockingQueue<String> requestHeads = new LinkedBlockingQueue<>();
    private final List<Socket> connections = new ArrayList<>();
    private ServerSocket server;

    @BeforeEach
    void listen() throws IOException {
        server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        Thread.ofVirtual().start(this::serve);
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    private void serve() {
        while (!server.isClosed()) {
            try (Socket connection = server.accept()) {
                synchronized (connections) {
                    connections.add(connection);
                }
                boolean open = true;
                while (open) {
                    String head = readRequestHead(connection.getInputStream());
                    requestHeads.add(head);
                    String response = responses.take();
                    connection.getOutputStream().write(response.getBytes(StandardCharsets.UTF_8));
                    open = !response.contains("close");
                }
            } catch (IOException | InterruptedException ended) {
                // Accept the next connection.
            }
        }
    }

    /// Does not read request bodies: no test needs them.
    private static String readRequestHead(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            // Rejects a TLS handshake, as HTTP servers do.
            if (next < 0 || (head.isEmpty() && next < ' ')) {
                throw new IOException("no more requests");
            }
            head.append((char) next);
        }
        return head.toString();
    }

    private AdminClient client() {
        return new AdminClient(
                URI.create("http://127.0.0.1:" + server.getLocalPort()),
                null,
                null,
                Duration.ofMinutes(1));
    }

    @Test
    void fixedLengthChunkedAndCloseDelimitedResponsesAreRead() {
        AdminClient client = client();
        responses.add("HTTP/1.1 200 OK\r\ncontent-length: 10\r\n\r\n{\"a\":\"é\"}");
        responses.add(
                "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
                        + "4;x=y\r\n{\"a\"\r\n3\r\n:2}\r\n0\r\nSum: 1\r\n\r\n");
        responses.add("HTTP/1.1 204 No Content\r\n\r\n");
        responses.add("HTTP/1.0 200 OK\r\nConnection: close\r\n\r\n{\"a\":3}");
        responses.add("HTTP/1.1 200 OK\r\nContent-Length: 7\r\n\r\n{\"a\":4}");

        assertThat(client.get("/é?c=d")).isEqualTo(Map.of("a", "é"));
        assertThat(client.get("/2")).isEqualTo(Map.of("a", 2));
        assertThat(client.delete("/3")).isNull();
        assertThat(client.get("/4")).isEqualTo(Map.of("a", 3));
        assertThat(client.get("/5")).isEqualTo(Map.of("a", 4));

        assertThat(requestHeads.poll())
                .startsWith("GET /api/v1/%C3%A9?c=d HTTP/1.1\r\nHost: 127.0.0.1:");
        // The client reuses a connection until the server closes it.
        assertThat(connections).hasSize(2);
    }

    @Test
    void truncatedOrNonHttpResponseFails() {
        responses.add(
                "HTTP/1.1 200 OK\r\nContent-Length: 10\r\nConnection: close\r\n\r\n{\"a\":4}");
        responses.add(
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\nConnection: close\r\n\r\n7\r\n{\"a\":4}\r\n");
        responses.add("SSH-2.0-close\r\n\r\n");

        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> client().get("/"))
                    .hasMessageContaining(" failed: the response is truncated");
        }
        assertThatThrownBy(() -> client().get("/"))
                .hasMessageContaining("the response is not HTTP")
                .extracting(e -> ((CliException) e).exitCode())
                .isEqualTo(ExitCode.CANNOT_CONNECT);
    }

    /// The request is larger than both socket buffers.
    @Test
    void serverMayRejectARequestWithoutReadingIt() {
        responses.add(
                "HTTP/1.1 413 Too Large\r\nContent-Length: 23\r\nConnection: close\r\n\r\n{\"message\":\"too large\"}");

        assertThatThrownBy(() -> client().postBytes("/", new byte[64 << 20]))
                .isInstanceOf(CliException.class);
    }

    @Test
    void requestTimesOutIfTheServerDoesNotRead() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            AdminClient client =
                    new AdminClient(
                            URI.create("http://127.0.0.1:" + silent.getLocalPort()),
                            null,
                            null,
                            Duration.ofMillis(200));
            assertThatThrownBy(() -> client.postBytes("/", new byte[64 << 20]))
                    .hasMessageContaining("did not respond within 200 ms");
        }
    }

    @Test
    void streamTimeoutIsReportedWithItsOwnValue() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            AdminClient client =
                    new AdminClient(
                            URI.create("http://127.0.0.1:" + silent.getLocalPort()),
                            null,
                            null,
                            Duration.ofMinutes(1));
            assertThatThrownBy(() -> client.stream("/", Duration.ofMillis(50)))
                    .hasMessageContaining("within 50 ms");
        }
    }

    @Test
    void tokenCannotInjectHeaders() {
        AdminClient client =
                new AdminClient(
                        URI.create("http://127.0.0.1:" + server.getLocalPort()),
                        "Bearer a\r\nX: y",
                        null,
                        Duration.ofMinutes(1));
        assertThatThrownBy(() -> client.get("/")).hasMessageContaining("--token");
    }

    @Test
    void largeResponseIsStreamed() throws IOException {
        String body = String.join("", IntStream.range(0, 50_000).mapToObj(i -> "" + i).toList());
        responses.add("HTTP/1.1 200 OK\r\nContent-Length: " + body.length() + "\r\n\r\n" + body);

        try (InputStream response = client().stream("/backup")) {
            byte[] first = response.readNBytes(10);
            assertThat(first).asString(StandardCharsets.UTF_8).isEqualTo("0123456789");
            byte[] rest = response.readAllBytes();
            assertThat(Arrays.copyOfRange(rest, rest.length - 5, rest.length))
                    .asString(StandardCharsets.UTF_8)
                    .isEqualTo("49999");
        }
    }
}
