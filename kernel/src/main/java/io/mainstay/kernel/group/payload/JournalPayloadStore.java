package io.mainstay.kernel.group.payload;

import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.kernel.group.log.BatchRef;
import io.mainstay.kernel.group.segment.SegmentStore;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.RecordType;
import io.mainstay.kernel.journal.UncheckedRange;

import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;

/// The [PayloadStore] of one raft group: an index of the journal records that hold payloads,
/// including records that are no longer part of the raft log. Their address ranges do not overlap.
/// An *address* is a byte position in the concatenation of a raft group's entries. Releases before
/// 0.5.0 could *relocate* payloads: copy them to a block at the journal's end.
///
/// Once payloads are in [sealed segments][SegmentStore], their records leave this index.
///
/// At startup, the replay collects the journal's batches. Their addresses are derived from the
/// snapshot, which stores the total entry bytes up to its offset. Blocks of relocated payloads
/// store their own address range. After that the apply thread, the only writer, adds each batch
/// that it applies. Other threads read through the [PayloadReader].
public final class JournalPayloadStore implements PayloadStore {

    /// Bytes of newly cached batches that trigger an eviction check.
    private static final long EVICTION_BYTES = 4 << 20;

    /// Number of newly cached batches that also triggers one. The garbage collector must copy
    /// whatever is still cached, and a single message is a dozen objects.
    private static final int EVICTION_BATCHES = 512;

    /// While an old message blocks eviction, the check backs off exponentially up to this number of
    /// batches.
    private static final int MAX_EVICTION_BATCHES = 64 << 10;

    private final PayloadCache cache;

    /// Locked during a change in which a concurrent lookup could miss a payload.
    private final ConcurrentSkipListMap<Long, PayloadSpan> byStart = new ConcurrentSkipListMap<>();

    /// The same spans, keyed by the end position of their first record.
    private final TreeMap<Long, PayloadSpan> byRecordEnd = new TreeMap<>();

    /// Applied extents that are not packed yet, in order. Most are still cached.
    private final ArrayDeque<PayloadExtent> unpacked = new ArrayDeque<>();

    /// Bytes cached since the last eviction check.
    private long bytesSinceEviction;

    /// Batches cached since the last eviction check.
    private int batchesSinceEviction;

    private int evictionThreshold = EVICTION_BATCHES;

    /// Evicted extents that wait to be packed.
    private final List<PayloadExtent> packing = new ArrayList<>();

    private final PackedExtents.Builder builder;

    private final PayloadReplay replay;

    /// Whether another replica's payloads are being fetched.
    private volatile boolean receiving;

    private final CorruptPayloads corrupt = new CorruptPayloads();
    private final PayloadReader reader;

    /// The journal position of the oldest record, or [#NO_POSITION].
    private volatile long oldest = NO_POSITION;

    static final long NO_POSITION = Long.MAX_VALUE;

    /// Total entry bytes of the last durable snapshot.
    private volatile long snapshotBytes;

    private final SegmentStore segments;

    public JournalPayloadStore(
            int group, Journal journal, PayloadCache cache, SegmentStore segments) {
        this.segments = segments;
        this.reader = new PayloadReader(group, journal, byStart, corrupt, segments);
        this.cache = cache;
        this.builder = new PackedExtents.Builder(cache.extentsPerRun());
        this.replay = new PayloadReplay(cache.extentsPerRun());
    }

    /// Handles one record of the journal replay.
    public void onReplay(
            RecordType type, long baseOffset, long lastOffset, long recordEnd, ByteBuffer content) {
        switch (type) {
            case BATCH -> replay.onBatch(lastOffset, recordEnd, content);
            case TRUNCATE -> replay.onTruncate(baseOffset);
            case RESET_TO_SNAPSHOT -> {
                replay.onReset(baseOffset);
                if (baseOffset == 0) {
                    discardBlocks();
                }
            }
            case BODIES ->
                    replay.onBlock(
                            PayloadBlock.replayed(baseOffset, lastOffset, recordEnd, content));
            case START_AT, ELECTION_STATE, SYNC_MARK, CLEAN_STOP, SEGMENT_END -> {}
        }
    }

    /// Marks a replayed batch as corrupt: its location is known, but its content is lost.
    public void onCorruptBatch(long recordEnd) {
        corrupt.addBatch(recordEnd);
    }

    /// Marks a block of relocated payloads as corrupt. Its live payloads are lost unless an older
    /// record still has them.
    public void onCorruptBlock(long start, long end) {
        corrupt.addBlock(start, end);
    }

    /// Returns the address ranges that the replay found corrupt, as alternating start and end
    /// (exclusive). Apply thread only.
    public List<Long> corruptRanges() {
        return corrupt.ranges(byStart);
    }

    /// Discards the replayed batches because the log was reset to another replica's snapshot. Their
    /// addresses cannot be derived any more.
    public void discardReplayed() {
        replay.discardFrom(0);
    }

