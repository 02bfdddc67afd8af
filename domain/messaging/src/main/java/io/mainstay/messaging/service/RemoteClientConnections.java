package io.mainstay.messaging.service;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.rpc.PagedGather;
import io.mainstay.kernel.rpc.PagedGather.NodePages;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.messaging.api.ClientConnections;
import io.mainstay.messaging.api.ClientConnections.ChannelInfo;
import io.mainstay.messaging.api.ClientConnections.ClientConnection;
import io.mainstay.messaging.api.ClientConnections.ConnectionInfo;
import io.mainstay.messaging.api.ClientConnections.Listing;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;

/// Fetches the client connections of other nodes on demand, and forwards requests to close them.
/// Thread-safe.
final class RemoteClientConnections {

    /// @param channel the channel to close, or 0 for the whole connection
    @Encoded
    record Close(String id, int channel, String reason) {}

    private static final RpcMethod<Close, Boolean> CLOSE_RPC =
            new RpcMethod<>(
                    RpcMethod.Numbers.MESSAGING_CLOSE,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.of(Close.class),
                    RpcMethod.ACK);

    private final PeerRpc rpc;
    private final IntPredicate reachable;
    private final IntFunction<String> nodeNames;

    /// @param local this node's connections, which other nodes may request
    /// @param reachable tests whether a node is reachable
    /// @param nodeNames maps a node id to its name
    RemoteClientConnections(
            PeerRpc rpc,
            ClientConnections local,
            IntPredicate reachable,
            IntFunction<String> nodeNames) {
        this.rpc = rpc;
        this.reachable = reachable;
        this.nodeNames = nodeNames;
        rpc.serve(
                ConnectionPage.RPC,
                (node, afterId, done) ->
                        done.accept(ConnectionPage.after(afterId, local.connections())));
        rpc.serve(
                CLOSE_RPC,
                (node, close, done) -> {
                    close(local, close);
                    done.accept(true);
                });
    }

    private static void close(ClientConnections local, Close close) {
        ClientConnection connection = local.connection(close.id);
        if (connection != null && close.channel == 0) {
            connection.close(close.reason);
        } else if (connection != null) {
            connection.closeChannel(close.channel, close.reason);
        }
    }

    /// Fetches the connections of all other nodes, ordered by node. Does not wait for an unreachable one.
    CompletableFuture<Listing> fetchAll() {
        Set<Integer> others = Set.copyOf(rpc.transport().others());
        return new PagedGather<>(
                        rpc,
                        ConnectionPage.RPC,
                        "",
                        pages ->
                                pages.getLast().more()
                                        ? pages.getLast().clients().getLast().id()
                                        : null)
                .from(others.stream().filter(reachable::test).toList())
                .thenApply(nodes -> listingOf(others, nodes));
    }

    private Listing listingOf(Set<Integer> expected, List<NodePages<ConnectionPage>> nodes) {
        List<ClientConnection> all = new ArrayList<>();
        Set<Integer> missing = new TreeSet<>(expected);
        for (NodePages<ConnectionPage> node : nodes) {
            if (node.isComplete()) {
                missing.remove(node.node());
            }
            for (ConnectionPage page : node.pages()) {
                page.clients().forEach(each -> all.add(new RemoteConnection(node.node(), each)));
            }
        }
        return new Listing(
                all,
                missing.stream().map(nodeNames::apply).toList(),
                missing.stream().noneMatch(reachable::test));
    }

    /// A snapshot of a connection to another node.
    private final class RemoteConnection implements ClientConnection {
        private final int nodeId;
        private final ConnectionPage.ConnectionSnapshot snapshot;

        RemoteConnection(int nodeId, ConnectionPage.ConnectionSnapshot snapshot) {
            this.nodeId = nodeId;
            this.snapshot = snapshot;
        }

        @Override
        public String id() {
            return snapshot.id();
        }

        @Override
        public String node() {
            return nodeNames.apply(nodeId);
        }

        @Override
        public ConnectionInfo info() {
            return snapshot.info();
        }

        @Override
        public List<ChannelInfo> channels() {
            return snapshot.channels();
        }

        @Override
        public void close(String reason) {
            closeChannel(0, reason);
        }

        @Override
        public void closeChannel(int number, String reason) {
            rpc.call(nodeId, CLOSE_RPC, new Close(snapshot.id(), number, reason), ack -> {});
        }
    }
}
