package io.mainstay.head.redis;

import static io.mainstay.head.redis.ServerCommand.Allowed.ON_SENTINEL_PORT;

import io.mainstay.head.base.ClusterListeners.Listener;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.Reply;

import java.util.function.BiFunction;
import java.util.stream.Stream;

/// Answers one `SENTINEL` query from the [RedisTopology]. Every master name is this cluster.
final class SentinelCommands {
    private final RedisConnection connection;
    private final RedisTopology topology;
    private final RedisTopology.View view;
    private final Listener master;

    private SentinelCommands(RedisConnection connection, RedisTopology.View view, Listener master) {
        this.connection = connection;
        this.topology = connection.head().topology();
        this.view = view;
        this.master = master;
    }

    static void register(CommandRouter router) {
        add(router, "get-master-addr-by-name", 3, SentinelCommands::masterAddress);
        add(router, "master", 3, SentinelCommands::describeMaster);
        add(
                router,
                "masters",
                2,
                (query, _) ->
                        new Reply.Array(
                                query.topology.masterNames().stream()
                                        .map(query::describeMaster)
                                        .toList()));
        add(router, "replicas", 3, (query, _) -> query.replicas());
        add(router, "slaves", 3, (query, _) -> query.replicas());
        add(router, "sentinels", 3, (query, _) -> query.sentinels());
        add(
                router,
                "ckquorum",
                3,
                (_, _) -> new Reply.Status("OK a majority of the nodes is reachable"));
        add(
                router,
                "myid",
                2,
                (query, _) -> Reply.bulk(query.topology.nameOf(query.topology.self())));
    }

    private static void add(
            CommandRouter router,
            String name,
            int arity,
            BiFunction<SentinelCommands, String, Reply> query) {
        router.addDeferred(
                "sentinel|" + name,
                arity,
                RedisTopology.awaitingMaster(
                        (connection, args) -> {
                            RedisTopology.View view = RedisTopology.of(connection);
                            Listener master = view.master();
                            byte[] masterName = args[args.length - 1];
                            if (masterName.length > SentinelWatch.MAX_NAME_BYTES) {
                                return Replies.error("No such master with that name");
                            }
                            // An error makes the client ask its next Sentinel.
                            return master == null
                                    ? new Reply.Failure("NOQUORUM this node reaches no leader")
                                    : query.apply(
                                            new SentinelCommands(connection, view, master),
                                            Bytes.latin1(masterName));
                        }),
                ON_SENTINEL_PORT);
    }

    private Reply masterAddress(String name) {
        connection.sentinelWatch().onQuery(name, master.address());
        return Replies.array(master.address().getHostString(), "" + master.address().getPort());
    }

    private Reply describeMaster(String name) {
        return describe(
                name,
                master,
                "master",
                "role-reported",
                "master",
                "config-epoch",
                0,
                "num-slaves",
                view.replicas().size(),
                "num-other-sentinels",
                topology.otherSentinels(connection.isSentinelPort()).size(),
                "quorum",
                view.nodes().size() / 2 + 1);
    }

    private Reply replicas() {
        return new Reply.Array(view.replicas().stream().map(this::describeReplica).toList());
    }

    private Reply describeReplica(Listener node) {
        return describe(
                node.address().getHostString() + ":" + node.address().getPort(),
                node,
                "slave",
                "role-reported",
                "slave",
                "master-link-status",
                node.isReachable() ? "ok" : "err",
                "master-link-down-time",
                0,
                "master-host",
                master.address().getHostString(),
                "master-port",
                master.address().getPort(),
                "slave-priority",
                100,
                "slave-repl-offset",
                0);
    }

    private Reply sentinels() {
        return new Reply.Array(
                topology.otherSentinels(connection.isSentinelPort()).stream()
                        .map(node -> describe(topology.nameOf(node.node()), node, "sentinel"))
                        .toList());
    }

    private Reply describe(String name, Listener node, String role, Object... more) {
        Stream<Object> common =
                Stream.of(
                        "name",
                        name,
                        "ip",
                        node.address().getHostString(),
                        "port",
                        node.address().getPort(),
                        "runid",
                        topology.nameOf(node.node()),
                        "flags",
                        node.isReachable() ? role : "s_down," + role + ",disconnected");
        return Replies.map(Stream.concat(common, Stream.of(more)).map(Object::toString).toArray());
    }
}
