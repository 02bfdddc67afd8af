package io.mainstay.bench.scale;

import io.mainstay.bench.registry.MainstayBenchCluster;
import io.mainstay.bench.registry.ProcessUsage;
import io.mainstay.bench.registry.RegistryScaleScenario;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/// Offers the same load to clusters of several sizes. The busiest node limits a real cluster, so its
/// share shows what more nodes add, even if they all run on one machine.
@Command(
        name = "scale",
        description =
                "Measure the bytes and CPU time of the busiest node at a fixed load, for several cluster sizes.",
        mixinStandardHelpOptions = true)
public final class ScaleBench implements Callable<Integer> {
    @Option(names = "--java", required = true, hidden = true)
    private String java = "";

    @Option(names = "--server-classpath", required = true, hidden = true)
    private String serverClasspath = "";

    @Option(
            names = "--nodes",
            split = ",",
            description =
                    "Cluster sizes of three or more; the first is the baseline (default: 3,6,9)")
    private List<Integer> sizes = List.of(3, 6, 9);

    @Option(names = "--rate", description = "Messages per second (default: ${DEFAULT-VALUE})")
    private int rate = 240;

    @Option(
            names = "--seconds",
            description =
                    "Duration of the warm-up, and of the load; the idle time is half of it (default: ${DEFAULT-VALUE})")
    private int seconds = 30;

    @Option(
            names = "--keys",
            description =
                    "Measure the heap for this many Redis keys in a split namespace, instead of messages")
    private int keys;

    @Option(
            names = "--instances",
            description =
                    "Measure the heap, heartbeats and pushes for this many service instances, instead of messages")
    private int instances;

    /// The maxima over the nodes. CPU is in seconds per second.
    private record Result(double storedBytes, double netCpu, double idleCpu) {}

    @Override
    public Integer call() throws Exception {
        if (rate < 1 || seconds < 2 || Collections.min(sizes) < 3) {
            System.err.println(
                    "--nodes must be at least 3, --rate at least 1 and --seconds at least 2");
            return 2;
        }
        Path workDirectory = Files.createTempDirectory("mainstay-bench");
        if (instances > 0) {
            new RegistryScaleScenario(java, serverClasspath, instances, seconds)
                    .run(sizes, workDirectory);
            return 0;
        }
        if (keys > 0) {
            new KeyScaleScenario(java, serverClasspath, keys).run(sizes, workDirectory);
            return 0;
        }
        System.out.printf(
                "%d messages of %d bytes per second over %d queues and %<d partitions; logs: %s%n",
                rate, ScaleLoad.MESSAGE_BYTES, ScaleLoad.SHARDS, workDirectory);
        System.out.println(
                "The busiest node, and its ratio to the first row. CPU excludes the JIT compiler.");
        System.out.printf(
                "%5s %19s %23s %10s%n", "nodes", "stored MiB", "CPU less idle, ms/s", "idle ms/s");
        Result baseline = null;
        for (int size : sizes) {
            Result result =
                    measure(size, Files.createTempDirectory(workDirectory, size + "-nodes"));
            baseline = baseline == null ? result : baseline;
            System.out.printf(
                    "%5d %12.1f (%.2f) %16.1f (%.2f) %10.1f%n",
                    size,
                    result.storedBytes / (1 << 20),
                    result.storedBytes / baseline.storedBytes,
                    result.netCpu * 1_000,
                    result.netCpu / baseline.netCpu,
                    result.idleCpu * 1_000);
        }
        return 0;
    }

    private Result measure(int size, Path directory) throws Exception {
        try (MainstayBenchCluster cluster =
                new MainstayBenchCluster(size, java, serverClasspath, directory)) {
            cluster.awaitBalanced();
            try (ScaleLoad load = new ScaleLoad(cluster, size)) {
                load.run(rate, seconds);
                double[] loaded = cpuDuring(cluster, size, () -> load.run(rate, seconds));
                double[] idle = cpuDuring(cluster, size, () -> TimeUnit.SECONDS.sleep(seconds / 2));
                Result max = new Result(0, 0, 0);
                for (int node = 0; node < size; node++) {
                    max =
                            new Result(
                                    Math.max(
                                            max.storedBytes,
                                            cluster.metric(node, "mainstay_replicas_size_bytes")),
                                    Math.max(max.netCpu, loaded[node] - idle[node]),
                                    Math.max(max.idleCpu, idle[node]));
                }
                return max;
            }
        }
    }

    private interface Phase {
        void run() throws Exception;
    }

    private static double[] cpuDuring(MainstayBenchCluster cluster, int size, Phase phase)
            throws Exception {
        double[] cpu = new double[size];
        long start = System.nanoTime();
        for (int node = 0; node < size; node++) {
            cpu[node] = ProcessUsage.cpuSecondsWithoutJit(cluster.pid(node));
        }
        phase.run();
        double elapsed = (System.nanoTime() - start) / 1e9;
        for (int node = 0; node < size; node++) {
            cpu[node] =
                    (ProcessUsage.cpuSecondsWithoutJit(cluster.pid(node)) - cpu[node]) / elapsed;
        }
        return cpu;
    }
}
