package io.mainstay.messaging.queue.command;

/// A message's number in its queue: the lane in the highest byte, the number within the lane below. Lane 0 is the only one of a queue without
/// priorities, so there a sequence is just the number. Lanes above 127 make it negative: within a lane sequences are in the order of their numbers,
/// between lanes their order means nothing.
public final class MessageSequence {

    private static final int PRIORITY_SHIFT = 56;
    private static final long NUMBER_MASK = (1L << PRIORITY_SHIFT) - 1;

    private MessageSequence() {}

    public static long of(int priority, long number) {
        return (long) priority << PRIORITY_SHIFT | number;
    }

    public static int priority(long sequence) {
        return (int) (sequence >>> PRIORITY_SHIFT);
    }

    public static long number(long sequence) {
        return sequence & NUMBER_MASK;
    }
}
