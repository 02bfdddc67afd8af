package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

import java.util.List;
import java.util.stream.Collectors;

/// Creates a znode for each number, in one session that must outlive every restart.
final class ZooKeeperWorkload extends Workload {

    private static final int SESSION_MS = 40_000;

    private final ZooKeeper client;

    ZooKeeperWorkload(List<NodeProcess> nodes) throws Exception {
        String servers =
                nodes.stream()
                        .map(node -> node.address() + ":" + node.zooKeeperPort())
                        .collect(Collectors.joining(","));
        client = new ZooKeeper(servers, SESSION_MS, _ -> {});
        Conditions.await("a ZooKeeper session", DEADLINE, () -> client.getState().isConnected());
        create("/numbers", CreateMode.PERSISTENT);
        create("/owner", CreateMode.EPHEMERAL);
    }

    private void create(String path, CreateMode mode) throws Exception {
        client.create(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, mode);
    }

    @Override
    void write(int number) throws Exception {
        create("/numbers/" + number, CreateMode.PERSISTENT);
    }

    @Override
    public void verify() throws Exception {
        assertThat(client.getChildren("/numbers", false).stream().map(Integer::valueOf))
                .containsAll(acknowledged);
        assertThat(client.exists("/owner", false).getEphemeralOwner())
                .isEqualTo(client.getSessionId());
    }

    @Override
    void disconnect() throws InterruptedException {
        client.close();
    }
}
