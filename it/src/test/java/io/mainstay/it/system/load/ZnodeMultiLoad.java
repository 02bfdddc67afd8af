package io.mainstay.it.system.load;

import io.mainstay.it.system.check.DeliveryHistory;
import io.mainstay.testkit.NodeProcess;

import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;

/// Creates a sequential znode under each of two parents in one `multi`. The sequence numbers show
/// the order in which the writes were applied, and any repetition.
final class ZnodeMultiLoad extends LoopingLoad {

    private static final List<String> PARENTS = List.of("/debits", "/credits");
    private static final int SESSION_MS = 40_000;

    private final DeliveryHistory history;

    ZnodeMultiLoad(LoadContext context) throws Exception {
        super(context);
        history = deliveries("zookeeper-multi", PARENTS);
        try (ZooKeeper client = connect(context.nodes().getFirst())) {
            create(client, "", CreateMode.PERSISTENT);
        }
        repeat(
                "multis",
                ZnodeMultiLoad::connect,
                client -> {
                    int number = history.begin();
                    create(client, "/" + number + "-", CreateMode.PERSISTENT_SEQUENTIAL);
                    history.acknowledge(number);
                });
    }

    private static ZooKeeper connect(NodeProcess node) throws IOException {
        return new ZooKeeper(node.address() + ":" + node.zooKeeperPort(), SESSION_MS, _ -> {});
    }

    private static void create(ZooKeeper client, String suffix, CreateMode mode) throws Exception {
        client.multi(
                PARENTS.stream()
                        .map(
                                parent ->
                                        Op.create(
                                                parent + suffix,
                                                new byte[0],
                                                ZooDefs.Ids.OPEN_ACL_UNSAFE,
                                                mode))
                        .toList());
    }

    @Override
    public void verify() throws Exception {
        // Opening a session is a write, so its reads include all earlier writes.
        try (ZooKeeper client = connect(context.nodes().getLast())) {
            for (String parent : PARENTS) {
                client.getChildren(parent, false).stream()
                        .map(child -> child.split("-", 2))
                        .sorted(Comparator.comparing(parts -> parts[1]))
                        .forEachOrdered(
                                parts ->
                                        history.onArrival(
                                                parent, Integer.parseInt(parts[0]), false));
            }
        }
        history.checkAll();
        history.checkAtomicity();
    }
}
