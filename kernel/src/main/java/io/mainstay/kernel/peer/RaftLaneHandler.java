package io.mainstay.kernel.peer;

import io.mainstay.kernel.group.transport.PeerLink.Receiver;
import io.netty.channel.Channel;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/// Forwards raft frames to the raft groups, which distinguish requests from responses themselves.
final class RaftLaneHandler implements LaneHandler {

    volatile @Nullable Receiver receiver;

    @Override
    public void onRequest(int node, ByteBuffer request, Channel replyTo) {
        onResponse(node, request);
    }

    @Override
    public void onResponse(int node, ByteBuffer response) {
        Receiver current = receiver;
        if (current != null) {
            current.onFrame(node, response);
        }
    }

    @Override
    public void onDisconnected(int node) {
        Receiver current = receiver;
        if (current != null) {
            current.onDisconnected(node);
        }
    }

    @Override
    public void onConnectionRefused(int node) {
        Receiver current = receiver;
        if (current != null) {
            current.onConnectionRefused(node);
        }
    }
}
