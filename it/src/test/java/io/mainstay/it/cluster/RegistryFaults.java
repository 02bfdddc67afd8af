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

/// Lets everything fail that can in a cluster of three, one after the other, while clients of all kinds live on it. A program, since it has a network of its own
/// where the system allows that.
final class RegistryFaults {

    /// A file in the folder that says why the program failed.
    static final String FAILURE = "failure.txt";

    private static final int BEATING = 6;
    private static final Duration LEASE = Duration.ofSeconds(12);
    private static final Duration BOUND = Duration.ofSeconds(120);

    /// How long somebody healthy may be missing in a node's answers.
    private static final Duration RECONNECT = Duration.ofSeconds(10);

    private final ThreeNodes cluster;
    private final List<Resident> residents = new ArrayList<>();
    private final List<WatchedNode> watched = new ArrayList<>();

    private RegistryFaults(ThreeNodes cluster) {
        this.cluster = cluster;
    }

    /// @param args a folder, how many faults, a seed
    public static void main(String[] args) throws Exception {
        Path folder = Path.of(args[0]);
        int faults = Integer.parseInt(args[1]);
        // Libraries leave threads behind.
        int exit = 0;
        try {
            run(new NamespaceNetwork(3, folder), folder, faults, Long.parseLong(args[2]));
        } catch (Throwable failure) {
            failure.printStackTrace();
            Files.writeString(folder.resolve(FAILURE), withCauses(failure));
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

    static void run(TestNetwork network, Path folder, int faults, long seed) throws Exception {
        Random random = new Random(seed);
        Map<Fault, Integer> counts = new EnumMap<>(Fault.class);
        long longestMs = 0;
        try (network;
                ThreeNodes cluster = new ThreeNodes(folder, network.hosts());
                Newcomers newcomers = new Newcomers(cluster.nodes())) {
            RegistryFaults test = new RegistryFaults(cluster);
            try {
                test.settle(folder);
                for (Fault fault : plan(faults, random)) {
                    long start = System.nanoTime();
                    if (fault.happen(cluster.nodes(), network, random, LEASE)) {
                        counts.merge(fault, 1, Integer::sum);
                    }
                    test.awaitAllShown(newcomers.acknowledged());
                    System.out.printf(
                            "%s, after %d ms all is well%n",
                            fault, (System.nanoTime() - start) / 1_000_000);
                    assertThat(test.complaints()).as("after %s of seed %d", fault, seed).isEmpty();
                }
                longestMs = test.watched.stream().mapToLong(WatchedNode::longestMs).max().orElse(0);
            } finally {
                test.end();
            }
            System.out.printf(
                    "%d faults: %s; %d registrations acknowledged meanwhile, all there; nobody healthy was missing in an answer for more than %d ms%n",
                    counts.values().stream().mapToInt(Integer::intValue).sum(),
                    counts,
                    newcomers.acknowledged().size(),
                    longestMs);
        }
        // One that came to nothing, as a cut of a connection that was just being opened, may
        // happen.
        assertThat(counts.values().stream().mapToInt(Integer::intValue).sum())
                .isGreaterThanOrEqualTo(faults - 2);
    }

    /// Begins with a kill, so that the shortest run has a failover.
    private static List<Fault> plan(int faults, Random random) {
        List<Fault> plan = new ArrayList<>(List.of(Fault.KILL));
        plan.addAll(Fault.plan(faults - 1, random));
        return plan;
    }

    /// All clients are there, and each node shows them.
    private void settle(Path folder) {
        int lease = (int) LEASE.toSeconds();
        Set<String> beating = new TreeSet<>();
        for (int i = 0; i < BEATING; i++) {
            beating.add("i-" + i);
            residents.add(new BeatingClient("APP" + i % 3, "i-" + i, lease, cluster.nodes(), i));
        }
        awaitAllShown(Set.of());
        List<String> streaming = new ArrayList<>();
        List<String> urls = new ArrayList<>();
        for (NodeProcess node : cluster.nodes()) {
            streaming.add(node.address() + ":" + node.grpcPort());
            urls.add(node.eurekaUrl());
        }
        residents.add(new StreamingClient("library", streaming, "app0"));
        residents.add(new NetflixClient("netflix", urls, lease, beating));
        SpringApplication stock = SpringApplication.stock(folder, cluster.eurekaUrls(1), lease);
        SpringApplication starter =
                SpringApplication.starter(folder, String.join(",", streaming.reversed()));
        residents.add(stock);
        residents.add(starter);
        stock.awaitStarted();
        starter.awaitStarted();
        awaitAllShown(Set.of());
        for (NodeProcess node : cluster.nodes()) {
            watched.add(new WatchedNode(node, ids(), RECONNECT));
        }
    }

    private Set<String> ids() {
        Set<String> ids = new TreeSet<>();
        residents.forEach(resident -> ids.add(resident.id()));
        return ids;
    }

    private void awaitAllShown(Set<String> more) {
        for (NodeProcess node : cluster.nodes()) {
            Conditions.await(
                    "all instances on each node",
                    BOUND,
                    () -> {
                        Set<String> missing = ids();
                        missing.addAll(more);
                        missing.removeAll(WatchedNode.shown(node));
                        if (!missing.isEmpty()) {
                            throw new IllegalStateException(
                                    node.address() + " does not show " + missing);
                        }
                        return true;
                    });
        }
    }

    private List<String> complaints() {
        List<String> all = new ArrayList<>();
        residents.forEach(resident -> all.addAll(resident.complaints()));
        watched.forEach(node -> all.addAll(node.complaints()));
        return all;
    }

    private void end() {
        watched.forEach(WatchedNode::close);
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
