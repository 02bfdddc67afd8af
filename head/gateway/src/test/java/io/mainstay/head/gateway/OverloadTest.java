package io.mainstay.head.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/// Tests slow services and callers that time out: bulkheads, hedging, load shedding and deadline
/// propagation.
class OverloadTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir Path directory;
    private GatewayFixture gateway;
    private final List<ScriptedService> services = new ArrayList<>();

    /// Releases the slow responses.
    private final CountDownLatch release = new CountDownLatch(1);

    @BeforeEach
    void open() throws IOException {
        gateway = new GatewayFixture(directory);
    }

    @AfterEach
    void close() throws IOException {
        release.countDown();
        gateway.close();
        for (ScriptedService service : services) {
            service.close();
        }
    }

    private ScriptedService service(String name, boolean slow) throws IOException {
        ScriptedService service =
                new ScriptedService(
                        (_, _, _, out) -> {
                            if (slow) {
                                release.await();
                            }
                            ScriptedService.write(
                                    out,
                                    "HTTP/1.1 200 OK\r\nContent-Length: "
                                            + name.length()
                                            + "\r\n\r\n"
                                            + name);
                            return true;
                        });
        services.add(service);
        return service;
    }

    private Socket send(String path, String... fields) throws IOException {
        Socket socket = gateway.connect();
        String more = fields.length == 0 ? "" : String.join("\r\n", fields) + "\r\n";
        socket.getOutputStream()
                .write(
                        ("GET " + path + " HTTP/1.1\r\nHost: a\r\n" + more + "\r\n")
                                .getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private String get(String path, String... fields) throws IOException {
        try (Socket socket = send(path, fields)) {
            return GatewayFixture.read(socket, 1);
        }
    }

    @Test
    void bulkheadLimitsConcurrentAndQueuedRequests() throws Exception {
        ScriptedService slow = service("slow", true);
        gateway.route("slow", slow.url(), "Path=/slow", "Bulkhead=1, 1, 60s");
        gateway.route("short", slow.url(), "Path=/short", "Bulkhead=1, 1, 20ms");
        gateway.route("others", service("other", false).url());
        try (Socket first = send("/slow")) {
            Awaitility.await().atMost(TIMEOUT).until(() -> slow.heads().size() == 1);
            try (Socket second = send("/slow")) {
                // One request is at the service, and one is queued in the bulkhead.
                Awaitility.await().atMost(TIMEOUT).until(() -> gateway.inFlight("slow") == 2);
                assertThat(get("/slow")).startsWith("HTTP/1.1 503").contains("bulkhead-full");
                assertThat(get("/other")).endsWith("other");
                assertThat(slow.heads()).hasSize(1);
                release.countDown();
                assertThat(GatewayFixture.read(first, 1)).endsWith("slow");
                assertThat(GatewayFixture.read(second, 1)).endsWith("slow");
            }
        }
        assertThat(get("/slow")).endsWith("slow");
        assertThat(get("/short")).endsWith("slow");
    }

    @Test
    void slowRequestIsHedgedToASecondInstance() throws Exception {
        ScriptedService slow = service("slow", true);
        ScriptedService quick = service("quick", false);
        gateway.service("ORDERS", slow.port(), quick.port());
        gateway.route("all", "lb://orders", "Hedge=20ms, 100");
        for (int i = 0; i < 10; i++) {
            assertThat(get("/" + i)).endsWith("quick");
        }
        assertThat(slow.heads()).isNotEmpty();
        assertThat(quick.heads()).hasSize(10);
    }

    @Test
    void retryBudgetLimitsRetries() throws Exception {
        ScriptedService failing =
                new ScriptedService(
                        (_, _, _, out) -> {
                            ScriptedService.write(
                                    out, "HTTP/1.1 503 No\r\nContent-Length: 0\r\n\r\n");
                            return true;
                        });
        services.add(failing);
        gateway.route("failing", failing.url(), "Retry=3", "@retry-budget=10");
        for (int i = 0; i < 100; i++) {
            assertThat(get("/x")).startsWith("HTTP/1.1 503");
        }
        assertThat(failing.heads()).hasSizeBetween(110, 125);
    }

    @Test
    void lowestPriorityIsShedFirst() throws Exception {
        ScriptedService slow = service("slow", true);
        ScriptedService quick = service("quick", false);
        gateway.setting("load.most-requests", "2")
                .route("slow", slow.url(), "Path=/slow", "@rank=high")
                .route("extras", quick.url(), "Path=/extras", "@rank=low")
                .route("orders", quick.url(), "@rank=high");
        assertThat(get("/extras")).endsWith("quick");
        List<Socket> busy = List.of(send("/slow"), send("/slow"));
        try {
            Awaitility.await().atMost(TIMEOUT).until(() -> slow.heads().size() == 2);
            assertThat(get("/extras")).startsWith("HTTP/1.1 503").contains("\"overload\"");
            assertThat(get("/orders")).endsWith("quick");
            release.countDown();
            for (Socket one : busy) {
                assertThat(GatewayFixture.read(one, 1)).endsWith("slow");
            }
        } finally {
            for (Socket one : busy) {
                one.close();
            }
        }
        assertThat(get("/extras")).endsWith("quick");
    }

    @Test
    void deadlineAndAttemptNumberArePropagated() throws Exception {
        ScriptedService failing =
                new ScriptedService(
                        (_, _, _, out) -> {
                            ScriptedService.write(
                                    out, "HTTP/1.1 503 No\r\nContent-Length: 0\r\n\r\n");
                            return true;
                        });
        services.add(failing);
        gateway.route("slow", service("slow", true).url(), "Path=/slow");
        gateway.route("failing", failing.url(), "Retry=2", "@total-timeout=60s");
        assertThat(get("/slow", "X-Time-Left-Ms: 30"))
                .startsWith("HTTP/1.1 504")
                .contains("response-timeout");

        assertThat(get("/x")).startsWith("HTTP/1.1 503");
        assertThat(failing.heads()).hasSize(3);
        assertThat(failing.heads().getFirst()).doesNotContain("X-Attempt");
        assertThat(failing.heads().getLast()).contains("X-Attempt: 3").contains("X-Time-Left-Ms: ");
        assertThat(get("/x", "X-Attempt: 2")).startsWith("HTTP/1.1 503");
        assertThat(failing.heads()).hasSize(4);
    }
}
