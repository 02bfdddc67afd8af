package io.mainstay.kernel.group;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.function.Consumer;

/// Batches of the log that follow each other, both in the order of addresses and in the journal, in some ten bytes each: where messages come one by one,
/// a backlog has as many batches as messages. Immutable.
///
/// Of each batch, as numbers of seven bits a byte: bytes of addresses between it and the one before, bytes of its entries, bytes of the journal since the end of
/// the one before, bytes of the batch, offsets since the last one of the one before.
final class PackedExtents implements PayloadSpan {

    /// A run is given up as a whole: it must not hold much of the journal.
    private static final int TARGET_BYTES = 64 << 10;

    /// Of large batches, as topics have them by the million, it has so many all the same, up to
    /// [#MAX_BYTES].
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

    /// The same with another start: at a restart lengths are known before addresses are.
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

    /// What it takes of the heap, but for a fixed part.
    int packedBytes() {
        return packed.length;
    }

    /// The batch that holds `address`, or `null` if it lies between two.
    @Nullable PayloadExtent extentAt(long address) {
        for (Cursor cursor = new Cursor(); cursor.next(); ) {
            if (address < cursor.end) {
                return address < cursor.start ? null : cursor.extent();
            }
        }
        return null;
    }

    /// In order.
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

    /// Gathers batches. One thread.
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

        /// What comes next belongs into another run.
        boolean isFull() {
            return count >= maxExtents
                    || bytes >= (count < MIN_EXTENTS ? MAX_BYTES : TARGET_BYTES);
        }

        boolean isEmpty() {
            return count == 0;
        }

        /// Later in the order of addresses, positions and offsets than the one before.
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

        /// The run; the builder is empty then.
        PackedExtents build() {
            PackedExtents built = new PackedExtents(this);
            length = 0;
            count = 0;
            bytes = 0;
            return built;
        }
    }
}
