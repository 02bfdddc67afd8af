package io.mainstay.topics.search;

import io.mainstay.topics.api.ReadOutcome;
import io.mainstay.topics.api.RecordSearch;
import io.mainstay.topics.api.RecordSearch.RecordPreview;
import io.mainstay.topics.api.TopicScan;
import io.mainstay.topics.api.TopicScan.Range;
import io.mainstay.topics.batch.StoredBatchReader;
import io.mainstay.topics.share.AbortedRange;

import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Set;
import java.util.stream.Collectors;

/// The progress of a [TopicScanner] in one partition: the offsets that are not scanned yet, and the
/// matches that are not returned yet. Not thread-safe.
///
/// A log can only be read forward. A backward scan therefore reads a window that ends at the last
/// unscanned offset, and halves the window if one read does not cover it.
final class PartitionScan {
    static final int READ_BYTES = 256 << 10;
    private static final int OBJECT_BYTES = 64;

    private final TopicScan request;
    private final int partition;
    private final int maxBuffered;

    /// In ascending order of offsets.
    private final ArrayDeque<RecordPreview> buffer = new ArrayDeque<>();

    private long bufferedBytes;
    private long from;
    private long to;
    private long timeMs;
    private long window;

    PartitionScan(TopicScan request, Range range, int maxBuffered) {
        this.request = request;
        this.maxBuffered = maxBuffered;
        partition = range.partition();
        from = range.from();
        to = range.to();
        timeMs = range.timeMs();
        window = maxBuffered;
    }

    int partition() {
        return partition;
    }

    boolean hasMatch() {
        return !buffer.isEmpty();
    }

    boolean isDone() {
        return buffer.isEmpty() && from >= to;
    }

    long bufferedBytes() {
        return bufferedBytes;
    }

    /// Returns the offsets that the next page has to scan, which include the buffered matches.
    Range remaining() {
        if (buffer.isEmpty()) {
            return new Range(partition, from, to, timeMs);
        }
        RecordPreview next = request.backward() ? buffer.getLast() : buffer.getFirst();
        long nextMs = Math.max(0, next.timeMs());
        return request.backward()
                ? new Range(partition, from, next.offset() + 1, nextMs)
                : new Range(partition, next.offset(), to, nextMs);
    }

    /// Returns the position in the merge; the lowest is next.
    long rank() {
        long reachedMs = remaining().timeMs();
        if (reachedMs == Range.UNREAD) {
            return Long.MIN_VALUE;
        }
        return request.backward() ? -reachedMs : reachedMs;
    }

    RecordPreview take() {
        RecordPreview next = request.backward() ? buffer.removeLast() : buffer.removeFirst();
        bufferedBytes -= heapBytes(next);
        return next;
    }

    long readOffset() {
        return request.backward() ? Math.max(from, to - window) : from;
    }

    /// Skips the offsets below the log start offset, and returns their number.
    long skipTo(long start) {
        long skipped = Math.max(0, Math.min(start, to) - from);
        from += skipped;
        return skipped;
    }

    /// Scans the result of a read at [#readOffset]. Requires an empty buffer.
    ///
    /// @return the number of decompressed bytes
    long fill(ReadOutcome.Found read, RecordMatcher matcher) {
        // Compaction may have removed every record up to the end.
        long readEnd = read.records().bytes() == 0 ? to : Math.min(to, read.records().nextOffset());
        if (request.backward() && readEnd < to) {
            window = Math.max(1, (to - readOffset()) / 2);
            return 0;
        }
        Set<Long> aborted =
                AbortedRecords.find(read.records(), read.aborted()).stream()
                        .map(AbortedRange::first)
                        .collect(Collectors.toSet());
        ByteBuffer batches = read.records().copy();
        long scannedFrom = readOffset();
        long scannedBytes = 0;
        int position = 0;
        for (RecordBatch batch : MemoryRecords.readableRecords(batches).batches()) {
            if (batch.baseOffset() >= to) {
                break;
            }
            ByteBuffer bytes = batches.slice(position, batch.sizeInBytes());
            position += batch.sizeInBytes();
            scannedFrom = Math.min(scannedFrom, batch.baseOffset());
            if (!batch.isControlBatch() && !aborted.contains(batch.baseOffset())) {
                scannedBytes += scanBatch(bytes, matcher);
            }
            if (!request.backward() && isFull()) {
                from = buffer.getLast().offset() + 1;
                return scannedBytes;
            }
        }
        if (!request.backward()) {
            from = readEnd;
        } else if (isFull()) {
            to = buffer.getFirst().offset();
            timeMs = Math.max(0, buffer.getFirst().timeMs());
        } else {
            to = Math.max(from, scannedFrom);
            window = position < READ_BYTES / 2 ? 2 * window : window;
        }
        return scannedBytes;
    }

    private long scanBatch(ByteBuffer batch, RecordMatcher matcher) {
        long bytes = 0;
        try (StoredBatchReader record = new StoredBatchReader(batch)) {
            while ((request.backward() || !isFull()) && record.next() && record.offset() < to) {
                bytes += record.remaining();
                if (record.offset() >= from) {
                    long recordMs = Math.max(0, record.timestamp());
                    timeMs =
                            request.backward() && timeMs != Range.UNREAD
                                    ? Math.min(timeMs, recordMs)
                                    : recordMs;
                    RecordPreview match = matcher.read(record);
                    if (match != null) {
                        add(match);
                    }
                }
            }
        }
        return bytes;
    }

    /// A backward scan drops its oldest matches, as long as the buffer stays full without them.
    private void add(RecordPreview match) {
        buffer.add(match);
        bufferedBytes += heapBytes(match);
        while (request.backward()
                && (buffer.size() > maxBuffered
                        || bufferedBytes - heapBytes(buffer.getFirst()) >= READ_BYTES)) {
            bufferedBytes -= heapBytes(buffer.removeFirst());
        }
    }

    private boolean isFull() {
        return buffer.size() >= maxBuffered || bufferedBytes >= READ_BYTES;
    }

    private static long heapBytes(RecordPreview record) {
        long bytes = heapBytes(record.key()) + heapBytes(record.value());
        for (RecordSearch.Header header : record.headers()) {
            bytes += header.name().length() + heapBytes(header.value());
        }
        return bytes;
    }

    private static long heapBytes(byte @Nullable [] field) {
        return OBJECT_BYTES + (field == null ? 0L : field.length);
    }
}
