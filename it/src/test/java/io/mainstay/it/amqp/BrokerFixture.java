package io.mainstay.it.amqp;

import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.it.cluster.TestCluster;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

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

/// The broker under test: a Mainstay node, or the broker that [#ADDRESS] names.
final class BrokerFixture implements AutoCloseable {

    /// The system property with the `host:port` of a broker to test instead of a node. Several
    /// comma-separated addresses are used round-robin. The value [#CLUSTER] starts three nodes and
    /// uses those.
    static final String ADDRESS = "mainstay.it.amqp";

    private static final String CLUSTER = "cluster";

    private final String host;

    /// The nodes' ports, used round-robin.
    private final List<Integer> ports;

    private final AtomicInteger nextPort = new AtomicInteger();
    private final @Nullable NodeProcess node;

    /// The directory of the nodes, if this fixture started them.
    private final @Nullable Path home;

    private final @Nullable TestCluster<NodeProcess> cluster;

    private BrokerFixture(
            String host,
            List<Integer> ports,
            @Nullable NodeProcess node,
            @Nullable Path home,
            @Nullable TestCluster<NodeProcess> cluster) {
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
            TestCluster<NodeProcess> cluster = TestCluster.threeVoters(home);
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
            return new BrokerFixture(
                    address.substring(0, address.indexOf(':')), ports, null, null, null);
        }
        Path home = Files.createTempDirectory("mainstay-it-amqp");
        NodeProcess node = NodeProcess.start(home);
        return new BrokerFixture("127.0.0.1", List.of(node.amqpPort()), node, home, null);
    }

    /// Wraps a node that the test started itself.
    static BrokerFixture of(NodeProcess node) {
        return new BrokerFixture("127.0.0.1", List.of(node.amqpPort()), node, null, null);
    }

    boolean isListening() {
        return ports.getFirst() != 0;
    }

    /// Returns false for an external broker, whose state and process the tests do not control.
    boolean isMainstay() {
        return node != null;
    }

    /// Returns whether there are several nodes. Messages beyond a channel's prefetch may then wait
    /// on the channel's node instead of in their queue.
    boolean isCluster() {
        return ports.size() > 1;
    }

    String host() {
        return host;
    }

    int port() {
        return ports.get(nextPort.getAndIncrement() % ports.size());
    }

    /// Returns the node's Prometheus metrics.
    String metrics() throws Exception {
        return TestHttp.get(Objects.requireNonNull(node).httpUrl() + "/metrics").body();
    }

    /// Returns a factory that connects as `guest`. Automatic recovery is off, so that failures are
    /// visible.
    ConnectionFactory factory() {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHandshakeTimeout((int) AmqpTestContext.TIMEOUT.toMillis());
        factory.setHost(host);
        factory.setPort(port());
        factory.setAutomaticRecoveryEnabled(false);
        return factory;
    }

    /// Kills the nodes that this fixture started and deletes their data.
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
