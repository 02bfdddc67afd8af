package io.mainstay.bench.sweep;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;

import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/// ZooKeeper's client.
final class ZooKeeperCases {

    private static final byte[] SMALL = SweepCases.payload(200);
    private static final byte[] LARGE = SweepCases.payload(500_000);

    private ZooKeeperCases() {}

    static void addTo(SweepCases cases) throws Exception {
        ZooKeeper client = cases.own(connect(cases));
        for (String path : List.of("/small", "/large", "/many", "/few", "/locks", "/watched")) {
            client.create(
                    path,
                    path.equals("/large") ? LARGE : SMALL,
                    OPEN_ACL_UNSAFE,
                    CreateMode.PERSISTENT);
        }
        for (int from = 0; from < 10_000; from += 100) {
            client.multi(creates("/many", from, 100));
        }
        client.multi(creates("/few", 0, 10));
        addReads(cases, client);
        addWrites(cases, client);
    }

    private static void addReads(SweepCases cases, ZooKeeper client) {
        cases.add("getData", () -> client.getData("/small", false, null).length);
        cases.add("getData of 500 KB", () -> client.getData("/large", false, null).length);
        cases.addAction("exists with a watch", () -> client.exists("/missing", true));
        cases.add("getChildren of 10", () -> client.getChildren("/few", false).size());
        cases.add("getChildren of 10,000", () -> client.getChildren("/many", false).size());
        cases.add("getAllChildrenNumber", () -> client.getAllChildrenNumber("/many"));
        List<Op> reads =
                IntStream.range(0, 100).mapToObj(i -> Op.getData("/many/child-" + i)).toList();
        cases.add("multiRead of 100", () -> client.multi(reads).size());
        cases.addAction("sync", () -> client.sync("/"));
    }

    private static void addWrites(SweepCases cases, ZooKeeper client)
            throws IOException, InterruptedException, KeeperException {
        cases.addAction("setData", () -> client.setData("/small", SMALL, -1));
        cases.addAction("setData of 500 KB", () -> client.setData("/large", LARGE, -1));
        cases.addAction(
                "take and release a lock",
                () -> {
                    String path =
                            client.create(
                                    "/locks/lock-",
                                    SMALL,
                                    OPEN_ACL_UNSAFE,
                                    CreateMode.EPHEMERAL_SEQUENTIAL);
                    client.getChildren("/locks", false);
                    client.delete(path, -1);
                });
        List<Op> creates = creates("/many", 10_000, 100);
        List<Op> deletes = creates.stream().map(create -> Op.delete(create.getPath(), -1)).toList();
        cases.add(
                "create and delete 100 in a multi",
                () -> client.multi(creates).size() + client.multi(deletes).size());
        Semaphore events = new Semaphore(0);
        for (int i = 0; i < 50; i++) {
            cases.own(connect(cases))
                    .addWatch("/watched", _ -> events.release(), AddWatchMode.PERSISTENT);
        }
        cases.addAction(
                "notify 50 sessions",
                () -> {
                    client.setData("/watched", SMALL, -1);
                    if (!events.tryAcquire(50, 1, TimeUnit.MINUTES)) {
                        throw new TimeoutException("Events are missing");
                    }
                });
        cases.addAction(
                "a session with an ephemeral znode",
                () -> {
                    try (ZooKeeper brief = connect(cases)) {
                        brief.create(
                                "/locks/member-",
                                SMALL,
                                OPEN_ACL_UNSAFE,
                                CreateMode.EPHEMERAL_SEQUENTIAL);
                    }
                });
    }

    private static ZooKeeper connect(SweepCases cases) throws IOException {
        return new ZooKeeper("127.0.0.1:" + cases.port, 40_000, _ -> {});
    }

    private static List<Op> creates(String parent, int from, int count) {
        return IntStream.range(from, from + count)
                .mapToObj(
                        i ->
                                Op.create(
                                        parent + "/child-" + i,
                                        SMALL,
                                        OPEN_ACL_UNSAFE,
                                        CreateMode.PERSISTENT))
                .toList();
    }
}
