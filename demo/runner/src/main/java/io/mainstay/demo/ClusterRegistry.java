package io.mainstay.demo;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JoinSettings;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/// A cluster whose nodes join by invitation, as an operator would set it up. All clients connect to
/// the second node first, and that node is the one that gets killed.
record ClusterRegistry(List<NodeProcess> nodes) implements RegistryUnderTest {

    /// The start of the verdict of `mainstay cluster status` when the cluster can tolerate the loss
    /// of any node.
    private static final String FAULT_TOLERANT_PREFIX = "Any ";

    private static final int VICTIM_INDEX = 1;

    static ClusterRegistry start(
            int size, Path java, List<String> flags, String classpath, Path home) {
        List<NodeProcess> nodes = new ArrayList<>();
        ClusterRegistry cluster = new ClusterRegistry(nodes);
        try {
            String first = "127.0.0.1:" + ReservedPorts.reserve();
            for (int i = 1; i <= size; i++) {
                List<String> settings = new ArrayList<>(List.of("node.id=node-" + i));
                if (i > 1) {
                    settings.add("peer.port=" + ReservedPorts.reserve());
                    settings.addAll(List.of(JoinSettings.request(nodes.getFirst(), first)));
                }
                nodes.add(
                        NodeProcess.start(
                                java,
                                flags,
                                classpath,
                                home.resolve("node-" + i),
                                settings.toArray(String[]::new)));
            }
            cluster.awaitFaultTolerant();
            return cluster;
        } catch (IOException e) {
            cluster.close();
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            cluster.close();
            throw new IllegalStateException("Interrupted while starting the cluster", e);
        } catch (RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
    }

    /// Waits until the cluster can tolerate the loss of any node.
    private void awaitFaultTolerant() {
        Conditions.await(
                "the nodes to replicate each other's state",
                Duration.ofMinutes(2),
                () ->
                        TestHttp.get(nodes.getFirst().httpUrl() + "/api/v1/cluster")
                                .body()
                                .matches(
                                        "(?s).*\"verdict\"\\s*:\\s*\""
                                                + FAULT_TOLERANT_PREFIX
                                                + ".*"));
    }

    /// Returns a comma-separated address list, starting with the node that will be killed.
    private String joinAddresses(Function<NodeProcess, String> address) {
        List<NodeProcess> order = new ArrayList<>(nodes);
        order.addFirst(order.remove(VICTIM_INDEX));
        return order.stream().map(address).collect(Collectors.joining(","));
    }

    @Override
    public String name() {
        return "a cluster of " + nodes.size() + " nodes";
    }

    @Override
    public String eurekaUrl() {
        return nodes.getLast().eurekaUrl();
    }

    @Override
    public String clientUrls() {
        return joinAddresses(NodeProcess::eurekaUrl);
    }

    @Override
    public String streamingAddresses() {
        return joinAddresses(node -> "127.0.0.1:" + node.grpcPort());
    }

    @Override
    public String consoleUrl() {
        return nodes.getLast().httpUrl() + "/#/nodes";
    }

    @Override
    public String amqpAddresses() {
        return joinAddresses(node -> "127.0.0.1:" + node.amqpPort());
    }

    @Override
    public boolean survivesNodeLoss() {
        return true;
    }

    @Override
    public void kill() {
        nodes.get(VICTIM_INDEX).kill();
    }

    @Override
    public void restart() {
        nodes.get(VICTIM_INDEX).restart();
    }

    @Override
    public String restartedUrl() {
        return nodes.get(VICTIM_INDEX).eurekaUrl();
    }

    @Override
    public Duration stepTimeout() {
        return Duration.ofSeconds(60);
    }

    @Override
    public void close() {
        nodes.parallelStream().forEach(NodeProcess::close);
    }
}
