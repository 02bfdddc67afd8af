package io.mainstay.head.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Role;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.PortUnavailableException;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

class WebServerTest {

    private static final int BODY_BYTES = 100_000;

    private final Vertx vertx = HttpEventLoops.start(2);
    private final HttpClient client = HttpClient.newHttpClient();

    @AfterEach
    void close() {
        client.close();
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    private WebServer echo() throws IOException {
        return WebServer.start(
                vertx,
                2,
                WebServerConfig.plain("test", "127.0.0.1", 0),
                request ->
                        RequestBodyReader.read(
                                request,
                                BODY_BYTES,
                                body -> HttpResponses.text(request, 200, "" + body.length)));
    }

    private HttpResponse<String> send(WebServer server, HttpRequest.Builder request)
            throws Exception {
        return client.send(
                request.uri(URI.create("http://127.0.0.1:" + server.port() + "/x")).build(),
                BodyHandlers.ofString());
    }

    private static HttpRequest.Builder post(byte[] body) {
        return HttpRequest.newBuilder().POST(BodyPublishers.ofByteArray(body));
    }

    @Test
    void usesNativeTransportOnLinux() {
        assertThat(vertx.isNativeTransportEnabled())
                .isEqualTo(System.getProperty("os.name").equals("Linux"));
    }

    @Test
    void takesAFreePortAndClosesTwice() throws Exception {
        WebServer server = echo();
        assertThat(server.port()).isPositive();
        for (int i = 0; i < 8; i++) {
            assertThat(send(server, post(new byte[i])).body()).isEqualTo("" + i);
        }
        server.close();
        server.close();
    }

    @Test
    void portInUseErrorNamesAddressAndKey() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = taken.getLocalPort();
            assertThatThrownBy(
                            () ->
                                    WebServer.start(
                                            vertx,
                                            2,
                                            WebServerConfig.plain("eureka", "127.0.0.1", port),
                                            request -> HttpResponses.empty(request, 200)))
                    .isInstanceOf(PortUnavailableException.class)
                    .hasMessageContaining("127.0.0.1:" + port)
                    .hasMessageContaining("eureka.port");
        }
    }

    @Test
    void bodiesBeyondTheLimitGet413DeclaredOrStreamed() throws Exception {
        try (WebServer server = echo()) {
            byte[] large = new byte[BODY_BYTES + 1];
            assertThat(send(server, post(large)).statusCode()).isEqualTo(413);
            HttpRequest.Builder streamed =
                    HttpRequest.newBuilder()
                            .POST(
                                    BodyPublishers.ofInputStream(
                                            () -> new java.io.ByteArrayInputStream(large)));
            assertThat(send(server, streamed).statusCode()).isEqualTo(413);
            assertThat(send(server, post(new byte[BODY_BYTES])).body()).isEqualTo("" + BODY_BYTES);
        }
    }

    @Test
    void clientThatSendsItsWholeBodyFirstStillReadsTheError() throws Exception {
        try (WebServer server = echo()) {
            byte[] head =
                    "POST /x HTTP/1.1\r\nHost: a\r\nContent-Length: 8000000\r\n\r\n"
                            .getBytes(StandardCharsets.US_ASCII);
            for (int i = 0; i < 20; i++) {
                try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
                    socket.getOutputStream().write(head);
                    for (int sent = 0; sent < 8_000_000; sent += 100_000) {
                        socket.getOutputStream().write(new byte[100_000]);
                    }
                    InputStream in = socket.getInputStream();
                    assertThat(new String(in.readAllBytes(), StandardCharsets.US_ASCII))
                            .startsWith("HTTP/1.1 413 ")
                            .contains("connection: close");
                }
            }
        }
    }

    @Test
    void gzipIsDecompressedWithinTheLimit() throws Exception {
        try (WebServer server = echo()) {
            byte[] packed = Gzip.compress(new byte[50_000]);
            assertThat(send(server, post(packed).header("Content-Encoding", "gzip")).body())
                    .isEqualTo("50000");
            byte[] bomb = Gzip.compress(new byte[50_000_000]);
            assertThat(bomb.length).isGreaterThan(BODY_BYTES);
            byte[] smallBomb = Gzip.compress(new byte[5_000_000]);
            assertThat(smallBomb.length).isLessThan(BODY_BYTES);
            assertThat(
                            send(server, post(smallBomb).header("Content-Encoding", "gzip"))
                                    .statusCode())
                    .isEqualTo(413);
            assertThat(
                            send(server, post(new byte[99]).header("Content-Encoding", "gzip"))
                                    .statusCode())
                    .isEqualTo(400);
            assertThat(
                            send(server, post(new byte[99]).header("Content-Encoding", "br"))
                                    .statusCode())
                    .isEqualTo(415);
        }
    }

    @Test
    void longLinesAndHeadersAreRejected() throws Exception {
        try (WebServer server = echo()) {
            assertThat(raw(server, "GET /" + "a".repeat(9000) + " HTTP/1.1\r\nHost: x\r\n\r\n"))
                    .contains(" 414 ");
            assertThat(
                            raw(
                                    server,
                                    "GET / HTTP/1.1\r\nHost: x\r\nA: "
                                            + "a".repeat(40_000)
                                            + "\r\n\r\n"))
                    .contains(" 431 ");
        }
    }

    @Test
    void onlyTrickledHeadersTimeOut() throws Exception {
        WebServerConfig usual = WebServerConfig.plain("test", "127.0.0.1", 0);
        WebServerConfig hasty =
                new WebServerConfig(
                        "test",
                        "127.0.0.1",
                        0,
                        null,
                        null,
                        null,
                        false,
                        usual.limits().withHeaderTimeout(Duration.ofSeconds(5)),
                        usual.traffic());
        try (WebServer server =
                        WebServer.start(
                                vertx, 1, hasty, request -> HttpResponses.empty(request, 204));
                Socket slow = new Socket(InetAddress.getLoopbackAddress(), server.port());
                Socket quick = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            byte[] whole = "GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
            quick.setSoTimeout(60_000);
            quick.getOutputStream().write(whole);
            assertThat(readResponse(quick)).startsWith("HTTP/1.1 204 ");
            slow.setSoTimeout(60_000);
            slow.getOutputStream().write(whole, 0, 5);
            assertThat(new String(slow.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
                    .startsWith("HTTP/1.1 408 ");
            // This connection is now older than the timeout, but is between two requests.
            quick.getOutputStream().write(whole);
            assertThat(readResponse(quick)).startsWith("HTTP/1.1 204 ");
        }
    }

    @Test
    void anUnreadResponseIsCountedAndDelaysPipelinedRequests() throws Exception {
        WebServerConfig config = WebServerConfig.plain("test", "127.0.0.1", 0);
        MemoryPool unread = config.traffic().memory().pool(PoolKind.UNREAD_OUTPUT);
        Buffer large = Buffer.buffer(new byte[16 << 20]);
        AtomicInteger handled = new AtomicInteger();
        try (WebServer server =
                        WebServer.start(
                                vertx,
                                1,
                                config,
                                request ->
                                        RequestBodyReader.read(
                                                request,
                                                BODY_BYTES,
                                                body -> {
                                                    handled.addAndGet(body.length);
                                                    HttpResponses.end(
                                                            request,
                                                            body.length == 0
                                                                    ? Buffer.buffer()
                                                                    : large);
                                                }));
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream()
                    .write(
                            "POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\nx"
                                    .repeat(4)
                                    .getBytes(StandardCharsets.US_ASCII));
            await().atMost(Duration.ofMinutes(1)).until(() -> unread.usedBytes() >= large.length());
            assertThat(send(server, HttpRequest.newBuilder()).statusCode()).isEqualTo(200);
            assertThat(handled).hasValue(1);

            for (int i = 0; i < 4; i++) {
                assertThat(readResponse(socket)).startsWith("HTTP/1.1 200 ");
                socket.getInputStream().skipNBytes(large.length());
            }
            await().atMost(Duration.ofMinutes(1)).until(() -> unread.usedBytes() == 0);
        }
    }

    private static String readResponse(Socket socket) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = socket.getInputStream().read();
            if (next < 0) {
                break;
            }
            head.append((char) next);
        }
        return head.toString();
    }

    @Test
    void handlerExceptionGives500AndTheServerKeepsRunning() throws Exception {
        try (WebServer server =
                WebServer.start(
                        vertx,
                        1,
                        WebServerConfig.plain("test", "127.0.0.1", 0),
                        WebServerTest::breakOnPost)) {
            assertThat(send(server, post(new byte[1])).statusCode()).isEqualTo(500);
            assertThat(send(server, HttpRequest.newBuilder()).statusCode()).isEqualTo(204);
        }
    }

    private static void breakOnPost(HttpServerRequest request) {
        if (request.method().name().equals("POST")) {
            throw new IllegalStateException("a handler that breaks, on purpose");
        }
        HttpResponses.empty(request, 204);
    }

    @Test
    void credentialsAreCheckedSynchronouslyOrAsynchronously() throws Exception {
        HttpAuthGate gate = new HttpAuthGate(new OneUser(), "test");
        try (WebServer server =
                WebServer.start(
                        vertx,
                        1,
                        WebServerConfig.plain("test", "127.0.0.1", 0),
                        request ->
                                gate.authenticate(
                                        request,
                                        principal ->
                                                RequestBodyReader.read(
                                                        request,
                                                        BODY_BYTES,
                                                        body ->
                                                                HttpResponses.text(
                                                                        request,
                                                                        200,
                                                                        principal.name()
                                                                                + body.length))))) {
            assertThat(send(server, post(new byte[9])).statusCode()).isEqualTo(401);
            assertThat(send(server, basic("ann:wrong")).statusCode()).isEqualTo(401);
            assertThat(send(server, basic("ann:known")).body()).isEqualTo("ann9");
            assertThat(send(server, basic("ann:slow:x")).body()).isEqualTo("ann9");
            assertThat(send(server, basic("nonsense")).statusCode()).isEqualTo(401);
        }
    }

    private static HttpRequest.Builder basic(String pair) {
        String encoded = Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
        return post(new byte[9]).header("Authorization", "Basic " + encoded);
    }

    private static String raw(WebServer server, String request) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            InputStream in = socket.getInputStream();
            return new String(in.readNBytes(64), StandardCharsets.US_ASCII);
        }
    }

    /// Accepts one password in the fast check and another only in the full check.
    private static final class OneUser implements Authenticator {
        @Override
        public boolean isRequired() {
            return true;
        }

        @Override
        public AuthResult checkFast(AuthCredentials credentials) {
            return switch (credentials) {
                case AuthCredentials.Basic(String user, String password)
                        when password.equals("known") ->
                        new AuthResult.Granted(new Principal(user, Role.SERVICE));
                case AuthCredentials.Basic basic -> new AuthResult.NeedsFullCheck();
                case AuthCredentials.Bearer _, AuthCredentials.VerifiedName _ ->
                        new AuthResult.Denied();
            };
        }

        @Override
        public void check(AuthCredentials credentials, Consumer<AuthResult> done) {
            boolean good =
                    credentials instanceof AuthCredentials.Basic basic
                            && basic.password().equals("slow:x");
            Thread.ofVirtual()
                    .start(
                            () ->
                                    done.accept(
                                            good
                                                    ? new AuthResult.Granted(
                                                            new Principal("ann", Role.SERVICE))
                                                    : new AuthResult.Denied()));
        }
    }
}
