package io.mainstay.messaging.queue.command;

/// Packs and unpacks a message's sequence: the priority in the highest byte, and the number within
/// that priority level below it.
///
/// A queue without priorities has only level 0, so its sequences equal the numbers. Priorities
/// above 127 make a sequence negative. Sequences are ordered by number within a level; comparing
/// them across levels is meaningless.
public final class MessageSequence {

    /// The sequence of the first publish that a queue has rejected and kept. No message in the queue
    /// reaches this number.
    public static final long FIRST_REJECTED = 1L << 55;

    private static final int PRIORITY_SHIFT = 56;
    private static final long NUMBER_MASK = (1L << PRIORITY_SHIFT) - 1;

    private MessageSequence() {}

    public static long of(int priority, long number) {
        return (long) priority << PRIORITY_SHIFT | number;
    }

    public static boolean isRejected(long sequence) {
        return sequence >= FIRST_REJECTED && priority(sequence) == 0;
    }

    public static int priority(long sequence) {
        return (int) (sequence >>> PRIORITY_SHIFT);
    }

    public static long number(long sequence) {
        return sequence & NUMBER_MASK;
    }
}
