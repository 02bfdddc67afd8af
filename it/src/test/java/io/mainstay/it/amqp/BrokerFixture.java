package io.mainstay.it.amqp;

import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.it.cluster.ThreeNodeCluster;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.NodeProcess;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/// The broker that the tests talk to: a node of ours, or the one that [#ADDRESS] names.
final class BrokerFixture implements AutoCloseable {

    /// System property with `host:port` of a broker to test in place of a node; with several of them, separated by commas, connections go to one after the other. With
    /// [#CLUSTER] they go to three nodes that are started for it.
    static final String ADDRESS = "mainstay.it.amqp";

    private static final String CLUSTER = "cluster";

    private final String host;

    /// Of the nodes in turn.
    private final List<Integer> ports;

    private final AtomicInteger nextPort = new AtomicInteger();
    private final @Nullable NodeProcess node;

    /// Of nodes that are the broker's own.
    private final @Nullable Path home;

    private final @Nullable ThreeNodeCluster cluster;

    private BrokerFixture(
            String host,
            List<Integer> ports,
            @Nullable NodeProcess node,
            @Nullable Path home,
            @Nullable ThreeNodeCluster cluster) {
        this.host = host;
        this.ports = ports;
        this.node = node;
        this.home = home;
        this.cluster = cluster;
    }

    static BrokerFixture start() throws Exception {
        String address = System.getProperty(ADDRESS, "");
        if (address.equals(CLUSTER)) {
            Path home = Files.createTempDirectory("mainstay-it-amqp");
            ThreeNodeCluster cluster = new ThreeNodeCluster(home);
            return new BrokerFixture(
                    "127.0.0.1",
                    cluster.nodes().stream().map(NodeProcess::amqpPort).toList(),
                    null,
                    home,
                    cluster);
        }
        if (!address.isEmpty()) {
            List<Integer> ports =
                    Stream.of(address.split(","))
                            .map(one -> Integer.valueOf(one.substring(one.lastIndexOf(':') + 1)))
                            .toList();
            return new BrokerFixture(address.substring(0, address.indexOf(':')), ports, null, null, null);
        }
        Path home = Files.createTempDirectory("mainstay-it-amqp");
        NodeProcess node = NodeProcess.start(home);
        return new BrokerFixture("127.0.0.1", List.of(node.amqpPort()), node, home, null);
    }

    /// A node of the test's own.
    static BrokerFixture of(NodeProcess node) {
        return new BrokerFixture("127.0.0.1", List.of(node.amqpPort()), node, null, null);
    }

    boolean isListening() {
        return ports.getFirst() != 0;
    }

    /// False: another broker is tested, whose state and process are not ours.
    boolean isMainstay() {
        return node != null;
    }

    /// Whether what a channel has no room for may wait at its own node, and not in its queue.
    boolean isCluster() {
        return ports.size() > 1;
    }

    String host() {
        return host;
    }

    int port() {
        return ports.get(nextPort.getAndIncrement() % ports.size());
    }

    /// What our node tells Prometheus.
    String metrics() throws Exception {
        return TestHttp.get(Objects.requireNonNull(node).httpUrl() + "/metrics").body();
    }

    /// As `guest`, without recovery: what breaks shall be seen.
    ConnectionFactory factory() {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHandshakeTimeout((int) AmqpTestContext.TIMEOUT.toMillis());
        factory.setHost(host);
        factory.setPort(port());
        factory.setAutomaticRecoveryEnabled(false);
        return factory;
    }

    /// Kills a node of ours and removes what it wrote.
    @Override
    public void close() {
        if (home == null) {
            return;
        }
        if (node != null) {
            node.kill();
        }
        if (cluster != null) {
            cluster.nodes().forEach(NodeProcess::kill);
        }
        try (Stream<Path> files = Files.walk(home)) {
            files.sorted(Comparator.reverseOrder()).forEach(path -> path.toFile().delete());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
