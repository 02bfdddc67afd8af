package io.mainstay.bench.registry;

import io.mainstay.bench.amqp.ReplicatedQueueComparison;
import io.mainstay.bench.process.ServerJvm;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/// Compares one Mainstay node, a three-node cluster and three replicating Spring Eureka servers,
/// alternately within one run. CPU seconds are summed over all servers of a deployment.
@Command(
        name = "cluster",
        description =
                "Compare a three-node cluster with one node, three Spring Eureka peers and three"
                        + " RabbitMQ nodes.",
        mixinStandardHelpOptions = true)
public final class ClusterBench implements Callable<Integer> {

    private static final int CLUSTER_SIZE = 3;
    private static final int CONNECTIONS = 64;
    private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(60);

    /// Wait after the last response, because the replication traffic that follows is part of the
    /// load.
    private static final long REPLICATION_WAIT_SECONDS = 3;

    private static final long SETTLE_SECONDS = 90;
    private static final String APP = "BENCH";

    @Option(names = "--java", required = true, hidden = true)
    private String java = "";

    @Option(names = "--server-classpath", required = true, hidden = true)
    private String serverClasspath = "";

    @Option(names = "--peer-classpath", required = true, hidden = true)
    private String peerClasspath = "";

    @Option(
            names = "--rounds",
            description = "Number of rounds per deployment (default: ${DEFAULT-VALUE})")
    private int rounds = 3;

    @Option(
            names = "--instances",
            description = "Number of instances that send heartbeats (default: ${DEFAULT-VALUE})")
    private int instances = 1_000;

    @Option(names = "--beats", description = "Heartbeats per round (default: ${DEFAULT-VALUE})")
    private int heartbeats = 60_000;

    @Option(
            names = "--registrations",
            description = "Registrations per round (default: ${DEFAULT-VALUE})")
    private int registrations = 3_000;

    @Option(
            names = "--idle-seconds",
            description = "Duration of the idle measurement in seconds (default: ${DEFAULT-VALUE})")
    private int idleSeconds = 20;

    @Option(
            names = "--queue-seconds",
            description = "Duration of each queue load in seconds (default: ${DEFAULT-VALUE})")
    private int queueSeconds = 20;

    @Option(
            names = "--kills",
            description =
                    "Number of node kills, rotating through the nodes (default: ${DEFAULT-VALUE})")
    private int kills = 6;

    @Option(
            names = "--only",
            split = ",",
            description = "Scenarios to run: idle, load, queues, kill (default: all)")
    private List<String> only = List.of();

    @Option(names = "--node-only", description = "Skip RabbitMQ in the queues scenario")
    private boolean nodeOnly;

    @Override
    public Integer call() throws Exception {
        Path workDirectory = Files.createTempDirectory("mainstay-bench");
        System.out.println("Starting the servers; logs: " + workDirectory);
        List<RegistryDeployment> deployments = new ArrayList<>();
        try (MainstayBenchCluster cluster =
                new MainstayBenchCluster(CLUSTER_SIZE, java, serverClasspath, workDirectory)) {
            RegistryTarget singleNode =
                    RegistryTarget.startNode(
                            java,
                            serverClasspath,
                            Files.createDirectories(workDirectory.resolve("alone")),
                            workDirectory.resolve("alone.log"));
            deployments.add(new RegistryDeployment("Mainstay, one node", List.of(singleNode)));
            deployments.add(new RegistryDeployment("Mainstay, three nodes", cluster.nodes()));
            if (isSelected("idle")) {
                measureIdle(deployments);
            }
            if (isSelected("load")) {
                deployments.add(
                        new RegistryDeployment(
                                "Spring Eureka, three peers",
                                EurekaPeerLauncher.start(
                                        ServerJvm.withPreTouchedHeap(java),
                                        peerClasspath,
                                        workDirectory,
                                        CLUSTER_SIZE)));
                measureLoad(deployments);
            }
            if (isSelected("queues")) {
                RegistryDeployment threeNodes = deployments.get(1);
                List<Integer> ports = new ArrayList<>();
                for (int node = 0; node < CLUSTER_SIZE; node++) {
                    ports.add(cluster.port(node, "amqp"));
                }
                new ReplicatedQueueComparison(workDirectory, rounds, queueSeconds, nodeOnly)
                        .run(ports, threeNodes::cpuSeconds);
            }
            if (isSelected("kill")) {
                RegistrationFailoverScenario.run(cluster, kills);
            }
            return 0;
        } catch (RegistryScenario.InvalidRunException e) {
            System.out.println("Invalid run: " + e.getMessage());
            return 1;
        } finally {
            deployments.forEach(RegistryDeployment::close);
        }
    }

