package io.mainstay.bench.transactions;

import io.mainstay.bench.process.RoundMedians;
import io.mainstay.bench.process.ServerProcess;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/// Compares empty transactions on a Mainstay node and on the Seata server, alternately, with
/// Seata's own client.
@Command(
        name = "transactions",
        description =
                "Compare global transactions with two Seata servers: one that responds before it syncs, and one that syncs first, like the node.",
        mixinStandardHelpOptions = true)
public final class TransactionBench implements Callable<Integer> {

    private static final String SAGAS = "Mainstay, saga";

    @Option(names = "--java", required = true, hidden = true)
    private String java = "";

    @Option(names = "--server-classpath", required = true, hidden = true)
    private String serverClasspath = "";

    @Option(names = "--client-classpath", required = true, hidden = true)
    private String clientClasspath = "";

    @Option(names = "--peer-classpath", required = true, hidden = true)
    private String peerClasspath = "";

    @Option(
            names = "--rounds",
            description = "Number of rounds per server (default: ${DEFAULT-VALUE})")
    private int rounds = 2;

    @Option(
            names = "--seconds",
            description = "Duration of each measurement in seconds (default: ${DEFAULT-VALUE})")
    private int seconds = 8;

    @Option(
            names = "--warm-up",
            description =
                    "Warm-up seconds for each kind of load before a server's first measurement, since production servers run for months (default: ${DEFAULT-VALUE})")
    private int warmUp = 45;

    @Option(
            names = "--threads",
            description =
                    "Number of threads that run transactions concurrently (default: ${DEFAULT-VALUE})")
    private int threads = 32;

    @Option(
            names = "--branches",
            split = ",",
            description =
                    "Branch counts per transaction to measure, in TCC mode and on the node also as a saga (default: ${DEFAULT-VALUE})")
    private List<Integer> branches = List.of(0, 2);

    @Option(names = "--node-only", description = "Skip the Seata servers")
    private boolean nodeOnly;

    @Option(names = "--syncing-only", description = "Skip the Seata server that does not sync")
    private boolean syncingOnly;

    /// One load against one server.
    private interface Measurement {
        /// @param warmUpSeconds seconds of unmeasured load that warm up the JIT of client and
        ///     server
        /// @return the server's CPU seconds per million transactions
        double measure(int warmUpSeconds) throws Exception;
    }

    @Override
    public Integer call() throws Exception {
        NetworkNamespaceCheck.requireIsolated();
        Path workDirectory = Files.createTempDirectory("mainstay-bench");
        List<ServerProcess> servers = new ArrayList<>();
        try {
            System.out.println("Starting the servers; logs: " + workDirectory);
            int dtmPort = ServerProcess.freePort();
            int httpPort = ServerProcess.freePort();
            servers.add(
                    ServerProcess.startNode(
                            java,
                            serverClasspath,
                            workDirectory,
                            "seata",
                            "dtm.port=" + dtmPort,
                            "http.port=" + httpPort));
            System.out.printf(
                    "%8s  %-16s %8s %10s %10s %8s %20s%n",
                    "branches",
                    "server",
                    "/s",
                    "median ms",
                    "p99 ms",
                    "failed",
                    "CPU-s per million");
            for (int branchCount : branches) {
                // Seata's file store stalls when it has a long history, so each load gets new
                // servers.
                Path directory =
                        Files.createDirectory(workDirectory.resolve("branches-" + branchCount));
                if (!nodeOnly && !syncingOnly) {
                    servers.add(SeataServerLauncher.start(java, peerClasspath, directory, false));
                }
                if (!nodeOnly) {
                    servers.add(SeataServerLauncher.start(java, peerClasspath, directory, true));
                }
                compare(servers, dtmPort, branchCount, workDirectory);
                while (servers.size() > 1) {
                    servers.removeLast().close();
                }
            }
            System.out.printf(
                    "id generation with the Java library, one thread: %,.0f ids/s%n",
                    IdGenerationScenario.perSecond(httpPort, seconds));
            return 0;
        } finally {
            servers.forEach(ServerProcess::close);
        }
    }

