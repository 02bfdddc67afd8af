package io.mainstay.bench.everyday;

import io.mainstay.bench.amqp.RabbitMqProcess;
import io.mainstay.bench.coordination.ApacheZooKeeperEnsemble;
import io.mainstay.bench.log.KafkaBrokerLauncher;
import io.mainstay.bench.process.ListeningProcess;
import io.mainstay.bench.process.ServerJvm;
import io.mainstay.bench.redis.ValkeyLauncher;
import io.mainstay.bench.registry.EurekaPeerLauncher;
import io.mainstay.bench.registry.MainstayBenchCluster;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Starts the compared products, and holds the options for that.
final class DeploymentLauncher {
    private static final int SERVERS = Workload.CLIENTS;

    @Mixin private ServerClasspaths programs = new ServerClasspaths();

    @Option(
            names = "--valkey",
            paramLabel = "DIRECTORY",
            description = "Directory with valkey-server (default: the PATH)")
    private String valkeyDirectory = "";

    @Option(
            names = "--syncing",
            description = "Make Kafka and Valkey sync each write, as Mainstay does")
    private boolean syncing;

    @Option(
            names = "--jvm",
            paramLabel = "FLAG",
            description = "Further flag for every server's JVM, such as -Xms1g; repeatable")
    private List<String> extraFlags = new ArrayList<>();

    /// The heap starts small, so that resident memory shows what a server needs. Compiler threads
    /// never exit, so that their CPU time can be subtracted.
    private ServerJvm jvm() {
        List<String> flags =
                new ArrayList<>(
                        List.of(
                                "-Xms64m",
                                "-Xmx1g",
                                "-XX:+UseSerialGC",
                                "-XX:MetaspaceSize=128m",
                                "-XX:-UseDynamicNumberOfCompilerThreads"));
        flags.addAll(extraFlags);
        return new ServerJvm(programs.java, flags);
    }

    void printConditions() {
        System.out.println("Every JVM: " + String.join(" ", jvm().flags()));
        System.out.println(
                "Writes are synced before the response by Mainstay, RabbitMQ and ZooKeeper, "
                        + (syncing ? "and" : "but not")
                        + " by Kafka and Valkey's primary. Eureka stores nothing.");
    }

    /// Returns how to install the peer of `kind`, if it is missing.
    Optional<String> findMissingPeer(WorkloadKind kind) {
        if (kind == WorkloadKind.QUEUES && !RabbitMqProcess.isInstalled()) {
            return Optional.of("RabbitMQ not found: install it, or set RABBITMQ_PROGRAM");
        }
        if (kind == WorkloadKind.KEYS && findValkey().isEmpty()) {
            return Optional.of("valkey-server not found: install it, or pass --valkey");
        }
        return Optional.empty();
    }

    private Optional<Path> findValkey() {
        String path =
                valkeyDirectory.isEmpty()
                        ? System.getenv().getOrDefault("PATH", "")
                        : valkeyDirectory;
        return Stream.of(path.split(":"))
                .map(directory -> Path.of(directory, "valkey-server"))
                .filter(Files::isExecutable)
                .findFirst();
    }

    Deployment startMainstay(List<WorkloadKind> kinds, Path directory)
            throws IOException, InterruptedException {
        var cluster = new MainstayBenchCluster(SERVERS, jvm(), programs.mainstay, directory);
        cluster.awaitBalanced();
        List<Long> pids = new ArrayList<>();
        Map<WorkloadKind, List<Integer>> ports = new EnumMap<>(WorkloadKind.class);
        for (int node = 0; node < SERVERS; node++) {
            pids.add(cluster.pid(node));
            for (WorkloadKind kind : kinds) {
                ports.computeIfAbsent(kind, _ -> new ArrayList<>())
                        .add(cluster.port(node, kind.listener));
            }
        }
        return new Deployment(pids, ports, cluster::close);
    }

    Deployment startPeer(WorkloadKind kind, Path directory)
            throws IOException, InterruptedException {
        List<? extends ListeningProcess> servers =
                switch (kind) {
                    case REGISTRY ->
                            EurekaPeerLauncher.start(jvm(), programs.eureka, directory, SERVERS);
                    case QUEUES -> RabbitMqProcess.startCluster(SERVERS, directory);
                    case TOPICS ->
                            KafkaBrokerLauncher.start(
                                            jvm(), programs.kafka, directory, SERVERS, syncing)
                                    .members();
                    case KEYS ->
                            ValkeyLauncher.startReplicated(
                                    findValkey().orElseThrow().toString(),
                                    directory,
                                    SERVERS,
                                    syncing);
                    case ZNODES ->
                            new ApacheZooKeeperEnsemble(
                                            jvm(), System.getProperty("java.class.path"), directory)
                                    .servers();
                };
        // Valkey's replicas reject writes and serve stale reads.
        List<Integer> ports =
                kind == WorkloadKind.KEYS
                        ? Collections.nCopies(SERVERS, servers.getFirst().port())
                        : servers.stream().map(ListeningProcess::port).toList();
        return new Deployment(
                servers.stream().map(server -> server.process().pid()).toList(),
                Map.of(kind, ports),
                () -> servers.forEach(ListeningProcess::kill));
    }
}
