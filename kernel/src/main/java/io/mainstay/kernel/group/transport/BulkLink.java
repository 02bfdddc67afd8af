package io.mainstay.kernel.group.transport;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// A request/response link for bulk transfers between nodes, one chunk per request. Raft frames
/// never queue behind it.
public interface BulkLink {

    /// Max bytes of a response.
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

    /// Sends a request to `node`. Any thread; never blocks. The result completes on an arbitrary
    /// thread, with the response or, within a few seconds, with a failure.
    CompletionStage<ByteBuffer> request(int node, ByteBuffer request);

    /// Sets the handler for incoming requests. Called once, before the first request.
    void setHandler(Handler handler);

    /// Handles requests from other nodes.
    interface Handler {
        /// Handles a request from `node`. Must not block: slow work belongs on another thread.
        CompletionStage<ByteBuffer> onRequest(int node, ByteBuffer request);
    }
}