    private boolean isSelected(String scenario) {
        return only.isEmpty() || only.contains(scenario);
    }

    private void measureIdle(List<RegistryDeployment> deployments)
            throws IOException, InterruptedException {
        TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
        System.out.printf("%nidle CPU usage per node, in percent of a core%n");
        List<RegistryTarget> all =
                deployments.stream().flatMap(deployment -> deployment.servers().stream()).toList();
        List<Double> before = new ArrayList<>();
        for (RegistryTarget node : all) {
            before.add(node.cpuSeconds());
        }
        long start = System.nanoTime();
        TimeUnit.SECONDS.sleep(idleSeconds);
        double seconds = (System.nanoTime() - start) / 1e9;
        int at = 0;
        for (RegistryDeployment deployment : deployments) {
            System.out.printf("%-28s", deployment.name());
            for (RegistryTarget node : deployment.servers()) {
                double used = node.cpuSeconds() - before.get(at++);
                System.out.printf(" %6.1f", 100 * used / seconds);
            }
            System.out.println();
        }
    }

    private void measureLoad(List<RegistryDeployment> deployments) throws Exception {
        double[][] heartbeatRates = new double[deployments.size()][rounds];
        double[][] registrationRates = new double[deployments.size()][rounds];
        for (int i = 0; i < deployments.size(); i++) {
            register(deployments.get(i), APP, instances);
            sendHeartbeats(deployments.get(i));
        }
        for (int round = 0; round < rounds; round++) {
            for (int i = 0; i < deployments.size(); i++) {
                RegistryDeployment deployment = deployments.get(i);
                double start = deployment.cpuSeconds();
                long responses = sendHeartbeats(deployment);
                double middle = deployment.cpuSeconds();
                register(deployment, "ROUND-" + round, registrations);
                heartbeatRates[i][round] = responses / (middle - start);
                registrationRates[i][round] = registrations / (deployment.cpuSeconds() - middle);
            }
        }
        System.out.printf(
                "%nheartbeats of %,d instances and %,d registrations, spread over all servers of a deployment:"
                        + " operations per CPU-second of all servers%n",
                instances, registrations);
        System.out.printf("%-28s %12s %14s%n", "", "heartbeats", "registrations");
        for (int i = 0; i < deployments.size(); i++) {
            System.out.printf(
                    "%-28s %,12.0f %,14.0f%n",
                    deployments.get(i).name(),
                    ClosedLoopHeartbeatScenario.median(heartbeatRates[i]),
                    ClosedLoopHeartbeatScenario.median(registrationRates[i]));
        }
    }

    private long sendHeartbeats(RegistryDeployment deployment) throws Exception {
        long responses = 0;
        int servers = deployment.servers().size();
        for (RegistryTarget server : deployment.servers()) {
            try (EurekaHeartbeatLoad load =
                    new EurekaHeartbeatLoad(server.port(), CONNECTIONS, APP, instances)) {
                EurekaHeartbeatLoad.Result result =
                        load.runClosedLoop(heartbeats / servers, MAX_NANOS);
                ClosedLoopHeartbeatScenario.requireNoFailures(server, result);
                responses += result.responses();
            }
        }
        TimeUnit.SECONDS.sleep(REPLICATION_WAIT_SECONDS);
        return responses;
    }

    private static void register(RegistryDeployment deployment, String app, int count)
            throws IOException, InterruptedException {
        int servers = deployment.servers().size();
        for (int i = 0; i < servers; i++) {
            try (EurekaBenchClient client =
                    new EurekaBenchClient(deployment.servers().get(i).port())) {
                client.registerAll(app, i * count / servers, (i + 1) * count / servers, 3_600);
            }
        }
        TimeUnit.SECONDS.sleep(REPLICATION_WAIT_SECONDS);
    }
}
