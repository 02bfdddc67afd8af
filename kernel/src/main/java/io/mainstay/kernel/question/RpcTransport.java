package io.mainstay.kernel.question;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Carries [PeerRpc] to other nodes, in the order in which they are asked.
public interface RpcTransport {

    /// The link of a node without others.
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

    /// Raft id of this node.
    int self();

    /// The other nodes of the cluster, whether they can be reached or not.
    Set<Integer> others();

    /// Never blocks.
    ///
    /// @param request at most [PeerRpc#MAX_BYTES]
    /// @return the answer, or an exception at the latest when the time is over, on any thread
    CompletionStage<ByteBuffer> call(int node, ByteBuffer request, Duration timeout);

    /// Says who answers what other nodes ask. Once.
    void serve(Handler handler);

    /// Called on any thread; does not block.
    @FunctionalInterface
    interface Handler {
        /// @param node who asks
        CompletionStage<ByteBuffer> onRequest(int node, ByteBuffer request);
    }

    /// Returns how logs and messages refer to a node.
    default String displayName(int node) {
        return "node " + node;
    }
}