    /// @param servers the servers, with the Mainstay node first
    private void compare(
            List<ServerProcess> servers, int dtmPort, int branchCount, Path workDirectory)
            throws Exception {
        ServerProcess node = servers.getFirst();
        Map<String, Measurement> measurements = new LinkedHashMap<>();
        for (ServerProcess server : servers) {
            measurements.put(
                    server.name(),
                    warmUpSeconds -> measure(server, branchCount, warmUpSeconds, workDirectory));
        }
        if (branchCount > 0) {
            measurements.put(
                    SAGAS,
                    warmUpSeconds -> measureSagas(node, dtmPort, branchCount, warmUpSeconds));
        }
        RoundMedians medians = new RoundMedians();
        for (int round = 0; round < rounds; round++) {
            int warmUpSeconds = round == 0 ? Math.max(warmUp, seconds) : seconds;
            for (Map.Entry<String, Measurement> measurement : measurements.entrySet()) {
                medians.add(
                        branchCount + " branches",
                        measurement.getKey(),
                        measurement.getValue().measure(warmUpSeconds));
            }
        }
        medians.print("CPU-s per million");
    }

    private double measureSagas(ServerProcess node, int port, int branchCount, int warmUpSeconds)
            throws Exception {
        try (EmptySagaLoad load = new EmptySagaLoad(port)) {
            load.run(branchCount, threads, warmUpSeconds);
            double start = node.cpuSeconds();
            TransactionLoadResult result = load.run(branchCount, threads, seconds);
            return printResult(SAGAS, node, branchCount, result, node.cpuSeconds() - start);
        }
    }

    private double measure(
            ServerProcess server, int branchCount, int warmUpSeconds, Path workDirectory)
            throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                java,
                                "-Xmx256m",
                                "-XX:+UseSerialGC",
                                "--add-opens=java.base/java.lang=ALL-UNNAMED",
                                "-cp",
                                clientClasspath,
                                "io.mainstay.example.transactions.EmptyTransactions"));
        command.addAll(
                List.of(
                        "--branches=" + branchCount,
                        "--threads=" + threads,
                        "--warm-up=" + warmUpSeconds,
                        "--seconds=" + seconds,
                        "--seata.application-id=bench",
                        "--seata.tx-service-group=bench",
                        "--seata.enable-auto-data-source-proxy=false",
                        "--seata.service.vgroup-mapping.bench=default",
                        "--seata.service.grouplist.default=127.0.0.1:" + server.port(),
                        "--seata.registry.type=file",
                        "--seata.config.type=file",
                        "--logging.level.root=error"));
        Process client =
                new ProcessBuilder(command)
                        .redirectError(workDirectory.resolve("client.log").toFile())
                        .start();
        double start = 0;
        try (BufferedReader lines = client.inputReader()) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.equals("begin")) {
                    start = server.cpuSeconds();
                } else if (line.startsWith("end ")) {
                    return printResult(
                            server.name(),
                            server,
                            branchCount,
                            TransactionLoadResult.parse(line),
                            server.cpuSeconds() - start);
                }
            }
            throw new IOException(
                    "The load client exited early; see its log: "
                            + workDirectory.resolve("client.log"));
        } finally {
            client.destroyForcibly().waitFor();
        }
    }

    private double printResult(
            String name,
            ServerProcess server,
            int branchCount,
            TransactionLoadResult result,
            double cpu)
            throws IOException {
        long count = result.transactions();
        if (count == 0) {
            throw new IOException(
                    server.name() + " completed no transactions; see its log: " + server.log());
        }
        if (result.branches() < count * branchCount) {
            throw new IOException(
                    "%s called only %,d of %,d branches; see its log: %s"
                            .formatted(name, result.branches(), count * branchCount, server.log()));
        }
        double perMillion = cpu * 1e6 / count;
        System.out.printf(
                "%8d  %-16s %,8.0f %10.2f %10.2f %8s %20.1f%n",
                branchCount,
                name,
                (double) count / seconds,
                result.medianUs() / 1e3,
                result.p99Us() / 1e3,
                result.failed(),
                perMillion);
        return perMillion;
    }
}
