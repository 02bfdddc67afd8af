package io.mainstay.head.redis;

import io.mainstay.head.base.ClusterListeners.Listener;
import io.mainstay.keyspace.api.HashSlots;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.SlotSet;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Answers one `CLUSTER` query from the [SlotMasters].
final class ClusterCommands {
    private static final int SLOTS = HashSlots.COUNT;

    private final RedisTopology topology;
    private final SlotMasters view;

    private ClusterCommands(RedisTopology topology, SlotMasters view) {
        this.topology = topology;
        this.view = view;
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
        router.add("cluster|info", 2, (connection, _) -> info(SlotMasters.of(connection)));
        router.add(
                "cluster|myid",
                2,
                (connection, _) ->
                        Reply.bulk(
                                connection
                                        .head()
                                        .topology()
                                        .nameOf(connection.head().topology().self())));
        router.add("cluster|keyslot", 3, (_, args) -> Reply.of(HashSlots.of(args[2])));
        // A slot moves at one instant, so there is no ASK redirection.
        router.add("asking", 1, (_, _) -> Reply.OK);
        for (String name : List.of("readonly", "readwrite")) {
            router.add(
                    name,
                    1,
                    (connection, _) -> {
                        connection.redirector().servesAllSlots = name.equals("readonly");
                        return Reply.OK;
                    });
        }
    }

    private static void add(
            CommandRouter router, String name, Function<ClusterCommands, Reply> query) {
        router.addDeferred(
                "cluster|" + name,
                2,
                RedisTopology.awaitingMaster(
                        (connection, _) -> {
                            SlotMasters view = SlotMasters.of(connection);
                            return view.slotsByMaster().isEmpty()
                                    ? new Reply.Failure("CLUSTERDOWN this node reaches no leader")
                                    : query.apply(
                                            new ClusterCommands(
                                                    connection.head().topology(), view));
                        }));
    }

    private Reply slots() {
        Map<Integer, Reply> byFirstSlot = new TreeMap<>();
        view.slotsByMaster()
                .forEach(
                        (master, slots) ->
                                slots.ranges()
                                        .forEach(
                                                range ->
                                                        byFirstSlot.put(
                                                                range.first(),
                                                                slotRange(master, range))));
        return new Reply.Array(List.copyOf(byFirstSlot.values()));
    }

    private Reply slotRange(Listener master, SlotSet.Range range) {
        Stream<Reply> nodes =
                view.shardOf(master)
                        .filter(node -> node.isReachable() || node.equals(master))
                        .map(
                                node ->
                                        Replies.array(
                                                node.address().getHostString(),
                                                node.address().getPort(),
                                                topology.nameOf(node.node()),
                                                Replies.map()));
        return Replies.array(
                Stream.concat(Stream.of(range.first(), range.last()), nodes).toArray());
    }

    private Reply shards() {
        return new Reply.Array(
                view.slotsByMaster().entrySet().stream()
                        .map(each -> shard(each.getKey(), each.getValue()))
                        .toList());
    }

    private Reply shard(Listener master, SlotSet slots) {
        return Replies.map(
                "slots",
                Replies.array(
                        slots.ranges().stream()
                                .flatMap(range -> Stream.of(range.first(), range.last()))
                                .toArray()),
                "nodes",
                new Reply.Array(view.shardOf(master).map(this::shardNode).toList()));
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
                view.slotsByMaster().containsKey(node) ? "master" : "replica",
                "replication-offset",
                0,
                "health",
                node.isReachable() ? "online" : "fail");
    }

    private String nodeLine(Listener node) {
        Listener master = Objects.requireNonNull(view.masterOf(node.node()));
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
                        isMaster ? " " + view.slotsByMaster().get(node) : "");
    }

    private static Reply info(SlotMasters view) {
        int served = view.slotsByMaster().isEmpty() ? 0 : SLOTS;
        return Replies.text(
                InfoCommands.lines(
                        Stream.of(
                                "cluster_state:" + (served == 0 ? "fail" : "ok"),
                                "cluster_slots_assigned:" + SLOTS,
                                "cluster_slots_ok:" + served,
                                "cluster_slots_pfail:0",
                                "cluster_slots_fail:" + (SLOTS - served),
                                "cluster_known_nodes:" + view.nodes().size(),
                                "cluster_size:" + Math.max(1, view.slotsByMaster().size()),
                                "cluster_current_epoch:1",
                                "cluster_my_epoch:1")));
    }
}
