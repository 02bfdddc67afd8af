package io.mainstay.messaging.queue.remote;

import java.nio.ByteBuffer;

/// Carries frames of at most [FrameSplitter#MAX_FRAME_BYTES] to other nodes, exactly once and in
/// order, until the connection closes. Both ends are notified of that, and frames in transit are
/// lost. Any thread may send; no method blocks. A session's frames stay in order.
public interface SessionLink {

    /// Sends a frame to the node's [ServedSessionManager#onFrame].
    void sendRequest(int node, ByteBuffer frame);

    /// Sends a frame to the node's [RemoteSessionManager#onFrame].
    void sendResponse(int node, ByteBuffer frame);

    /// Tests the connection on which the node sends its requests. `onAlive` runs on any thread, unless
    /// the connection closes first.
    default void probe(int node, Runnable onAlive) {
        onAlive.run();
    }
}
