package io.mainstay.messaging.service;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.messaging.api.ClientConnections;
import io.mainstay.messaging.api.ClientConnections.ChannelInfo;
import io.mainstay.messaging.api.ClientConnections.ClientConnection;
import io.mainstay.messaging.api.ClientConnections.ConnectionInfo;

import java.util.ArrayList;
import java.util.List;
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

    /// Fetches the connections of all other nodes that respond, ordered by node.
    CompletableFuture<List<ClientConnection>> fetchAll() {
        CompletableFuture<List<ClientConnection>> all =
                CompletableFuture.completedFuture(List.of());
        for (int node :
                rpc.transport().others().stream().filter(reachable::test).sorted().toList()) {
            CompletableFuture<List<ClientConnection>> nodeConnections = new CompletableFuture<>();
            fetchPage(node, "", new ArrayList<>(), nodeConnections);
            all = all.thenCombine(nodeConnections, RemoteClientConnections::concat);
        }
        return all;
    }

    private static List<ClientConnection> concat(
            List<ClientConnection> first, List<ClientConnection> second) {
        List<ClientConnection> both = new ArrayList<>(first);
        both.addAll(second);
        return both;
    }

    private void fetchPage(
            int node,
            String afterId,
            List<ClientConnection> collected,
            CompletableFuture<List<ClientConnection>> done) {
        rpc.call(
                node,
                ConnectionPage.RPC,
                afterId,
                response -> {
                    response.ifPresent(
                            page ->
                                    page.clients()
                                            .forEach(
                                                    snapshot ->
                                                            collected.add(
                                                                    new RemoteConnection(
                                                                            node, snapshot))));
                    if (response.isPresent() && response.get().more()) {
                        fetchPage(node, response.get().clients().getLast().id(), collected, done);
                    } else {
                        done.complete(collected);
                    }
                });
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
