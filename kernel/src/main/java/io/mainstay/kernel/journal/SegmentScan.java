package io.mainstay.kernel.journal;

import io.mainstay.kernel.journal.RecordFormat.Header;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;

/// Reads the records of one segment in order, and finds the records that follow a bad one.
final class SegmentScan {

    private static final int WINDOW_BYTES = 1 << 20;

    private final Segment segment;
    private final int segmentBytes;
    private ByteBuffer window;
    private int windowAt;

    SegmentScan(Segment segment, int segmentBytes) {
        this.segment = segment;
        this.segmentBytes = segmentBytes;
        this.window = ByteBuffer.allocate(Math.min(WINDOW_BYTES, segmentBytes)).flip();
    }

    /// Passes each intact record at or after `from` to `visitor`. Returns the end of the last one
    /// within the segment.
    int scanRecords(int from, Visitor visitor) throws IOException {
        int at = from;
        while (true) {
            Header header = headerAt(at);
            if (header == null) {
                return at;
            }
            int padded = RecordFormat.recordBytes(header.payloadBytes());
            if (padded > segmentBytes - at || !load(at, padded)) {
                return at;
            }
            int payloadAt = at - windowAt + RecordFormat.HEADER_BYTES;
            ByteBuffer payload = window.slice(payloadAt, header.payloadBytes());
            if (RecordFormat.payloadCrc(payload) != header.payloadCrc()
                    || !isZero(payloadAt + header.payloadBytes(), at - windowAt + padded)) {
                if (!visitor.onCorruptRecord(header, at + padded, payload)) {
                    return at;
                }
                at += padded;
                continue;
            }
            at += padded;
            if (!visitor.onRecord(header, at, payload)) {
                return at;
            }
        }
    }

    private boolean isZero(int from, int to) {
        for (int i = from; i < to; i++) {
            if (window.get(i) != 0) {
                return false;
            }
        }
        return true;
    }

    /// Returns the highest durable position declared by an intact header at or after `from`, or -1.
    long highestMark(int from) throws IOException {
        long highest = -1;
        int at = nextHeader(from);
        while (at >= 0) {
            Header header = headerAt(at);
            if (header != null) {
                highest = Math.max(highest, header.durableBelow());
            }
            at = nextHeader(at + RecordFormat.ALIGNMENT);
        }
        return highest;
    }

    /// Returns the position in the segment of the first intact header at or after `from`, or -1.
    int nextHeader(int from) throws IOException {
        for (int at = from; load(at, RecordFormat.HEADER_BYTES); at += RecordFormat.ALIGNMENT) {
            if (window.getInt(at - windowAt) == RecordFormat.MAGIC && headerAt(at) != null) {
                return at;
            }
        }
        return -1;
    }

    /// Counts the non-zero bytes from `from` to `to`, exclusive.
    long countNonZeroBytes(int from, int to) throws IOException {
        long dirty = 0;
        int at = from;
        while (at < to && load(at, 1)) {
            int left = Math.min(to, windowAt + window.limit()) - at;
            if (left >= Long.BYTES && window.getLong(at - windowAt) == 0) {
                at += Long.BYTES;
            } else {
                dirty += window.get(at - windowAt) == 0 ? 0 : 1;
                at++;
            }
        }
        return dirty;
    }

    private @Nullable Header headerAt(int at) throws IOException {
        return load(at, RecordFormat.HEADER_BYTES)
                ? RecordFormat.readHeader(
                        window.slice(at - windowAt, RecordFormat.HEADER_BYTES),
                        segment.salt(),
                        segment.sequence(),
                        at)
                : null;
    }

    /// Loads `count` bytes at `at` into the window. Returns false if the segment or its file is too
    /// short.
    private boolean load(int at, int count) throws IOException {
        if ((long) at + count > segmentBytes) {
            return false;
        }
        if (at < windowAt || at + count > windowAt + window.limit()) {
            if (window.capacity() < count) {
                window = ByteBuffer.allocate(count);
            }
            window.clear().limit(Math.min(window.capacity(), segmentBytes - at));
            windowAt = at;
            segment.file().read(window, at);
            window.flip();
        }
        return at + count <= windowAt + window.limit();
    }

    /// Receives one intact record, and returns false to stop after it. `payload` is valid only
    /// during the call.
    @FunctionalInterface
    interface Visitor {
        boolean onRecord(Header header, int endInSegment, ByteBuffer payload);

        /// Receives a record with an intact header and a corrupt payload. Returns true to skip it,
        /// or false to end the scan.
        default boolean onCorruptRecord(Header header, int endInSegment, ByteBuffer payload)
                throws IOException {
            return false;
        }
    }
}
