package io.mainstay.bench.amqp;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Builds a backlog from messages that are published one by one, each confirmed before the next.
/// The messages do not share log batches, so this shows the worst-case heap usage per message of a
/// Mainstay node.
final class TrickleScenario implements AmqpScenario {

    private static final int SIZE = 100;
    private static final int DEFAULT_MESSAGES = 400_000;
    private static final int PUBLISHERS = 16;
    private static final long WARM_UP_MESSAGES = 2_000;

    @Override
    public String name() {
        return "trickle";
    }

    @Override
    public void run(BenchBrokerSet brokers, Plan plan) throws Exception {
        long messages = plan.backlog() == 0 ? DEFAULT_MESSAGES : plan.backlog();
        try (RestartableBenchNode node = brokers.startDedicatedNode("trickle")) {
            System.out.printf(
                    "%ntrickle: %,d messages of %,d B, published one by one by %d publishers%n",
                    messages, SIZE, PUBLISHERS);
            publish(node, WARM_UP_MESSAGES);
            long heapBefore = node.heapBytes();
            double cpuBefore = node.cpuSeconds();
            long startNanos = System.nanoTime();
            publish(node, messages / PUBLISHERS);
            System.out.printf(
                    "%,.0f/s, %.1f CPU-s per million%n",
                    messages * 1e9 / (System.nanoTime() - startNanos),
                    (node.cpuSeconds() - cpuBefore) * 1e6 / messages);
            report(node, heapBefore, messages);
            System.out.printf("restart after kill -9: %s%n", node.restart(true));
            report(node, heapBefore, messages);
        }
    }

    private static void report(RestartableBenchNode node, long heapBefore, long messages)
            throws Exception {
        long heapGrowth = node.heapBytes() - heapBefore;
        System.out.printf(
                "heap after GC: %+,d MB, %,d bytes per message (includes up to 64 MiB of cached recent messages); RSS %,d MiB; on disk %,d MiB%n",
                heapGrowth / 1_000_000,
                heapGrowth / messages,
                node.residentKiB() >> 10,
                node.diskBytes() >> 20);
    }

    private static void publish(RestartableBenchNode node, long messagesPerPublisher)
            throws Exception {
        try (ExecutorService publishers = Executors.newFixedThreadPool(PUBLISHERS)) {
            List<Callable<Boolean>> tasks = new ArrayList<>();
            for (int i = 0; i < PUBLISHERS; i++) {
                String queue = "trickle-" + i;
                tasks.add(
                        () -> {
                            try (BulkAmqpConnection connection =
                                    BulkAmqpConnection.open(node.port())) {
                                connection.declare(queue);
                                connection.publish(
                                        queue, SIZE, messagesPerPublisher, 1, confirmed -> {});
                            }
                            return true;
                        });
            }
            for (Future<Boolean> future : publishers.invokeAll(tasks)) {
                future.get();
            }
        }
    }
}
