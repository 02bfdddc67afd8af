package io.mainstay.rocketmq.index;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.messaging.api.TopicRecordAccess.Entry;
import io.mainstay.messaging.api.TopicRecordAccess.Header;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Platform;
import io.mainstay.rocketmq.api.Message;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.ReadOutcome;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicStore.ReadRequest;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.stream.RecordBatchCodec;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;

/// Reads the local replica of a queue into its index. Blocks, and runs on one thread at a time.
///
/// A queue is indexed if its newest message is from RocketMQ, or after a lookup. So topics that only other protocols use cost one read per minute.
final class QueueIndexer {
    /// A smaller tail is cheaper to scan than to index.
    static final int MIN_BYTES = 2 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(QueueIndexer.class);
    private static final int READ_BYTES = 256 << 10;
    private static final int MAX_RECORD_BYTES = 8 << 20;
    private static final int MAX_STEP_BYTES = 64 << 20;
    private static final int SKIPPED_OFFSETS = 1_024;
    private static final long PROBE_NANOS = TimeUnit.MINUTES.toNanos(1);

    final QueueKeyIndex index;
    private final int queue;
    private final Clock clock;
    private final AtomicBoolean hasNewLookup = new AtomicBoolean();

    /// Whether a lookup has justified reads from the object store.
    private boolean isRequested;

    /// The offsets before it are indexed, or skipped until the next lookup.
    private long position;

    private long probedEnd;
    private long nextProbeNanos;

    QueueIndexer(Platform platform, long partition) {
        index = new QueueKeyIndex(platform.disk(), partition);
        queue = TopicView.indexOf(partition);
        clock = platform.clock();
        nextProbeNanos = clock.nanoTime();
    }

    /// Any thread.
    void onLookup() {
        hasNewLookup.set(true);
    }

    /// Indexes the start of the next gap, and returns whether it should continue at once.
    boolean step(TopicStore store, TopicView topic, PartitionOffsets range) throws IOException {
        if (hasNewLookup.getAndSet(false)) {
            isRequested = true;
            position = 0;
        }
        OffsetSpan gap = index.gapFrom(Math.max(position, range.start()));
        position = gap.from();
        long end = Math.min(gap.to(), range.stableEnd());
        double gapBytes =
                (double) range.bytes()
                        * (end - position)
                        / Math.max(1, range.end() - range.start());
        if (position >= end
                || (end < gap.to() && gapBytes < MIN_BYTES)
                || !isWanted(store, topic, range)) {
            return false;
        }
        fill(store, topic, Math.min(end, position + KeyIndexFile.MAX_OFFSETS));
        return position > gap.from() && position < range.stableEnd();
    }

    private boolean isWanted(TopicStore store, TopicView topic, PartitionOffsets range) {
        if (isRequested || !index.isEmpty() || position > range.start()) {
            return true;
        }
        if (range.stableEnd() == probedEnd || clock.nanoTime() - nextProbeNanos < 0) {
            return false;
        }
        nextProbeNanos = clock.nanoTime() + PROBE_NANOS;
        long last = range.stableEnd() - 1;
        if (!(read(store, topic, last, 1) instanceof ReadOutcome.Found found)) {
            return false;
        }
        probedEnd = range.stableEnd();
        return decode(last, found) instanceof RecordBatchCodec.Decoded decoded
                && decoded.records().stream()
                        .flatMap(record -> record.headers().stream())
                        .anyMatch(header -> header.name().equals(Message.UNIQUE_KEY));
    }

    private void fill(TopicStore store, TopicView topic, long end) throws IOException {
        LongStream.Builder entries = LongStream.builder();
        long next = position;
        int count = 0;
        boolean isUnreadable = false;
        for (long bytes = 0;
                next < end && count < QueueKeyIndex.FULL_ENTRIES && bytes < MAX_STEP_BYTES; ) {
            ReadOutcome outcome = read(store, topic, next, READ_BYTES);
            if (!(outcome instanceof ReadOutcome.Found found)
                    || found.offsets().stableEnd() < end) {
                isUnreadable =
                        outcome instanceof ReadOutcome.Corrupt
                                || outcome instanceof ReadOutcome.Unavailable;
                isRequested &= !isUnreadable;
                break;
            }
            RecordBatchCodec.Decoded decoded = decode(next, found);
            if (decoded == null) {
                isUnreadable = true;
                break;
            }
            bytes += found.records().bytes();
            // No batches before the end: compaction has removed them.
            next = found.records().bytes() == 0 ? end : Math.min(end, decoded.next());
            for (Entry record : decoded.records()) {
                if (record.offset() >= end || count >= QueueKeyIndex.FULL_ENTRIES) {
                    next = Math.min(end, record.offset());
                    break;
                }
                for (String key : keysOf(record)) {
                    entries.add(KeyIndexFile.hash(key) | (record.offset() - position));
                    count++;
                }
            }
        }
        if (next > position) {
            index.add(new OffsetSpan(position, next), entries.build());
        }
        position = isUnreadable ? Math.min(end, next + SKIPPED_OFFSETS) : next;
    }

    private static List<String> keysOf(Entry record) {
        byte[] keys = record.key();
        byte[] uniqueKey = null;
        for (Header header : record.headers()) {
            if (header.name().equals(Message.KEYS)) {
                keys = header.value();
            } else if (header.name().equals(Message.UNIQUE_KEY)) {
                uniqueKey = header.value();
            }
        }
        List<String> words = new ArrayList<>();
        for (byte[] field : Arrays.asList(keys, uniqueKey)) {
            if (field != null) {
                Collections.addAll(
                        words,
                        new String(
                                        field,
                                        0,
                                        Math.min(field.length, Message.MAX_PROPERTY_BYTES),
                                        UTF_8)
                                .split(" ", -1));
            }
        }
        return words;
    }

    private ReadOutcome read(TopicStore store, TopicView topic, long offset, int bytes) {
        CompletableFuture<ReadOutcome> outcome = new CompletableFuture<>();
        store.readOrForward(
                new ReadRequest(topic, queue, offset, bytes, true, false, !isRequested),
                0,
                outcome::complete);
        return outcome.completeOnTimeout(new ReadOutcome.NotLeader(), 5, TimeUnit.SECONDS).join();
    }

    /// Returns `null` if the first record is too large, or was deleted meanwhile.
    private static RecordBatchCodec.@Nullable Decoded decode(long offset, ReadOutcome.Found found) {
        if (found.records().bytes() > MAX_RECORD_BYTES) {
            return null;
        }
        try {
            return RecordBatchCodec.decode(
                    offset,
                    found.records().copy(),
                    found.aborted(),
                    MAX_RECORD_BYTES,
                    Integer.MAX_VALUE);
        } catch (RuntimeException e) {
            LOG.debug("Cannot index the record at offset {}", offset, e);
            return null;
        }
    }
}
