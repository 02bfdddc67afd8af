package io.mainstay.bench.threads;

import io.mainstay.bench.registry.MainstayBenchCluster;
import io.mainstay.bench.registry.ProcessUsage;
import io.mainstay.bench.registry.ProcessUsage.ThreadId;
import io.mainstay.common.Check;
import io.mainstay.kernel.group.GroupKind;

import org.HdrHistogram.Histogram;
import org.apache.kafka.common.utils.Utils;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Loads three nodes with a bulk writer. The busiest thread's share of a node's CPU time bounds what
/// more cores can add. The latency of small writes beside that load shows their isolation.
@Command(
        name = "threads",
        description =
                "Measure the busiest thread's share of CPU time, and small writes beside a bulk writer.",
        mixinStandardHelpOptions = true)
public final class ThreadsBench implements Callable<Integer> {
    private static final int NODES = 3;
    private static final int LISTED_THREADS = 4;
    private static final String OVERVIEW = "/api/v1/overview";
    private static final String SYNCS = "mainstay_journal_syncs_total";
    private static final String SYNC_SECONDS = "mainstay_journal_sync_seconds_total";

    @Option(names = "--java", required = true, hidden = true)
    private String java = "";

    @Option(names = "--server-classpath", required = true, hidden = true)
    private String serverClasspath = "";

    @Option(
            names = "--threads",
            description = "Data shards and link threads per node (default: by the cores)")
    private int threads;

    @Option(
            names = "--rate",
            description = "MiB per second of the bulk writer (default: ${DEFAULT-VALUE})")
    private int rate = 30;

    @Option(
            names = "--seconds",
            description = "Duration of each of the four phases (default: ${DEFAULT-VALUE})")
    private int seconds = 20;

    @Option(
            names = "--same-group",
            description = "Also write in bulk to the raft group of the probed queue")
    private boolean sameGroup;

    @Override
    public Integer call() throws Exception {
        if (rate < 1 || seconds < 1) {
            System.err.println("--rate and --seconds must be at least 1");
            return 2;
        }
        String[] settings =
                threads == 0
                        ? new String[0]
                        : new String[] {
                            "threads.data-shards=" + threads, "threads.peer-links=" + threads
                        };
        Path directory = Files.createTempDirectory("mainstay-bench");
        try (MainstayBenchCluster cluster =
                new MainstayBenchCluster(NODES, java, serverClasspath, directory, settings)) {
            cluster.awaitBalanced();
            try (SmallWriteProbes probes = new SmallWriteProbes(cluster);
                    BulkProducer bulk =
                            new BulkProducer(
                                    cluster, sameGroup ? -1 : queueGroup(cluster, probes))) {
                // Warm-up.
                probeBeside(bulk, probes);
                long terms = termSum(cluster);
                measureThreads(cluster, bulk);
                measureLatency(cluster, "beside bulk", () -> probeBeside(bulk, probes));
                measureLatency(cluster, "idle", () -> probes.run(seconds));
                System.out.println("elections: " + (termSum(cluster) - terms));
            }
        }
        Utils.delete(directory.toFile());
        return 0;
    }

    private static long termSum(MainstayBenchCluster cluster) throws Exception {
        return cluster.numbers(OVERVIEW, "term").stream().mapToLong(Long::longValue).sum();
    }

    /// Returns the data group whose log grows most while only the probes write.
    private static long queueGroup(MainstayBenchCluster cluster, SmallWriteProbes probes)
            throws Exception {
        List<Long> ids = cluster.numbers(OVERVIEW, "id");
        List<Long> before = cluster.numbers(OVERVIEW, "appendedBytes");
        Check.that(
                ids.size() == before.size(), "the overview has ids besides those of raft groups");
        probes.run(1);
        List<Long> after = cluster.numbers(OVERVIEW, "appendedBytes");
        return IntStream.range(0, ids.size())
                .boxed()
                .filter(i -> GroupKind.DATA.has(ids.get(i).intValue()))
                .max(Comparator.comparingLong(i -> after.get(i) - before.get(i)))
                .map(ids::get)
                .orElseThrow();
    }

    private Map<String, Histogram> probeBeside(BulkProducer bulk, SmallWriteProbes probes)
            throws Exception {
        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            Future<Map<String, Histogram>> latencies = thread.submit(() -> probes.run(seconds));
            bulk.run(rate, seconds);
            return latencies.get();
        }
    }

    private static void measureLatency(
            MainstayBenchCluster cluster, String phase, Callable<Map<String, Histogram>> probes)
            throws Exception {
        double syncs = cluster.metric(0, SYNCS);
        double syncSeconds = cluster.metric(0, SYNC_SECONDS);
        Map<String, Histogram> byKind = probes.call();
        double meanSync =
                (cluster.metric(0, SYNC_SECONDS) - syncSeconds)
                        / (cluster.metric(0, SYNCS) - syncs);
        System.out.printf("journal sync %-11s mean %6.1f ms%n", phase, meanSync * 1_000);
        byKind.forEach(
                (kind, latencies) ->
                        System.out.printf(
                                "%-12s %-11s  p50 %6.1f ms  p99 %6.1f ms  (%d writes)%n",
                                kind,
                                phase,
                                latencies.getValueAtPercentile(50) / 1e6,
                                latencies.getValueAtPercentile(99) / 1e6,
                                latencies.getTotalCount()));
    }

    private void measureThreads(MainstayBenchCluster cluster, BulkProducer bulk) throws Exception {
        List<Map<ThreadId, Double>> before = new ArrayList<>();
        for (int node = 0; node < NODES; node++) {
            before.add(ProcessUsage.cpuSecondsByThread(cluster.pid(node)));
        }
        double mib = bulk.run(rate, seconds);
        double total = 0;
        for (int node = 0; node < NODES; node++) {
            total += printShares(node, cluster.pid(node), before.get(node));
        }
        System.out.printf(
                "%.0f MiB/s; all nodes: %.2f cores, %.1f CPU-ms per MiB, without the JIT compiler and short-lived threads%n",
                mib / seconds, total / seconds, total * 1_000 / mib);
    }

    /// Prints the busiest threads of a node, and returns its CPU seconds.
    private static double printShares(int node, long pid, Map<ThreadId, Double> before)
            throws IOException {
        Map<ThreadId, Double> used = ProcessUsage.cpuSecondsByThread(pid);
        used.keySet().removeIf(ThreadId::isCompiler);
        used.replaceAll((thread, now) -> now - before.getOrDefault(thread, 0.0));
        double total = used.values().stream().mapToDouble(Double::doubleValue).sum();
        String busiest =
                used.entrySet().stream()
                        .sorted(Map.Entry.<ThreadId, Double>comparingByValue().reversed())
                        .limit(LISTED_THREADS)
                        .map(
                                each ->
                                        "%s %.0f %%"
                                                .formatted(
                                                        each.getKey().name(),
                                                        100 * each.getValue() / total))
                        .collect(Collectors.joining(", "));
        System.out.printf("node %d: %s%n", node + 1, busiest);
        return total;
    }
}
