package io.mainstay.kernel.group;

import java.util.ArrayDeque;
import java.util.List;

/// Blocks of bodies that wait for the snapshot that they belong to. They hold the journal meanwhile. Thread-safe.
final class ReceivedPayloadBlocks {

    /// In their order in the journal.
    private final ArrayDeque<PayloadBlock> blocks = new ArrayDeque<>();

    /// Where the first of them lies, or [JournalPayloadStore#NO_POSITION].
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
        position = blocks.isEmpty() ? JournalPayloadStore.NO_POSITION : blocks.getFirst().position();
    }

    synchronized List<PayloadBlock> all() {
        return List.copyOf(blocks);
    }

    /// The journal position from which on they are needed, or [JournalPayloadStore#NO_POSITION].
    /// Takes no lock.
    long position() {
        return position;
    }

    boolean isEmpty() {
        return position == JournalPayloadStore.NO_POSITION;
    }
}
