package io.mainstay.it.zookeeper;

import static io.mainstay.it.zookeeper.ZooKeeperClients.DEADLINE;
import static io.mainstay.it.zookeeper.ZooKeeperClients.connect;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.InProcessCli;
import io.mainstay.it.ProgramOutput;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.StatsTrack;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.NIOServerCnxnFactory;
import org.apache.zookeeper.server.SessionTrackerImpl;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.File;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/// Tests `mainstay znode import` from a real ZooKeeper. Afterwards clients must see the same stats
/// on both.
@LongTest
class ZnodeImportTest {

    private static final String OWNER = "owner:secret";
    private static final byte[] DATA = {1, 2, 3};

    @TempDir static Path home;
    private static TestNode node;
    private static Source source;
    private static ZooKeeper sourceClient;
    private static ZooKeeper nodeClient;

    /// A ZooKeeper in its fifth epoch, whose `myid` of 200 makes session ids negative.
    private static final class Source implements AutoCloseable {
        private final NIOServerCnxnFactory factory = new NIOServerCnxnFactory();
        private final ZooKeeperServer server;

        Source(Path directory) throws Exception {
            File data = Files.createDirectories(directory.resolve("data")).toFile();
            File logs = Files.createDirectories(directory.resolve("logs")).toFile();
            server =
                    new ZooKeeperServer(new FileTxnSnapLog(logs, data), 2_000, "") {
                        @Override
                        protected void createSessionTracker() {
                            sessionTracker =
                                    new SessionTrackerImpl(
                                            this,
                                            getZKDatabase().getSessionWithTimeOuts(),
                                            2_000,
                                            200,
                                            getZooKeeperServerListener());
                        }
                    };
            factory.configure(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            factory.startup(server);
            server.setZxid(5L << 32);
        }

        String address() {
            return "127.0.0.1:" + factory.getLocalPort();
        }

        @Override
        public void close() {
            factory.shutdown();
        }
    }

    @BeforeAll
    static void start() throws Exception {
        System.setProperty("zookeeper.extendedTypesEnabled", "true");
        System.setProperty("zookeeper.forceSync", "no");
        node = EmbeddedNode.start(home.resolve("node"), "coordination.container-sweep-ms=100");
        source = new Source(home.resolve("source"));
        sourceClient = owner(source.factory.getLocalPort());
        nodeClient = owner(node.zooKeeperPort());
    }

    @AfterAll
    static void stop() throws Exception {
        nodeClient.close();
        sourceClient.close();
        source.close();
        node.close();
    }

    private static ZooKeeper owner(int port) throws Exception {
        ZooKeeper client = connect(port);
        client.addAuthInfo("digest", OWNER.getBytes(StandardCharsets.UTF_8));
        return client;
    }

    private static CliRunner.Result run(String... arguments) throws Exception {
        String[] all =
                Stream.concat(
                                Stream.of("znode", "import", "--timeout=60"),
                                Arrays.stream(arguments))
                        .toArray(String[]::new);
        return new InProcessCli(Map.of("MAINSTAY_SERVER", node.httpUrl())).run(all);
    }

    private static void imports(String... arguments) throws Exception {
        CliRunner.Result ended = run(arguments);
        assertThat(ended.exitCode()).as(ended.toString()).isZero();
    }

    private static String create(ZooKeeper client, String path, CreateMode mode) throws Exception {
        return client.create(path, DATA, OPEN_ACL_UNSAFE, mode);
    }

    private static List<ACL> readableByAll() throws Exception {
        List<ACL> acl = new ArrayList<>(ZooDefs.Ids.READ_ACL_UNSAFE);
        acl.add(
                new ACL(
                        ZooDefs.Perms.ALL,
                        new Id("digest", DigestAuthenticationProvider.generateDigest(OWNER))));
        return acl;
    }

    /// Everything that a client can see of a subtree.
    private static Map<String, String> dump(ZooKeeper client, String top) throws Exception {
        Map<String, String> znodes = new TreeMap<>();
        for (String path : ZKUtil.listSubTreeBFS(client, top)) {
            Stat stat = new Stat();
            byte[] data = client.getData(path, false, stat);
            znodes.put(path, Arrays.toString(data) + client.getACL(path, null) + stat);
        }
        return znodes;
    }

