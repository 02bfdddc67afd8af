package io.mainstay.bench.rocketmq;

import io.mainstay.bench.log.KafkaBench;
import io.mainstay.bench.process.BenchJvmFlags;
import io.mainstay.bench.process.RoundMedians;
import io.mainstay.bench.process.ServerProcess;
import io.mainstay.bench.registry.ProcessUsage;
import io.mainstay.bench.rocketmq.RocketMqLoadProcess.Measurement;
import io.mainstay.bench.rocketmq.RocketMqLoadProcess.Server;
import io.mainstay.testkit.RocketMqServerProcess;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/// Compares sends on Mainstay and on RocketMQ brokers, alternately, with RocketMQ's own client.
@Command(
        name = "rocketmq",
        description =
                "Compare with two RocketMQ brokers: one that acks before it syncs, and one that syncs first, like the node.",
        mixinStandardHelpOptions = true)
public final class RocketMqBench implements Callable<Integer> {
    private static final int FILL_BATCH_SIZE = 128;

    @Option(names = "--java", required = true, hidden = true)
    private String java = "";

    @Option(names = "--server-classpath", required = true, hidden = true)
    private String serverClasspath = "";

    @Option(names = "--peer-classpath", required = true, hidden = true)
    private String peerClasspath = "";

    @Option(
            names = "--rounds",
            description = "Number of rounds per server (default: ${DEFAULT-VALUE})")
    private int rounds = 3;

    @Option(
            names = "--seconds",
            description = "Duration of each measurement in seconds (default: ${DEFAULT-VALUE})")
    private int seconds = 4;

    @Option(
            names = "--warm-up",
            description = "Warm-up seconds per server and scenario (default: ${DEFAULT-VALUE})")
    private int warmUp = 20;

    @Option(
            names = "--only",
            split = ",",
            description =
                    "Scenarios to run: send; both (with a push consumer); and on the node only, timers and backlog (default: all)")
    private List<String> only = List.of("send", "both", "timers", "backlog");

    @Option(
            names = "--backlog",
            description =
                    "Unread messages in the backlog scenario, at 1.2 kB of disk each (default: ${DEFAULT-VALUE})")
    private long backlog = 10_000_000;

    @Option(
            names = "--timers",
            description = "Pending messages in the timers scenario (default: ${DEFAULT-VALUE})")
    private int timers = 3_000_000;

    @Option(names = "--node-only", description = "Skip the RocketMQ brokers")
    private boolean nodeOnly;

    @Override
    public Integer call() throws Exception {
        Path directory = Files.createTempDirectory("mainstay-bench");
        System.out.println("Starting the servers; logs: " + directory);
        int kafkaPort = ServerProcess.freePort();
        ServerProcess process = startNode(directory, kafkaPort);
        Server node = serverOf("Mainstay", process);
        try (var load =
                new RocketMqLoadProcess(java, peerClasspath, directory, node.nameServer())) {
            List<String> topics = Stream.of("send", "both").filter(only::contains).toList();
            if (!topics.isEmpty()) {
                compareWithBrokers(load, node, topics, directory);
            }
            if (only.contains("timers")) {
                new PendingTimersScenario(java, node.pid(), kafkaPort).run(timers);
            }
            if (only.contains("backlog")) {
                compareWithBacklog(load, node, directory.resolve("backlog"));
            }
            return 0;
        } finally {
            stop(process);
        }
    }

    private ServerProcess startNode(Path directory, int kafkaPort)
            throws IOException, InterruptedException {
        return ServerProcess.startNode(
                java,
                serverClasspath,
                Files.createDirectories(directory),
                "rocketmq",
                "rocketmq-broker.port=0",
                "kafka.port=" + kafkaPort,
                "zookeeper.port=0");
    }

    private static Server serverOf(String name, ServerProcess node) {
        return new Server(name, "127.0.0.1:" + node.port(), node.process().pid());
    }

    private static void stop(ServerProcess node) throws IOException, InterruptedException {
        node.process().destroyForcibly().waitFor();
        KafkaBench.deleteRecursively(node.log().resolveSibling("node"));
    }

    private void compareWithBrokers(
            RocketMqLoadProcess load, Server node, List<String> topics, Path directory)
            throws IOException {
        List<String> modes = nodeOnly ? List.of() : List.of("SYNC_FLUSH", "ASYNC_FLUSH");
        List<String> flags = new ArrayList<>(List.of("-Xms1g", "-Xmx1g", "-XX:+UseSerialGC"));
        flags.addAll(BenchJvmFlags.forAllServers());
        List<RocketMqServerProcess> brokers = new ArrayList<>();
        List<Server> servers = new ArrayList<>(List.of(node));
        try {
            for (String mode : modes) {
                var broker =
                        RocketMqServerProcess.start(
                                peerClasspath,
                                directory.resolve(mode),
                                flags,
                                "flushDiskType=" + mode);
                brokers.add(broker);
                servers.add(new Server(mode, broker.nameServerAddress(), broker.process().pid()));
            }
            compare(load, servers, topics);
        } finally {
            brokers.forEach(RocketMqServerProcess::close);
            for (String mode : modes) {
                KafkaBench.deleteRecursively(directory.resolve(mode).resolve("store"));
            }
        }
    }

    /// Fills a second node, so that the two can take turns.
    private void compareWithBacklog(RocketMqLoadProcess load, Server node, Path directory)
            throws IOException, InterruptedException {
        ServerProcess process = startNode(directory, 0);
        try {
            Server full = serverOf("with backlog", process);
            long start = System.nanoTime();
            long sent = 0;
            while (sent < backlog) {
                sent += load.run(full, "backlog", false, FILL_BATCH_SIZE, 1).messages();
            }
            System.out.printf(
                    "%na backlog of %,d messages, sent in batches in %.0f s; %d MiB of live heap%n",
                    sent,
                    (System.nanoTime() - start) / 1e9,
                    ProcessUsage.heapBytesAfterGc(java, full.pid()) >> 20);
            compare(load, List.of(node, full), List.of("backlog"));
        } finally {
            stop(process);
        }
    }

    /// @param topics named after their scenarios
    private void compare(RocketMqLoadProcess load, List<Server> servers, List<String> topics)
            throws IOException {
        for (String topic : topics) {
            for (Server server : servers) {
                load.run(server, topic, topic.equals("both"), 1, warmUp);
            }
        }
        System.out.printf(
                "%n%-8s %-14s %12s %8s %8s %14s%n",
                "what", "server", "messages/s", "p99 ms", "failed", "CPU us/message");
        RoundMedians cpu = new RoundMedians();
        RoundMedians rates = new RoundMedians();
        for (String topic : topics) {
            for (int round = 0; round < rounds; round++) {
                for (Server server : servers) {
                    Measurement result = load.run(server, topic, topic.equals("both"), 1, seconds);
                    cpu.add(topic, server.name(), result.cpuMicros());
                    rates.add(topic, server.name(), result.perSecond());
                    System.out.printf(
                            "%-8s %-14s %,12.0f %8.1f %8d %14.1f%n",
                            topic,
                            server.name(),
                            result.perSecond(),
                            result.p99Ms(),
                            result.failures(),
                            result.cpuMicros());
                }
            }
        }
        cpu.print("CPU us per message");
        rates.print("messages per second");
    }
}
