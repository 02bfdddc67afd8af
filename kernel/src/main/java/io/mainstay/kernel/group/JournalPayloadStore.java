package io.mainstay.kernel.group;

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
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;

/// [PayloadStore] of one group: the records with bodies that lie in the journal, whether the
/// group's log still has them or not. Their ranges of addresses do not overlap.
///
/// At a start the journal's batches are noted as they are replayed; their addresses follow from the
/// snapshot, which says how long the sequence was at its end. Blocks of moved bodies say themselves
/// which range they stand for. From then on the apply thread, which alone changes anything, adds
/// what it applies.
final class JournalPayloadStore implements PayloadStore {

    private static final int MAX_RELOCATED_RECORDS = 4_096;

    /// Bytes of batches that are kept before it is asked what of them is needed.
    private static final long EVICTION_BYTES = 4 << 20;

    /// As many batches are asked for, too: what is still here when the collector comes must be copied, and a single message is a dozen objects.
    private static final int EVICTION_BATCHES = 512;

    /// Where an old message is still wanted it is asked less and less often, up to this.
    private static final int MAX_EVICTION_BATCHES = 64 << 10;

    private final int group;
    private final Journal journal;
    private final PayloadCache cache;
    private final ConcurrentSkipListMap<Long, PayloadSpan> byStart = new ConcurrentSkipListMap<>();

    /// The same by the end of the first record.
    private final TreeMap<Long, PayloadSpan> byRecordEnd = new TreeMap<>();

    /// What was applied, in order, and is not packed: most of it is still in memory.
    private final ArrayDeque<PayloadExtent> unpacked = new ArrayDeque<>();

    /// Bytes that were kept since it was asked what is needed.
    private long bytesSinceEviction;

    /// Batches likewise.
    private int batchesSinceEviction;

    private int evictionThreshold = EVICTION_BATCHES;

    /// What is no longer in memory and will be packed.
    private final List<PayloadExtent> packing = new ArrayList<>();

    private final PackedExtents.Builder builder;

    private final PayloadReplay replay;

    /// Blocks that another member gave for a snapshot that was not taken over yet.
    private final ReceivedPayloadBlocks received = new ReceivedPayloadBlocks();

    /// More of them may come: none is given up, and nothing is moved meanwhile.
    private volatile boolean receiving;

    /// The last move that was begun.
    private @Nullable PayloadRelocation relocation;

    /// Where damaged batches end in the journal.
    private final TreeSet<Long> corruptBatches = new TreeSet<>();

    /// Ranges of addresses whose blocks are damaged.
    private final NavigableMap<Long, Long> corruptBlocks = new ConcurrentSkipListMap<>();

    /// Where the first record lies, or [#NO_POSITION].
    private volatile long oldest = NO_POSITION;

    private volatile @Nullable PayloadRepair repair;

    static final long NO_POSITION = Long.MAX_VALUE;

    /// Bytes of all entries in the last snapshot that is durable.
    private long snapshotBytes;

    /// The last offset that any block was decided at: a state before that may still name bodies that are gone.
    private long livenessOffset = -1;

    /// The record that this thread has read last: who reads a backlog reads its neighbours next, and several do so at different places.
    private final ThreadLocal<@Nullable LoadedRecord> lastLoaded = new ThreadLocal<>();

    /// @param local whether it is from the disk of this member
    private record LoadedRecord(long start, long end, PayloadRecord.Content content, boolean local) {
        boolean covers(long address) {
            return address >= start && address < end;
        }
    }

    JournalPayloadStore(int group, Journal journal, PayloadCache cache) {
        this.group = group;
        this.journal = journal;
        this.cache = cache;
        this.builder = new PackedExtents.Builder(cache.extentsPerRun());
        this.replay = new PayloadReplay(cache.extentsPerRun());
    }

