package io.mainstay.kernel.group;

import io.mainstay.kernel.journal.Journal;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/// Everything that leaves this node, of all groups: each message waits here for the journal position that it needs. Driver thread only.
final class RaftOutbox {

    private final PeerLink link;
    private final Journal journal;
    private final PriorityQueue<HeldFrame> held =
            new PriorityQueue<>(
                    Comparator.comparingLong(HeldFrame::syncPosition).thenComparingLong(HeldFrame::sequence));
    private long sequence;

    RaftOutbox(PeerLink link, Journal journal) {
        this.link = link;
        this.journal = journal;
    }

    /// The position that a message needs which tells of all that was written so far.
    long journalEnd() {
        return journal.end();
    }

    /// Which versions of messages `node` reads; null while it cannot be reached.
    @Nullable MessageVersions versionsOf(int node) {
        return link.versionsOf(node);
    }

    /// See [PeerLink#peers].
    List<Integer> peers() {
        return link.peers();
    }

    /// Takes a question.
    ///
    /// @param onUnreachable called by [#sendSynced()] if the link to the node is down
    void sendRequest(int node, ByteBuffer frame, long syncPosition, Runnable onUnreachable) {
        held.add(new HeldFrame(syncPosition, sequence++, node, frame, onUnreachable));
    }

    /// See [PeerLink#displayName]. Any thread.
    String displayName(int node) {
        return link.displayName(node);
    }

    /// Takes the answer to a question of `node`.
    void sendResponse(int node, ByteBuffer frame, long syncPosition) {
        held.add(new HeldFrame(syncPosition, sequence++, node, frame, null));
    }

    /// Sends what needs nothing that is not synced; returns true if a node was not reachable.
    boolean sendSynced() {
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
        IoPoller poller = link.ioPoller();
        if (poller != null && held.size() != before) {
            // Other nodes work on it while this one syncs.
            poller.flush();
        }
        return down;
    }

    /// True if something waits for a sync of the journal.
    boolean hasHeldFrames() {
        return !held.isEmpty();
    }

    /// @param onUnreachable null for an answer
    private record HeldFrame(
            long syncPosition, long sequence, int node, ByteBuffer frame, @Nullable Runnable onUnreachable) {}
}
