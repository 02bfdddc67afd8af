package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.queue.command.MessageSequence;

import java.util.HashMap;
import java.util.Map;

/// Tracks the ready messages that one consumer has examined, so that it examines each only once. Apply thread only.
final class ScanCursor {
    /// With more separate requeued messages than this, the cursor rewinds.
    private static final int MAX_REQUEUED_RANGES = 256;

    private final Map<Integer, Level> levels = new HashMap<>();

    private static final class Level {
        long next;

        /// The numbers below `next` that have become ready again.
        final NumberRanges requeued = new NumberRanges();
    }

    /// Returns the next message to examine, or [ReadyMessages#NONE].
    long peek(ReadyMessages messages) {
        for (int priority : messages.priorities()) {
            Level level = level(priority);
            while (!level.requeued.isEmpty()) {
                long sequence = MessageSequence.of(priority, level.requeued.first());
                if (messages.nextInLevel(sequence) == sequence) {
                    return sequence;
                }
                level.requeued.remove(level.requeued.first());
            }
            long sequence = messages.nextInLevel(MessageSequence.of(priority, level.next));
            if (sequence != ReadyMessages.NONE) {
                return sequence;
            }
        }
        return ReadyMessages.NONE;
    }

    /// Moves past the message that [#peek] returned.
    void advance(long sequence) {
        Level level = level(MessageSequence.priority(sequence));
        long number = MessageSequence.number(sequence);
        level.requeued.remove(number);
        level.next = Math.max(level.next, number + 1);
    }

    void onRequeued(long sequence) {
        Level level = level(MessageSequence.priority(sequence));
        long number = MessageSequence.number(sequence);
        if (number < level.next
                && level.requeued.add(number)
                && level.requeued.rangeCount() > MAX_REQUEUED_RANGES) {
            rewind();
        }
    }

    void rewind() {
        levels.clear();
    }

    private Level level(int priority) {
        return levels.computeIfAbsent(priority, _ -> new Level());
    }
}
