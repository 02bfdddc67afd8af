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
/// An *address* is a byte position in the concatenation of a raft group's entries. A payload is
/// *relocated* when compaction copies it to the journal's end.
///
/// Once payloads are in [sealed segments][SegmentStore], their records leave this index.
///
/// At startup, the replay collects the journal's batches. Their addresses are derived from the
/// snapshot, which stores the total entry bytes up to its offset. Blocks of relocated payloads
/// store their own address range. After that the apply thread, the only writer, adds each batch
/// that it applies. Other threads read through the [PayloadReader].
public final class JournalPayloadStore implements PayloadStore {

    private static final int MAX_RELOCATED_RECORDS = 4_096;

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

    /// Blocks received from another replica for a snapshot that is not installed yet.
    private final ReceivedPayloadBlocks received = new ReceivedPayloadBlocks();

    /// Whether more blocks may arrive. Meanwhile no received block is released and no relocation
    /// starts.
    private volatile boolean receiving;

    /// The most recently started relocation.
    private @Nullable PayloadRelocation relocation;

    private final CorruptPayloads corrupt = new CorruptPayloads();
    private final PayloadReader reader;

    /// The journal position of the oldest record, or [#NO_POSITION].
    private volatile long oldest = NO_POSITION;

    static final long NO_POSITION = Long.MAX_VALUE;

    /// Total entry bytes of the last durable snapshot.
    private volatile long snapshotBytes;

    private final SegmentStore segments;

