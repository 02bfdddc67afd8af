package io.mainstay.kernel.group.payload;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.function.Consumer;

/// A run of log batches that are consecutive by address (byte position in the raft group's entries)
/// and in the journal, delta-encoded in about ten bytes each. This keeps the index small: if
/// messages arrive one by one, a backlog has one batch per message. Immutable.
///
/// Each batch has five varints: the address gap to the previous batch, its entry bytes, the delta
/// of its journal end position, its batch bytes, and the delta of its last offset.
final class PackedExtents implements PayloadSpan {

    /// Target batch bytes of a run. A run is released as a whole, so it must not retain much of the
    /// journal.
    private static final int TARGET_BYTES = 64 << 10;

    /// Min batches of a run, up to [#MAX_BYTES]. This also packs large batches, of which topics
    /// have millions.
    private static final int MIN_EXTENTS = 16;

    private static final int MAX_BYTES = 1 << 20;

    private final long start;
    private final long end;
    private final long recordEnd;
    private final long firstRecordEnd;
    private final long position;
    private final long offset;
    private final long lastOffset;
    private final byte[] packed;

    private PackedExtents(Builder builder) {
        this.start = builder.start;
        this.end = builder.end;
        this.recordEnd = builder.beginRecordEnd;
        this.firstRecordEnd = builder.firstRecordEnd;
        this.position = builder.position;
        this.offset = builder.beginOffset;
        this.lastOffset = builder.lastOffset;
        this.packed = Arrays.copyOf(builder.packed, builder.length);
    }

    private PackedExtents(PackedExtents other, long start) {
        this.start = start;
        this.end = start + (other.end - other.start);
        this.recordEnd = other.recordEnd;
        this.firstRecordEnd = other.firstRecordEnd;
        this.position = other.position;
        this.offset = other.offset;
        this.lastOffset = other.lastOffset;
        this.packed = other.packed;
    }

    /// Returns a copy that starts at another address. During a replay, lengths are known before
    /// addresses.
    PackedExtents withStart(long otherStart) {
        return new PackedExtents(this, otherStart);
    }

    @Override
    public long start() {
        return start;
    }

    @Override
    public long end() {
        return end;
    }

    @Override
    public long firstRecordEnd() {
        return firstRecordEnd;
    }

    @Override
    public long position() {
        return position;
    }

    /// The last offset of the last batch.
    long lastOffset() {
        return lastOffset;
    }

    /// Returns the heap size, excluding a fixed overhead.
    int packedBytes() {
        return packed.length;
    }

    /// Returns the batch that contains `address`, or `null` if the address is in a gap.
    @Nullable PayloadExtent extentAt(long address) {
        for (Cursor cursor = new Cursor(); cursor.next(); ) {
            if (address < cursor.end) {
                return address < cursor.start ? null : cursor.extent();
            }
        }
        return null;
    }

    /// Visits the batches in order.
    void forEach(Consumer<PayloadExtent> each) {
        for (Cursor cursor = new Cursor(); cursor.next(); ) {
            each.accept(cursor.extent());
        }
    }

    private final class Cursor {
        private int at;
        private long start;
        private long end = PackedExtents.this.start;
        private long recordEnd = PackedExtents.this.recordEnd;
        private int bytes;
        private long lastOffset = offset;

        boolean next() {
            if (at == packed.length) {
                return false;
            }
            start = end + readVarint();
            end = start + readVarint();
            recordEnd += readVarint();
            bytes = (int) readVarint();
            lastOffset += readVarint();
            return true;
        }

        private long readVarint() {
            long value = 0;
            for (int shift = 0; ; shift += 7) {
                byte part = packed[at++];
                value |= (long) (part & 0x7f) << shift;
                if (part >= 0) {
                    return value;
                }
            }
        }

        PayloadExtent extent() {
            return new PayloadExtent(start, end, recordEnd, bytes, lastOffset, null);
        }
    }

    /// Collects batches into a run. Not thread-safe.
    static final class Builder {
        private final int maxExtents;
        private byte[] packed = new byte[1024];
        private int length;
        private int count;
        private int bytes;
        private long start;
        private long end;
        private long beginRecordEnd;
        private long firstRecordEnd;
        private long position;
        private long beginOffset;
        private long recordEnd;
        private long lastOffset;

        Builder(int maxExtents) {
            this.maxExtents = maxExtents;
        }

        /// Whether the next batch must start a new run.
        boolean isFull() {
            return count >= maxExtents || bytes >= (count < MIN_EXTENTS ? MAX_BYTES : TARGET_BYTES);
        }

        boolean isEmpty() {
            return count == 0;
        }

        /// Adds a batch, which must follow the previous one in address, journal position and
        /// offset.
        void add(PayloadExtent extent) {
            if (count == 0) {
                start = extent.start();
                end = start;
                firstRecordEnd = extent.recordEnd();
                position = extent.position();
                beginRecordEnd = position;
                recordEnd = position;
                beginOffset = extent.lastOffset();
                lastOffset = beginOffset;
            }
            writeVarint(extent.start() - end);
            writeVarint(extent.end() - extent.start());
            writeVarint(extent.recordEnd() - recordEnd);
            writeVarint(extent.dataBytes());
            writeVarint(extent.lastOffset() - lastOffset);
            end = extent.end();
            recordEnd = extent.recordEnd();
            lastOffset = extent.lastOffset();
            bytes += extent.dataBytes();
            count++;
        }

        private void writeVarint(long value) {
            if (packed.length - length < Long.BYTES + 2) {
                packed = Arrays.copyOf(packed, 2 * packed.length);
            }
            long rest = value;
            while (rest > 0x7f || rest < 0) {
                packed[length++] = (byte) (rest | 0x80);
                rest >>>= 7;
            }
            packed[length++] = (byte) rest;
        }

        /// Returns the run and resets the builder.
        PackedExtents build() {
            PackedExtents built = new PackedExtents(this);
            length = 0;
            count = 0;
            bytes = 0;
            return built;
        }
    }
}
