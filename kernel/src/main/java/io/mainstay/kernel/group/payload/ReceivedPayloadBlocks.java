package io.mainstay.kernel.group.payload;

import java.util.ArrayDeque;
import java.util.List;

/// Blocks of payloads that were fetched from another replica, and wait for the snapshot that refers
/// to them to be installed. They retain their journal records meanwhile. Thread-safe.
final class ReceivedPayloadBlocks {

    /// In journal order.
    private final ArrayDeque<PayloadBlock> blocks = new ArrayDeque<>();

    /// The journal position of the first block, or [JournalPayloadStore#NO_POSITION].
    private volatile long position = JournalPayloadStore.NO_POSITION;

    synchronized void add(List<PayloadBlock> added) {
        blocks.addAll(added);
        updatePosition();
    }

    synchronized void release(List<PayloadBlock> released) {
        blocks.removeAll(released);
        updatePosition();
    }

    private void updatePosition() {
        position =
                blocks.isEmpty() ? JournalPayloadStore.NO_POSITION : blocks.getFirst().position();
    }

    synchronized List<PayloadBlock> all() {
        return List.copyOf(blocks);
    }

    /// Returns the oldest journal position that the blocks need, or
    /// [JournalPayloadStore#NO_POSITION]. Lock-free.
    long position() {
        return position;
    }

    boolean isEmpty() {
        return position == JournalPayloadStore.NO_POSITION;
    }
}
