package io.mainstay.head.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.platform.sim.TestScale;
import io.netty.util.internal.PlatformDependent;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Runs two healthy instances beside ones that refuse, hang, disconnect, send half a head, fail or
/// respond slowly, while routes change constantly. No request that another instance could serve may
/// be lost, and no buffer may leak.
class FaultsUnderLoadTest {

    private static final int CLIENTS = 8;
    private static final int REQUESTS = 150;

    /// The number of memory samples in the soak test.
    private static final int SAMPLES = 20;

    private static final long SLACK_KB = 4 << 10;
    private static final String GET = "GET /x HTTP/1.1\r\nHost: a\r\n\r\n";

    @TempDir Path directory;

    private static boolean respond(OutputStream out, String head, String body) throws IOException {
        ScriptedService.write(
                out, head + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body);
        return true;
    }

    private static boolean respondOk(OutputStream out) throws IOException {
        return respond(out, "HTTP/1.1 200 OK", "fine");
    }

    private static List<ScriptedService> services() throws IOException {
        List<ScriptedService> all = new ArrayList<>();
        all.add(new ScriptedService((_, _, _, out) -> respondOk(out)));
        all.add(new ScriptedService((_, _, _, out) -> respondOk(out)));
        // Hangs: sends nothing until the gateway times out.
        all.add(new ScriptedService((_, _, in, _) -> in.read() > 0));
        // Disconnects, at once or later.
        all.add(new ScriptedService((_, _, _, _) -> false));
        all.add(new ScriptedService((_, number, _, out) -> number < 5 && respondOk(out)));
        all.add(
                new ScriptedService(
                        (_, _, _, out) -> {
                            ScriptedService.write(out, "HTTP/1.1 200 OK\r\nContent-Le");
                            return false;
                        }));
        all.add(
                new ScriptedService(
                        (_, _, _, out) -> respond(out, "HTTP/1.1 503 Service Unavailable", "")));
        // Sends one byte at a time.
        all.add(
                new ScriptedService(
                        (_, _, _, out) -> {
                            for (char next :
                                    "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nfine"
                                            .toCharArray()) {
                                out.write(next);
                                out.flush();
                            }
                            return true;
                        }));
        return all;
    }

    @FunctionalInterface
    private interface Load {
        void run(GatewayFixture gateway) throws Exception;
    }

    /// Runs `load` with a route to all of those services and to a closed port.
    private void withFaults(Load load) throws Exception {
        List<ScriptedService> services = services();
        int dead = ReservedLoopbackPorts.reserve();
        try (GatewayFixture gateway = new GatewayFixture(directory)) {
            int[] ports = new int[services.size() + 1];
            for (int i = 0; i < services.size(); i++) {
                ports[i] = services.get(i).port();
            }
            ports[services.size()] = dead;
            gateway.service("ORDERS", ports);
            // Allow many retries, since a brief machine stall makes healthy instances slow too.
            gateway.route(
                    "orders",
                    "lb://orders",
                    "Path=/x",
                    "Retry=100, SERVICE_UNAVAILABLE",
                    "@response-timeout=200ms");
            load.run(gateway);
        } finally {
            for (ScriptedService service : services) {
                service.close();
            }
        }
    }

    /// @param pauseMs the delay between two requests
    /// @return the unexpected responses
    private static List<String> sendRequests(GatewayFixture gateway, int requests, long pauseMs)
            throws IOException, InterruptedException {
        List<String> bad = new ArrayList<>();
        try (Socket client = gateway.connect()) {
            for (int i = 0; i < requests; i++) {
                client.getOutputStream().write(GET.getBytes(StandardCharsets.US_ASCII));
                String response = GatewayFixture.read(client, 1);
                if (!response.startsWith("HTTP/1.1 200 ") || !response.endsWith("fine")) {
                    bad.add(response);
                }
                Thread.sleep(pauseMs);
            }
        }
        return bad;
    }

    /// Ten thousand extra routes make each route change a large one.
    private static List<RouteDefinition> otherRoutes() {
        List<RouteDefinition> others = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            others.add(
                    new RouteDefinition(
                            "other" + i,
                            "lb://others",
                            0,
                            List.of(Clause.of("Path=/other" + i + "/**")),
                            List.of(),
                            new TreeMap<>()));
        }
        return others;
    }

    @Test
    void noRequestIsLostThatARetryCanSave() throws Exception {
        withFaults(
                gateway -> {
                    gateway.routes(otherRoutes());
                    try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
                        List<Future<List<String>>> responses = new ArrayList<>();
                        for (int i = 0; i < CLIENTS; i++) {
                            responses.add(clients.submit(() -> sendRequests(gateway, REQUESTS, 0)));
                        }
                        int changes = 0;
                        while (responses.stream().anyMatch(one -> !one.isDone())) {
                            gateway.route("more" + changes++, "lb://others", "Path=/m" + changes);
                            Thread.sleep(20);
                        }
                        for (Future<List<String>> one : responses) {
                            assertThat(one.get()).isEmpty();
                        }
                        assertThat(changes).isPositive();
                    }
                    assertThat(gateway.requests("orders")).isEqualTo((long) CLIENTS * REQUESTS);
                });
    }

    /// Runs for a minute, for an hour with `--soak`, or for `-Dmainstay.soak-minutes`. Sends only a
    /// few hundred requests per second, to leave CPU for other work.
    @Test
    @LongTest
    void memoryStaysFlat() throws Exception {
        long minutes = Long.getLong("mainstay.soak-minutes", TestScale.ofLong(1, 60));
        long untilNanos = System.nanoTime() + minutes * 60_000_000_000L;
        withFaults(
                gateway -> {
                    List<Memory> samples = new ArrayList<>();
                    try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
                        List<Future<Integer>> bad = new ArrayList<>();
                        for (int i = 0; i < CLIENTS; i++) {
                            bad.add(
                                    clients.submit(
                                            () -> {
                                                int failed = 0;
                                                while (untilNanos - System.nanoTime() > 0) {
                                                    failed +=
                                                            sendRequests(gateway, REQUESTS, 20)
                                                                    .size();
                                                }
                                                return failed;
                                            }));
                        }
                        while (untilNanos - System.nanoTime() > 0) {
                            Thread.sleep(minutes * 60_000 / SAMPLES);
                            gateway.routes(List.of());
                            samples.add(Memory.now());
                        }
                        for (Future<Integer> one : bad) {
                            assertThat(one.get()).isZero();
                        }
                    }
                    System.out.println(gateway.requests("orders") + " requests, " + samples);
                    // Skip the first fifth, in which classes are loaded and pools fill.
                    Memory early = max(samples.subList(SAMPLES / 5, SAMPLES / 2));
                    Memory late = max(samples.subList(SAMPLES / 2, samples.size()));
                    assertThat(late.heapKb()).isLessThan(early.heapKb() + SLACK_KB);
                    assertThat(late.directKb()).isLessThan(early.directKb() + SLACK_KB);
                });
    }

    private static Memory max(List<Memory> samples) {
        return new Memory(
                samples.stream().mapToLong(Memory::heapKb).max().orElseThrow(),
                samples.stream().mapToLong(Memory::directKb).max().orElseThrow());
    }

    /// The process's memory use after a garbage collection.
    private record Memory(long heapKb, long directKb) {

        static Memory now() {
            System.gc();
            long direct =
                    ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                            .filter(pool -> pool.getName().equals("direct"))
                            .mapToLong(BufferPoolMXBean::getMemoryUsed)
                            .sum();
            return new Memory(
                    ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 10,
                    (direct + Math.max(0, PlatformDependent.usedDirectMemory())) >> 10);
        }
    }
}
