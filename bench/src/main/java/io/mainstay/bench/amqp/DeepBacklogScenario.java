package io.mainstay.bench.amqp;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.LongConsumer;

/// Stores millions of small messages in one queue of a Mainstay node. Measures heap usage, whether
/// publishing slows down, restart time and drain rate. Uses the lightweight [BulkAmqpConnection],
/// so that the run takes only minutes.
final class DeepBacklogScenario implements AmqpScenario {

    private static final int SIZE = 100;
    private static final int DEFAULT_MESSAGES = 10_000_000;
    private static final int WINDOW = 4_000;
    private static final int PREFETCH = 2_000;
    private static final long WARM_UP_MESSAGES = 1_000_000;
    private static final int STEPS = 10;
    private static final String QUEUE = "deep";

    @Override
    public String name() {
        return "deep";
    }

    @Override
    public void run(BenchBrokerSet brokers, Plan plan) throws Exception {
        try (RestartableBenchNode node = brokers.startDedicatedNode("deep")) {
            run(node, (plan.backlog() == 0 ? DEFAULT_MESSAGES : plan.backlog()));
        }
    }

    private static void run(RestartableBenchNode node, long messages) throws Exception {
        System.out.printf(
                "%n%,d messages of %,d B in one queue of a node with a heap of %s%n",
                messages, SIZE, node.heap());
        System.out.printf("first start, without data: %s%n", node.lastStart());
        publish(node, WARM_UP_MESSAGES, "warm-up, published");
        consume(node, WARM_UP_MESSAGES, "warm-up, consumed");
        long heapBefore = node.heapBytes();
        double[] publishCpu = publish(node, messages, "published");
        long heapAfter = node.heapBytes();
        System.out.printf(
                "heap after GC: %,d MiB before, %,d MiB with the messages: %+,d MB; RSS %,d MiB; on disk %,d MiB%n",
                heapBefore >> 20,
                heapAfter >> 20,
                (heapAfter - heapBefore) / 1_000_000,
                node.residentKiB() >> 10,
                node.diskBytes() >> 20);
        System.out.printf(
                "the last tenth cost %.2f times the CPU of the first%n",
                publishCpu[STEPS - 1] / publishCpu[0]);
        System.out.printf("restart after kill -9: %s%n", node.restart(true));
        System.out.printf("restart after a graceful stop: %s%n", node.restart(false));
        System.out.printf(
                "heap after GC: %,d MiB; RSS %,d MiB%n",
                node.heapBytes() >> 20, node.residentKiB() >> 10);
        consume(node, messages, "consumed");
        System.out.printf(
                "heap after GC: %,d MiB; on disk %,d MiB%n",
                node.heapBytes() >> 20, node.diskBytes() >> 20);
    }

    private static double[] publish(RestartableBenchNode node, long messages, String label)
            throws IOException {
        try (BulkAmqpConnection connection = BulkAmqpConnection.open(node.port())) {
            connection.declare(QUEUE);
            ProgressReporter progress = new ProgressReporter(node, messages, label);
            connection.publish(QUEUE, SIZE, messages, WINDOW, progress);
            return progress.cpuPerMillion;
        }
    }

    private static void consume(RestartableBenchNode node, long messages, String label)
            throws IOException {
        try (BulkAmqpConnection connection = BulkAmqpConnection.open(node.port())) {
            connection.consume(
                    QUEUE, messages, PREFETCH, new ProgressReporter(node, messages, label));
        }
    }

    /// Prints a line after each tenth of the messages.
    private static final class ProgressReporter implements LongConsumer {
        private final RestartableBenchNode node;
        private final long step;
        private final String label;
        private final double[] cpuPerMillion = new double[STEPS];
        private int stepsReported;
        private long lastNanos = System.nanoTime();
        private double cpu;
        private long lastCount;

        ProgressReporter(RestartableBenchNode node, long messages, String label)
                throws IOException {
            this.node = node;
            this.step = Math.max(1, messages / STEPS);
            this.label = label;
            this.cpu = node.cpuSeconds();
        }

        @Override
        public void accept(long done) {
            if (stepsReported == STEPS || done < step * (stepsReported + 1)) {
                return;
            }
            try {
                double cpuNow = node.cpuSeconds();
                long now = System.nanoTime();
                cpuPerMillion[stepsReported] = (cpuNow - cpu) * 1e6 / (done - lastCount);
                System.out.printf(
                        "%-20s %,12d  %,9.0f/s  %6.1f CPU-s per million%n",
                        label,
                        done,
                        (done - lastCount) * 1e9 / (now - lastNanos),
                        cpuPerMillion[stepsReported]);
                cpu = cpuNow;
                lastNanos = now;
                lastCount = done;
                stepsReported++;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
