package io.mainstay.messaging.queue.remote;

import java.nio.ByteBuffer;

/// Carries frames of [Parcels#MOST_BYTES] at most to other nodes: each once, in order, until the connection to the node ends. Both ends hear of that, and what was sent
/// meanwhile is lost. Any thread may send; nothing blocks. A session has its frames in order.
public interface SessionLink {

    /// To [ServedSessions#received] of the node.
    void sendRequest(int node, ByteBuffer frame);

    /// To [FarSessions#received] of the node.
    void sendResponse(int node, ByteBuffer frame);
}
