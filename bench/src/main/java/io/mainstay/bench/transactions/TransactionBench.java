package io.mainstay.bench.transactions;

import io.mainstay.bench.process.ServerProcess;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/// Transactions without work at a node and at Seata's server, in turn, with Seata's own client.
@Command(
        name = "transactions",
        description =
                "Global transactions beside Seata's server, which answers before it syncs, and one that syncs as the node does.",
        mixinStandardHelpOptions = true)
public final class TransactionBench implements Callable<Integer> {

    @Option(names = "--java", required = true, hidden = true)
    private String java = "";

    @Option(names = "--server-classpath", required = true, hidden = true)
    private String serverClasspath = "";

    @Option(names = "--client-classpath", required = true, hidden = true)
    private String clientClasspath = "";

    @Option(names = "--peer-classpath", required = true, hidden = true)
    private String peerClasspath = "";

    @Option(names = "--rounds", description = "turns of each server (default: ${DEFAULT-VALUE})")
    private int rounds = 2;

    @Option(names = "--seconds", description = "of each measurement (default: ${DEFAULT-VALUE})")
    private int seconds = 8;

    @Option(
            names = "--warm-up",
            description =
                    "seconds of load of each kind before a server's first measurement, since servers run for months (default: ${DEFAULT-VALUE})")
    private int warmUp = 30;

    @Option(
            names = "--threads",
            description = "that begin transactions at a time (default: ${DEFAULT-VALUE})")
    private int threads = 32;

    @Option(
            names = "--branches",
            split = ",",
            description = "of each transaction, in TCC mode (default: ${DEFAULT-VALUE})")
    private List<Integer> branches = List.of(0, 2);

    @Override
    public Integer call() throws Exception {
        OwnNetwork.require();
        Path work = Files.createTempDirectory("mainstay-bench");
        List<ServerProcess> servers = new ArrayList<>();
        try {
            System.out.println("starting the servers; their logs: " + work);
            servers.add(ServerProcess.node(java, serverClasspath, work, "seata"));
            servers.add(SeataServer.start(java, peerClasspath, work, false));
            servers.add(SeataServer.start(java, peerClasspath, work, true));
            System.out.printf(
                    "%8s  %-16s %8s %10s %10s %8s %20s%n",
                    "branches",
                    "server",
                    "/s",
                    "median ms",
                    "99 % ms",
                    "failed",
                    "CPU-s per million");
            for (int each : branches) {
                double[] cpu = new double[servers.size()];
                for (int round = 0; round < rounds; round++) {
                    for (int i = 0; i < cpu.length; i++) {
                        int before = round == 0 ? Math.max(warmUp, seconds) : seconds;
                        cpu[i] += measure(servers.get(i), each, before, work);
                    }
                }
                for (int i = 1; i < cpu.length; i++) {
                    System.out.printf(
                            "%8d  %s takes %.1f times the node's processor time%n",
                            each, servers.get(i).name(), cpu[i] / cpu[0]);
                }
            }
            return 0;
        } finally {
            servers.forEach(ServerProcess::close);
        }
    }

    /// @param before seconds of load that do not count: client and server compile their code then
    /// @return seconds of the server's processor time for a million transactions
    private double measure(ServerProcess server, int each, int before, Path work)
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
                        "--branches=" + each,
                        "--threads=" + threads,
                        "--warm-up=" + before,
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
                        .redirectError(work.resolve("client.log").toFile())
                        .start();
        double start = 0;
        try (BufferedReader lines = client.inputReader()) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.equals("begin")) {
                    start = server.cpuSeconds();
                } else if (line.startsWith("end ")) {
                    return shown(server, each, line.split(" "), server.cpuSeconds() - start);
                }
            }
            throw new IOException("the client ended early; its log: " + work.resolve("client.log"));
        } finally {
            client.destroyForcibly().waitFor();
        }
    }

    private double shown(ServerProcess server, int each, String[] end, double cpu)
            throws IOException {
        long count = Long.parseLong(end[1]);
        if (count == 0) {
            throw new IOException(server.name() + " took no transaction; its log: " + server.log());
        }
        long confirmed = Long.parseLong(end[5]);
        if (confirmed < count * each) {
            throw new IOException(
                    "%s confirmed %,d of %,d branches; its log: %s"
                            .formatted(server.name(), confirmed, count * each, server.log()));
        }
        double perMillion = cpu * 1e6 / count;
        System.out.printf(
                "%8d  %-16s %,8.0f %10.2f %10.2f %8s %20.1f%n",
                each,
                server.name(),
                (double) count / seconds,
                Long.parseLong(end[3]) / 1e3,
                Long.parseLong(end[4]) / 1e3,
                end[2],
                perMillion);
        return perMillion;
    }
}
