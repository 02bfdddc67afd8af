package io.mainstay.bench.coordination;

import io.mainstay.bench.changes.StandaloneZooKeeperLauncher;
import io.mainstay.bench.process.RoundMedians;
import io.mainstay.bench.process.ServerJvm;
import io.mainstay.bench.process.ServerProcess;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/// Compares creating, updating and reading znodes on a Mainstay node and on Apache ZooKeeper,
/// alternately.
@Command(
        name = "coordination",
        description =
                "Compare znode operations with Apache ZooKeeper, using the same frames, JVM and heap size, both with fsync.",
        mixinStandardHelpOptions = true)
public final class CoordinationBench implements Callable<Integer> {

    private static final List<String> OPERATIONS = List.of("create", "set", "get");

    /// Long enough for each server to write a snapshot.
    private static final int LARGE_TREE_SECONDS = 45;

    @Option(names = "--java", required = true, hidden = true)
    private String java = "";

    @Option(names = "--server-classpath", required = true, hidden = true)
    private String serverClasspath = "";

    @Option(names = "--bench-classpath", required = true, hidden = true)
    private String benchClasspath = "";

    @Option(
            names = "--rounds",
            description = "Number of rounds per server (default: ${DEFAULT-VALUE})")
    private int rounds = 3;

    @Option(
            names = "--seconds",
            description = "Duration of each measurement in seconds (default: ${DEFAULT-VALUE})")
    private int seconds = 5;

    @Option(
            names = "--warm-up",
            description = "Warm-up seconds before each case (default: ${DEFAULT-VALUE})")
    private int warmUp = 5;

    @Option(
            names = "--clients",
            split = ",",
            description = "Client counts to measure (default: ${DEFAULT-VALUE})")
    private List<Integer> clients = List.of(1, 16);

    @Option(
            names = "--windows",
            split = ",",
            description = "In-flight requests per client (default: ${DEFAULT-VALUE})")
    private List<Integer> windows = List.of(1, 32);

    @Option(
            names = "--bytes",
            description =
                    "Data size of a znode; at most 60,000 with --bare (default: ${DEFAULT-VALUE})")
    private int bytes = ZnodeLoad.DEFAULT_BYTES;

    @Option(
            names = "--bare",
            description =
                    "Also measure a minimal server that only syncs and responds, as a lower bound")
    private boolean bare;

    @Option(
            names = "--only",
            split = ",",
            description =
                    "Scenarios to run: create, set, get; watchers (one change with many watchers); locks (Curator's lock recipe); large (a very large tree); leader (three servers, with the leader killed) (default: the first three)")
    private List<String> only = OPERATIONS;

    @Option(
            names = "--watchers",
            split = ",",
            description = "Watcher counts to measure (default: ${DEFAULT-VALUE})")
    private List<Integer> watchers = List.of(100, 1_000, 10_000);

    @Option(
            names = "--znodes",
            description = "Number of znodes in the large tree (default: ${DEFAULT-VALUE})")
    private int znodes = 1_000_000;

    @Override
    public Integer call() throws Exception {
        Path workDirectory = Files.createTempDirectory("mainstay-bench");
        List<ServerProcess> servers = new ArrayList<>();
        try {
            System.out.println("Starting the servers; logs: " + workDirectory);
            if (only.stream().anyMatch(operation -> !operation.equals("leader"))) {
                servers.add(startNode(workDirectory));
                Path data = Files.createDirectories(workDirectory.resolve("zookeeper"));
                servers.add(startPeer("ZooKeeper", StandaloneZooKeeperLauncher.class, data));
                runStandalone(servers, workDirectory);
            }
        } finally {
            servers.forEach(ServerProcess::close);
        }
        if (only.contains("leader")) {
            runEnsembles(workDirectory);
        }
        return 0;
    }

