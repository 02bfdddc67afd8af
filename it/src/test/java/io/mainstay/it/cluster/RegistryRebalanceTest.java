package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.client.ClientOptions;
import io.mainstay.client.Instance;
import io.mainstay.client.MainstayClient;
import io.mainstay.client.Subscription;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Clients that know one address spread over nodes that join or return, and nobody sees a change.
@LongTest
@Tag("registry")
class RegistryRebalanceTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int CLIENTS = 36;

    private final List<MainstayClient> clients = new ArrayList<>();
    private final List<Subscription> subscriptions = new ArrayList<>();

    @Test
    void clientsMoveToNodesThatJoinOrReturn(@TempDir Path directory) throws Exception {
        try (var cluster = TestCluster.processes(directory, 1)) {
            try {
                for (int i = 0; i < CLIENTS; i++) {
                    connect(cluster.node(1), "i" + i);
                }
                awaitViews(CLIENTS);
                long revision = subscriptions.getFirst().view().revision();
                Set<Integer> sizes = ConcurrentHashMap.newKeySet();
                subscriptions.forEach(
                        each -> each.onChange(view -> sizes.add(view.instances().size())));

                cluster.growTo(3);
                awaitSpread(cluster.nodes());
                cluster.awaitBalanced();
                cluster.node(3).kill();
                Conditions.await(
                        "all clients fail over",
                        TIMEOUT,
                        () -> clientsOf(cluster.node(1)) + clientsOf(cluster.node(2)) == CLIENTS);
                cluster.node(3).restart();
                awaitSpread(cluster.nodes());

                cluster.cli("drain n1");
                Conditions.await(
                        "the drained node has no clients",
                        TIMEOUT,
                        () -> clientsOf(cluster.node(1)) == 0);
                MainstayClient heavy = clients.getFirst();
                for (int i = 0; i < 4 * CLIENTS; i++) {
                    var _ = heavy.subscribe("service" + i);
                }
                Conditions.await(
                        "the heavy client has a node to itself",
                        TIMEOUT,
                        () ->
                                clientsOf(cluster.node(2)) * clientsOf(cluster.node(3))
                                        == CLIENTS - 1);
                Conditions.await(
                        "the old streams are closed",
                        TIMEOUT,
                        () -> streams(cluster.nodes()) == CLIENTS);

                assertThat(subscriptions).allMatch(each -> each.view().revision() == revision);
                connect(cluster.node(1), "last");
                awaitViews(CLIENTS + 1);
                assertThat(sizes).isSubsetOf(CLIENTS, CLIENTS + 1);
            } finally {
                clients.forEach(MainstayClient::close);
            }
        }
    }

    /// Without a grace period, a stream that closed too early would evict its instance.
    private void connect(TestNode node, String id) {
        MainstayClient client =
                MainstayClient.connect(
                        ClientOptions.builder()
                                .addresses(address(node))
                                .grace(Duration.ZERO)
                                .lease(Duration.ofSeconds(15))
                                .build());
        clients.add(client);
        client.register(Instance.of("orders", id, "127.0.0.1", 8080).build());
        subscriptions.add(client.subscribe("orders"));
    }

    private static String address(TestNode node) {
        return "127.0.0.1:" + node.grpcPort();
    }

    private long clientsOf(TestNode node) {
        return clients.stream()
                .map(MainstayClient::state)
                .filter(state -> state.connected() && state.address().equals(address(node)))
                .count();
    }

    private static double streams(List<NodeProcess> nodes) throws IOException {
        double sum = 0;
        for (NodeProcess node : nodes) {
            try (InputStream metrics =
                    URI.create(node.httpUrl() + "/metrics").toURL().openStream()) {
                sum +=
                        new String(metrics.readAllBytes(), UTF_8)
                                .lines()
                                .filter(line -> line.startsWith("mainstay_push_streams"))
                                .mapToDouble(
                                        line ->
                                                Double.parseDouble(
                                                        line.substring(line.lastIndexOf(' '))))
                                .sum();
            }
        }
        return sum;
    }

    private void awaitViews(int size) {
        Conditions.await(
                "all views are complete",
                TIMEOUT,
                () ->
                        subscriptions.stream()
                                .allMatch(each -> each.view().instances().size() == size));
    }

    private void awaitSpread(List<NodeProcess> nodes) {
        Conditions.await(
                "the clients are spread",
                TIMEOUT,
                () ->
                        nodes.stream()
                                .allMatch(
                                        node ->
                                                Math.abs(clientsOf(node) - CLIENTS / nodes.size())
                                                        <= 3));
    }
}
