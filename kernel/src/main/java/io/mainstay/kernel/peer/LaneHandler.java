package io.mainstay.kernel.peer;

import io.netty.channel.Channel;

import java.nio.ByteBuffer;

/// Handles the frames of one [PeerLane] (a class of traffic between nodes, with its own connection)
/// on this node. Called on the event loop of the connection.
interface LaneHandler {
    /// Called when an inbound connection has completed its handshake.
    default void onAccepted(PeerLane lane, int node, Channel channel) {}

    /// Handles a request from `node`.
    ///
    /// @param replyTo the connection for the response
    void onRequest(int node, ByteBuffer request, Channel replyTo);

    /// Handles a response from `node`.
    void onResponse(int node, ByteBuffer response);

    /// Called when the outbound connection to `node` has closed. Pending requests get no response.
    void onDisconnected(int node);

    /// Called when `node` refuses the TCP connection, which suggests that its process has stopped.
    default void onConnectionRefused(int node) {}
}
