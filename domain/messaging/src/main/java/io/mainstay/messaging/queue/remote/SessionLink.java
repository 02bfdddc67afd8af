package io.mainstay.messaging.queue.remote;

import java.nio.ByteBuffer;

/// Carries frames of [FrameSplitter#MAX_FRAME_BYTES] at most to other nodes: each once, in order,
/// until the connection to the node ends. Both ends hear of that, and what was sent meanwhile is
/// lost. Any thread may send; nothing blocks. A session has its frames in order.
public interface SessionLink {

    /// To [ServedSessionManager#onFrame] of the node.
    void sendRequest(int node, ByteBuffer frame);

    /// To [RemoteSessionManager#onFrame] of the node.
    void sendResponse(int node, ByteBuffer frame);
}
