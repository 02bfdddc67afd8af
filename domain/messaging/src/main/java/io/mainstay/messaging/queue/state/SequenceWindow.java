package io.mainstay.messaging.queue.state;

import io.mainstay.common.StoredInput;
import io.mainstay.messaging.message.HandoffIdAllocator;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/// A sliding window of the sequences that one queue has received from one publisher. Sequences that
/// are [#SIZE] or more below the highest count as received, unless the window
/// [tracks gaps][#trackGaps].
///
/// Sequences may arrive out of order: a publisher uses several channels, and retries a rejected
/// message after its successors.
final class SequenceWindow {

    /// The window size in sequences; a power of 2.
    static final int SIZE = HandoffIdAllocator.WINDOW;

    private static final int WORDS = SIZE / Long.SIZE;

    final long queue;
    final String publisher;
    long usedMs;
    boolean isPinned;
    private long highest;

    /// `null` unless gaps are tracked.
    @Nullable SequenceGaps gaps;

    /// One bit per sequence, modulo [#SIZE].
    private final long[] bits = new long[WORDS];

    SequenceWindow(long queue, String publisher) {
        this.queue = queue;
        this.publisher = publisher;
        this.highest = -1;
    }

    /// Records from now on which sequences leave the window without having arrived.
    void trackGaps() {
        if (gaps == null) {
            gaps = new SequenceGaps(lowestInWindow());
        }
    }

    private long lowestInWindow() {
        return Math.max(0, highest - SIZE + 1);
    }

    int gapCount() {
        return gaps == null ? 0 : gaps.count();
    }

    /// Whether it is not known any more if the sequence has arrived. [#has] is then true.
    boolean isForgotten(long sequence) {
        return sequence < (gaps == null ? lowestInWindow() : gaps.floor());
    }

    boolean has(long sequence) {
        if (sequence > highest) {
            return false;
        }
        if (highest - sequence >= SIZE) {
            return gaps == null || !gaps.contains(sequence);
        }
        return (bits[word(sequence)] & bit(sequence)) != 0;
    }

    void add(long sequence) {
        if (sequence > highest) {
            if (gaps != null) {
                addGapsUpTo(sequence - SIZE, gaps);
            }
            clearUpTo(sequence);
            highest = sequence;
        }
        if (highest - sequence < SIZE) {
            bits[word(sequence)] |= bit(sequence);
        } else if (gaps != null) {
            gaps.remove(sequence);
        }
    }

    private void addGapsUpTo(long last, SequenceGaps into) {
        for (long leaving = lowestInWindow(); leaving <= Math.min(last, highest); leaving++) {
            if (!has(leaving)) {
                into.append(leaving, leaving);
            }
        }
        if (last > highest) {
            into.append(highest + 1, last);
        }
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
