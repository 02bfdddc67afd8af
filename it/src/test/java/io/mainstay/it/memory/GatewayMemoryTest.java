package io.mainstay.it.memory;

import static io.mainstay.it.memory.FullStores.TIMEOUT;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import redis.clients.jedis.Jedis;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// The gateway's clients ask for more memory than the node has.
@LongTest
@Tag("memory-clients")
class GatewayMemoryTest {

    /// 7.5 MB, whose tree would take more than the heap.
    private static final byte[] DOCUMENT =
            ("{\"password\":1,\"items\":[" + "{},".repeat(2_500_000) + "1]}").getBytes(UTF_8);

    @TempDir Path home;

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<AutoCloseable> clients = new ArrayList<>();
    private final Semaphore held = new Semaphore(0);
    private final CountDownLatch testEnd = new CountDownLatch(1);
    private final Http2Peers http2 = new Http2Peers();
    private HttpServer service;
    private NodeProcess node;
    private final int port = ReservedPorts.reserve();

    @BeforeEach
    void start() throws Exception {
        service =
                HttpServer.create(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 2_000);
        service.setExecutor(threads);
        service.createContext("/", this::respond);
        service.start();
        StringBuilder routes = new StringBuilder("spring.cloud.gateway.routes:\n");
        Map.of(
                        "edit",
                        "RemoveResponseBodyField=password",
                        "upload",
                        "RemoveRequestBodyField=password",
                        "cache",
                        "LocalResponseCache=10m,1GB",
                        "once",
                        "IdempotencyKey",
                        "retry",
                        "Retry=3,BAD_GATEWAY,POST",
                        "plain",
                        "AddResponseHeader=A,b")
                .forEach(
                        (id, filter) ->
                                routes.append(
                                        "  - {id: %s, uri: 'http://127.0.0.1:%d', predicates: ['Path=/%s/**'], filters: ['%s']}\n"
                                                .formatted(
                                                        id,
                                                        service.getAddress().getPort(),
                                                        id,
                                                        filter)));
        routes.append(
                "  - {id: grpc, uri: 'http://127.0.0.1:%d', predicates: ['Path=/grpc/**']}\n"
                        .formatted(http2.startService(100)));
        routes.append(
                "  - {id: few, uri: 'http://127.0.0.1:%d', predicates: ['Path=/few/**']}\n"
                        .formatted(http2.startService(4)));
        routes.append(
"""
  - {id: script, uri: 'no://op', predicates: ['Path=/script/**'], filters: [{name: RequestScript, args: {source: "redis.call('GET', request.path()) respond(200)"}}]}
  - {id: auth, uri: 'no://op', predicates: ['Path=/auth'], filters: [{name: ForwardAuth, args: {uri: 'http://127.0.0.1:%d/held', timeout: 60s}}]}
"""
                        .formatted(service.getAddress().getPort()));
        clients.add(http2);
        Path file = Files.writeString(home.resolve("routes.yml"), routes);
        node =
                NodeProcess.start(
                        JavaProcess.sameJava(),
                        FullStores.jvmFlags(256, "G1"),
                        home,
                        "gateway.config=" + file,
                        "gateway.port=" + port);
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            if (!path.startsWith("/retry") && !path.startsWith("/plain")) {
                exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
            }
            if (path.endsWith("/held")) {
                held.release();
                testEnd.await();
            }
            int length =
                    path.endsWith("/small")
                            ? 0
                            : path.startsWith("/once")
                                    ? 100_000
                                    : path.startsWith("/cache") ? 400_000 : DOCUMENT.length;
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(
                    200, path.endsWith("/chunked") ? 0 : length == 0 ? -1 : length);
            for (int sent = 0; sent < length; sent += 16 << 10) {
                exchange.getResponseBody().write(DOCUMENT, sent, Math.min(16 << 10, length - sent));
            }
        } catch (InterruptedException testEnded) {
            Thread.currentThread().interrupt();
        }
    }

    @AfterEach
    void othersStillWork() throws Exception {
        try (NodeProcess stopped = node) {
            new FullStores().assertOthersWork(node);
            assertThat(get("/plain/small")).isEqualTo("200 0");
            assertThat(stopped.process().log())
                    .doesNotContain("OutOfMemory", "OutOfDirectMemory", "Memory is low");
            testEnd.countDown();
            for (AutoCloseable client : clients) {
                client.close();
            }
            Conditions.await("empty buffers", TIMEOUT, () -> FullStores.hasEmptyBuffers(node));
        } finally {
            testEnd.countDown();
            service.stop(0);
            threads.shutdownNow();
        }
    }

    /// Returns the status, and the body's length if it is 200.
    private String get(String path) throws IOException {
        var request =
                (HttpURLConnection)
                        URI.create("http://" + node.address() + ":" + port + path)
                                .toURL()
                                .openConnection();
        request.setReadTimeout(StoreClient.TIMEOUT_MS);
        if (request.getResponseCode() != 200) {
            return Integer.toString(request.getResponseCode());
        }
        try (InputStream body = request.getInputStream()) {
            return "200 " + body.transferTo(OutputStream.nullOutputStream());
        }
    }

    private Socket sendAndStall(String text) throws IOException {
        Socket socket = new Socket();
        clients.add(socket);
        socket.setReceiveBufferSize(4 << 10);
        socket.setSoTimeout(StoreClient.TIMEOUT_MS);
        socket.connect(new InetSocketAddress(node.address(), port));
        socket.getOutputStream().write(text.getBytes(UTF_8));
        return socket;
    }

    @ParameterizedTest
    @ValueSource(ints = {500_000, 3_000_000})
    void largeRedisRepliesOfScriptsAreBounded(int bytes) throws Exception {
        try (Jedis redis = new Jedis(node.address(), node.redisPort(), StoreClient.TIMEOUT_MS)) {
            redis.set("/script/large", "x".repeat(bytes));
        }
        List<Socket> sockets = new ArrayList<>();
        for (int i = 0; i < 600; i++) {
            sockets.add(sendAndStall("GET /script/large HTTP/1.1\r\nHost: a\r\n"));
        }
        for (Socket socket : sockets) {
            socket.getOutputStream().write("\r\n".getBytes(UTF_8));
        }
        for (Socket socket : sockets) {
            assertThat(new String(socket.getInputStream().readNBytes(12), UTF_8))
                    .matches(bytes > 1 << 20 ? "HTTP/1.1 50[03]" : "HTTP/1.1 (200|503)");
        }
    }

    @Test
    void hungAuthenticationServiceLeavesRoomForScripts() throws Exception {
        Socket latest;
        do {
            assertThat(clients).hasSizeLessThan(5_000);
            latest =
                    sendAndStall(
                            "GET /auth HTTP/1.1\r\nHost: a\r\nCookie: "
                                    + "c".repeat(7_000)
                                    + "\r\n\r\n");
        } while (isHeld(latest));
        assertThat(get("/script/small")).isEqualTo("200 0");
    }

    /// Waits until the request has reached the service, or has a response.
    private boolean isHeld(Socket socket) throws Exception {
        while (!held.tryAcquire(1, TimeUnit.MILLISECONDS)) {
            if (socket.getInputStream().available() > 0) {
                return false;
            }
        }
        return true;
    }

    @ParameterizedTest
    @ValueSource(strings = {"/edit/fixed", "/edit/chunked"})
    void responsesThatDoNotFitAreRejected(String path) throws Exception {
        String edited = "200 " + (DOCUMENT.length - "\"password\":1,".length());
        List<String> results = new ArrayList<>();
        for (Future<String> result :
                threads.invokeAll(Collections.<Callable<String>>nCopies(100, () -> get(path)))) {
            results.add(result.get());
        }

        assertThat(results).containsOnly(edited, "503");
        assertThat(get(path)).isEqualTo(edited);
    }

    @Test
    void incompleteRequestBodiesAreBounded() throws Exception {
        String request =
                "POST /upload/small HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\nContent-Length: 1000000\r\n\r\n"
                        + " ".repeat(900_000);
        List<InputStream> responses = new ArrayList<>();
        for (int i = 0; i < 400; i++) {
            responses.add(sendAndStall(request).getInputStream());
        }

        Set<InputStream> rejected = new HashSet<>();
        Conditions.await(
                "the rejection of most uploads",
                TIMEOUT,
                () -> {
                    for (InputStream response : responses) {
                        if (!rejected.contains(response) && response.available() >= 12) {
                            assertThat(response.readNBytes(12))
                                    .asString(UTF_8)
                                    .isEqualTo("HTTP/1.1 503");
                            rejected.add(response);
                        }
                    }
                    return rejected.size() > 300;
                });
        String retried = "POST /retry/held HTTP/1.1\r\nHost: a\r\nContent-Length: 60000\r\n\r\n";
        Conditions.await(
                "the rejection of an upload that could not be retried",
                TIMEOUT,
                () -> {
                    InputStream response = sendAndStall(retried).getInputStream();
                    Conditions.await(
                            "its outcome",
                            TIMEOUT,
                            () -> response.available() >= 12 || held.tryAcquire());
                    return response.available() >= 12
                            && new String(response.readNBytes(12), UTF_8).equals("HTTP/1.1 503");
                });
        Conditions.await(
                "the finding",
                TIMEOUT,
                () -> {
                    sendAndStall(retried);
                    return FullStores.hasProblem(node, "buffers-full");
                });
        for (int attempt = 0; attempt < 2; attempt++) {
            InputStream response =
                    sendAndStall(
                                    "POST /once/x HTTP/1.1\r\nHost: a\r\nIdempotency-Key: k\r\nConnection: close\r\n\r\n")
                            .getInputStream();
            assertThat(response.readAllBytes())
                    .asString(UTF_8)
                    .startsWith("HTTP/1.1 200")
                    .hasSizeGreaterThan(100_000);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/retry/held", "/plain/held"})
    void uploadsInChunksOfOneByteTakeLittleMemory(String path) throws Exception {
        long idleBytes = FullStores.liveBytes(node);
        String head = "POST " + path + " HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n";
        String upload = head + "1\r\nx\r\n".repeat(60_000);
        for (int i = 0; i < 100; i++) {
            sendAndStall(upload);
        }
        assertThat(held.tryAcquire(100, 1, TimeUnit.MINUTES)).isTrue();

        assertThat(FullStores.liveBytes(node) - idleBytes).isLessThan(32 << 20);
    }

    @Test
    void aRequestThatWaitsForItsServiceKeepsNoBody() throws Exception {
        String body = "{\"a\":\"" + "x".repeat(900_000) + "\"}";
        for (int i = 0; i < 400; i++) {
            sendAndStall(
                    "POST /upload/held HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\nContent-Length: "
                            + body.length()
                            + "\r\n\r\n"
                            + body);
            assertThat(held.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
        }
        assertThat(FullStores.liveBytes(node)).isLessThan(100 << 20);
    }

    @Test
    void http2UploadsThatTheServiceDoesNotReadAreBounded() throws Exception {
        URI base = URI.create("http://" + node.address() + ":" + port);

        for (int i = 0; i < 600; i++) {
            http2.upload(base.resolve("/plain/held"));
        }

        Conditions.await(
                "the rejection of uploads",
                TIMEOUT.multipliedBy(2),
                () -> http2.uploadStatuses().contains("503"));
        assertThat(http2.uploadStatuses()).isSubsetOf("502", "503");
    }

    private CompletableFuture<Void> callGrpc(int bytesToRead) throws Exception {
        return http2.download(
                URI.create("http://" + node.address() + ":" + port + "/grpc/stream"), bytesToRead);
    }

    @Test
    void grpcClientsThatStopReadingDoNotStallTheOthers() throws Exception {
        for (int i = 0; i < 12; i++) {
            assertThat(callGrpc(1)).succeedsWithin(TIMEOUT);
        }

        for (int i = 0; i < 4; i++) {
            assertThat(callGrpc(8 << 20)).succeedsWithin(TIMEOUT);
        }
    }

    @Test
    void callsBeyondTheStreamLimitOfAServiceGetFurtherConnections() throws Exception {
        URI uri = URI.create("http://" + node.address() + ":" + port + "/few/stream");
        http2.shareConnection(uri);
        List<CompletableFuture<String>> calls = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            calls.add(http2.post(uri, 1));
        }

        assertThat(calls)
                .allSatisfy(call -> assertThat(call).succeedsWithin(TIMEOUT).isEqualTo("200"));
    }

    @Test
    void stalledUploadsDoNotBlockTheirConnection() throws Exception {
        URI base = URI.create("http://" + node.address() + ":" + port);
        http2.shareConnection(base);
        for (int i = 0; i < 30; i++) {
            http2.upload(base.resolve("/plain/held"));
        }
        Conditions.await(
                "waiting uploads",
                TIMEOUT,
                () -> FullStores.bytes(node, "pools.gateway-http2.usedBytes") > 8 << 20);

        assertThat(http2.post(base.resolve("/edit/small"), 64))
                .succeedsWithin(TIMEOUT)
                .isEqualTo("200");
        assertThat(http2.uploadStatuses()).isEmpty();
    }

    @Test
    void grpcResponsesThatAreNotReadAreBounded() throws Exception {
        for (int i = 0; i < 600; i++) {
            callGrpc(1).exceptionally(_ -> null).get(1, TimeUnit.MINUTES);
        }

        Conditions.await(
                "a complete download",
                TIMEOUT,
                () ->
                        callGrpc(8 << 20)
                                .handle((_, reset) -> reset == null)
                                .get(1, TimeUnit.MINUTES));
    }

    @Test
    void downloadsThatAreNotReadAreBounded() throws Exception {
        for (int i = 0; i < 1_000; i++) {
            sendAndStall("GET /plain/large HTTP/1.1\r\nHost: a\r\n\r\n");
        }

        Conditions.await(
                "the end of a stalled download",
                TIMEOUT.multipliedBy(2),
                () -> node.process().log().contains("bytes of unread output"));
    }

    @Test
    void aCacheThatIsLargerThanTheHeapEvicts() throws Exception {
        for (int i = 0; i < 800; i++) {
            assertThat(get("/cache/" + i)).isEqualTo("200 400000");
        }

        assertThat(FullStores.bytes(node, "pools.gateway-cache.usedBytes"))
                .isBetween(16L << 20, 64L << 20);
    }
}
