package io.mainstay.it.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.FakeClock;
import io.mainstay.it.cluster.SlowDisk;
import io.mainstay.it.cluster.SmallDisk;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.it.system.load.ExtraPorts;
import io.mainstay.it.system.load.LoadContext;
import io.mainstay.it.system.load.NodeCondition;
import io.mainstay.server.backup.BackupRestorer;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.JoinSettings;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.network.ProxiedNetwork;
import io.mainstay.testkit.network.TestHost;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Three nodes with the smallest supported heap, links that can be cut, and one disk that can be
/// filled.
final class SystemCluster implements AutoCloseable {

    static final int SIZE = 3;

    private static final int DISK_MIB = 1_024;
    private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(2);

    /// One thread of each kind, since the nodes share their cores with each other and all clients.
    private static final String[] SETTINGS =
            Stream.concat(
                            Stream.of(SmallDisk.SETTINGS),
                            Stream.of("threads.data-shards=1", "threads.peer-links=1"))
                    .toArray(String[]::new);

    final ProxiedNetwork network;
    final SmallDisk disk;

    /// The index of the node on [#disk].
    final int diskNode;

    /// The fsyncs of [#diskNode].
    final SlowDisk slowDisk;

    final LoadContext context;
    private final TestCluster<NodeProcess> cluster;

    /// The clock of the node after [#diskNode].
    final FakeClock clock;

    /// @param stepsClock whether [#clock] takes effect, which slows its node
    /// @param slowsDisk whether [#slowDisk] takes effect
    /// @param more settings for all nodes
    SystemCluster(
            Path directory, int diskNode, boolean stepsClock, boolean slowsDisk, String... more)
            throws Exception {
        clock = new FakeClock(directory.resolve("clock"));
        this.diskNode = diskNode;
        network = new ProxiedNetwork(SIZE, directory);
        disk = new SmallDisk(directory.resolve(TestCluster.THREE_NAMES.get(diskNode)), DISK_MIB);
        List<TestHost> hosts = new ArrayList<>(network.hosts());
        hosts.set(diskNode, disk.attachTo(hosts.get(diskNode)));
        if (stepsClock) {
            TestHost host = hosts.get((diskNode + 1) % SIZE);
            hosts.set(
                    (diskNode + 1) % SIZE,
                    new TestHost(
                            clock.wrap(host.java()),
                            host.flags(),
                            host.address(),
                            host.peerAddress()));
        }
        slowDisk = new SlowDisk(directory.resolve("slow-disk"));
        if (slowsDisk) {
            hosts.set(diskNode, slowDisk.attachTo(hosts.get(diskNode)));
        }
        hosts.replaceAll(SystemCluster::withHeap);
        List<ExtraPorts> ports = Stream.generate(ExtraPorts::reserve).limit(SIZE).toList();
        cluster =
                TestCluster.threeVoters(
                        JavaProcess.sameClasspath(),
                        directory,
                        hosts,
                        node -> ports.get(node).settings(ports),
                        Stream.concat(Stream.of(SETTINGS), Stream.of(more)).toArray(String[]::new));
        context = new LoadContext(nodes(), ports, directory, DRAIN_TIMEOUT);
    }

    private static TestHost withHeap(TestHost host) {
        List<String> flags = new ArrayList<>(host.flags());
        flags.add("-Xmx512m");
        return new TestHost(host.java(), flags, host.address(), host.peerAddress());
    }

    List<NodeProcess> nodes() {
        return cluster.nodes();
    }

    /// Forms a new cluster at the addresses of the stopped nodes. The first one, which must not be
    /// [#diskNode], gets the directory; the others join it with empty ones.
    void replaceWith(Path data) throws Exception {
        for (int i = 0; i < SIZE; i++) {
            BackupRestorer.deleteAllExcept(i == diskNode ? disk.data() : dataOf(i), "");
        }
        Files.deleteIfExists(dataOf(0).resolve("lock"));
        Files.move(data, dataOf(0), StandardCopyOption.REPLACE_EXISTING);
        NodeProcess first = nodes().getFirst();
        first.restart();
        for (NodeProcess node : nodes().subList(1, SIZE)) {
            node.restartWith(JoinSettings.request(first, network.hosts().getFirst().peerAddress()));
        }
        cluster.awaitBalanced();
        awaitRecovery();
    }

    private Path dataOf(int node) {
        return context.directory().resolve(TestCluster.THREE_NAMES.get(node)).resolve("data");
    }

    /// Waits until every node reports that all are up and have caught up.
    void awaitRecovery() {
        for (NodeProcess node : nodes()) {
            awaitStatus(node, "\"state\":\"HEALTHY\"");
        }
        nodes().forEach(node -> context.setCondition(node, NodeCondition.HEALTHY));
    }

    void awaitStatus(NodeProcess node, String text) {
        Conditions.await(
                text,
                Duration.ofMinutes(1),
                () -> {
                    assertThat(nodes())
                            .as("no node has exited")
                            .allMatch(each -> each.process().isAlive());
                    String status = TestHttp.get(node.httpUrl() + "/api/v1/cluster").body();
                    if (!status.contains(text)) {
                        throw new IOException(status);
                    }
                    return true;
                });
    }

    /// Returns the log lines that no fault may cause.
    List<String> fatalLogLines() {
        return nodes().stream()
                .flatMap(node -> node.process().log().lines())
                .filter(
                        Pattern.compile(
                                        "OutOfMemoryError|OutOfDirectMemoryError|NullPointerException")
                                .asPredicate())
                .toList();
    }

    @Override
    public void close() {
        cluster.close();
        network.close();
        disk.close();
    }
}
