package io.mainstay.kernel.group.transport;

import io.mainstay.kernel.journal.Journal;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/// Holds the outgoing frames of one shard until the journal is synced up to the position that
/// each requires, see [HoldRules]. Confined to the driver thread.
public final class RaftOutbox {

    private final PeerLink link;
    private final Journal journal;
    private final @Nullable IoPoller poller;
    private final PriorityQueue<HeldFrame> held =
            new PriorityQueue<>(
                    Comparator.comparingLong(HeldFrame::syncPosition)
                            .thenComparingLong(HeldFrame::sequence));
    private long sequence;
    private long totalBytes;

    public RaftOutbox(PeerLink link, int shard, Journal journal) {
        this.poller = link.ioPoller(shard);
        this.link = link;
        this.journal = journal;
    }

    /// Returns the message versions that `node` supports, or null while it is unreachable.
    public @Nullable MessageVersions versionsOf(int node) {
        return link.versionsOf(node);
    }

    /// See [PeerLink#canReach].
    public boolean canReach(int node, int group) {
        return link.canReach(node, group);
    }

    /// See [PeerLink#peers].
    public List<Integer> peers() {
        return link.peers();
    }

    /// Queues a request.
    ///
    /// @param onUnreachable called by [#sendSynced()] if the link to the node is down
    public void sendRequest(int node, ByteBuffer frame, long syncPosition, Runnable onUnreachable) {
        totalBytes += frame.remaining();
        held.add(new HeldFrame(syncPosition, sequence++, node, frame, onUnreachable));
    }

    /// See [PeerLink#displayName]. Any thread.
    public String displayName(int node) {
        return link.displayName(node);
    }

    /// Queues the response to a request from `node`.
    public void sendResponse(int node, ByteBuffer frame, long syncPosition) {
        totalBytes += frame.remaining();
        held.add(new HeldFrame(syncPosition, sequence++, node, frame, null));
    }

    /// Sends the frames whose sync position is reached; returns true if a node was unreachable.
    public boolean sendSynced() {
        boolean down = false;
        int before = held.size();
        long synced = journal.synced();
        for (HeldFrame first = held.peek();
                first != null && first.syncPosition <= synced;
                first = held.peek()) {
            held.remove();
            if (first.onUnreachable == null) {
                link.sendResponse(first.node, first.frame);
            } else if (!link.sendRequest(first.node, first.frame)) {
                down = true;
                first.onUnreachable.run();
            }
        }

        if (poller != null && held.size() != before) {
            // Send now, so that other nodes work in parallel with this node's sync.
            poller.flush();
        }
        return down;
    }

    /// Returns the bytes of all frames that were ever queued.
    public long totalBytes() {
        return totalBytes;
    }

    /// Whether a frame waits for a sync of the journal.
    public boolean hasHeldFrames() {
        return !held.isEmpty();
    }

    /// @param onUnreachable null for a response
    private record HeldFrame(
            long syncPosition,
            long sequence,
            int node,
            ByteBuffer frame,
            @Nullable Runnable onUnreachable) {}
}
