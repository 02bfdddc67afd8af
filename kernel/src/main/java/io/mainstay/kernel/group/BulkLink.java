package io.mainstay.kernel.group;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Lets a node ask others for what is large, piece by piece: no frame of a raft group waits behind it.
public interface BulkLink {

    /// The most bytes of an answer.
    int MAX_RESPONSE_BYTES = (1 << 20) + 4_096;

    /// The link of a node that has no peers.
    BulkLink NONE =
            new BulkLink() {
                @Override
                public CompletionStage<ByteBuffer> request(int node, ByteBuffer request) {
                    return CompletableFuture.failedFuture(
                            new IOException("there is no link to node " + node));
                }

                @Override
                public void setHandler(Handler handler) {}
            };

    /// Asks `node`. Any thread; never blocks. The answer, or a failure within some seconds, comes on any thread.
    CompletionStage<ByteBuffer> request(int node, ByteBuffer request);

    /// Says who answers on this node. Once, before anybody asks.
    void setHandler(Handler handler);

    /// Answers other nodes.
    interface Handler {
        /// `node` asks. Returns at once; whatever takes time is done elsewhere.
        CompletionStage<ByteBuffer> onRequest(int node, ByteBuffer request);
    }
}
