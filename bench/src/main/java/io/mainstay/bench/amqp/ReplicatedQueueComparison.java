package io.mainstay.bench.amqp;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.DoubleSupplier;

/// Compares queues with three replicas on three Mainstay nodes with quorum queues on three RabbitMQ
/// nodes, alternately. CPU seconds are summed over the three servers.
///
/// @param rounds number of rounds per cluster
/// @param seconds duration of each load
/// @param nodeOnly whether to skip RabbitMQ
public record ReplicatedQueueComparison(
        Path workDirectory, int rounds, int seconds, boolean nodeOnly) {

    private static final int CLUSTER_SIZE = 3;

    /// JIT compilation keeps speeding up a JVM for about a minute.
    private static final int WARM_UP_SECONDS = 60;

    /// Messages per second over all queues; 0 means as fast as the broker confirms.
    private static final List<Integer> RATES = List.of(0, 500);

    private record Cluster(String name, List<Integer> ports, DoubleSupplier cpuSeconds) {}

    /// @param ports the AMQP ports of the Mainstay nodes
    /// @param cpuSeconds supplies the total CPU time of those nodes
    public void run(List<Integer> ports, DoubleSupplier cpuSeconds) throws Exception {
        if (!nodeOnly && !RabbitMqProcess.isInstalled()) {
            System.out.println(
                    "Skipping queues: RabbitMQ is not installed. Install Debian's rabbitmq-server package, set RABBITMQ_PROGRAM to another executable, or use --node-only.");
            return;
        }
        List<RabbitMqProcess> rabbits =
                nodeOnly
                        ? List.of()
                        : RabbitMqProcess.startCluster(
                                CLUSTER_SIZE, workDirectory.resolve("rabbits"));
        try {
            List<Cluster> clusters = new ArrayList<>();
            clusters.add(new Cluster("Mainstay", ports, cpuSeconds));
            if (!nodeOnly) {
                clusters.add(
                        new Cluster(
                                "RabbitMQ, quorum queues",
                                rabbits.stream().map(RabbitMqProcess::port).toList(),
                                () -> totalCpuSeconds(rabbits)));
            }
            for (int rate : RATES) {
                compare(clusters, rate);
            }
        } finally {
            rabbits.reversed().forEach(RabbitMqProcess::close);
        }
    }

    private static double totalCpuSeconds(List<RabbitMqProcess> rabbits) {
        double sum = 0;
        for (RabbitMqProcess rabbit : rabbits) {
            try {
                sum += rabbit.cpuSeconds();
            } catch (IOException e) {
                throw new java.io.UncheckedIOException(
                        "Cannot read the CPU time of a RabbitMQ node; its process has exited", e);
            }
        }
        return sum;
    }

    private void compare(List<Cluster> clusters, int rate) throws Exception {
        System.out.printf(
                "%n%d queues with three replicas, 1 KiB, persistent and confirmed, %s%n",
                CLUSTER_SIZE, rate == 0 ? "unthrottled" : rate + " messages per second");
        double[][] cpu = new double[clusters.size()][rounds];
        double[][] rates = new double[clusters.size()][rounds];
        for (Cluster cluster : clusters) {
            for (int elapsed = 0; elapsed < WARM_UP_SECONDS; elapsed += seconds) {
                runLoad(cluster, rate);
            }
        }
        for (int round = 0; round < rounds; round++) {
            for (int i = 0; i < clusters.size(); i++) {
                double before = clusters.get(i).cpuSeconds.getAsDouble();
                long messages = runLoad(clusters.get(i), rate);
                double used = clusters.get(i).cpuSeconds.getAsDouble() - before;
                cpu[i][round] = used * 1e6 / messages;
                rates[i][round] = (double) messages / seconds;
            }
        }
        System.out.printf("%-28s %16s %16s%n", "", "messages/s", "CPU-s per million");
        for (int i = 0; i < clusters.size(); i++) {
            System.out.printf(
                    "%-28s %,16.0f %,16.0f%n",
                    clusters.get(i).name, median(rates[i]), median(cpu[i]));
        }
        if (clusters.size() > 1) {
            System.out.printf("ratio %.1f%n", median(cpu[1]) / median(cpu[0]));
        }
    }

    private static double median(double[] values) {
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        return sorted[sorted.length / 2];
    }

    /// Runs one load. Each queue has its publisher on one node and its consumer on the next.
    ///
    /// @return the number of messages that were confirmed and delivered
    private long runLoad(Cluster cluster, int rate) throws Exception {
        List<PublishConsumeLoad> queues = new ArrayList<>();
        try {
            for (int i = 0; i < CLUSTER_SIZE; i++) {
                queues.add(
                        new PublishConsumeLoad(
                                "bench-" + i,
                                cluster.ports.get(i),
                                cluster.ports.get((i + 1) % CLUSTER_SIZE),
                                rate / (double) CLUSTER_SIZE));
            }
            long end = System.nanoTime() + seconds * 1_000_000_000L;
            queues.forEach(queue -> queue.start(end));
            long messages = 0;
            for (PublishConsumeLoad queue : queues) {
                messages += queue.awaitCompletion();
            }
            return messages;
        } finally {
            queues.forEach(PublishConsumeLoad::close);
        }
    }
}
