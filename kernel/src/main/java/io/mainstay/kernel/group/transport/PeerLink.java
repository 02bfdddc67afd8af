package io.mainstay.kernel.group.transport;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;

/// Transports raft request and response frames between the nodes of a cluster. It may lose, delay,
/// duplicate and reorder frames, but never alters one.
///
/// Frames are opaque to the link ([RaftFrame] defines them). The link adds length prefixes,
/// encryption and addressing.
public interface PeerLink {

    /// The link of a node that has no peers.
    PeerLink NONE =
            new PeerLink() {
                @Override
                public boolean sendRequest(int node, ByteBuffer frame) {
                    return false;
                }

                @Override
                public void sendResponse(int node, ByteBuffer frame) {}

                @Override
                public @Nullable MessageVersions versionsOf(int node) {
                    return null;
                }

                @Override
                public void start(int node, String cluster, Receiver receiver) {}
            };

    /// Sends a request to `node`; never blocks. The link takes ownership of the buffer. Any
    /// thread.
    ///
    /// @return false if the node is known to be unreachable and the frame was dropped
    boolean sendRequest(int node, ByteBuffer frame);

    /// Sends the response to a request from `node`, like [#sendRequest]. The frame is dropped if
    /// the connection is gone, which `node` detects by itself.
    void sendResponse(int node, ByteBuffer frame);

    /// Returns the ids of the nodes that this one may connect to, in order. Any thread.
    default List<Integer> peers() {
        return List.of();
    }

    /// Returns how logs and messages refer to a node. Any thread.
    default String displayName(int node) {
        return "node " + node;
    }

    /// Returns the shards that this link has separate connections for.
    default ShardLayout shards() {
        return ShardLayout.SINGLE;
    }

    /// Returns the network thread that should host a shard's driver, or null if the driver needs
    /// its own thread.
    default @Nullable IoPoller ioPoller(int shard) {
        return null;
    }

    /// Whether there is a connection for a group's requests to `node`. Any thread.
    default boolean canReach(int node, int group) {
        return versionsOf(node) != null;
    }

    /// Returns the link for bulk transfers.
    default BulkLink bulk() {
        return BulkLink.NONE;
    }

    /// Returns the message versions that `node` supports, or null while it is unreachable. Any
    /// thread.
    @Nullable MessageVersions versionsOf(int node);

    /// Sets this node's identity and the receiver of incoming frames. Called once, before anything
    /// is sent.
    ///
    /// @param node this node's raft id
    /// @param cluster the cluster id
    void start(int node, String cluster, Receiver receiver);

    /// Receives the link's events, on any thread. Its methods must not block.
    interface Receiver {
        /// Called with a frame from `node`. The receiver takes ownership of the buffer.
        void onFrame(int node, ByteBuffer frame);

        /// Called when the connection for requests to `node` has closed. In-flight requests will
        /// get no response.
        void onDisconnected(int node);

        /// Called when a connection to `node` was refused, so that its process appears to be down.
        default void onConnectionRefused(int node) {}
    }
}
