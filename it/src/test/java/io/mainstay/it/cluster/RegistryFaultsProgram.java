package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.network.NamespaceNetwork;
import io.mainstay.testkit.network.TestNetwork;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/// Injects every kind of fault into a three-node cluster, one at a time, while registry clients of
/// all kinds use it. It is a separate program so that it can have its own network namespace where
/// the system allows that.
final class RegistryFaultsProgram {

    /// The file in the working directory that receives the reason for a failure.
    static final String FAILURE = "failure.txt";

    private static final int HEARTBEATING_CLIENTS = 6;
    private static final Duration LEASE = Duration.ofSeconds(12);
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    /// The longest time that a healthy instance may be missing from a node's responses.
    private static final Duration RECONNECT = Duration.ofSeconds(10);

    private final TestCluster<NodeProcess> cluster;
    private final List<HealthyRegistryClient> residents = new ArrayList<>();
    private final List<RegistryPoller> watched = new ArrayList<>();

    private RegistryFaultsProgram(TestCluster<NodeProcess> cluster) {
        this.cluster = cluster;
    }

    /// @param args a directory, the number of faults, a seed
    public static void main(String[] args) throws Exception {
        Path directory = Path.of(args[0]);
        int faults = Integer.parseInt(args[1]);
        // Exit explicitly, because libraries leave threads running.
        int exit = 0;
        try {
            run(new NamespaceNetwork(3, directory), directory, faults, Long.parseLong(args[2]));
        } catch (Throwable failure) {
            failure.printStackTrace();
            Files.writeString(directory.resolve(FAILURE), withCauses(failure));
            exit = 1;
        }
        System.exit(exit);
    }

    private static String withCauses(Throwable failure) {
        StringBuilder all = new StringBuilder(failure.toString());
        for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
            all.append(", since ").append(cause);
        }
        return all.toString();
    }

    static void run(TestNetwork network, Path directory, int faults, long seed) throws Exception {
        Random random = new Random(seed);
        Map<ClusterFault, Integer> counts = new EnumMap<>(ClusterFault.class);
        long longestMs = 0;
        try (network;
                TestCluster<NodeProcess> cluster =
                        TestCluster.threeVoters(directory, network.hosts());
                NewInstanceLoad newcomers = new NewInstanceLoad(cluster.nodes())) {
            RegistryFaultsProgram test = new RegistryFaultsProgram(cluster);
            try {
                test.startClients(directory);
                for (ClusterFault fault : plan(faults, random)) {
                    long start = System.nanoTime();
                    if (fault.inject(cluster.nodes(), network, random, LEASE)) {
                        counts.merge(fault, 1, Integer::sum);
                    }
                    test.awaitAllRegistered(newcomers.acknowledged());
                    System.out.printf(
                            "%s, after %d ms all is well%n",
                            fault, (System.nanoTime() - start) / 1_000_000);
                    assertThat(test.violations()).as("after %s of seed %d", fault, seed).isEmpty();
                }
                longestMs =
                        test.watched.stream().mapToLong(RegistryPoller::longestMs).max().orElse(0);
            } finally {
                test.stop();
            }
            System.out.printf(
                    "%d faults: %s; %d registrations acknowledged meanwhile, all there; nobody healthy was missing in an answer for more than %d ms%n",
                    counts.values().stream().mapToInt(Integer::intValue).sum(),
                    counts,
                    newcomers.acknowledged().size(),
                    longestMs);
        }
        // A few faults may have no effect, such as cutting a connection that was just being opened.
        assertThat(counts.values().stream().mapToInt(Integer::intValue).sum())
                .isGreaterThanOrEqualTo(faults - 2);
    }

    /// Begins with a kill, so that the shortest run has a failover.
    private static List<ClusterFault> plan(int faults, Random random) {
        List<ClusterFault> plan = new ArrayList<>(List.of(ClusterFault.KILL));
        plan.addAll(ClusterFault.plan(faults - 1, random));
        return plan;
    }

    /// Starts all clients and waits until every node lists them.
    private void startClients(Path directory) {
        int lease = (int) LEASE.toSeconds();
        Set<String> beating = new TreeSet<>();
        for (int i = 0; i < HEARTBEATING_CLIENTS; i++) {
            beating.add("i-" + i);
            residents.add(
                    new HeartbeatingClient("APP" + i % 3, "i-" + i, lease, cluster.nodes(), i));
        }
        awaitAllRegistered(Set.of());
        List<String> streaming = new ArrayList<>();
        List<String> urls = new ArrayList<>();
        for (NodeProcess node : cluster.nodes()) {
            streaming.add(node.address() + ":" + node.grpcPort());
            urls.add(node.eurekaUrl());
        }
        residents.add(new StreamingRegistryClient("library", streaming, "app0"));
        residents.add(new NetflixEurekaClient("netflix", urls, lease, beating));
        SpringRegistryClient stock =
                SpringRegistryClient.stock(directory, cluster.eurekaUrls(1), lease);
        SpringRegistryClient starter =
                SpringRegistryClient.starter(directory, String.join(",", streaming.reversed()));
        residents.add(stock);
        residents.add(starter);
        stock.awaitStarted();
        starter.awaitStarted();
        awaitAllRegistered(Set.of());
        for (NodeProcess node : cluster.nodes()) {
            watched.add(new RegistryPoller(node, ids(), RECONNECT));
        }
    }

    private Set<String> ids() {
        Set<String> ids = new TreeSet<>();
        residents.forEach(resident -> ids.add(resident.id()));
        return ids;
    }

    private void awaitAllRegistered(Set<String> more) {
        for (NodeProcess node : cluster.nodes()) {
            Conditions.await(
                    "all instances on each node",
                    TIMEOUT,
                    () -> {
                        Set<String> missing = ids();
                        missing.addAll(more);
                        missing.removeAll(RegistryPoller.fetchIds(node));
                        if (!missing.isEmpty()) {
                            throw new IllegalStateException(
                                    node.address() + " does not show " + missing);
                        }
                        return true;
                    });
        }
    }

    private List<String> violations() {
        List<String> all = new ArrayList<>();
        residents.forEach(resident -> all.addAll(resident.violations()));
        watched.forEach(node -> all.addAll(node.violations()));
        return all;
    }

    private void stop() {
        watched.forEach(RegistryPoller::close);
        List<Thread> goodbyes = new ArrayList<>();
        residents.forEach(resident -> goodbyes.add(Thread.ofVirtual().start(resident::close)));
        for (Thread goodbye : goodbyes) {
            try {
                goodbye.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
