package io.mainstay.messaging.queue.remote;

import io.mainstay.messaging.queue.leader.ResumeState;

import java.util.function.LongConsumer;

/// A sliding bitmap of the acked message numbers of one priority. It covers at least
/// [ResumeState#UNLOGGED_ACK_WINDOW] numbers up to the highest, however they are scattered.
final class AckWindow {

    private static final int WORDS = ResumeState.UNLOGGED_ACK_WINDOW / Long.SIZE + 1;

    /// A ring; a number is in the word `number >> 6`.
    private final long[] words = new long[WORDS];

    private long lastWord;

    AckWindow(long firstNumber) {
        lastWord = firstNumber >> 6;
    }

    void add(long first, long last) {
        slideTo(last >> 6);
        for (long number = Math.max(first, firstWord() << 6); number <= last; number++) {
            words[Math.floorMod(number >> 6, WORDS)] |= 1L << number;
        }
    }

    private long firstWord() {
        return lastWord - WORDS + 1;
    }

    private void slideTo(long word) {
        for (long next = Math.max(lastWord + 1, word - WORDS + 1); next <= word; next++) {
            words[Math.floorMod(next, WORDS)] = 0;
        }
        lastWord = Math.max(lastWord, word);
    }

    /// Passes the first and the last number of each range to `sink`, in ascending order.
    void forEachRange(LongConsumer sink) {
        boolean isInRange = false;
        long end = (lastWord + 1) << 6;
        for (long number = firstWord() << 6; number < end; number++) {
            boolean isAcked = (words[Math.floorMod(number >> 6, WORDS)] & 1L << number) != 0;
            if (isAcked != isInRange) {
                sink.accept(isAcked ? number : number - 1);
                isInRange = isAcked;
            }
        }
        if (isInRange) {
            sink.accept(end - 1);
        }
    }
}
