package io.mainstay.kernel.peer;

import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.transport.PeerLink.Receiver;
import io.mainstay.kernel.group.transport.RaftFrame;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Forwards raft frames to the raft groups, which distinguish requests from responses themselves.
/// Chooses the connection for each response. Thread-safe.
final class RaftLaneHandler implements LaneHandler {

    /// The size from which a response takes a bulk lane, and is encrypted by a link thread.
    static final int BULK_FRAME_BYTES = 64 << 10;

    volatile @Nullable Receiver receiver;

    private final Map<Integer, ReplyChannels> byNode = new ConcurrentHashMap<>();

    /// The inbound connections of one node.
    private static final class ReplyChannels {
        /// The connection of each group's last request.
        final Map<Integer, Channel> byGroup = new ConcurrentHashMap<>();

        final Map<Integer, Channel> bulkByIndex = new ConcurrentHashMap<>();
    }

    private ReplyChannels channelsOf(int node) {
        return byNode.computeIfAbsent(node, _ -> new ReplyChannels());
    }

    @Override
    public void onAccepted(PeerLane lane, int node, Channel channel) {
        ReplyChannels channels = channelsOf(node);
        if (lane.kind() == PeerLane.Kind.RAFT_BULK) {
            channels.bulkByIndex.put(lane.index(), channel);
        }
        channel.closeFuture()
                .addListener(
                        _ -> {
                            channels.bulkByIndex.remove(lane.index(), channel);
                            channels.byGroup.values().removeIf(channel::equals);
                        });
    }

    /// See [io.mainstay.kernel.group.transport.PeerLink#sendResponse].
    void sendResponse(int node, ByteBuffer frame) {
        ReplyChannels channels = channelsOf(node);
        int group = RaftFrame.groupOf(frame);
        Channel channel = channels.byGroup.get(group);
        int bulkLanes = channels.bulkByIndex.size();
        if (frame.remaining() >= BULK_FRAME_BYTES && bulkLanes > 0 && GroupKind.DATA.has(group)) {
            channel = channels.bulkByIndex.getOrDefault(group % bulkLanes, channel);
        }
        if (channel != null && channel.isWritable()) {
            channel.writeAndFlush(Unpooled.wrappedBuffer(frame), channel.voidPromise());
        }
    }

    @Override
    public void onRequest(int node, ByteBuffer request, Channel replyTo) {
        channelsOf(node).byGroup.put(RaftFrame.groupOf(request), replyTo);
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
