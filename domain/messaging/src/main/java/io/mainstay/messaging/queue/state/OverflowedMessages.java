package io.mainstay.messaging.queue.state;

import io.mainstay.messaging.queue.command.MessageSequence;

import java.util.Map;
import java.util.TreeMap;

/// The messages that found a queue full, and that it keeps outside its limits:
///
/// - A *parked* message enters the queue as soon as there is space, before any later publish.
/// - A *rejected* message stays until the leader has dead-lettered it.
///
/// They are in priority levels of the queue with negative keys. So they spill to disk, retain their
/// payloads and reach snapshots like the queue's other messages. Apply thread only.
public final class OverflowedMessages {
    /// The parked messages of priority `p` have the key `~p`, which is above this one.
    static final int REJECTED_KEY = ~256;

    private final QueueState queue;
    private final ChunkedBodyIndex chunkedBodies;
    boolean keepsRejected;
    private long parkedCount;

    OverflowedMessages(QueueState queue, ChunkedBodyIndex chunkedBodies) {
        this.queue = queue;
        this.chunkedBodies = chunkedBodies;
    }

    public boolean keepsRejected() {
        return keepsRejected;
    }

    public long parkedCount() {
        return parkedCount;
    }

    /// Counts the parked messages that are newer than an earlier result of [#parkedTails].
    public long parkedCountFrom(long[] tails) {
        long count = parkedCount;
        for (long tail : tails) {
            if (queue.level(~MessageSequence.priority(tail)) instanceof PriorityLevel level) {
                count -= Math.max(0, MessageSequence.number(tail) - level.floor);
            }
        }
        return count;
    }

    /// Returns, for each priority, the sequence after the newest parked message.
    public long[] parkedTails() {
        return parkedLevels().entrySet().stream()
                .mapToLong(level -> MessageSequence.of(~level.getKey(), level.getValue().tail))
                .toArray();
    }

    /// Returns the first unsettled rejected message from this sequence on, or -1.
    public long nextRejected(long sequence) {
        PriorityLevel level = queue.level(REJECTED_KEY);
        return level == null || level.nextLive(sequence) >= level.tail
                ? -1
                : level.nextLive(sequence);
    }

    /// The highest priority first.
    private Map<Integer, PriorityLevel> parkedLevels() {
        return queue.levels.subMap(REJECTED_KEY + 1, 0);
    }

    void add(int priority, QueueEntry entry) {
        if (keepsRejected) {
            queue.getOrCreateLevel(REJECTED_KEY).add(entry);
        } else {
            queue.getOrCreateLevel(~priority).add(entry);
            parkedCount++;
        }
    }

    /// Moves parked messages into the queue while they fit. One that exceeds the byte limit by
    /// itself enters an empty queue.
    void admit(PreparedTransactions prepared) {
        if (parkedCount == 0) {
            return;
        }
        for (Map.Entry<Integer, PriorityLevel> parked : new TreeMap<>(parkedLevels()).entrySet()) {
            PriorityLevel level = parked.getValue();
            long end = level.floor;
            while (end < level.tail
                    && prepared.leavesSpace(
                            queue, 1, queue.messages == 0 ? 0 : level.bodyBytes(end))) {
                QueueEntry entry = level.entry(end++);
                if (entry.isChunked()) {
                    chunkedBodies.retain(entry.address());
                }
                queue.add(~parked.getKey(), entry);
            }
            removeParked(level, end);
            if (level.live > 0) {
                return;
            }
        }
    }

    /// @param upTo an earlier result of [#parkedTails]
    void purge(long[] upTo) {
        for (long sequence : upTo) {
            if (queue.level(~MessageSequence.priority(sequence)) instanceof PriorityLevel level) {
                removeParked(level, MessageSequence.number(sequence));
            }
        }
    }

    private void removeParked(PriorityLevel level, long end) {
        long before = level.live;
        level.truncate(end);
        parkedCount -= before - level.live;
    }

    void restore(boolean keepsRejectedMessages) {
        keepsRejected = keepsRejectedMessages;
        parkedCount = parkedLevels().values().stream().mapToLong(PriorityLevel::live).sum();
    }
}
