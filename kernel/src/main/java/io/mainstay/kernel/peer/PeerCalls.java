package io.mainstay.kernel.peer;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/// Questions from node to node, beside what the raft groups say to each other: about soft state that only one node has, or for it.
public interface PeerCalls {

    /// Asks `node`, which may be this one. Any thread; never blocks.
    ///
    /// @param request at most a megabyte; the caller leaves it alone afterwards
    /// @param timeout for the whole call
    /// @return the answer, or a [PeerCallException] at the latest when the time is over. Continuations run on the link's event loop: they must not block
    CompletionStage<ByteBuffer> call(int node, CallKind kind, ByteBuffer request, Duration timeout);

    /// Says who answers calls of that kind on this node. Once for each kind; until then they are refused.
    void serve(CallKind kind, Handler handler);

    /// Answers calls of one kind.
    interface Handler {
        /// `node` asks. Called on the link's event loop, in the order in which the node asked: it returns at once, and whatever takes time is done elsewhere.
        ///
        /// @param request the handler's to keep
        /// @return the answer, at most a megabyte. An exception, thrown here or later, refuses the call with its message
        CompletionStage<ByteBuffer> onCall(int node, ByteBuffer request);
    }

    /// Returns how logs and messages refer to a node.
    default String displayName(int node) {
        return "node " + node;
    }
}
