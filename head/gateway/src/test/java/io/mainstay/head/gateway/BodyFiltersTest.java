package io.mainstay.head.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/// Tests bodies that are compressed, rewritten, mirrored, or stored for repeated requests.
class BodyFiltersTest {

    private static final String JSON =
            "{\"id\":7,\"price\":{\"net\":5,\"cost\":3},\"note\":\"" + "x".repeat(3_000) + "\"}";

    @TempDir Path directory;
    private GatewayFixture gateway;
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @BeforeEach
    void open() throws IOException {
        gateway = new GatewayFixture(directory);
    }

    @AfterEach
    void close() {
        gateway.close();
        client.close();
    }

    private HttpResponse<byte[]> send(String method, String path, String body, String... fields)
            throws Exception {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + gateway.port() + path))
                        .timeout(Duration.ofSeconds(60))
                        .method(method, HttpRequest.BodyPublishers.ofString(body));
        if (fields.length > 0) {
            request.headers(fields);
        }
        return client.send(request.build(), BodyHandlers.ofByteArray());
    }

    private static String text(HttpResponse<byte[]> response) {
        return new String(response.body(), StandardCharsets.UTF_8);
    }

    private static ScriptedService json(boolean chunks) throws IOException {
        return new ScriptedService(
                (head, _, in, out) -> {
                    in.readNBytes(ScriptedService.length(head));
                    String type =
                            "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nETag: \"1\"\r\n";
                    ScriptedService.write(
                            out,
                            chunks
                                    ? type
                                            + "Transfer-Encoding: chunked\r\n\r\n"
                                            + Integer.toHexString(JSON.length())
                                            + "\r\n"
                                            + JSON
                                            + "\r\n0\r\n\r\n"
                                    : type
                                            + "Content-Length: "
                                            + JSON.length()
                                            + "\r\n\r\n"
                                            + JSON);
                    return true;
                });
    }

    @Test
    void textIsCompressedForClientsThatAcceptIt() throws Exception {
        for (boolean chunks : new boolean[] {false, true}) {
            try (ScriptedService service = json(chunks)) {
                gateway.route("r" + chunks, service.url(), "Path=/" + chunks, "Compress=1KB");
                var packed = send("GET", "/" + chunks, "", "Accept-Encoding", "br, gzip;q=0.5");
                assertThat(packed.headers().map())
                        .containsEntry("content-encoding", java.util.List.of("gzip"))
                        .containsEntry("vary", java.util.List.of("Accept-Encoding"))
                        .containsEntry("etag", java.util.List.of("W/\"1\""));
                assertThat(packed.body().length).isLessThan(200);
                try (var in = new GZIPInputStream(new ByteArrayInputStream(packed.body()))) {
                    assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                            .isEqualTo(JSON);
                }
                assertThat(text(send("GET", "/" + chunks, ""))).isEqualTo(JSON);
                var none = send("GET", "/" + chunks, "", "Accept-Encoding", "gzip;q=0");
                assertThat(none.headers().firstValue("content-encoding")).isEmpty();
            }
        }
    }

    @Test
    void bodiesAndHeadersAreRewritten() throws Exception {
        try (ScriptedService service = json(false);
                ScriptedService echo = ScriptedService.echo()) {
            gateway.route(
                    "answers",
                    service.url(),
                    "Path=/answers",
                    "RemoveResponseBodyField=price.cost",
                    "SetResponseBodyField=price.currency, EUR",
                    "RewriteResponseBody=x{9}x*, …",
                    "Compress=1");
            gateway.route(
                    "orders",
                    echo.url(),
                    "Path=/orders/{id}",
                    "SetRequestBodyField=order.id, {id}",
                    "SetRequestBodyField=count, 3",
                    "RemoveRequestBodyField=secret",
                    "RewriteRequestHeader=X-Tenant, ^t-(.*)$, $1");
            assertThat(text(send("GET", "/answers", "")))
                    .isEqualTo(
                            "{\"id\":7,\"price\":{\"net\":5,\"currency\":\"EUR\"},\"note\":\"…\"}");

            String sent = "{\"a\":\"ü\",\"secret\":1}";
            var echoed =
                    send(
                            "POST",
                            "/orders/42",
                            sent,
                            "Content-Type",
                            "application/json",
                            "X-Tenant",
                            "t-acme");
            assertThat(text(echoed))
                    .endsWith("{\"a\":\"ü\",\"order\":{\"id\":\"42\"},\"count\":3}");
            assertThat(echo.heads().getLast()).contains("X-Tenant: acme");
            assertThat(text(send("POST", "/orders/42", sent, "Content-Type", "text/plain")))
                    .endsWith(sent);
            assertThat(
                            send("POST", "/orders/42", "{", "Content-Type", "application/json")
                                    .statusCode())
                    .isEqualTo(400);
        }
    }

    private static ScriptedService fixed(String status, String headers, byte[] body)
            throws IOException {
        return new ScriptedService(
                (_, _, _, out) -> {
                    ScriptedService.write(
                            out,
                            "HTTP/1.1 %s\r\n%s\r\nContent-Length: %d\r\n\r\n"
                                    .formatted(status, headers, body.length));
                    out.write(body);
                    return true;
                });
    }

    private static ScriptedService compressed(String encoding, String body) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out =
                encoding.equals("gzip")
                        ? new GZIPOutputStream(bytes)
                        : new DeflaterOutputStream(bytes)) {
            out.write(body.getBytes(StandardCharsets.UTF_8));
        }
        return fixed(
                "200 OK",
                "Content-Type: application/json\r\nContent-Encoding: " + encoding,
                bytes.toByteArray());
    }

    @Test
    void aCompressedResponsePassesTheBodyFilters() throws Exception {
        for (String encoding : new String[] {"gzip", "deflate"}) {
            try (ScriptedService service = compressed(encoding, JSON)) {
                gateway.route(
                        encoding,
                        service.url(),
                        "Path=/" + encoding,
                        "RemoveResponseBodyField=price",
                        "RemoveJsonAttributesResponseBody=note",
                        "LocalResponseCache=1h");
                for (int i = 0; i < 2; i++) {
                    var response = send("GET", "/" + encoding, "");
                    assertThat(text(response)).isEqualTo("{\"id\":7}");
                    assertThat(response.headers().firstValue("content-encoding")).isEmpty();
                }
                String raw = "GET /" + encoding + " HTTP/1.1\r\nHost: shop\r\n\r\n";
                assertThat(gateway.sendAndRead(raw, 1)).endsWith("{\"id\":7}");
                int requests = service.heads().size();
                assertThat(gateway.sendAndRead(raw, 1)).endsWith("{\"id\":7}");
                assertThat(service.heads()).hasSize(requests);
            }
        }
    }

    @Test
    void aResponseThatTheBodyFiltersCannotReadFails() throws Exception {
        byte[] part = "secr".getBytes(StandardCharsets.UTF_8);
        String text = "Content-Type: text/plain\r\n";
        try (ScriptedService brotli = compressed("br", JSON);
                ScriptedService large = compressed("gzip", " ".repeat((8 << 20) + 1));
                ScriptedService corrupt = fixed("200 OK", text + "Content-Encoding: gzip", part);
                ScriptedService range =
                        fixed("206 Part", text + "Content-Range: bytes 0-3/6", part);
                ScriptedService ranges =
                        fixed("206 Part", "Content-Type: multipart/byteranges", part)) {
            for (var service : java.util.List.of(brotli, large, corrupt, range, ranges)) {
                String id = "r" + service.port();
                gateway.route(id, service.url(), "Path=/" + id, "RewriteResponseBody=secret, x");
                assertThat(send("GET", "/" + id, "").statusCode()).isEqualTo(502);
            }
        }
    }

    @Test
    void rangeDoesNotSkipARewrite() throws Exception {
        byte[] body = "é secret".getBytes(StandardCharsets.ISO_8859_1);
        try (ScriptedService service =
                fixed("200 OK", "Content-Type: text/plain; charset=ISO-8859-1", body)) {
            gateway.route("all", service.url(), "RewriteResponseBody=secret, x");

            assertThat(send("GET", "/", "", "Range", "bytes=0-3", "If-Range", "\"1\"").body())
                    .isEqualTo("é x".getBytes(StandardCharsets.ISO_8859_1));
            assertThat(service.heads().getLast()).doesNotContainIgnoringCase("range");
            send("GET", "/", "", "Range", "items=0-9");
            assertThat(service.heads().getLast()).contains("items=0-9");
        }
    }

    @Test
    void invalidByteDoesNotSkipARewrite() throws Exception {
        byte[] body = "é secret".getBytes(StandardCharsets.ISO_8859_1);
        try (ScriptedService service = fixed("200 OK", "Content-Type: text/plain", body)) {
            gateway.route("all", service.url(), "RewriteResponseBody=secret, x");
            assertThat(send("GET", "/", "").statusCode()).isEqualTo(502);
        }
    }

    @Test
    void mirroredRequestDoesNotDelayTheClient() throws Exception {
        CountDownLatch end = new CountDownLatch(1);
        StringBuffer copied = new StringBuffer();
        try (ScriptedService echo = ScriptedService.echo();
                ScriptedService next =
                        new ScriptedService(
                                (head, _, in, _) -> {
                                    copied.append(head.lines().findFirst().orElse(""))
                                            .append(
                                                    new String(
                                                            in.readNBytes(
                                                                    ScriptedService.length(head)),
                                                            StandardCharsets.UTF_8));
                                    end.await();
                                    return false;
                                })) {
            gateway.route("all", echo.url(), "Path=/a", "PrefixPath=/v1", "Mirror=" + next.url());
            gateway.route("dead", echo.url(), "Mirror=http://127.0.0.1:1, 100");
            assertThat(text(send("POST", "/a", "hello"))).endsWith("hello");
            assertThat(text(send("GET", "/b", ""))).startsWith("GET /b");
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> copied.toString().equals("POST /v1/a HTTP/1.1hello"));
            assertThat(next.heads().getFirst()).contains("X-Shadow: true");
            end.countDown();
        }
    }

    @Test
    void percentageRoutingIsStablePerUser() throws Exception {
        try (ScriptedService echo = ScriptedService.echo()) {
            gateway.route("next", "no://op", "Share=20, header:X-User", "Respond=200, next");
            gateway.route("old", echo.url());
            int next = 0;
            for (int user = 0; user < 200; user++) {
                boolean first = text(send("GET", "/", "", "X-User", "u" + user)).equals("next");
                boolean again = text(send("GET", "/", "", "X-User", "u" + user)).equals("next");
                assertThat(again).isEqualTo(first);
                next += first ? 1 : 0;
            }
            assertThat(next).isBetween(20, 60);
            assertThat(text(send("GET", "/", ""))).startsWith("GET /");
        }
    }

    @Test
    void idempotencyKeyBelongsToItsSender() throws Exception {
        AtomicInteger orders = new AtomicInteger();
        try (ScriptedService service =
                new ScriptedService(
                        (head, _, in, out) -> {
                            in.readNBytes(ScriptedService.length(head));
                            ScriptedService.write(
                                    out,
                                    "HTTP/1.1 200 OK\r\nContent-Length: 0\r\nX-Order: "
                                            + orders.incrementAndGet()
                                            + "\r\n\r\n");
                            return true;
                        })) {
            gateway.route("all", service.url(), "IdempotencyKey");
            for (String credential :
                    List.of(
                            "Cookie:LOGIN=",
                            "Cookie:a=1; JSESSIONID=",
                            "Authorization:Bearer ",
                            "X-Api-Key:",
                            "X-User-Id:")) {
                String[] parts = credential.split(":", -1);
                int before = orders.get();
                for (String user : List.of("ann", "bob", "ann", "bob")) {
                    var response =
                            send(
                                    "POST",
                                    "/o",
                                    "a",
                                    "Idempotency-Key",
                                    "k",
                                    parts[0],
                                    parts[1] + user,
                                    "X-Request-Id",
                                    "r" + System.nanoTime());
                    assertThat(response.headers().firstValue("x-order"))
                            .contains("" + (before + (user.equals("ann") ? 1 : 2)));
                }
            }

            // These may be another user's or a retry's, so neither response is safe.
            for (String header : List.of("X-Member", "X-Forwarded-Email", "Signature")) {
                List<Integer> statuses = new ArrayList<>();
                for (String user : List.of("ann", "bob", "ann")) {
                    String attempt = "" + statuses.size();
                    statuses.add(
                            send(
                                            "POST",
                                            "/o",
                                            "a",
                                            "Idempotency-Key",
                                            header,
                                            header,
                                            user,
                                            "traceparent",
                                            attempt,
                                            "X-Attempt",
                                            attempt,
                                            "X-Retry-Count",
                                            attempt)
                                    .statusCode());
                }
                assertThat(statuses).as(header).containsExactly(200, 422, 200);
            }
            assertThat(
                            send("POST", "/o", "a", "Idempotency-Key", "k", "Cookie", "x=1")
                                    .statusCode())
                    .isEqualTo(200);
            assertThat(
                            send("POST", "/o", "a", "Idempotency-Key", "k", "Cookie", "x=2")
                                    .statusCode())
                    .isEqualTo(422);
        }
    }

    @Test
    void repeatedIdempotencyKeyGetsTheFirstResponse() throws Exception {
        AtomicInteger orders = new AtomicInteger();
        CountDownLatch seen = new CountDownLatch(1);
        CountDownLatch response = new CountDownLatch(1);
        try (ScriptedService service =
                new ScriptedService(
                        (head, _, in, out) -> {
                            in.readNBytes(ScriptedService.length(head));
                            int number = orders.incrementAndGet();
                            if (head.contains("/slow")) {
                                seen.countDown();
                                response.await();
                            }
                            String body = "order " + number;
                            ScriptedService.write(
                                    out,
                                    "HTTP/1.1 201 Created\r\nX-Id: 9\r\nContent-Length: "
                                            + body.length()
                                            + "\r\n\r\n"
                                            + body);
                            return true;
                        })) {
            gateway.route("dead", "http://127.0.0.1:1", "Path=/dead", "IdempotencyKey");
            gateway.route("all", service.url(), "IdempotencyKey");
            var first = send("POST", "/o", "a", "Idempotency-Key", "k1");
            var again = send("POST", "/o", "a", "Idempotency-Key", "k1");
            assertThat(text(first)).isEqualTo("order 1");
            assertThat(again.statusCode()).isEqualTo(201);
            assertThat(text(again)).isEqualTo("order 1");
            assertThat(again.headers().firstValue("x-id")).contains("9");
            assertThat(again.headers().firstValue("idempotency-replayed")).contains("true");
            assertThat(send("POST", "/o", "b", "Idempotency-Key", "k1").statusCode())
                    .isEqualTo(422);
            assertThat(text(send("POST", "/o", "a", "Idempotency-Key", "k2"))).isEqualTo("order 2");
            assertThat(text(send("POST", "/o", "a"))).isEqualTo("order 3");

            // Nothing reached a service, so the key can be used again.
            assertThat(send("POST", "/dead", "a", "Idempotency-Key", "k").statusCode())
                    .isEqualTo(502);
            assertThat(send("POST", "/dead", "a", "Idempotency-Key", "k").statusCode())
                    .isEqualTo(502);

            // A client that disconnected gets its response when it repeats the request.
            try (Socket gone = gateway.connect()) {
                gone.getOutputStream()
                        .write(
                                "POST /slow HTTP/1.1\r\nHost: a\r\nIdempotency-Key: k3\r\nContent-Length: 1\r\n\r\na"
                                        .getBytes(StandardCharsets.US_ASCII));
                seen.await();
            }
            response.countDown();
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .until(
                            () ->
                                    text(send("POST", "/slow", "a", "Idempotency-Key", "k3"))
                                            .equals("order 4"));
            assertThat(orders).hasValue(4);
        }
    }
}