    private void runStandalone(List<ServerProcess> servers, Path workDirectory) throws Exception {
        for (ServerProcess server : servers) {
            RawZooKeeperClient.awaitSession(server.port());
            // Warm up the JIT, so that compiled code is compared.
            new ZnodeLoad("create", 4, 32, 2 * seconds).warmUp(server.port());
            new ZnodeLoad("get", 4, 32, seconds).warmUp(server.port());
        }
        List<String> operations = OPERATIONS.stream().filter(only::contains).toList();
        if (!operations.isEmpty() && bare) {
            try (ServerProcess floor =
                    startPeer("bare", SyncOnlyServer.class, workDirectory.resolve("bare"))) {
                runOperations(
                        Stream.concat(servers.stream(), Stream.of(floor)).toList(), operations);
            }
        } else if (!operations.isEmpty()) {
            runOperations(servers, operations);
        }
        if (only.contains("watchers")) {
            new WatchFanOutScenario(watchers, rounds).run(servers);
        }
        if (only.contains("locks")) {
            new LockContentionScenario(clients, seconds, rounds).run(servers);
        }
        if (only.contains("large")) {
            new LargeTreeScenario(java, znodes, LARGE_TREE_SECONDS).run(servers);
        }
    }

    private void runEnsembles(Path workDirectory) throws Exception {
        System.out.printf("%nthree servers%n");
        try (BenchEnsemble nodes = BenchEnsemble.ofNodes(java, serverClasspath, workDirectory);
                BenchEnsemble zooKeepers =
                        new ApacheZooKeeperEnsemble(
                                ServerJvm.withFixedHeap(java), benchClasspath, workDirectory)) {
            new EnsembleThroughputScenario(seconds, warmUp, rounds).run(List.of(nodes, zooKeepers));
            for (int round = 0; round < rounds; round++) {
                ZooKeeperFailoverScenario.run(nodes);
                ZooKeeperFailoverScenario.run(zooKeepers);
            }
        }
    }

    private void runOperations(List<ServerProcess> servers, List<String> operations)
            throws Exception {
        System.out.printf(
                "%-7s %7s %6s  %-9s %9s %12s %8s %8s %8s%n",
                "what",
                "clients",
                "window",
                "server",
                "ops/s",
                "CPU us/op",
                "p50 us",
                "p99 us",
                "p99.9 us");
        RoundMedians medians = new RoundMedians();
        for (String operation : operations) {
            for (int count : clients) {
                for (int window : windows) {
                    for (ServerProcess server : servers) {
                        // Warm up the JIT again, because each case has its own code paths.
                        new ZnodeLoad(operation, count, window, warmUp, bytes)
                                .warmUp(server.port());
                    }
                    for (int round = 0; round < rounds; round++) {
                        for (ServerProcess server : servers) {
                            measure(
                                    server,
                                    new ZnodeLoad(operation, count, window, seconds, bytes),
                                    medians);
                        }
                    }
                }
            }
        }
        medians.print("CPU us/op");
    }

    private ServerProcess startNode(Path workDirectory) throws IOException, InterruptedException {
        return ServerProcess.startNode(
                java,
                serverClasspath,
                workDirectory,
                "zookeeper",
                "zookeeper.max-connections-per-address=100000");
    }

    /// @param main a class that takes a port and `data` as its arguments; its log is written next
    ///     to `data`
    private ServerProcess startPeer(String name, Class<?> main, Path data)
            throws IOException, InterruptedException {
        int port = ServerProcess.freePort();
        List<String> command = ServerProcess.jvmCommand(java, benchClasspath);
        command.addAll(List.of(main.getName(), Integer.toString(port), data.toString()));
        return ServerProcess.start(name, command, port, Path.of(data + ".log"));
    }

    private static void measure(ServerProcess server, ZnodeLoad load, RoundMedians medians)
            throws Exception {
        double before = server.cpuSeconds();
        ZnodeLoad.Result result = load.run(server.port());
        double cpuMicrosPerRequest = (server.cpuSeconds() - before) * 1e6 / result.requests();
        result.cleanUp(server.port());
        medians.add(
                "%s, %d x %d".formatted(load.operation(), load.clients(), load.window()),
                server.name(),
                cpuMicrosPerRequest);
        System.out.printf(
                "%-7s %7d %6d  %-9s %,9.0f %12.1f %,8d %,8d %,8d%n",
                load.operation(),
                load.clients(),
                load.window(),
                server.name(),
                result.requests() / result.seconds(),
                cpuMicrosPerRequest,
                result.percentile(0.5),
                result.percentile(0.99),
                result.percentile(0.999));
    }
}