    /// Discards everything, as if the group had never been hosted here. Its addresses will refer to
    /// different data.
    public void discardAll() {
        replay.discardFrom(0);
        discardBlocks();
    }

    private void discardBlocks() {
        replay.discardBlocks();
        corrupt.clear();
    }

    /// Resets the index to a restored snapshot. Later batches are added when they are applied or
    /// reapplied.
    ///
    /// @param offset the first offset that the snapshot does not contain
    /// @param length total bytes of all entries before `offset`
    public void onRestored(long offset, long length) {
        unpacked.clear();
        packing.clear();
        if (!builder.isEmpty()) {
            // Discard the partly built run, which is stale.
            builder.build();
        }
        unpack(length, length + 1);
        byStart.tailMap(length, true).clear();
        for (PackedExtents run : replay.takeBatches(offset, length)) {
            byStart.put(run.start(), run);
        }
        synchronized (byStart) {
            restoreBlocks(length);
        }
        byRecordEnd.clear();
        byStart.values().forEach(span -> byRecordEnd.put(span.firstRecordEnd(), span));
        updateOldestPosition();
        snapshotBytes = length;
        releaseSealed();
    }

    /// Adds the replayed blocks to the index. The newest block of a range wins. An older block that
    /// overlaps it was written just before a rebuild and never replaced any record. Blocks beyond
    /// the end of the snapshot came from another replica, for a snapshot that was never installed.
    private void restoreBlocks(long length) {
        TreeMap<Long, PayloadBlock> newest = new TreeMap<>();
        for (PayloadBlock block : replay.takeBlocks().reversed()) {
            Map.Entry<Long, PayloadBlock> before = newest.lowerEntry(block.end());
            if (block.start() < length
                    && block.end() <= length
                    && (before == null || before.getValue().end() <= block.start())) {
                newest.put(block.start(), block);
            }
        }
        for (PayloadBlock block : newest.values()) {
            unpack(block.start(), block.end());
            byStart.subMap(block.start(), true, block.end(), false).clear();
            byStart.put(block.start(), block);
        }
    }

    // --- sealed segments -------------------------------------------------------------------------

    public SegmentStore segments() {
        return segments;
    }

    /// Returns the total entry bytes of the last durable snapshot. Any thread.
    public long snapshotBytes() {
        return snapshotBytes;
    }

    /// Returns the size of the blocks of relocated and received payloads. Any thread.
    public long blockBytes() {
        return byStart.values().stream()
                .mapToLong(span -> span instanceof PayloadBlock block ? block.dataBytes() : 0)
                .sum();
    }

    /// Whether the snapshot covers addresses that are not sealed, or whose records are not released: a
    /// job from before a rebuild commits its segment without notifying this store. Any thread.
    public boolean hasSealablePayloads() {
        return reader.sealedBelow() < snapshotBytes;
    }

    /// Returns the lowest address at or above the given one that is in a journal record, or
    /// `Long.MAX_VALUE`. Apply thread only.
    public long nextJournalAddress(long address) {
        return PayloadSpan.covering(byStart, address) != null
                ? address
                : Math.min(
                        corrupt.nextBlockAddress(address),
                        Objects.requireNonNullElse(byStart.ceilingKey(address), Long.MAX_VALUE));
    }

    /// Releases the records whose live payloads are all sealed. Segments above the snapshot came from
    /// another replica, and do not count yet. Apply thread only.
    public void releaseSealed() {
        long sealed = Math.min(segments.sealedEnd(), snapshotBytes);
        reader.setSealedBelow(sealed);
        unpack(sealed, sealed);
        releaseBefore(sealed);
    }

    public PayloadLocator newLocator() {
        return reader.newLocator();
    }

    /// See [PayloadRepair#fetch].
    public CompletableFuture<PayloadRecord.Content> fetchFromPeers(
            long address, int bytes, IOException cause) {
        return reader.fetchFromPeers(address, bytes, cause);
    }

    // --- snapshot transfer -----------------------------------------------------------------------

    /// Marks the start or end of a transfer from another replica. Driver thread only.
    public void setReceiving(boolean active) {
        receiving = active;
    }

    public boolean isReceiving() {
        return receiving;
    }

    private void updateOldestPosition() {
        oldest =
                byRecordEnd.isEmpty()
                        ? NO_POSITION
                        : byRecordEnd.firstEntry().getValue().position();
    }

    /// Adds an applied batch that holds payloads. Apply thread only.
    public void onApplied(long start, BatchRef ref, MemoryRecords records) {
        PayloadExtent extent = PayloadExtent.of(start, ref, records);
        byStart.put(start, extent);
        byRecordEnd.put(ref.recordEnd, extent);
        updateOldestPosition();
        cache.add(extent);
        unpacked.add(extent);
        bytesSinceEviction += extent.dataBytes();
        batchesSinceEviction++;
        packEvicted();
    }