    /// Makes random changes, of which some fail.
    private static void churn(ZooKeeper client, String top, Random random, int steps)
            throws Exception {
        for (int i = 0; i < steps; i++) {
            String parent = top + "/" + random.nextInt(6);
            String path = random.nextBoolean() ? parent : parent + "/é" + random.nextInt(4);
            try {
                switch (random.nextInt(8)) {
                    case 0, 1 ->
                            client.create(
                                    path, null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT, new Stat());
                    case 2 -> client.setData(path, new byte[random.nextInt(5)], -1);
                    case 3 -> client.setACL(path, readableByAll(), -1);
                    case 4 ->
                            client.delete(
                                    create(client, path + "/n-", CreateMode.PERSISTENT_SEQUENTIAL),
                                    -1);
                    case 5 ->
                            client.multi(
                                    List.of(
                                            Op.setData(top, DATA, -1),
                                            Op.create(
                                                    path,
                                                    DATA,
                                                    OPEN_ACL_UNSAFE,
                                                    CreateMode.PERSISTENT),
                                            Op.check(parent, -1)));
                    case 6 -> ZKUtil.deleteRecursive(client, path);
                    default -> client.delete(path, -1);
                }
            } catch (KeeperException.NoNodeException
                    | KeeperException.NodeExistsException
                    | KeeperException.NotEmptyException expected) {
                // Failed requests are logged, too.
            }
        }
    }

    @Test
    void guideCopiesTheTreeBack(@TempDir Path directory) throws Exception {
        try (TestNode left = EmbeddedNode.start(directory.resolve("node"));
                Source empty = new Source(directory.resolve("empty"));
                ZooKeeper from = owner(left.zooKeeperPort());
                ZooKeeper to = owner(empty.factory.getLocalPort())) {
            create(from, "/app", CreateMode.PERSISTENT);
            churn(from, "/app", new Random(3), 300);
            create(from, "/app/queue", CreateMode.PERSISTENT);
            for (int i = 0; i < 3; i++) {
                from.multi(Collections.nCopies(1_000, Op.setData("/app/queue", DATA, -1)));
                from.delete(create(from, "/app/queue/n-", CreateMode.PERSISTENT_SEQUENTIAL), -1);
            }
            create(from, "/app/queue/n-", CreateMode.PERSISTENT_SEQUENTIAL);
            from.setACL("/app/queue", readableByAll(), -1);
            create(from, "/lock", CreateMode.EPHEMERAL);
            String[] copy = {
                JavaProcess.sameJava().toString(),
                "-cp",
                System.getProperty("java.class.path"),
                "../examples/from-zookeeper/CopyTree.java",
                "127.0.0.1:" + left.zooKeeperPort(),
                empty.address()
            };

            assertThat(ProgramOutput.of(directory, Map.of(), copy)).contains("is masked");
            assertThat(ProgramOutput.of(directory, Map.of(), copy)).contains("not empty");
            ZKUtil.deleteRecursive(to, "/app");
            assertThat(ProgramOutput.of(directory, Map.of("SOURCE_AUTH", OWNER), copy))
                    .contains("Copied " + dump(from, "/app").size() + " znodes");

            for (String path : ZKUtil.listSubTreeBFS(from, "/app")) {
                Stat original = new Stat();
                Stat copied = new Stat();
                assertThat(to.getData(path, false, copied))
                        .isEqualTo(from.getData(path, false, original));
                assertThat(to.getACL(path, null)).isEqualTo(from.getACL(path, null));
                assertThat(copied.getVersion()).isEqualTo(original.getVersion());
                assertThat(copied.getCversion()).isEqualTo(original.getCversion());
            }
            assertThat(create(to, "/app/queue/n-", CreateMode.PERSISTENT_SEQUENTIAL))
                    .isEqualTo("/app/queue/n-0000000004");
            assertThat(to.exists("/lock", false)).isNull();
        }
    }

