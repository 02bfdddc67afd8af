package io.mainstay.client.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.mainstay.client.Credentials;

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
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/// Tests the client against an unresponsive node. A lock whose release is lost would stay held for
/// as long as the client lives.
class LockClientTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch end = new CountDownLatch(1);
    private final CountDownLatch lockRequested = new CountDownLatch(1);
    private final AtomicInteger releases = new AtomicInteger();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final AtomicInteger acquiresToFail = new AtomicInteger();
    private HttpServer node;

    /// Whether the node grants locks; if not, it keeps their requests waiting.
    private volatile boolean grantsLocks = true;

    /// The number of release requests that the node fails.
    private volatile int releasesToFail;

    @BeforeEach
    void startNode() throws IOException {
        node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.setExecutor(threads);
        node.createContext("/", this::handle);
        node.start();
    }

    @AfterEach
    void stopNode() {
        end.countDown();
        node.stop(0);
        threads.shutdownNow();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath());
            int status = 200;
            if (exchange.getRequestURI().getPath().contains("/locks/")) {
                if (exchange.getRequestMethod().equals("DELETE")) {
                    status = releases.incrementAndGet() <= releasesToFail ? 503 : 200;
                } else if (acquiresToFail.getAndDecrement() > 0) {
                    status = 503;
                } else if (!grantsLocks) {
                    lockRequested.countDown();
                    end.await();
                }
            }
            byte[] body =
                    "{\"session\":\"s\",\"timeoutMs\":60000,\"token\":7,\"mayHave\":false}"
                            .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private LockClient client() {
        return LockClient.of(
                URI.create("http://127.0.0.1:" + node.getAddress().getPort()), Credentials.NONE);
    }

    @Test
    void releaseIsRetriedUntilNodeConfirmsIt() throws Exception {
        releasesToFail = 3;
        try (LockClient client = client()) {
            client.lock("report").close();
            await().atMost(TIMEOUT).until(() -> releases.get() == releasesToFail + 1);
        }
    }

    @Test
    void interruptedWaiterReleasesLockThatMayStillBeGranted() throws Exception {
        grantsLocks = false;
        try (LockClient client = client()) {
            Thread waiting =
                    new Thread(
                            () -> {
                                try {
                                    client.lock("report");
                                } catch (InterruptedException wanted) {
                                    // The wait is over.
                                }
                            });
            waiting.start();
            lockRequested.await();
            waiting.interrupt();
            waiting.join();
            assertThat(releases).hasPositiveValue();
        }
    }

    @Test
    void filtersAndBarriersUseTheirRoutes() throws Exception {
        try (LockClient client = client()) {
            client.addToFilter("products", 100, List.of("4711"));
            assertThat(client.mightContain("products", "4712")).isFalse();
            assertThat(client.tryBarrier("start", 2, TIMEOUT)).isPresent();
        }
        String filter = " /api/v1/coordination/filters/products";
        String barrier = "PUT /api/v1/coordination/locks/barrier:start";
        assertThat(requests).containsSubsequence("POST" + filter, "GET" + filter, barrier);
    }

    @Test
    void releaseIsRepeatedIfAnEarlierRequestMayStillBeGranted() throws Exception {
        try (LockClient client = client()) {
            client.lock("certain").close();
            acquiresToFail.set(1);
            client.lock("in-doubt").close();

            await().atMost(TIMEOUT).until(() -> releases.get() >= 3);
            assertThat(requests).containsOnlyOnce("DELETE /api/v1/coordination/locks/certain");
        }
    }
}
