package io.mainstay.messaging.queue.state;

import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.messaging.queue.command.MessageSequence;

import org.jspecify.annotations.Nullable;

import java.util.Set;
import java.util.TreeMap;

/// The replicated state of one queue. Written by [QueueMachine]; the dispatcher reads it on the
/// same thread.
public final class QueueState {
    private static final long DEEP_BACKLOG_BYTES = 16 << 20;
    private static final int STORAGE_CLASSES = 13;

    final long id;
    private final BlockStore store;
    private final QueueMemory memory;
    private final ChunkedBodyIndex chunkedBodies;
    long rejectLength;
    long rejectBytes;

    /// By priority. Negative keys belong to [#overflowed].
    final TreeMap<Integer, PriorityLevel> levels = new TreeMap<>();

    private final Set<Integer> priorities = levels.tailMap(0).keySet();
    final OverflowedMessages overflowed;
    private final StoredAnnotations annotations;
    long messages;
    long bytes;

    /// Counted since the process started or restored a snapshot. Not replicated state.
    long duplicates;

    QueueState(
            long id,
            long rejectLength,
            long rejectBytes,
            BlockStore store,
            QueueMemory memory,
            ChunkedBodyIndex chunkedBodies) {
        this.store = store;
        this.memory = memory;
        this.chunkedBodies = chunkedBodies;
        this.id = id;
        this.annotations = new StoredAnnotations(memory);
        this.overflowed = new OverflowedMessages(this, chunkedBodies);
        this.rejectLength = rejectLength;
        this.rejectBytes = rejectBytes;
    }

    public long id() {
        return id;
    }

    public StoredAnnotations annotations() {
        return annotations;
    }

    public OverflowedMessages overflowed() {
        return overflowed;
    }

    /// Keeps deep backlogs in separate sealed segments, because each drains at its own pace.
    long storageClass() {
        return bytes < DEEP_BACKLOG_BYTES ? 0 : 1 + Math.floorMod(id, STORAGE_CLASSES);
    }

    /// Returns the number of unsettled messages.
    public long messages() {
        return messages;
    }

    /// Returns the body bytes of the unsettled messages.
    public long bytes() {
        return bytes;
    }

    /// Returns the number of duplicate publishes dropped; see
    /// [io.mainstay.messaging.queue.command.QueueCommand.Once]. Only the difference between two
    /// readings is meaningful.
    public long duplicates() {
        return duplicates;
    }

    /// See [io.mainstay.messaging.queue.command.QueueCommand.Open].
    public long rejectLength() {
        return rejectLength;
    }

    /// See [#rejectLength()].
    public long rejectBytes() {
        return rejectBytes;
    }

    /// Returns the priority level, or `null` if it has never had a message.
    public @Nullable PriorityLevel level(int number) {
        return levels.get(number);
    }

    /// Returns the priorities in use, in ascending order.
    public Iterable<Integer> priorities() {
        return priorities;
    }

    public PriorityLevel levelOf(long sequence) {
        return getOrCreateLevel(keyOf(sequence));
    }

    private static int keyOf(long sequence) {
        return MessageSequence.isRejected(sequence)
                ? OverflowedMessages.REJECTED_KEY
                : MessageSequence.priority(sequence);
    }

    /// Returns `sequence`, or the oldest unsettled message of its priority if that is later.
    public long skipSettled(long sequence) {
        int priority = MessageSequence.priority(sequence);
        PriorityLevel level = levels.get(priority);
        long number = MessageSequence.number(sequence);
        return level == null
                ? sequence
                : MessageSequence.of(priority, Math.max(number, level.floor()));
    }

    PriorityLevel getOrCreateLevel(int key) {
        return levels.computeIfAbsent(key, this::newLevel);
    }

    private PriorityLevel newLevel(int key) {
        PriorityLevel level = new PriorityLevel(store, memory, chunkedBodies);
        if (key == OverflowedMessages.REJECTED_KEY) {
            level.floor = MessageSequence.FIRST_REJECTED;
            level.tail = level.floor;
        }
        return level;
    }

    /// Returns whether the message exists and is not settled.
    public boolean contains(long sequence) {
        PriorityLevel level = level(keyOf(sequence));
        long number = MessageSequence.number(sequence);
        return level != null && number < level.tail && level.nextLive(number) == number;
    }

    boolean wouldReject(long count, long bodyBytes) {
        return rejectLength >= 0 && messages + count > rejectLength
                || rejectBytes >= 0 && bytes + bodyBytes > rejectBytes;
    }

    void add(int level, QueueEntry entry) {
        getOrCreateLevel(level).add(entry);
        messages++;
        bytes += entry.bodyBytes();
    }

    void countReturn(long sequence) {
        PriorityLevel level = levelOf(sequence);
        if (contains(sequence)) {
            level.returnCounts.merge(MessageSequence.number(sequence), 1, Integer::sum);
        }
    }

    /// Returns the heap of a queue that a snapshot replaces.
    void releaseHeap() {
        levels.values().forEach(PriorityLevel::releaseHeap);
        annotations.clear();
    }

    /// Frees the heap and the blocks of a deleted queue.
    void drop() {
        levels.values().forEach(PriorityLevel::drop);
        annotations.clear();
    }

    void settle(long first, long last) {
        annotations.remove(first, last);
        PriorityLevel level = levelOf(first);
        if (MessageSequence.isRejected(first)) {
            level.settle(first, last);
            return;
        }
        updateTotals(
                level,
                () -> level.settle(MessageSequence.number(first), MessageSequence.number(last)));
    }

    void reserve(long upTo) {
        PriorityLevel level = levelOf(upTo);
        level.reserved = Math.max(level.reserved, MessageSequence.number(upTo));
    }

    void truncate(long upTo) {
        PriorityLevel level = levelOf(upTo);
        updateTotals(level, () -> level.truncate(MessageSequence.number(upTo)));
    }

    private void updateTotals(PriorityLevel level, Runnable change) {
        long messagesBefore = level.live;
        long bytesBefore = level.bytes;
        change.run();
        messages -= messagesBefore - level.live;
        bytes -= bytesBefore - level.bytes;
    }

    /// Whether an unsettled message has this address. May load index blocks.
    boolean hasMessageAt(long address) {
        boolean[] found = {false};
        levels.values()
                .forEach(
                        level ->
                                level.forEachPayload(
                                        address, address + 1, (_, _) -> found[0] = true));
        return found[0];
    }

    /// Includes the chunks of large messages.
    long lowestAddress() {
        return chunkedBodies.lowestAddressFrom(
                levels.values().stream()
                        .mapToLong(PriorityLevel::lowestAddress)
                        .min()
                        .orElse(Long.MAX_VALUE));
    }
}
