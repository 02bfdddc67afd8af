package io.mainstay.kernel.group;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;

/// Carries frames between the nodes of a cluster: questions, and the answers to them. It may lose,
/// delay, repeat and reorder them; it never changes one.
///
/// What a frame says is the groups' own ([RaftFrame]); a link adds what it needs around it (length,
/// encryption, addresses).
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

    /// Hands over a question for `node`; never blocks. Driver thread only. The buffer is the link's from here on.
    ///
    /// @return false if it is known that the node cannot be reached now: the frame was dropped
    boolean sendRequest(int node, ByteBuffer frame);

    /// Hands over the answer to a question of `node`, as [#sendRequest] does. It is dropped if
    /// `node` cannot get it any more: `node` knows that by itself.
    void sendResponse(int node, ByteBuffer frame);

    /// Ids of the nodes that this one may have a link to, in their order. Any thread.
    default List<Integer> peers() {
        return List.of();
    }

    /// Returns how logs and messages refer to a node. Any thread.
    default String displayName(int node) {
        return "node " + node;
    }

    /// Where the driver is to run; null: on a thread of its own.
    default @Nullable IoPoller ioPoller() {
        return null;
    }

    /// For what is large.
    default BulkLink bulk() {
        return BulkLink.NONE;
    }

    /// Which versions of messages `node` reads; null while it cannot be reached. Driver thread only.
    @Nullable MessageVersions versionsOf(int node);

    /// Says who this node is, and who gets the frames that come in. Called once, before anything is sent.
    ///
    /// @param node its id
    /// @param cluster the id of its cluster
    void start(int node, String cluster, Receiver receiver);

    /// Any thread calls these; they return at once.
    interface Receiver {
        /// A frame came from `node`. The receiver keeps the buffer.
        void onFrame(int node, ByteBuffer frame);

        /// The connection ended on which `node` was asked: what was asked before is not answered any more.
        void onDisconnected(int node);

        /// Nobody listens at `node` any more, as far as can be seen from here.
        default void onConnectionRefused(int node) {}
    }
}
