package io.mainstay.kernel.peer;

import io.netty.channel.Channel;

import java.nio.ByteBuffer;

/// What this node does with the frames of one [PeerLane]. Event loop only.
interface LaneHandler {

    /// `node` asks.
    ///
    /// @param replyTo the connection on which it is answered
    void onRequest(int node, ByteBuffer request, Channel replyTo);

    /// An answer of `node` came.
    void onResponse(int node, ByteBuffer response);

    /// The connection ended on which `node` was asked: nothing that was asked before is answered.
    void onDisconnected(int node);

    /// Nobody listens where `node` was reached: its process has ended, as far as can be seen from here.
    default void onConnectionRefused(int node) {}
}