    @Test
    void aRunningZooKeeperIsCopiedWithAllStats() throws Exception {
        create(sourceClient, "/live", CreateMode.PERSISTENT);
        churn(sourceClient, "/live", new Random(1), 300);
        create(sourceClient, "/live/queue", CreateMode.PERSISTENT);
        for (int i = 0; i < 20; i++) {
            sourceClient.delete(
                    create(sourceClient, "/live/queue/n-", CreateMode.PERSISTENT_SEQUENTIAL), -1);
        }
        sourceClient.setACL("/live/queue", readableByAll(), -1);

        CliRunner.Result masked = run(source.address(), "--path", "/live");
        assertThat(masked.exitCode()).isEqualTo(1);
        assertThat(masked.err()).contains("masked");
        assertThat(nodeClient.exists("/live", false)).isNull();

        imports(source.address(), "--path", "/live", "--auth", OWNER);
        assertThat(dump(nodeClient, "/live")).isEqualTo(dump(sourceClient, "/live"));
        Stat next = new Stat();
        assertThat(
                        nodeClient.create(
                                "/live/queue/n-",
                                DATA,
                                OPEN_ACL_UNSAFE,
                                CreateMode.PERSISTENT_SEQUENTIAL,
                                next))
                .isEqualTo("/live/queue/n-0000000020");
        assertThat(next.getCzxid())
                .isGreaterThan(sourceClient.exists("/live/queue", false).getPzxid());

        CliRunner.Result leftover = run(source.address(), "--path", "/live", "--auth", OWNER);
        assertThat(leftover.exitCode()).isEqualTo(6);
        assertThat(leftover.err()).contains("/live/queue/n-0000000020");
        imports(source.address(), "--path", "/live", "--auth", OWNER, "--prune");
        assertThat(nodeClient.getChildren("/live/queue", false)).isEmpty();
    }

    @Test
    void ephemeralsWithNegativeSessionIdsAreLeftOutAndDeepPathsAreCopied() throws Exception {
        assertThat(sourceClient.getSessionId()).isNegative();
        create(sourceClient, "/deep", CreateMode.PERSISTENT);
        create(sourceClient, "/deep/lock", CreateMode.EPHEMERAL);
        // Longer than a URL may be.
        String path = "/deep";
        for (int depth = 0; depth < 100; depth++) {
            path = create(sourceClient, path + "/" + "a".repeat(200), CreateMode.PERSISTENT);
        }
        imports(source.address(), "--path", "/deep");
        assertThat(nodeClient.exists("/deep/lock", false)).isNull();
        assertThat(nodeClient.exists(path, false)).isEqualTo(sourceClient.exists(path, false));
    }

    @Test
    void aDataDirectoryIsCopiedWithContainersAndTtls() throws Exception {
        Path directory = home.resolve("stopped");
        Map<String, String> expected;
        try (Source stopped = new Source(directory);
                ZooKeeper client = owner(stopped.factory.getLocalPort())) {
            for (String path : List.of("/files", "/kinds")) {
                create(client, path, CreateMode.PERSISTENT);
            }
            createKinds(client, "/kinds/in-snapshot");
            try (ZooKeeper gone = connect(stopped.factory.getLocalPort())) {
                create(gone, "/files/reused", CreateMode.EPHEMERAL);
                churn(client, "/files", new Random(2), 200);
                stopped.server.takeSnapshot();
            }
            create(client, "/files/reused", CreateMode.PERSISTENT);
            CompletableFuture<File> fuzzy = snapshotInBackground(stopped);
            churn(client, "/files", new Random(3), 300);
            fuzzy.get();
            createKinds(client, "/kinds/in-log");
            expected = dump(client, "/files");
        }
        String data = directory.resolve("data").toString();
        CliRunner.Result withoutLogs = run("--data-dir", data);
        assertThat(withoutLogs.exitCode()).isEqualTo(1);
        assertThat(withoutLogs.err()).contains("--data-log-dir");

        imports("--data-dir", data, "--data-log-dir", directory.resolve("logs").toString());
        assertThat(dump(nodeClient, "/files")).isEqualTo(expected);
        for (String top : List.of("/kinds/in-snapshot", "/kinds/in-log")) {
            assertThat(
                            TestHttp.get(
                                            node.httpUrl()
                                                    + "/api/v1/coordination/znodes?path="
                                                    + top
                                                    + "-ttl")
                                    .body())
                    .contains("\"ttlMs\":3600000");
            assertThat(nodeClient.exists(top + "-ephemeral", false)).isNull();
            nodeClient.delete(top + "/child", -1);
            Conditions.await(
                    "the container is deleted",
                    DEADLINE,
                    () -> nodeClient.exists(top, false) == null);
        }
    }