    /// Takes one record of the journal's replay.
    void onReplay(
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
                PayloadBlock block = PayloadBlock.replayed(baseOffset, lastOffset, recordEnd, content);
                replay.onBlock(block);
                livenessOffset = Math.max(livenessOffset, block.livenessOffset());
            }
            case START_AT, ELECTION_STATE, SYNC_MARK, CLEAN_STOP, SEGMENT_END -> {}
        }
    }

    /// A batch that was replayed is damaged: its place is known, its bytes are lost.
    void onCorruptBatch(long recordEnd) {
        corruptBatches.add(recordEnd);
    }

    /// A block of moved bodies is damaged: what is needed of these addresses is lost, if no older record has it.
    void onCorruptBlock(long start, long end) {
        corruptBlocks.put(start, Math.max(end, corruptBlocks.getOrDefault(start, 0L)));
    }

    /// First and last (exclusive) address in turn of what is damaged and was found so by a replay. Apply thread.
    List<Long> corruptRanges() {
        List<Long> ranges = new ArrayList<>();
        if (!corruptBatches.isEmpty()) {
            for (PayloadSpan span : byStart.values()) {
                switch (span) {
                    case PackedExtents run -> run.forEach(journalRecord -> addIfCorrupt(journalRecord, ranges));
                    case PayloadRecord journalRecord -> addIfCorrupt(journalRecord, ranges);
                }
            }
        }
        // Where an older record has the bytes, nothing is lost.
        corruptBlocks.forEach(
                (start, end) -> {
                    long from = start;
                    while (from < end) {
                        PayloadSpan span = spanOf(from);
                        if (span != null) {
                            from = span.end();
                            continue;
                        }
                        Long next = byStart.higherKey(from);
                        long to = next == null ? end : Math.min(end, next);
                        ranges.add(from);
                        ranges.add(to);
                        from = to;
                    }
                });
        return ranges;
    }

    private void addIfCorrupt(PayloadRecord journalRecord, List<Long> ranges) {
        if (corruptBatches.contains(journalRecord.recordEnd())) {
            ranges.add(journalRecord.start());
            ranges.add(journalRecord.end());
        }
    }

    /// The log begins anew at a snapshot that another member sent: where the batches before it stand in the sequence is not known.
    void discardReplayed() {
        replay.discardFrom(0);
    }

    /// The group is as if it had never been here: what its addresses hold from now on is something else.
    void discardAll() {
        replay.discardFrom(0);
        discardBlocks();
    }

    private void discardBlocks() {
        replay.discardBlocks();
        corruptBlocks.clear();
        corruptBatches.clear();
        livenessOffset = -1;
    }

    /// The state is that of a snapshot: what comes behind it is applied (again) and added then.
    ///
    /// @param offset the first one that the snapshot does not contain
    /// @param length of the sequence of all entries before `offset`
    void onRestored(long offset, long length) {
        unpacked.clear();
        packing.clear();
        if (!builder.isEmpty()) {
            // What was put together stands for nothing any more.
            builder.build();
        }
        unpack(length, length + 1);
        byStart.tailMap(length, true).clear();
        for (PackedExtents run : replay.takeBatches(offset, length)) {
            byStart.put(run.start(), run);
        }
        List<PayloadBlock> done = restoreBlocks(length);
        byRecordEnd.clear();
        byStart.values().forEach(span -> byRecordEnd.put(span.firstRecordEnd(), span));
        updateOldestPosition();
        // Not before they are counted there: the journal is held by one of both.
        received.release(done);
        snapshotBytes = length;
    }

    /// The newest block of a range counts. An older one that reaches beyond it was written for a group that was rebuilt before it was used: it replaced nothing.
    /// What stands for more than the snapshot has came from another member, for a later one.
    ///
    /// @return those that are not kept for later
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

    // --- from another member ---------------------------------------------------------------------

    /// Blocks of another member come from here on, or no more. Driver thread.
    void setReceiving(boolean active) {
        receiving = active;
    }

    /// Another member gave this block for a snapshot that is about to be taken over; it was appended to the journal. Driver thread.
    void onBlockReceived(PayloadBlock block) {
        received.add(List.of(block));
    }

    /// First and last (exclusive) address in turn of what has to come from another member before a snapshot of its can be taken over: all that no block stands for. Where
    /// the batches of this member's own log stand in the sequence would not be known after a start.
    ///
    /// @param length of the sequence of all entries in the snapshot
    /// @return null if it cannot be said yet
    @Nullable List<Long> missingRanges(long length) {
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
        oldest = byRecordEnd.isEmpty() ? NO_POSITION : byRecordEnd.firstEntry().getValue().position();
    }

    /// Apply thread: a batch with bodies was applied.
    void onApplied(long start, BatchRef ref, MemoryRecords records) {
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

    /// True now and then, when it is worth while to ask the machines what they need and to call
    /// [#evictBefore].
    boolean isEvictionDue() {
        return bytesSinceEviction >= EVICTION_BYTES || batchesSinceEviction >= evictionThreshold;
    }

    /// What lies below `address` is not read soon: its bytes go from memory. It still holds the
    /// journal until [#releaseBefore].
    void evictBefore(long address) {
        bytesSinceEviction = 0;
        batchesSinceEviction = 0;
        boolean nothingToEvict = unpacked.isEmpty() || unpacked.getFirst().end() > address;
        evictionThreshold = nothingToEvict ? Math.min(2 * evictionThreshold, MAX_EVICTION_BATCHES) : EVICTION_BATCHES;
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
            // Those that were given up meanwhile stay so, and the few beside them as they are.
            if (packing.size() > 1
                    && packing.stream().allMatch(one -> byStart.get(one.start()) == one)) {
                // The run first: who looks meanwhile finds one of them.
                byStart.put(run.start(), run);
                packing.forEach(one -> byRecordEnd.remove(one.recordEnd()));
                packing.stream().skip(1).forEach(one -> byStart.remove(one.start()));
                byRecordEnd.put(run.firstRecordEnd(), run);
            }
            packing.clear();
        }
    }

    /// Puts the records of runs that reach into the range, or lie in it, in the place of the runs.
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
            // The first one last, as it takes the run's place.
            for (PayloadExtent journalRecord : records.reversed()) {
                byStart.put(journalRecord.start(), journalRecord);
                byRecordEnd.put(journalRecord.recordEnd(), journalRecord);
            }
        }
    }

    /// Apply thread: a snapshot is durable, and no older one is used again.
    ///
    /// @param entryBytes bytes of all entries in it
    void onSnapshotDurable(long entryBytes) {
        snapshotBytes = entryBytes;
        if (!received.isEmpty() && !receiving) {
            // The log brought what they were to bring.
            received.release(
                    received.all().stream().filter(block -> block.end() <= entryBytes).toList());
        }
    }

    /// Nothing below `address` is needed any more. Apply thread.
    void releaseBefore(long address) {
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

    /// The oldest record and those that follow it both in the journal and in the order of
    /// addresses, as far as a durable snapshot reaches; empty if it cannot be said yet what is
    /// needed of them. Apply thread.
    ///
    /// @param appliedOffset the last one that was applied
    /// @param max bytes of the records, but for the first
    List<PayloadRecord> oldestRecords(long appliedOffset, long max) {
        List<PayloadRecord> run = new ArrayList<>();
        if (receiving || !received.isEmpty()) {
            // Two blocks would stand for the same range.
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

    /// The first record that ends at `recordEnd` or behind.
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

    /// Old records are being moved. Apply thread.
    void onRelocationStarted(PayloadRelocation started) {
        relocation = started;
    }

    /// Nothing of these records is needed any more. Apply thread.
    void release(List<PayloadRecord> records) {
        for (PayloadRecord journalRecord : records) {
            byStart.remove(journalRecord.start());
            byRecordEnd.remove(journalRecord.recordEnd());
        }
        updateOldestPosition();
    }

    /// What is needed of the ranges of these blocks is in them, durably. Apply thread.
    void onRelocated(List<PayloadBlock> blocks) {
        for (PayloadBlock block : blocks) {
            unpack(block.start(), block.end());
            // The new one first: who looks meanwhile finds one of them.
            PayloadSpan first = byStart.put(block.start(), block);
            if (first != null) {
                byRecordEnd.remove(first.firstRecordEnd());
            }
            var replaced = byStart.subMap(block.start(), false, block.end(), false); replaced.values().forEach(other -> byRecordEnd.remove(other.firstRecordEnd())); replaced.clear();
            byRecordEnd.put(block.recordEnd(), block);
            livenessOffset = Math.max(livenessOffset, block.livenessOffset());
        }
        updateOldestPosition();
    }

    /// The journal position from which on bodies are needed, or `fallback` if there are none. Any
    /// thread.
    long oldestPosition(long fallback) {
        // In this order: what is received goes there before it is let go here.
        long position = Math.min(received.position(), oldest);
        return position == NO_POSITION ? fallback : position;
    }

    private @Nullable PayloadSpan spanOf(long address) {
        Map.Entry<Long, PayloadSpan> entry = byStart.floorEntry(address);
        return entry == null || entry.getValue().end() <= address ? null : entry.getValue();
    }

    @Override
    public @Nullable ByteBuffer cached(long address, int bytes) {
        return switch (spanOf(address)) {
            case PayloadRecord journalRecord -> journalRecord.cached(address, bytes);
            case PackedExtents run -> null;
            case null -> null;
        };
    }

    @Override
    public @Nullable UncheckedRange unchecked(long address, int bytes) {
        PayloadRecord journalRecord = recordOf(spanOf(address), address);
        return journalRecord == null ? null : journalRecord.unchecked(journal, address, bytes);
    }

    private static @Nullable PayloadRecord recordOf(@Nullable PayloadSpan span, long address) {
        return switch (span) {
            case PayloadRecord one -> one;
            case PackedExtents run -> run.extentAt(address);
            case null -> null;
        };
    }

    /// Who is asked for what is damaged here; not before the raft group has a link.
    void setRepair(PayloadRepair peerRepair) {
        repair = peerRepair;
    }

    /// The record's bodies, from another member if they are damaged here.
    PayloadRecord.Content load(PayloadRecord journalRecord) throws IOException {
        try {
            return journalRecord.load(journal);
        } catch (IOException e) {
            return readFromPeers(journalRecord.end(), e);
        }
    }

    /// @param end of the addresses that are damaged here
    private PayloadRecord.Content readFromPeers(long end, IOException cause) throws IOException {
        PayloadRepair peerRepair = repair;
        if (peerRepair == null) {
            throw cause;
        }
        return peerRepair.remoteContent(end, cause);
    }

    @Override
    public ByteBuffer read(long address, int bytes) throws IOException {
        return read(address, bytes, true);
    }

    /// As [#read], and nobody else is asked.
    ByteBuffer readLocal(long address, int bytes) throws IOException {
        return read(address, bytes, false);
    }

    private ByteBuffer read(long address, int bytes, boolean allowRepair) throws IOException {
        LoadedRecord last = lastLoaded.get();
        if (last != null && last.covers(address) && (allowRepair || last.local)) {
            return last.content.slice(address, bytes);
        }
        while (true) {
            PayloadSpan span = spanOf(address);
            PayloadRecord journalRecord = recordOf(span, address);
            if (journalRecord == null) {
                String what = "raft group " + group + " has no payload at address " + address;
                Map.Entry<Long, Long> corrupt = corruptBlocks.floorEntry(address);
                if (corrupt != null && address < corrupt.getValue()) {
                    IOException cause = new IOException(what + ": its journal record is corrupt");
                    if (!allowRepair) {
                        throw cause;
                    }
                    PayloadRecord.Content found = readFromPeers(corrupt.getValue(), cause);
                    lastLoaded.set(new LoadedRecord(corrupt.getKey(), corrupt.getValue(), found, false));
                    return found.slice(address, bytes);
                }
                throw new PayloadReleasedException(what + ": it was released");
            }
            PayloadRecord.Content content;
            boolean local = true;
            try {
                content = journalRecord.load(journal);
            } catch (IOException e) {
                if (spanOf(address) != span) {
                    // It was moved meanwhile.
                    continue;
                }
                if (!allowRepair) {
                    throw e;
                }
                content = readFromPeers(journalRecord.end(), e);
                local = false;
            }
            try {
                ByteBuffer found = content.slice(address, bytes);
                lastLoaded.set(new LoadedRecord(journalRecord.start(), journalRecord.end(), content, local));
                return found;
            } catch (IOException e) {
                // As above.
                if (spanOf(address) == span) {
                    throw e;
                }
            }
        }
    }
}
