package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.ZooKeeper.States;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/// Checks ZooKeeper's read-only mode with two of three nodes down. Clients that allow it read from
/// the third node, and resume their session once there is a majority again.
final class ReadOnlyModeScenario {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int SESSION_MS = 30_000;
    private static final String OWN = "/own";
    private static final byte[] DATA = "7".getBytes(StandardCharsets.UTF_8);

    private ReadOnlyModeScenario() {}

    private static void await(ZooKeeper client, States state) {
        Conditions.await(state.name(), TIMEOUT, () -> client.getState() == state);
    }

    private static ZooKeeper client(List<NodeProcess> nodes) throws Exception {
        String addresses =
                nodes.stream()
                        .map(node -> "127.0.0.1:" + node.zooKeeperPort())
                        .collect(Collectors.joining(","));
        return new ZooKeeper(addresses, SESSION_MS, event -> {}, true);
    }

    /// Like ZooKeeper, a node rejects a client that has seen newer state. The node cannot catch up
    /// without the others.
    private static void awaitOwn(List<NodeProcess> last) throws Exception {
        try (ZooKeeper there = client(last)) {
            await(there, States.CONNECTED);
            Conditions.await("the change", TIMEOUT, () -> there.exists(OWN, false) != null);
        }
    }

    /// Kills the first two nodes, then restarts the first.
    static void run(List<NodeProcess> nodes) throws Exception {
        try (ZooKeeper old = client(nodes)) {
            await(old, States.CONNECTED);
            old.create(OWN, DATA, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            long session = old.getSessionId();
            awaitOwn(nodes.subList(2, 3));
            nodes.get(0).kill();
            nodes.get(1).kill();
            await(old, States.CONNECTEDREADONLY);
            assertThat(old.getData(OWN, false, null)).isEqualTo(DATA);
            assertThatThrownBy(() -> old.delete(OWN, -1))
                    .isInstanceOf(KeeperException.NotReadOnlyException.class);
            try (ZooKeeper fresh = client(nodes.subList(2, 3))) {
                await(fresh, States.CONNECTEDREADONLY);
                assertThat(fresh.getChildren("/", false)).contains("own");
                nodes.get(0).restart();
                await(old, States.CONNECTED);
                await(fresh, States.CONNECTED);
            }
            assertThat(old.getSessionId()).isEqualTo(session);
            old.delete(OWN, -1);
        }
    }
}
