package io.mainstay.messaging.queue.state;

import io.mainstay.common.StoredInput;

import java.util.Arrays;

/// A sliding window of the sequences that one queue has received from one publisher. Sequences that
/// are [#SIZE] or more below the highest count as received.
///
/// Sequences may arrive out of order: a publisher uses several channels, and retries a rejected
/// message after its successors. A message that was never stored is accepted whenever it arrives,
/// provided that its publisher has fewer than [#SIZE] unconfirmed messages.
final class SequenceWindow {

    /// The window size in sequences; a power of 2.
    static final int SIZE = 4_096;

    private static final int WORDS = SIZE / Long.SIZE;

    final long queue;
    final String publisher;
    long usedMs;
    private long highest;

    /// One bit per sequence, modulo [#SIZE].
    private final long[] bits = new long[WORDS];

    SequenceWindow(long queue, String publisher) {
        this.queue = queue;
        this.publisher = publisher;
        this.highest = -1;
    }

    boolean has(long sequence) {
        if (sequence > highest) {
            return false;
        }
        return highest - sequence >= SIZE || (bits[word(sequence)] & bit(sequence)) != 0;
    }

    void add(long sequence) {
        if (sequence > highest) {
            clearUpTo(sequence);
            highest = sequence;
        }
        bits[word(sequence)] |= bit(sequence);
    }

    /// Clears the bits above the current highest sequence, which still belong to older sequences.
    private void clearUpTo(long upTo) {
        if (upTo - Math.max(highest, 0) >= SIZE) {
            Arrays.fill(bits, 0);
            return;
        }
        // Count steps, not sequences, to avoid an overflow at Long.MAX_VALUE.
        for (long steps = upTo - highest; steps > 0; steps--) {
            long sequence = highest + steps;
            bits[word(sequence)] &= ~bit(sequence);
        }
    }

    private static int word(long sequence) {
        return (int) (sequence & (SIZE - 1)) / Long.SIZE;
    }

    private static long bit(long sequence) {
        return 1L << sequence;
    }

    void write(QueueSnapshot.Writer out) {
        out.put(usedMs);
        out.put(highest);
        for (long word : bits) {
            out.put(word);
        }
    }

    void read(StoredInput in) {
        usedMs = in.getLong();
        highest = in.getLong();
        for (int i = 0; i < WORDS; i++) {
            bits[i] = in.getLong();
        }
    }
}
