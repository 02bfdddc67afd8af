package io.mainstay.bench.registry;

import io.mainstay.bench.changes.ChangeLatencyRecorder;
import io.mainstay.bench.changes.DiscoveryDriver.Change;
import io.mainstay.bench.changes.StreamDiscoveryDriver;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Gives the same registry to clusters of several sizes, and measures the fullest and the busiest node.
/// Each service has instances on all nodes, and a subscriber on one.
public record RegistryScaleScenario(
        String java, String serverClasspath, int instances, int seconds) {
    private static final int INSTANCES_PER_SERVICE = 100;

    private static final int SUBSCRIBERS = 1_000;
    private static final int PUSHED_SERVICES = 4;
    private static final int MAX_PHASES = 8;

    /// The maxima over the nodes.
    ///
    /// @param heartbeats per second, from clients and from other nodes
    /// @param cpu in seconds per second, less that without heartbeats
    private record Usage(double heapBytes, double heartbeats, double cpu) {}

    private interface Gauge {
        double of(int node) throws Exception;
    }

    public void run(List<Integer> sizes, Path directory) throws Exception {
        System.out.printf(
                "%,d instances with a heartbeat every %d s; logs: %s%nThe fullest or busiest node, and its ratio to the first row.%n",
                instances, StreamFleet.HEARTBEAT_SECONDS, directory);
        System.out.printf(
                "%5s %18s %18s %22s%n",
                "nodes", "registry heap MiB", "heartbeats/s", "heartbeat CPU, ms/s");
        Usage first = null;
        for (int size : sizes) {
            try (var load = new StreamFleet();
                    var cluster =
                            new MainstayBenchCluster(
                                    3,
                                    java,
                                    serverClasspath,
                                    Files.createTempDirectory(directory, size + "-nodes"),
                                    "registry.max-instances=" + (instances + 10_000),
                                    "groups.data=1",
                                    "registry.rebalance-clients=false")) {
                // Idle data groups on every node would take the CPU of a small machine.
                while (cluster.nodes().size() < size) {
                    cluster.join("node.roles=services");
                }
                awaitShards(cluster, size);
                Usage usage = measure(cluster, load, size);
                first = first == null ? usage : first;
                System.out.printf(
                        "%5d %11.1f (%.2f) %,11.0f (%.2f) %15.1f (%.2f)%n",
                        size,
                        usage.heapBytes / (1 << 20),
                        usage.heapBytes / first.heapBytes,
                        usage.heartbeats,
                        usage.heartbeats / first.heartbeats,
                        usage.cpu * 1_000,
                        usage.cpu / first.cpu);
                System.out.printf(
                        "      push to the last of %,d subscribers, p99: %.1f ms%n",
                        SUBSCRIBERS, load.during(false, () -> pushMs(cluster.nodes().getLast())));
            }
        }
    }

    private static void awaitShards(MainstayBenchCluster cluster, int size) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(5);
        while (size > 3
                && (cluster.metric(0, "mainstay_registry_shards") < 2 * size
                        || cluster.metric(0, "mainstay_registry_slots_moving") > 0)) {
            if (System.nanoTime() > deadline) {
                throw new IOException("Timed out waiting for the registry's shards");
            }
            TimeUnit.SECONDS.sleep(1);
        }
        cluster.awaitBalanced();
    }

    private Usage measure(MainstayBenchCluster cluster, StreamFleet load, int size)
            throws Exception {
        int services = Math.ceilDiv(instances, INSTANCES_PER_SERVICE);
        load.open(cluster.nodes().stream().map(RegistryTarget::streamPort).toList(), services);
        Gauge heap = node -> ProcessUsage.liveObjectBytes(java, cluster.pid(node));
        Gauge cpu = node -> ProcessUsage.cpuSecondsWithoutJit(cluster.pid(node));
        Gauge heartbeats =
                node ->
                        cluster.metric(node, "mainstay_registry_beats_total")
                                + cluster.metric(node, "mainstay_registry_beats_forwarded_total");
        double[] emptyHeap = load.during(false, () -> sample(size, heap));
        load.register(INSTANCES_PER_SERVICE);
        load.subscribe();
        // This comes first, because its full collections would otherwise pause the nodes in a later
        // phase.
        double heapBytes = max(load.during(false, () -> since(emptyHeap, heap)));
        // Also warms up the heartbeat path.
        double handled = max(load.during(true, () -> steadyRate(cluster, heartbeats)));
        double[] loadedCpu = load.during(true, () -> rate(size, cpu, 1));
        double[] idleCpu = load.during(false, () -> rate(size, cpu, 1));
        return new Usage(heapBytes, handled, max(since(idleCpu, node -> loadedCpu[node])));
    }

    /// Returns the rates of the first phase with balanced leaders and no election. Nodes that share
    /// saturated cores lose leaderships, which other nodes then hold besides their own.
    private double[] steadyRate(MainstayBenchCluster cluster, Gauge heartbeats) throws Exception {
        for (int phase = 0; phase < MAX_PHASES; phase++) {
            cluster.awaitBalanced();
            long terms = cluster.sumOfTerms();
            double[] rates = rate(cluster.nodes().size(), heartbeats, seconds / 3);
            if (cluster.sumOfTerms() == terms) {
                return rates;
            }
            System.out.printf(
                    "Repeating a phase with elections, and %,.0f heartbeats/s%n", max(rates));
        }
        throw new IOException("Invalid run: every phase had elections");
    }

    /// Returns the growth per second at each node.
    private double[] rate(int size, Gauge gauge, int warmUpSeconds) throws Exception {
        TimeUnit.SECONDS.sleep(warmUpSeconds);
        // A busy node takes seconds to report, so each has its own interval.
        long[] start = new long[size];
        double[] before =
                sample(
                        size,
                        node -> {
                            double value = gauge.of(node);
                            start[node] = System.nanoTime();
                            return value;
                        });
        TimeUnit.SECONDS.sleep(seconds);
        return sample(
                size,
                node ->
                        (gauge.of(node) - before[node])
                                / ((System.nanoTime() - start[node]) / 1e9));
    }

    /// Uses several services, since the node may have a replica of some.
    private static double pushMs(RegistryTarget node) throws Exception {
        ChangeLatencyRecorder recorder = new ChangeLatencyRecorder();
        for (int service = 0; service <= PUSHED_SERVICES; service++) {
            try (var driver =
                    new StreamDiscoveryDriver(
                            node.streamPort(), "PUSHED-" + service, SUBSCRIBERS, 1_000)) {
                recorder.measure(driver, 50, TimeUnit.SECONDS.toNanos(3), service > 0);
            } catch (IOException overloaded) {
                System.out.println("No push latency: " + overloaded.getMessage());
                return Double.NaN;
            }
        }
        return recorder.last(Change.REGISTER).getValueAtPercentile(99) / 1e3;
    }

    private static double[] sample(int size, Gauge gauge) throws Exception {
        return since(new double[size], gauge);
    }

    private static double[] since(double[] before, Gauge gauge) throws Exception {
        double[] growth = new double[before.length];
        for (int node = 0; node < before.length; node++) {
            growth[node] = gauge.of(node) - before[node];
        }
        return growth;
    }

    private static double max(double[] values) {
        return Arrays.stream(values).max().orElse(0);
    }
}
