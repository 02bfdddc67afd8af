package io.mainstay.it.system.load;

import io.mainstay.it.system.check.Violation;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The cluster as the loads see it, and the collector of their violations. Thread-safe.
public final class LoadContext {

    private final List<NodeProcess> nodes;
    private final List<ExtraPorts> ports;
    private final Path directory;
    private final Duration drainTimeout;
    private final Map<NodeProcess, NodeCondition> conditions = new ConcurrentHashMap<>();
    private final Queue<Violation> violations = new ConcurrentLinkedQueue<>();

    /// @param drainTimeout the time after which a write that has not arrived counts as lost
    public LoadContext(
            List<NodeProcess> nodes,
            List<ExtraPorts> ports,
            Path directory,
            Duration drainTimeout) {
        this.nodes = nodes;
        this.ports = ports;
        this.directory = directory;
        this.drainTimeout = drainTimeout;
    }

    List<NodeProcess> nodes() {
        return nodes;
    }

    /// Like [NodeProcess#port], also for the ports that a node does not report at its start.
    public int port(NodeProcess node, String listener) {
        return switch (listener) {
            case "gateway" -> ports(node).gateway();
            case "nacos-grpc" -> node.port("nacos") + 1_000;
            default -> node.port(listener);
        };
    }

    ExtraPorts ports(NodeProcess node) {
        return ports.get(nodes.indexOf(node));
    }

    String addresses(String separator, Function<NodeProcess, String> address) {
        return nodes.stream().map(address).collect(Collectors.joining(separator));
    }

    /// Returns the `host:port` of a listener on all nodes, separated by commas.
    String addresses(String listener) {
        return addresses(",", node -> node.address() + ":" + node.port(listener));
    }

    public Path directory() {
        return directory;
    }

    NodeCondition condition(NodeProcess node) {
        return conditions.getOrDefault(node, NodeCondition.HEALTHY);
    }

    public void setCondition(NodeProcess node, NodeCondition condition) {
        conditions.put(node, condition);
    }

    void report(Violation violation) {
        violations.add(violation);
    }

    public List<Violation> violations() {
        return List.copyOf(violations);
    }

    /// Waits for the last writes to arrive. Returns normally after the timeout too, so that the
    /// checks name the missing ones.
    void drain(Conditions.Condition isComplete) {
        long start = System.nanoTime();
        Conditions.await(
                "the last writes",
                drainTimeout.plusMinutes(1),
                () -> System.nanoTime() - start > drainTimeout.toNanos() || isComplete.isMet());
    }
}