    private void packEvicted() {
        while (!unpacked.isEmpty() && unpacked.getFirst().isEvicted()) {
            pack(unpacked.removeFirst());
        }
    }

    /// Whether enough was cached to justify querying the state machines and calling [#evictBefore].
    public boolean isEvictionDue() {
        return bytesSinceEviction >= EVICTION_BYTES || batchesSinceEviction >= evictionThreshold;
    }

    /// Evicts the payloads below `address` from memory, since they will not be read soon. Their
    /// journal records are retained until [#releaseBefore].
    public void evictBefore(long address) {
        bytesSinceEviction = 0;
        batchesSinceEviction = 0;
        boolean nothingToEvict = unpacked.isEmpty() || unpacked.getFirst().end() > address;
        evictionThreshold =
                nothingToEvict
                        ? Math.min(2 * evictionThreshold, MAX_EVICTION_BATCHES)
                        : EVICTION_BATCHES;
        for (PayloadExtent extent : unpacked) {
            if (extent.end() > address) {
                break;
            }
            cache.evict(extent);
        }
        packEvicted();
    }

    private void pack(PayloadExtent extent) {
        packing.add(extent);
        builder.add(extent);
        if (builder.isFull()) {
            PackedExtents run = builder.build();
            // If any extent was released meanwhile, leave the others unpacked: the run would bring
            // it back.
            if (packing.size() > 1
                    && packing.stream().allMatch(one -> byStart.get(one.start()) == one)) {
                // Insert the run first, so that a concurrent reader finds either the run or the
                // extent.
                byStart.put(run.start(), run);
                packing.forEach(one -> byRecordEnd.remove(one.recordEnd()));
                packing.stream().skip(1).forEach(one -> byStart.remove(one.start()));
                byRecordEnd.put(run.firstRecordEnd(), run);
            }
            packing.clear();
        }
    }

    /// Replaces each run that overlaps the range with its individual extents.
    private void unpack(long from, long to) {
        Map.Entry<Long, PayloadSpan> before = byStart.lowerEntry(from);
        if (before != null && before.getValue().end() > from) {
            unpack(before.getValue());
        }
        List.copyOf(byStart.subMap(from, true, to, false).values()).forEach(this::unpack);
    }

    private void unpack(PayloadSpan span) {
        if (span instanceof PackedExtents run) {
            List<PayloadExtent> records = new ArrayList<>();
            run.forEach(records::add);
            byRecordEnd.remove(run.firstRecordEnd());
            // Insert the first extent last, because it overwrites the run's entry.
            synchronized (byStart) {
                for (PayloadExtent journalRecord : records.reversed()) {
                    byStart.put(journalRecord.start(), journalRecord);
                    byRecordEnd.put(journalRecord.recordEnd(), journalRecord);
                }
            }
        }
    }

    /// Called when a snapshot is durable and older ones will not be used again. Apply thread only.
    ///
    /// @param entryBytes total entry bytes of the snapshot
    public void onSnapshotDurable(long entryBytes) {
        snapshotBytes = Math.max(snapshotBytes, entryBytes);
        releaseSealed();
    }

    /// Releases the records below `address`, which hold no live payload. Apply thread only.
    public void releaseBefore(long address) {
        while (true) {
            Map.Entry<Long, PayloadSpan> first = byStart.firstEntry();
            if (first == null || first.getValue().end() > address) {
                break;
            }
            byStart.remove(first.getKey());
            byRecordEnd.remove(first.getValue().firstRecordEnd());
        }
        updateOldestPosition();
    }

    /// Returns the oldest journal position that payloads need, or `fallback` if there are none. Any
    /// thread.
    public long oldestPosition(long fallback) {
        long position = oldest;
        return position == NO_POSITION ? fallback : position;
    }

    @Override
    public @Nullable ByteBuffer cached(long address, int bytes) {
        return reader.cached(address, bytes);
    }

    @Override
    public @Nullable UncheckedRange unchecked(long address, int bytes) {
        return reader.unchecked(address, bytes);
    }

    /// Sets the source for payloads that are corrupt locally. Unset until the raft group has a peer
    /// link.
    public void setRepair(PayloadRepair peerRepair) {
        reader.setRepair(peerRepair);
    }

    @Override
    public ByteBuffer read(long address, int bytes) throws IOException {
        return reader.read(address, bytes, true);
    }

    /// Like [#read], but never falls back to another replica.
    public ByteBuffer readLocal(long address, int bytes) throws IOException {
        return reader.read(address, bytes, false);
    }

    /// Returns the unverified bytes of a corrupt payload if they can still be located,
    /// else zeros.
    public ByteBuffer remainsOf(long address, int bytes) {
        return reader.remainsOf(address, bytes);
    }
}
