package io.mainstay.head.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Tests services that refuse connections, hang, disconnect or send invalid responses.
class ServiceFaultsTest {

    private static final String GET = "GET /x HTTP/1.1\r\nHost: a\r\n\r\n";
    private static final String POST =
            "POST /x HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\nhello";

    @TempDir Path directory;
    private GatewayFixture gateway;
    private final List<ScriptedService> services = new ArrayList<>();

    @BeforeEach
    void open() throws IOException {
        gateway = new GatewayFixture(directory);
    }

    @AfterEach
    void close() throws IOException {
        gateway.close();
        for (ScriptedService service : services) {
            service.close();
        }
    }

    private ScriptedService service(ScriptedService.Script script) throws IOException {
        ScriptedService service = new ScriptedService(script);
        services.add(service);
        return service;
    }

    private static boolean ok(java.io.OutputStream out, String body) throws IOException {
        ScriptedService.write(
                out, "HTTP/1.1 200 OK\r\nContent-Length: " + body.length() + "\r\n\r\n" + body);
        return true;
    }

    @Test
    void everyGetSucceedsWhenAReusedConnectionCloses() throws Exception {
        ScriptedService closing = service((_, number, _, out) -> number == 1 && ok(out, "fine"));
        gateway.route("all", closing.url());
        try (Socket client = gateway.connect()) {
            for (int i = 0; i < 60; i++) {
                client.getOutputStream().write(GET.getBytes(StandardCharsets.US_ASCII));
                assertThat(GatewayFixture.read(client, 1))
                        .startsWith("HTTP/1.1 200 ")
                        .endsWith("fine");
            }
        }
    }

    @Test
    void aPostIsNotSentTwiceUnlessNothingOfItWasSent() throws Exception {
        ScriptedService closing = service((_, number, _, out) -> number == 1 && ok(out, "fine"));
        gateway.route("all", closing.url());
        try (Socket client = gateway.connect()) {
            client.getOutputStream().write(GET.getBytes(StandardCharsets.US_ASCII));
            GatewayFixture.read(client, 1);
            client.getOutputStream().write(POST.getBytes(StandardCharsets.US_ASCII));
            assertThat(GatewayFixture.read(client, 1))
                    .startsWith("HTTP/1.1 502 ")
                    .contains("connection-closed");
        }
        assertThat(closing.heads().stream().filter(head -> head.startsWith("POST"))).hasSize(1);
    }

    @Test
    void refusedConnectionFailsOverToAnotherInstance() throws Exception {
        ScriptedService alive =
                service(
                        (_, _, in, out) ->
                                ok(out, new String(in.readNBytes(5), StandardCharsets.US_ASCII)));
        gateway.service(
                "ORDERS",
                ReservedLoopbackPorts.reserve(),
                alive.port(),
                ReservedLoopbackPorts.reserve());
        gateway.route("all", "lb://orders");
        for (int i = 0; i < 20; i++) {
            assertThat(gateway.sendAndRead(POST, 1)).startsWith("HTTP/1.1 200 ").endsWith("hello");
        }
    }

    @Test
    void errorResponseStatesTheCause() throws Exception {
        int dead = ReservedLoopbackPorts.reserve();
        gateway.route("dead", "http://127.0.0.1:" + dead, "Path=/x")
                .route("none", "lb://nobody", "Path=/none")
                .route("own", "http://127.0.0.1:" + gateway.port(), "Path=/own")
                .route("loop", "forward:/loop", "Path=/loop");
        assertThat(gateway.sendAndRead(GET, 1))
                .startsWith("HTTP/1.1 502 ")
                .contains(
                        "\"code\":\"connection-refused\"",
                        "refused the connection or is unreachable",
                        "\"route\":\"dead\"")
                .doesNotContain("127.0.0.1");
        assertThat(gateway.sendAndRead(GET.replace("/x", "/none"), 1))
                .startsWith("HTTP/1.1 503 ")
                .contains("\"code\":\"no-instance\"");
        assertThat(gateway.sendAndRead(GET.replace("/x", "/own"), 1))
                .startsWith("HTTP/1.1 502 ")
                .contains("\"code\":\"forbidden-target\"");
        assertThat(gateway.sendAndRead(GET.replace("/x", "/loop"), 1)).startsWith("HTTP/1.1 508 ");
        assertThat(gateway.sendAndRead(GET.replace("/x", "/other"), 1))
                .startsWith("HTTP/1.1 404 ")
                .contains("\"code\":\"no-route\"");
    }

    @Test
    void hangingServiceTimesOut() throws Exception {
        CountDownLatch over = new CountDownLatch(1);
        ScriptedService hanging =
                service(
                        (_, _, _, _) -> {
                            over.await();
                            return false;
                        });
        gateway.route("all", hanging.url(), "@response-timeout=200");
        assertThat(gateway.sendAndRead(GET, 1))
                .startsWith("HTTP/1.1 504 ")
                .contains("did not respond within 200 ms");
        over.countDown();
    }

    @Test
    void truncatedResponseNeverLooksComplete() throws Exception {
        ScriptedService cutting =
                service(
                        (head, _, _, out) -> {
                            ScriptedService.write(
                                    out,
                                    head.startsWith("GET /x")
                                            ? "HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\nhalf"
                                            : "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n4\r\nhalf\r\n");
                            return false;
                        });
        gateway.route("all", cutting.url());
        assertThat(gateway.sendAndRead(GET, 1)).endsWith("half<cut>");
        assertThat(gateway.sendAndRead(GET.replace("/x", "/y"), 1)).endsWith("<cut>");
    }

