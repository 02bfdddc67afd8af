package io.mainstay.head.redis;

import io.mainstay.head.base.ClusterListeners;
import io.mainstay.head.base.ClusterListeners.Listener;
import io.mainstay.head.base.HeadPort;
import io.mainstay.keyspace.api.KeyspaceService;
import io.mainstay.keyspace.api.Reply;
import io.netty.util.NetUtil;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Presents the cluster as one master and its replicas. Every node
/// accepts writes, so a client with an outdated master is still served correctly. Thread-safe.
final class RedisTopology {
    /// @param master null while this node reaches no leader
    record View(List<Listener> nodes, @Nullable Listener master) {
        List<Listener> replicas() {
            return nodes.stream().filter(node -> !node.equals(master)).toList();
        }
    }

    /// Outlasts a transfer of the leadership, and stays below the timeouts of clients.
    private static final int MASTER_WAIT_MS = 1_000;

    private static final int MASTER_POLL_MS = 25;

    private final ClusterListeners cluster;
    private final KeyspaceService keyspace;
    private final String masterRole;
    private final String clusterId;
    private final List<String> masterNames;

    /// The port of this node, with an empty host unless one is advertised.
    private volatile InetSocketAddress own = InetSocketAddress.createUnresolved("", 0);

    RedisTopology(
            ClusterListeners cluster,
            KeyspaceService keyspace,
            String masterRole,
            String clusterId,
            List<String> masterNames) {
        this.cluster = cluster;
        this.keyspace = keyspace;
        this.masterRole = masterRole;
        this.clusterId = clusterId;
        this.masterNames = masterNames;
    }

    void setOwnAddress(String advertisedHost, int port) {
        own = InetSocketAddress.createUnresolved(advertisedHost, port);
    }

    int self() {
        return cluster.self();
    }

    List<String> masterNames() {
        return masterNames;
    }

    /// Returns the 40 hexadecimal digits that identify a node to clients.
    String nameOf(int node) {
        return "%032x%08x".formatted(clusterId.hashCode(), node);
    }

    /// @param local the address that the client has connected to
    View view(InetSocketAddress local) {
        List<Listener> nodes = new ArrayList<>(cluster.listeners(RedisHeadFactory.PORT.id()));
        if (nodes.stream().noneMatch(node -> node.node() == self())) {
            InetSocketAddress address =
                    own.getHostString().isEmpty()
                            ? InetSocketAddress.createUnresolved(
                                    NetUtil.toAddressString(local.getAddress()), own.getPort())
                            : own;
            nodes.add(new Listener(self(), address, true, false));
        }
        return new View(nodes, masterAmong(nodes));
    }

    /// Returns the master according to the membership records, or null.
    @Nullable Listener master() {
        return masterAmong(cluster.listeners(RedisHeadFactory.PORT.id()));
    }

    private @Nullable Listener masterAmong(List<Listener> nodes) {
        int master = keyspace.master();
        // The leader takes over from a master that has failed.
        int leading =
                nodes.stream()
                                .anyMatch(
                                        node ->
                                                node.node() == master
                                                        && master != self()
                                                        && !node.isReachable())
                        ? keyspace.leader()
                        : master;
        if (leading < 0) {
            // An election takes a moment; a lone node has no other address to offer.
            return nodes.size() == 1 ? nodes.getFirst() : null;
        }
        return nodes.stream()
                .filter(node -> node.node() == leading)
                .findFirst()
                .or(() -> nodes.stream().filter(Listener::isReachable).findFirst())
                .orElse(null);
    }

    /// Returns the other nodes' ports of the same kind.
    List<Listener> otherSentinels(boolean isSentinelPort) {
        HeadPort port = isSentinelPort ? RedisHeadFactory.SENTINEL_PORT : RedisHeadFactory.PORT;
        return cluster.listeners(port.id()).stream().filter(node -> node.node() != self()).toList();
    }

    /// Whether this node calls itself a master. A node that has always been standalone does.
    boolean isMaster() {
        List<Listener> nodes = cluster.listeners(RedisHeadFactory.PORT.id());
        return masterRole.equals("every-node")
                || nodes.isEmpty()
                || (masterAmong(nodes) instanceof Listener master && master.node() == self());
    }

    static View of(RedisConnection connection) {
        return connection.head().topology().view(connection.channel().localAddress());
    }

    /// Delays a query briefly while there is no master, because an error fails a client's start.
    static ServerCommand.Deferred awaitingMaster(ServerCommand.Immediate query) {
        return (connection, args) ->
                pollMaster(connection, MASTER_WAIT_MS, () -> query.run(connection, args));
    }

    private static void pollMaster(
            RedisConnection connection, int remainingMs, Supplier<Reply> query) {
        if (!connection.channel().isActive()) {
            connection.finish(null);
            return;
        }
        Reply reply = query.get();
        if (reply instanceof Reply.Failure && remainingMs > 0) {
            connection
                    .loop()
                    .schedule(
                            () -> pollMaster(connection, remainingMs - MASTER_POLL_MS, query),
                            MASTER_POLL_MS,
                            TimeUnit.MILLISECONDS);
        } else {
            connection.finish(reply);
        }
    }
}
