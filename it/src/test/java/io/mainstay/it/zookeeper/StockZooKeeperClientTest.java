package io.mainstay.it.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;

import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// Tests typical application use of ZooKeeper, through its own client and through Curator.
class StockZooKeeperClientTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir static Path home;
    private static final int SECOND_TREE = ReservedPorts.reserve();
    private static NodeProcess node;

    @BeforeAll
    static void start() {
        node = NodeProcess.start(home, "zookeeper.tree-ports=" + SECOND_TREE);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static String address() {
        return "127.0.0.1:" + node.zooKeeperPort();
    }

    private static ZooKeeper client(Watcher watcher) throws Exception {
        return client(address(), watcher);
    }

    private static ZooKeeper client(String address, Watcher watcher) throws Exception {
        CountDownLatch connected = new CountDownLatch(1);
        ZooKeeper client =
                new ZooKeeper(
                        address,
                        40_000,
                        event -> {
                            if (event.getState() == Watcher.Event.KeeperState.SyncConnected) {
                                connected.countDown();
                            }
                            if (event.getType() != EventType.None) {
                                watcher.process(event);
                            }
                        });
        assertThat(connected.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        return client;
    }

    private static String create(ZooKeeper client, String path, CreateMode mode) throws Exception {
        return client.create(path, new byte[] {1}, ZooDefs.Ids.OPEN_ACL_UNSAFE, mode);
    }

    @Test
    void znodesAreKeptWithTheirStat() throws Exception {
        try (ZooKeeper client = client(event -> {})) {
            create(client, "/stat", CreateMode.PERSISTENT);
            Stat set = client.setData("/stat", new byte[] {1, 2}, 0);
            assertThat(set.getVersion()).isEqualTo(1);
            Stat stat = new Stat();
            assertThat(client.getData("/stat", false, stat)).containsExactly(1, 2);
            assertThat(stat).isEqualTo(set).isEqualTo(client.exists("/stat", false));
            assertThat(client.getChildren("/", false)).contains("stat", "zookeeper");
            assertThatThrownBy(() -> client.delete("/stat", 7))
                    .isInstanceOf(KeeperException.BadVersionException.class);
            client.delete("/stat", 1);
            assertThat(client.exists("/stat", false)).isNull();
        }
    }

    /// The requests arrive together, and their responses exceed what the node buffers for one
    /// client.
    @Test
    void manyLargeZnodesAreReadAtOnce() throws Exception {
        byte[] data = new byte[900_000];
        data[data.length - 1] = 7;
        BlockingQueue<byte[]> responses = new LinkedBlockingQueue<>();
        try (ZooKeeper client = client(event -> {})) {
            client.create("/large", data, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            for (int i = 0; i < 200; i++) {
                if (i == 100) {
                    // Later requests wait for this write.
                    client.setData("/large", data, -1, (code, path, context, stat) -> {}, null);
                }
                client.getData(
                        "/large",
                        false,
                        (code, path, context, read, stat) ->
                                responses.add(read == null ? new byte[0] : read),
                        null);
            }
            for (int i = 0; i < 200; i++) {
                assertThat(responses.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isEqualTo(data);
            }
        }
    }

    @Test
    void treesAreIsolated() throws Exception {
        try (ZooKeeper first = client(event -> {});
                ZooKeeper second = client("127.0.0.1:" + SECOND_TREE, event -> {})) {
            create(second, "/apart", CreateMode.PERSISTENT);
            assertThat(first.exists("/apart", false)).isNull();
            assertThat(
                            TestHttp.get(
                                            node.httpUrl()
                                                    + "/api/v1/coordination/znodes?path=/apart&tree=2")
                                    .status())
                    .isEqualTo(200);
        }
    }

    @Test
    void adminServerCommandsAreServed() throws Exception {
        try (ZooKeeper client = client(event -> {})) {
            create(client, "/seen", CreateMode.EPHEMERAL);
            assertThat(TestHttp.get(node.httpUrl() + "/commands/mntr").body())
                    .contains(
                            "\"command\":\"monitor\"",
                            "\"error\":null",
                            "\"server_state\":\"standalone\"");
            String session = "0x" + Long.toHexString(client.getSessionId());
            assertThat(TestHttp.get(node.httpUrl() + "/commands/dump").body())
                    .contains("\"" + session + "\":[\"/seen\"]");
            assertThat(TestHttp.get(node.httpUrl() + "/commands/nothing").status()).isEqualTo(404);
        }
    }

    @Test
    void multiIsAtomic() throws Exception {
        try (ZooKeeper client = client(event -> {})) {
            List<Op> good =
                    List.of(
                            Op.create(
                                    "/multi",
                                    new byte[0],
                                    ZooDefs.Ids.OPEN_ACL_UNSAFE,
                                    CreateMode.PERSISTENT),
                            Op.setData("/multi", new byte[] {5}, 0),
                            Op.check("/multi", 1));
            assertThat(client.multi(good)).hasSize(3);
            assertThatThrownBy(
                            () ->
                                    client.multi(
                                            List.of(
                                                    Op.delete("/multi", -1),
                                                    Op.delete("/none", -1))))
                    .isInstanceOfSatisfying(
                            KeeperException.NoNodeException.class,
                            failure ->
                                    assertThat(
                                                    failure.getResults().stream()
                                                            .map(OpResult.ErrorResult.class::cast)
                                                            .map(OpResult.ErrorResult::getErr))
                                            .containsExactly(0, -101));
            assertThat(client.exists("/multi", false)).isNotNull();
        }
    }

    @Test
    void watchesReportChangesByOtherClients() throws Exception {
        BlockingQueue<String> told = new LinkedBlockingQueue<>();
        Watcher watcher = (WatchedEvent event) -> told.add(event.getType() + " " + event.getPath());
        try (ZooKeeper ann = client(watcher);
                ZooKeeper ben = client(event -> {})) {
            create(ann, "/watched", CreateMode.PERSISTENT);
            ann.getData("/watched", watcher, null);
            ann.getChildren("/watched", watcher);
            ann.addWatch("/watched", watcher, AddWatchMode.PERSISTENT_RECURSIVE);
            create(ben, "/watched/a", CreateMode.PERSISTENT);
            ben.setData("/watched", new byte[3], -1);
            ben.setData("/watched/a", new byte[3], -1);
            assertThat(
                            List.of(
                                    told.poll(60, TimeUnit.SECONDS),
                                    told.poll(60, TimeUnit.SECONDS),
                                    told.poll(60, TimeUnit.SECONDS),
                                    told.poll(60, TimeUnit.SECONDS)))
                    .containsExactlyInAnyOrder(
                            "NodeCreated /watched/a",
                            "NodeChildrenChanged /watched",
                            "NodeDataChanged /watched",
                            "NodeDataChanged /watched/a");
        }
    }

    @Test
    void ephemeralStateIsRemovedWithItsSession() throws Exception {
        try (ZooKeeper ann = client(event -> {})) {
            ZooKeeper ben = client(event -> {});
            create(ben, "/ephemeral", CreateMode.EPHEMERAL);
            assertThat(ben.getEphemerals()).containsExactly("/ephemeral");
            ben.close();
            assertThat(ann.exists("/ephemeral", false)).isNull();
        }
    }

    @Test
    void aNodeThatIsKilledKeepsTreeAndSessions() throws Exception {
        Path other = home.resolveSibling(home.getFileName() + "-killed");
        try (NodeProcess killed = NodeProcess.start(other)) {
            CountDownLatch back = new CountDownLatch(2);
            try (ZooKeeper client =
                    new ZooKeeper(
                            "127.0.0.1:" + killed.zooKeeperPort(),
                            30_000,
                            event -> {
                                if (event.getState() == Watcher.Event.KeeperState.SyncConnected) {
                                    back.countDown();
                                }
                            })) {
                create(client, "/kept", CreateMode.EPHEMERAL);
                long session = client.getSessionId();
                killed.kill();
                killed.restart();
                assertThat(back.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
                assertThat(client.getSessionId()).isEqualTo(session);
                assertThat(client.exists("/kept", false).getEphemeralOwner()).isEqualTo(session);
            }
        }
    }

    @Test
    void curatorsLocksAndCachesWork() throws Exception {
        try (CuratorFramework one =
                        CuratorFrameworkFactory.newClient(address(), new RetryOneTime(100));
                CuratorFramework two =
                        CuratorFrameworkFactory.newClient(address(), new RetryOneTime(100))) {
            one.start();
            two.start();
            InterProcessMutex first = new InterProcessMutex(one, "/locks/a");
            InterProcessMutex second = new InterProcessMutex(two, "/locks/a");
            first.acquire();
            assertThat(second.acquire(300, TimeUnit.MILLISECONDS)).isFalse();
            first.release();
            assertThat(second.acquire(60, TimeUnit.SECONDS)).isTrue();
            second.release();
            try (CuratorCache cache = CuratorCache.build(one, "/cached")) {
                cache.start();
                two.create().creatingParentContainersIfNeeded().forPath("/cached/x", new byte[2]);
                Awaitility.await().atMost(TIMEOUT).until(() -> cache.get("/cached/x").isPresent());
            }
        }
    }
}
