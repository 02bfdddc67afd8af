package io.mainstay.it.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.it.system.load.NodeCondition;
import io.mainstay.it.system.load.RegisterLoad;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/// Applies a fault that leaves all nodes running, and keeps it until every client is served.
final class OutageInjector {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /// Enough operations for the fault to outlast the grace of a node that lacks a link.
    private static final int LASTING_PROGRESS = 12;

    private final SystemCluster cluster;
    private final RunningLoads loads;
    private final int victim;
    private final List<Integer> others;

    OutageInjector(FaultInjector injector) {
        cluster = injector.cluster();
        loads = injector.loads();
        victim = injector.victim();
        others = IntStream.range(0, SystemCluster.SIZE).filter(i -> i != victim).boxed().toList();
    }

    /// Cuts the link between the two other nodes.
    void cutOneLink() throws Exception {
        others.forEach(this::markDisconnected);
        cluster.network.cut(others.getFirst(), others.getLast());
        cluster.network.cut(others.getLast(), others.getFirst());
        for (int node : others) {
            awaitProbe(node, "/readyz?local=true", 503);
            assertThat(probe(node, "/readyz")).isEqualTo(503);
            awaitNoLeaders(node, victim);
            Conditions.await(
                    "a closed port",
                    TIMEOUT,
                    () -> isRefused(cluster.nodes().get(node).seataPort()));
        }
        awaitClientsWithout(others);
        assertThat(probe(victim, "/readyz")).isEqualTo(200);
        assertThat(get(victim, "/api/v1/overview")).contains("clients-rejected", "partitioned");
        cluster.network.heal();
    }

    /// Blocks the connections that other nodes open to the victim, those that it opens, or both.
    void block(boolean inbound, boolean outbound) throws Exception {
        markDisconnected(victim);
        for (int other : others) {
            if (inbound) {
                cluster.network.cut(other, victim);
            }
            if (outbound) {
                cluster.network.cut(victim, other);
            }
        }
        Conditions.await(
                "the outage",
                TIMEOUT,
                () -> get(victim, "/api/v1/overview").contains("clients-rejected"));
        awaitClientsWithout(List.of(victim));
        assertThat(probe(victim, "/readyz")).isEqualTo(503);
        // Without any contact, the node cannot tell an isolation from a lost quorum.
        assertThat(probe(victim, "/readyz?local=true")).isEqualTo(inbound && outbound ? 200 : 503);
        for (int other : others) {
            assertThat(probe(other, "/readyz?local=true")).isEqualTo(200);
        }
        cluster.network.heal();
    }

    /// Slows the victim's fsyncs until it leads nothing, and then until its clients leave.
    void slowDisk() throws Exception {
        markDisconnected(victim);
        cluster.slowDisk.setDelayMs(150);
        awaitNoLeaders(victim, others.getFirst());
        loads.awaitProgress();
        assertThat(probe(victim, "/readyz?local=true")).isEqualTo(200);

        cluster.slowDisk.setDelayMs(2_000);
        awaitProbe(victim, "/readyz?local=true", 503);
        assertThat(probe(victim, "/readyz")).isEqualTo(503);
        awaitClientsWithout(List.of(victim));
        cluster.slowDisk.setDelayMs(0);
    }

    /// Gives all links 30 ms of delay and 2 % loss. No node is worse off, so all keep their clients.
    void degradeLinks() {
        List<Long> before = countOutages();
        cluster.network.degrade(30, 0.02);
        loads.awaitProgress(_ -> true, LASTING_PROGRESS, TIMEOUT.multipliedBy(3));
        cluster.network.degrade(0, 0);
        assertThat(countOutages()).isEqualTo(before);
    }

    private List<Long> countOutages() {
        return cluster.nodes().stream()
                .map(node -> node.process().log().lines())
                .map(
                        lines ->
                                lines.filter(line -> line.contains("disconnects its clients"))
                                        .count())
                .toList();
    }

    private void markDisconnected(int node) {
        cluster.context.setCondition(cluster.nodes().get(node), NodeCondition.DISCONNECTED);
    }

    private void awaitClientsWithout(List<Integer> nodes) {
        // Spring Cloud Config's client starts each read at its first address, and accepts outdated
        // documents.
        boolean isConfigCurrent = !nodes.contains(0);
        loads.awaitProgress(
                operation ->
                        nodes.stream().map(RegisterLoad::readsAt).noneMatch(operation::endsWith)
                                && (isConfigCurrent || !operation.equals("SPRING_CONFIG updates")));
    }

    private void awaitNoLeaders(int node, int observer) {
        Conditions.await(
                "node %d to lead nothing".formatted(node + 1),
                TIMEOUT,
                () -> {
                    Object status = CliJson.parse(get(observer, "/api/v1/cluster"));
                    Object row = CliJson.list(status, "nodes").get(node);
                    return ((Number) CliJson.member(row, "leads")).intValue() == 0;
                });
    }

    private void awaitProbe(int node, String path, int status) {
        Conditions.await(
                "%d from %s of node %d".formatted(status, path, node + 1),
                TIMEOUT,
                () -> probe(node, path) == status);
    }

    private static boolean isRefused(int port) throws IOException {
        try (var _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return false;
        } catch (ConnectException refused) {
            return true;
        }
    }

    private int probe(int node, String path) throws Exception {
        return TestHttp.get(cluster.nodes().get(node).httpUrl() + path).status();
    }

    private String get(int node, String path) throws Exception {
        return TestHttp.get(cluster.nodes().get(node).httpUrl() + path).body();
    }
}
