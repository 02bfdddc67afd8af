package io.mainstay.head.redis;

import io.mainstay.head.base.ClusterListeners.Listener;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.Reply;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Answers one `CLUSTER` query from the [RedisTopology]: one shard has all slots.
final class ClusterCommands {
    private static final int SLOTS = 16_384;
    private static final int CRC16_POLYNOMIAL = 0x1021;

    private final RedisTopology topology;
    private final RedisTopology.View view;
    private final Listener master;

    private ClusterCommands(RedisTopology topology, RedisTopology.View view, Listener master) {
        this.topology = topology;
        this.view = view;
        this.master = master;
    }

    static void register(CommandRouter router) {
        add(router, "slots", ClusterCommands::slots);
        add(router, "shards", ClusterCommands::shards);
        add(
                router,
                "nodes",
                query ->
                        Replies.text(
                                query.view.nodes().stream()
                                        .map(query::nodeLine)
                                        .collect(Collectors.joining())));
        router.add("cluster|info", 2, (connection, _) -> info(RedisTopology.of(connection)));
        router.add(
                "cluster|myid",
                2,
                (connection, _) ->
                        Reply.bulk(
                                connection
                                        .head()
                                        .topology()
                                        .nameOf(connection.head().topology().self())));
        router.add("cluster|keyslot", 3, (_, args) -> Reply.of(slot(Bytes.latin1(args[2]))));
        // Reads are linearizable at every node, and slots never move.
        for (String name : List.of("readonly", "readwrite", "asking")) {
            router.add(name, 1, (_, _) -> Reply.OK);
        }
    }

    private static void add(
            CommandRouter router, String name, Function<ClusterCommands, Reply> query) {
        router.addDeferred(
                "cluster|" + name,
                2,
                RedisTopology.awaitingMaster(
                        (connection, _) -> {
                            RedisTopology.View view = RedisTopology.of(connection);
                            Listener master = view.master();
                            return master == null
                                    ? new Reply.Failure("CLUSTERDOWN this node reaches no leader")
                                    : query.apply(
                                            new ClusterCommands(
                                                    connection.head().topology(), view, master));
                        }));
    }

    private Stream<Listener> masterFirst() {
        return Stream.concat(Stream.of(master), view.replicas().stream());
    }

    private Reply slots() {
        Stream<Reply> nodes =
                masterFirst()
                        .filter(node -> node.isReachable() || node.equals(master))
                        .map(
                                node ->
                                        Replies.array(
                                                node.address().getHostString(),
                                                node.address().getPort(),
                                                topology.nameOf(node.node()),
                                                Replies.map()));
        return Reply.array(Replies.array(Stream.concat(Stream.of(0, SLOTS - 1), nodes).toArray()));
    }

    private Reply shards() {
        return Reply.array(
                Replies.map(
                        "slots",
                        Replies.array(0, SLOTS - 1),
                        "nodes",
                        new Reply.Array(masterFirst().map(this::shardNode).toList())));
    }

    private Reply shardNode(Listener node) {
        String host = node.address().getHostString();
        return Replies.map(
                "id",
                topology.nameOf(node.node()),
                "port",
                node.address().getPort(),
                "ip",
                host,
                "endpoint",
                host,
                "role",
                node.equals(master) ? "master" : "replica",
                "replication-offset",
                0,
                "health",
                node.isReachable() ? "online" : "fail");
    }

    private String nodeLine(Listener node) {
        boolean isMaster = node.equals(master);
        String flags =
                (node.node() == topology.self() ? "myself," : "")
                        + (isMaster ? "master" : "slave")
                        + (node.isReachable() ? "" : ",fail");
        return "%s %s:%d@0 %s %s 0 0 1 %s%s\n"
                .formatted(
                        topology.nameOf(node.node()),
                        node.address().getHostString(),
                        node.address().getPort(),
                        flags,
                        isMaster ? "-" : topology.nameOf(master.node()),
                        node.isReachable() ? "connected" : "disconnected",
                        isMaster ? " 0-" + (SLOTS - 1) : "");
    }

    private static Reply info(RedisTopology.View view) {
        int served = view.master() == null ? 0 : SLOTS;
        return Replies.text(
                InfoCommands.lines(
                        Stream.of(
                                "cluster_state:" + (served == 0 ? "fail" : "ok"),
                                "cluster_slots_assigned:" + SLOTS,
                                "cluster_slots_ok:" + served,
                                "cluster_slots_pfail:0",
                                "cluster_slots_fail:" + (SLOTS - served),
                                "cluster_known_nodes:" + view.nodes().size(),
                                "cluster_size:1",
                                "cluster_current_epoch:1",
                                "cluster_my_epoch:1")));
    }

    /// Returns the CRC-16/XMODEM of the key, or of its `{hash tag}`, modulo the number of slots.
    private static int slot(String key) {
        int open = key.indexOf('{');
        int close = key.indexOf('}', open + 1);
        String hashed = open >= 0 && close > open + 1 ? key.substring(open + 1, close) : key;
        int crc = 0;
        for (int i = 0; i < hashed.length(); i++) {
            crc ^= hashed.charAt(i) << 8;
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                crc = (crc << 1) ^ ((crc & 0x8000) == 0 ? 0 : CRC16_POLYNOMIAL);
            }
        }
        return crc & (SLOTS - 1);
    }
}
