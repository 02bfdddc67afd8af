package io.mainstay.it.memory;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;

import io.mainstay.cli.CliJson;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/// Fills the stores of a node or a cluster until they reject writes, and remembers what they have
/// acknowledged.
public final class FullStores {

    public static final List<StoreKind> KINDS =
            List.of(
                    StoreKind.KEYS,
                    StoreKind.ZNODES,
                    StoreKind.DOCUMENTS,
                    StoreKind.INSTANCES,
                    StoreKind.MQTT);

    static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final int VALUE_CHARS = 50_000;

    /// More than any heap of these tests holds.
    private static final int MAX_VALUES = 12_000;

    /// Clients that write at once, because a busy cluster takes minutes to fill one by one.
    private static final int CLIENTS = 8;

    /// The numbers of the acknowledged values.
    private final Map<StoreKind, NavigableSet<Integer>> stored = new EnumMap<>(StoreKind.class);

    private interface ClientTask {
        void run(StoreClient client) throws Exception;
    }

    private int probes;

    public static List<String> jvmFlags(int heapMib, String collector) {
        return List.of(
                "-Xmx" + heapMib + "m",
                "-XX:-UseSerialGC",
                "-XX:+Use" + collector + "GC",
                "-XX:+ExitOnOutOfMemoryError");
    }

    private static String value(int number) {
        return number + "x".repeat(VALUE_CHARS);
    }

    /// Returns the number of values that the store holds in the end.
    public int fill(StoreKind kind, TestNode node) throws Exception {
        NavigableSet<Integer> numbers =
                stored.computeIfAbsent(kind, _ -> new ConcurrentSkipListSet<>());
        AtomicInteger next = new AtomicInteger(numbers.isEmpty() ? 0 : numbers.last() + 1);
        ClientTask untilRejected =
                client -> {
                    for (int i = next.getAndIncrement();
                            client.put("large-" + i, value(i));
                            i = next.getAndIncrement()) {
                        assertThat(i).as("the values of %s", kind).isLessThan(MAX_VALUES);
                        numbers.add(i);
                    }
                };
        run(CLIENTS, kind, node, untilRejected);
        // The reservations of concurrent writes may have caused the rejections.
        run(1, kind, node, untilRejected);
        return numbers.size();
    }

    private static void run(int clients, StoreKind kind, TestNode node, ClientTask task)
            throws Exception {
        List<Future<?>> results = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(clients)) {
            for (int i = 0; i < clients; i++) {
                StoreClient opened = StoreClient.open(kind, node);
                results.add(
                        threads.submit(
                                () -> {
                                    try (opened) {
                                        task.run(opened);
                                    }
                                    return null;
                                }));
            }
        }
        for (Future<?> result : results) {
            result.get();
        }
    }

    /// Checks that queues work, and that each store that was not filled accepts a small write.
    public void assertOthersWork(TestNode node) throws Exception {
        for (StoreKind kind : KINDS) {
            if (!stored.containsKey(kind)) {
                try (StoreClient client = StoreClient.open(kind, node)) {
                    assertThat(client.put("small-" + probes++, "value"))
                            .as("a write to %s", kind)
                            .isTrue();
                }
            }
        }
        ConnectionFactory factory = new ConnectionFactory();
        factory.setPort(node.amqpPort());
        factory.setHost(node.address());
        try (Connection connection = factory.newConnection();
                Channel channel = connection.createChannel()) {
            channel.queueDeclare("orders", true, false, false, null);
            channel.confirmSelect();
            channel.basicPublish("", "orders", MessageProperties.PERSISTENT_BASIC, new byte[1]);
            channel.waitForConfirmsOrDie(StoreClient.TIMEOUT_MS);
            assertThat(channel.basicGet("orders", true)).isNotNull();
        }
    }

    /// Reads the first and the last value of each store, and every hundredth.
    public void assertReadable(TestNode node) throws Exception {
        for (var store : stored.entrySet()) {
            try (StoreClient client = StoreClient.open(store.getKey(), node)) {
                for (int number : store.getValue()) {
                    if (number % 100 == 0 || number == store.getValue().last()) {
                        Conditions.await(
                                "value " + number + " of " + store.getKey(),
                                TIMEOUT,
                                () -> client.contains("large-" + number, value(number)));
                    }
                }
            }
        }
    }

    public void deleteAll(StoreKind kind, TestNode node) throws Exception {
        NavigableSet<Integer> numbers = stored.remove(kind);
        run(
                CLIENTS,
                kind,
                node,
                client -> {
                    for (Integer i = numbers.pollLast(); i != null; i = numbers.pollLast()) {
                        client.delete("large-" + i);
                    }
                });
    }

    static Object overview(TestNode node) throws Exception {
        return CliJson.parse(TestHttp.get(node.httpUrl() + "/api/v1/overview").body());
    }

    /// @param path a field of the overview's `memory`
    public static long bytes(TestNode node, String path) throws Exception {
        return ((Number) CliJson.at(overview(node), "memory." + path)).longValue();
    }

    /// Returns a numeric field of a node's replica.
    static long groupField(TestNode node, String group, String field) throws Exception {
        return CliJson.list(overview(node), "groups").stream()
                .filter(each -> group.equals(CliJson.member(each, "name")))
                .mapToLong(each -> ((Number) CliJson.member(each, field)).longValue())
                .findFirst()
                .orElseThrow();
    }

    public static Map<?, ?> pools(TestNode node) throws Exception {
        return (Map<?, ?>) CliJson.at(overview(node), "memory.pools");
    }

    /// Returns true, or throws with the pools that hold more than caches and connections.
    public static boolean hasEmptyBuffers(TestNode node) throws Exception {
        Map<?, ?> pools = pools(node);
        if (Arrays.stream(PoolKind.values())
                .filter(
                        kind ->
                                kind.branch() != PoolKind.Branch.CACHES
                                        && kind != PoolKind.CONNECTIONS)
                .map(PoolKind::externalName)
                .anyMatch(pools::containsKey)) {
            throw new IllegalStateException("Pools in use: " + pools);
        }
        return true;
    }

    /// Returns true once the znodes accept writes, whether or not they have room.
    public boolean canWrite(TestNode node) throws Exception {
        try (StoreClient client = StoreClient.open(StoreKind.ZNODES, node)) {
            String name = "probe-" + probes++;
            if (client.put(name, "")) {
                client.delete(name);
            }
        }
        return true;
    }

    static boolean hasProblem(TestNode node, String code) throws Exception {
        return CliJson.list(CliJson.at(overview(node), "health.problems"), "").stream()
                .anyMatch(problem -> code.equals(CliJson.member(problem, "code")));
    }

    /// Returns the heap after a full collection.
    public static long liveBytes(NodeProcess node) throws IOException {
        Process jcmd =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                                Long.toString(node.process().pid()),
                                "GC.class_histogram")
                        .start();
        String histogram =
                new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
    }
}