    /// The highest liveness offset of any block. A state before this offset may still refer to
    /// released payloads.
    private long livenessOffset = -1;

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
            case BODIES -> {
                PayloadBlock block =
                        PayloadBlock.replayed(baseOffset, lastOffset, recordEnd, content);
                replay.onBlock(block);
                livenessOffset = Math.max(livenessOffset, block.livenessOffset());
            }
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
        livenessOffset = -1;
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
        List<PayloadBlock> done;
        synchronized (byStart) {
            done = restoreBlocks(length);
        }
        byRecordEnd.clear();
        byStart.values().forEach(span -> byRecordEnd.put(span.firstRecordEnd(), span));
        updateOldestPosition();
        // Release them only now that the index has them: one of the two must always retain their
        // journal records.
        received.release(done);
        snapshotBytes = length;
        releaseSealed();
    }

    /// Adds the replayed and received blocks to the index. The newest block of a range wins. An
    /// older block that overlaps it was written just before a rebuild and never replaced any
    /// record. Blocks beyond the end of the snapshot came from another replica, for a later
    /// snapshot.
    ///
    /// @return the blocks that need not be kept for a later snapshot
    private List<PayloadBlock> restoreBlocks(long length) {
        received.add(replay.takeBlocks());
        List<PayloadBlock> done = new ArrayList<>();
        TreeMap<Long, PayloadBlock> newest = new TreeMap<>();
        for (PayloadBlock block : received.all().reversed()) {
            if (block.start() >= length) {
                continue;
            }
            done.add(block);
            Map.Entry<Long, PayloadBlock> before = newest.lowerEntry(block.end());
            if (block.end() <= length
                    && (before == null || before.getValue().end() <= block.start())) {
                newest.put(block.start(), block);
            }
        }
        for (PayloadBlock block : newest.values()) {
            unpack(block.start(), block.end());
            byStart.subMap(block.start(), true, block.end(), false).clear();
            byStart.put(block.start(), block);
            livenessOffset = Math.max(livenessOffset, block.livenessOffset());
        }
        return done;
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

    /// Marks the start or end of a block transfer from another replica. Driver thread only.
    public void setReceiving(boolean active) {
        receiving = active;
    }

    public boolean isReceiving() {
        return receiving;
    }

    /// Adds a block that was received for a snapshot about to be installed, and is appended to the
    /// journal. Driver thread only.
    public void onBlockReceived(PayloadBlock block) {
        received.add(List.of(block));
    }

    /// Returns the address ranges to fetch before another replica's snapshot can be installed, as
    /// alternating start and end (exclusive). These are all ranges that no block covers. Batches of
    /// the local log do not count, because their addresses could not be derived after a restart.
    ///
    /// @param length total entry bytes of the snapshot
    /// @return null while a relocation is in progress
    public @Nullable List<Long> missingRanges(long length) {
        if (relocation != null && !relocation.isFinished()) {
            return null;
        }
        TreeMap<Long, Long> blocks = new TreeMap<>();
        for (PayloadSpan span : byStart.values()) {
            if (span instanceof PayloadBlock block && block.end() <= length) {
                blocks.put(block.start(), block.end());
            }
        }
        for (PayloadBlock block : received.all()) {
            if (block.end() <= length) {
                blocks.merge(block.start(), block.end(), Math::max);
            }
        }
        List<Long> missing = new ArrayList<>();
        long from = 0;
        for (Map.Entry<Long, Long> block : blocks.entrySet()) {
            if (block.getKey() > from) {
                missing.add(from);
                missing.add(block.getKey());
            }
            from = Math.max(from, block.getValue());
        }
        if (from < length) {
            missing.add(from);
            missing.add(length);
        }
        return missing;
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
        if (!received.isEmpty() && !receiving) {
            // The log has delivered these payloads, so the received blocks are obsolete.
            received.release(
                    received.all().stream().filter(block -> block.end() <= entryBytes).toList());
        }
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

    /// Returns the oldest record and those that follow it in both journal order and address order,
    /// up to the last durable snapshot. Returns none if their live payloads cannot be determined
    /// yet. Apply thread only.
    ///
    /// @param appliedOffset the last applied offset
    /// @param max max total bytes of the records; the first record is always included
    public List<PayloadRecord> oldestRecords(long appliedOffset, long max) {
        List<PayloadRecord> run = new ArrayList<>();
        if (receiving || !received.isEmpty()) {
            // A relocation could create a second block for a received range.
            return run;
        }
        PayloadRecord journalRecord = recordFrom(0);
        long bytes = 0;
        while (appliedOffset >= livenessOffset
                && journalRecord != null
                && journalRecord.end() <= snapshotBytes
                && run.size() < MAX_RELOCATED_RECORDS) {
            if (!run.isEmpty()
                    && (bytes + journalRecord.dataBytes() > max
                            || journalRecord.end() - run.getFirst().start() >= LivePayloads.MAX_SPAN
                            || !isNextByAddress(run.getLast(), journalRecord))) {
                break;
            }
            run.add(journalRecord);
            bytes += journalRecord.dataBytes();
            journalRecord = recordFrom(journalRecord.recordEnd() + 1);
        }
        return run;
    }

    /// Returns the first record that ends at or after `recordEnd`.
    private @Nullable PayloadRecord recordFrom(long recordEnd) {
        Map.Entry<Long, PayloadSpan> next = byRecordEnd.ceilingEntry(recordEnd);
        if (next != null && next.getValue() instanceof PackedExtents run) {
            unpack(run);
            next = byRecordEnd.ceilingEntry(recordEnd);
        }
        return next == null ? null : (PayloadRecord) next.getValue();
    }

    private boolean isNextByAddress(PayloadRecord one, PayloadRecord other) {
        Map.Entry<Long, PayloadSpan> next = byStart.higherEntry(one.start());
        return next != null && next.getValue() == other;
    }

    /// Records that a relocation has started. Apply thread only.
    public void onRelocationStarted(PayloadRelocation started) {
        relocation = started;
    }

    /// Releases records that hold no live payload. Apply thread only.
    public void release(List<PayloadRecord> records) {
        for (PayloadRecord journalRecord : records) {
            byStart.remove(journalRecord.start());
            byRecordEnd.remove(journalRecord.recordEnd());
        }
        updateOldestPosition();
    }

    /// Replaces the old records with durable blocks that hold their live payloads. Apply thread
    /// only.
    void onRelocated(List<PayloadBlock> blocks) {
        for (PayloadBlock block : blocks) {
            unpack(block.start(), block.end());
            // Insert the block first, so that a concurrent reader finds either the block or the old
            // record.
            PayloadSpan first = byStart.put(block.start(), block);
            if (first != null) {
                byRecordEnd.remove(first.firstRecordEnd());
            }
            var replaced = byStart.subMap(block.start(), false, block.end(), false);
            replaced.values().forEach(other -> byRecordEnd.remove(other.firstRecordEnd()));
            replaced.clear();
            byRecordEnd.put(block.recordEnd(), block);
            livenessOffset = Math.max(livenessOffset, block.livenessOffset());
        }
        releaseSealed();
    }

    /// Returns the oldest journal position that payloads need, or `fallback` if there are none. Any
    /// thread.
    public long oldestPosition(long fallback) {
        // Read in this order: a received block is added to the index before it leaves `received`.
        long position = Math.min(received.position(), oldest);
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

    /// Loads a record's content, from another replica if it is corrupt locally.
    PayloadRecord.Content load(PayloadRecord journalRecord) throws IOException {
        return reader.load(journalRecord);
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
