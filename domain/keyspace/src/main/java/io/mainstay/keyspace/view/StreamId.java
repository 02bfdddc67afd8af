package io.mainstay.keyspace.view;

import io.mainstay.common.collection.Weighted;

/// The ID of a stream entry. Both parts are unsigned.
public record StreamId(long ms, long sequence) implements Comparable<StreamId>, Weighted {

    public static final StreamId MIN = new StreamId(0, 0);
    public static final StreamId MAX = new StreamId(-1, -1);

    /// Returns the successor of an ID other than [#MAX].
    public StreamId next() {
        return new StreamId(sequence == -1 ? ms + 1 : ms, sequence + 1);
    }

    /// Returns the predecessor of an ID other than [#MIN].
    public StreamId previous() {
        return new StreamId(sequence == 0 ? ms - 1 : ms, sequence - 1);
    }

    public boolean isBefore(StreamId other) {
        return compareTo(other) < 0;
    }

    public boolean isAfter(StreamId other) {
        return compareTo(other) > 0;
    }

    @Override
    public int compareTo(StreamId other) {
        return ms != other.ms
                ? Long.compareUnsigned(ms, other.ms)
                : Long.compareUnsigned(sequence, other.sequence);
    }

    @Override
    public long usedBytes() {
        return 40;
    }

    @Override
    public String toString() {
        return Long.toUnsignedString(ms) + "-" + Long.toUnsignedString(sequence);
    }
}