    @Test
    void invalidResponseIsReportedAndNeverBecomesTheNextResponse() throws Exception {
        ScriptedService odd =
                service(
                        (head, _, _, out) -> {
                            if (head.startsWith("GET /x")) {
                                ScriptedService.write(out, "SSH-2.0-OpenSSH\r\n\r\n");
                                return false;
                            }
                            ok(out, "fine");
                            ScriptedService.write(
                                    out, "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nevil");
                            return true;
                        });
        gateway.route("all", odd.url());
        assertThat(gateway.sendAndRead(GET, 1)).startsWith("HTTP/1.1 502 ").contains("bad-answer");
        try (Socket client = gateway.connect()) {
            for (int i = 0; i < 10; i++) {
                client.getOutputStream()
                        .write(GET.replace("/x", "/y").getBytes(StandardCharsets.US_ASCII));
                assertThat(GatewayFixture.read(client, 1)).endsWith("fine");
            }
        }
    }

    @Test
    void retriesGoToTheNextInstance() throws Exception {
        ScriptedService bad =
                service(
                        (_, _, _, out) -> {
                            ScriptedService.write(
                                    out, "HTTP/1.1 503 Sorry\r\nContent-Length: 0\r\n\r\n");
                            return true;
                        });
        ScriptedService good = service((_, _, _, out) -> ok(out, "fine"));
        gateway.service("ORDERS", bad.port(), good.port());
        gateway.route("all", "lb://orders", "Retry=2,SERVICE_UNAVAILABLE");
        for (int i = 0; i < 10; i++) {
            assertThat(gateway.sendAndRead(GET, 1)).endsWith("fine");
        }
        assertThat(gateway.sendAndRead(POST, 1) + gateway.sendAndRead(POST, 1))
                .contains("HTTP/1.1 503 Service");
    }

    @Test
    void aLargeBodyIsRetriedAndPassedToAFallback() throws Exception {
        ScriptedService bad = service(ServiceFaultsTest::rejectAfterReading);
        ScriptedService good =
                service(
                        (head, _, in, out) ->
                                ok(
                                        out,
                                        "hash "
                                                + Arrays.hashCode(
                                                        in.readNBytes(
                                                                ScriptedService.length(head)))));
        gateway.service("ORDERS", bad.port(), good.port());
        gateway.route("retry", "lb://orders", "Path=/retry", "Retry=2,SERVICE_UNAVAILABLE,POST")
                .route("good", good.url(), "Path=/good")
                .route(
                        "breaker",
                        service(
                                        (head, _, in, _) ->
                                                in.readNBytes(ScriptedService.length(head)).length
                                                        < 0)
                                .url(),
                        "Path=/breaker",
                        "CircuitBreaker=orders, forward:/good");
        String body =
                IntStream.range(0, 100_000)
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining(","));
        String expected = "hash " + Arrays.hashCode(body.getBytes(StandardCharsets.US_ASCII));

        for (String path : List.of("/retry", "/retry", "/retry", "/retry", "/breaker")) {
            assertThat(gateway.sendAndRead(post(path, body), 1)).endsWith(expected);
        }
        assertThat(bad.heads()).isNotEmpty();
    }

    private static boolean rejectAfterReading(
            String head, int number, InputStream in, OutputStream out) throws IOException {
        in.skipNBytes(ScriptedService.length(head));
        ScriptedService.write(out, "HTTP/1.1 503 Sorry\r\nContent-Length: 0\r\n\r\n");
        return true;
    }

    private static String post(String path, String body) {
        return "POST %s HTTP/1.1\r\nHost: a\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(path, body.length(), body);
    }

    @Test
    void circuitBreakerOpensAndItsFallbackResponds() throws Exception {
        gateway.route(
                        "orders",
                        "http://127.0.0.1:" + ReservedLoopbackPorts.reserve(),
                        "Path=/x",
                        "CircuitBreaker=orders, forward:/sorry")
                .route("sorry", "no://op", "Path=/sorry", "Respond=200, later");
        assertThat(gateway.sendAndRead(GET, 1)).startsWith("HTTP/1.1 200 ").endsWith("later");
    }

    @Test
    void staleResponseIsServedWhenTheServiceFails() throws Exception {
        ScriptedService once =
                service((head, _, _, out) -> !head.contains("no-cache") && ok(out, "good"));
        gateway.route("all", once.url(), "LocalResponseCache=1ms, 1MB, 1h");
        assertThat(gateway.sendAndRead(GET, 1)).endsWith("good");
        once.close();
        String noCacheRequest = GET.replace("Host", "Cache-Control: no-cache\r\nHost");
        assertThat(gateway.sendAndRead(noCacheRequest, 1))
                .startsWith("HTTP/1.1 200 ")
                .endsWith("good");
        assertThat(gateway.sendAndRead(GET.replace("/x", "/y"), 1)).startsWith("HTTP/1.1 502 ");
    }

    @Test
    void callerQuotasAndServicePacingApply() throws Exception {
        ScriptedService service = service((_, _, _, out) -> ok(out, "good"));
        gateway.route("few", service.url(), "Path=/x", "Quota=2, 1h")
                .route("even", service.url(), "Pace=1000, 0");
        assertThat(gateway.sendAndRead(GET, 1))
                .contains("RateLimit-Policy: \"default\";q=2;w=3600");
        assertThat(gateway.sendAndRead(GET, 1))
                .contains("RateLimit: \"default\";r=0;t=")
                .endsWith("good");
        assertThat(gateway.sendAndRead(GET, 1))
                .startsWith("HTTP/1.1 429 ")
                .contains("Retry-After: ");
        assertThat(gateway.sendAndRead(GET.replace("/x", "/y"), 1)).endsWith("good");
    }
}
