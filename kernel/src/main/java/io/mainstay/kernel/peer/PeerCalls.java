package io.mainstay.kernel.peer;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/// Request-response calls between nodes, outside the raft protocol. They read or update soft state
/// that only one node has.
public interface PeerCalls {

    /// Calls `node`, which may be this node. Callable on any thread; never blocks.
    ///
    /// @param request at most one megabyte; the caller must not touch it afterwards
    /// @param timeout applies to the whole call
    /// @return the response, or a [PeerCallException] no later than the timeout. Continuations run
    ///     on the link's event loop and must not block
    CompletionStage<ByteBuffer> call(int node, CallKind kind, ByteBuffer request, Duration timeout);

    /// Registers the handler for one kind of call, once per kind. Until then such calls are
    /// rejected.
    void serve(CallKind kind, Handler handler);

    /// Handles calls of one kind.
    interface Handler {
        /// Handles a request from `node`. Called on the link's event loop, in the order in which
        /// that node sent its requests. Must return at once and do slow work elsewhere.
        ///
        /// @param request owned by the handler from now on
        /// @return the response, at most one megabyte. An exception, thrown or returned, rejects
        ///     the call with its message
        CompletionStage<ByteBuffer> onCall(int node, ByteBuffer request);
    }

    /// Returns the name of a node for logs and messages.
    default String displayName(int node) {
        return "node " + node;
    }
}
