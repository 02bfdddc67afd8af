package io.mainstay.bench.registry;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.concurrent.Callable;

/// Measures the CPU time per node that one fixed load of streaming heartbeats costs in clusters of several sizes.
@Command(
        name = "heartbeats",
        description = "Measure the heartbeat work per node in clusters of several sizes.",
        mixinStandardHelpOptions = true)
public final class HeartbeatScaleBench implements Callable<Integer> {
    private static final int SERVICES = 499;

    /// Outlasts the registration, during which no heartbeats are sent.
    private static final int LEASE_MS = 90_000;

    @Option(names = "--java", required = true, hidden = true)
    private String java = "";

    @Option(names = "--server-classpath", required = true, hidden = true)
    private String serverClasspath = "";

    @Option(
            names = "--nodes",
            split = ",",
            description = "Cluster sizes, each at least 3 (default: ${DEFAULT-VALUE})")
    private List<Integer> sizes = List.of(3, 6);

    @Option(names = "--streams", description = "Client connections (default: ${DEFAULT-VALUE})")
    private int streams = 10_000;

    @Option(
            names = "--instances-per-stream",
            description = "Instances of each client (default: ${DEFAULT-VALUE})")
    private int instancesPerStream = 5;

    @Option(
            names = "--warm-up-seconds",
            description = "Duration of the warm-up (default: ${DEFAULT-VALUE})")
    private int warmUpSeconds = 40;

    @Option(
            names = "--seconds",
            description = "Duration of the measurement (default: ${DEFAULT-VALUE})")
    private int seconds = 20;

    @Override
    public Integer call() throws Exception {
        Path directory = Files.createTempDirectory("mainstay-bench");
        System.out.printf(
                "%,d instances on %,d streams, one heartbeat per second; logs: %s%n",
                streams * instancesPerStream, streams, directory);
        System.out.println("CPU of each node without its JIT compiler, in percent of a core");
        for (int size : sizes) {
            try (var load = new StreamHeartbeatLoad();
                    var cluster =
                            new MainstayBenchCluster(
                                    size,
                                    java,
                                    serverClasspath,
                                    Files.createDirectory(directory.resolve("size-" + size)))) {

                measure(cluster, load);
                if (load.expiredLeases() + load.closedConnections() > 0) {
                    System.out.println(
                            "Invalid run: %d leases expired and %d streams were closed"
                                    .formatted(load.expiredLeases(), load.closedConnections()));
                    return 1;
                }
            }
        }
        return 0;
    }

    private void measure(MainstayBenchCluster cluster, StreamHeartbeatLoad load) throws Exception {
        List<RegistryTarget> nodes = cluster.nodes();
        load.openStreams(
                nodes.stream().map(RegistryTarget::streamPort).toList(), streams, LEASE_MS);
        for (int i = 0; i < instancesPerStream; i++) {
            load.register("SCALE-", SERVICES);
        }
        load.runPaced(warmUpSeconds);
        cluster.awaitBalanced();
        double[] cpuSeconds = new double[nodes.size()];
        for (int i = 0; i < nodes.size(); i++) {
            cpuSeconds[i] = -ProcessUsage.cpuSecondsWithoutJit(nodes.get(i).pid());
        }
        load.runPaced(seconds);
        System.out.printf("%d nodes:", nodes.size());
        DoubleSummaryStatistics percent = new DoubleSummaryStatistics();
        for (int i = 0; i < nodes.size(); i++) {
            cpuSeconds[i] += ProcessUsage.cpuSecondsWithoutJit(nodes.get(i).pid());
            percent.accept(100 * cpuSeconds[i] / seconds);
            System.out.printf(" %.1f", 100 * cpuSeconds[i] / seconds);
        }
        System.out.printf("; mean %.1f, busiest %.1f%n", percent.getAverage(), percent.getMax());
    }
}