    @Test
    void mergeKeepsLocalZnodesAndTheHigherCounter() throws Exception {
        for (ZooKeeper client : List.of(sourceClient, nodeClient)) {
            create(client, "/merged", CreateMode.PERSISTENT);
        }
        create(sourceClient, "/merged/theirs", CreateMode.PERSISTENT);
        sourceClient.setData("/merged", null, -1);
        for (int i = 0; i < 3; i++) {
            create(nodeClient, "/merged/n-", CreateMode.PERSISTENT_SEQUENTIAL);
        }
        Stat local = nodeClient.exists("/merged/n-0000000002", false);
        imports(source.address(), "--path", "/merged", "--merge");
        assertThat(nodeClient.getChildren("/merged", false)).hasSize(4).contains("theirs");
        assertThat(nodeClient.exists("/merged/n-0000000002", false)).isEqualTo(local);
        assertThat(nodeClient.getData("/merged", false, null)).isNull();
        assertThat(create(nodeClient, "/merged/n-", CreateMode.PERSISTENT_SEQUENTIAL))
                .isEqualTo("/merged/n-0000000003");
    }

    /// ZooKeeper does not log a quota's usage: it counts again when it starts.
    @Test
    void aQuotaFromADataDirectoryCountsTheImportedZnodes() throws Exception {
        Path directory = home.resolve("quota");
        try (Source stopped = new Source(directory);
                ZooKeeper client = connect(stopped.factory.getLocalPort())) {
            create(client, "/limited", CreateMode.PERSISTENT);
            StatsTrack quota = new StatsTrack();
            quota.setCountHardLimit(3);
            String top = create(client, "/zookeeper/quota/limited", CreateMode.PERSISTENT);
            for (String name : List.of("/zookeeper_limits", "/zookeeper_stats")) {
                byte[] data = (name.endsWith("limits") ? quota : new StatsTrack()).getStatsBytes();
                client.create(top + name, data, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
            create(client, "/limited/a", CreateMode.PERSISTENT);
        }
        for (String path : List.of("/limited", "/zookeeper/quota")) {
            imports(
                    "--data-dir=" + directory.resolve("data"),
                    "--data-log-dir=" + directory.resolve("logs"),
                    "--path=" + path);
        }
        create(nodeClient, "/limited/b", CreateMode.PERSISTENT);
        assertThatThrownBy(() -> create(nodeClient, "/limited/c", CreateMode.PERSISTENT))
                .isInstanceOf(KeeperException.QuotaExceededException.class);
    }

    @Test
    void aDataDirectoryThatIsStillWrittenFailsTheImport() throws Exception {
        create(sourceClient, "/busy", CreateMode.PERSISTENT);
        FutureTask<CliRunner.Result> running =
                new FutureTask<>(
                        () ->
                                run(
                                        "--data-dir=" + home.resolve("source/data"),
                                        "--data-log-dir=" + home.resolve("source/logs"),
                                        "--path=/busy"));
        Thread.startVirtualThread(running);
        while (!running.isDone()) {
            sourceClient.setData("/busy", DATA, -1);
        }
        assertThat(running.get().exitCode()).isNotZero();
        // A record that is being written may look corrupt.
        assertThat(running.get().err()).containsAnyOf("changed during the import", "cannot read");
    }

    private static CompletableFuture<File> snapshotInBackground(Source running) {
        CompletableFuture<File> written = new CompletableFuture<>();
        Thread.startVirtualThread(
                () -> {
                    try {
                        written.complete(running.server.takeSnapshot(false));
                    } catch (Exception e) {
                        written.completeExceptionally(e);
                    }
                });
        return written;
    }

    private static void createKinds(ZooKeeper client, String top) throws Exception {
        create(client, top, CreateMode.CONTAINER);
        create(client, top + "/child", CreateMode.PERSISTENT);
        create(client, top + "-ephemeral", CreateMode.EPHEMERAL);
        client.create(
                top + "-ttl",
                DATA,
                OPEN_ACL_UNSAFE,
                CreateMode.PERSISTENT_WITH_TTL,
                null,
                3_600_000);
    }
}
