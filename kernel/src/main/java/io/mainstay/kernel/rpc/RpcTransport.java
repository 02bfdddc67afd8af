package io.mainstay.kernel.rpc;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Carries the requests of [PeerRpc] to other nodes, in the order in which they are sent.
public interface RpcTransport {

    /// The transport of a node without peers.
    RpcTransport STANDALONE =
            new RpcTransport() {
                @Override
                public int self() {
                    return 1;
                }

                @Override
                public Set<Integer> others() {
                    return Set.of();
                }

                @Override
                public CompletionStage<ByteBuffer> call(
                        int node, ByteBuffer request, Duration timeout) {
                    return CompletableFuture.failedFuture(
                            new IllegalArgumentException("unknown node " + node));
                }

                @Override
                public void serve(Handler handler) {}
            };

    /// Returns the raft id of this node.
    int self();

    /// Returns the other nodes of the cluster, whether or not they are reachable.
    Set<Integer> others();

    /// Sends a request. Never blocks.
    ///
    /// @param request at most [PeerRpc#MAX_BYTES]
    /// @return the response, or an exception no later than the timeout; completes on any thread
    CompletionStage<ByteBuffer> call(int node, ByteBuffer request, Duration timeout);

    /// Registers the handler for requests from other nodes. Called once.
    void serve(Handler handler);

    /// Handles requests. Called on any thread; must not block.
    @FunctionalInterface
    interface Handler {
        /// @param node the requesting node
        CompletionStage<ByteBuffer> onRequest(int node, ByteBuffer request);
    }

    /// Returns the name of a node for logs and messages.
    default String displayName(int node) {
        return "node " + node;
    }
}
