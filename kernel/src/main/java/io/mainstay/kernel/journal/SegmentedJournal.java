package io.mainstay.kernel.journal;

import io.mainstay.common.Check;
import io.mainstay.common.LatencyHistogram;
import io.mainstay.kernel.journal.RecordFormat.Header;
import io.mainstay.platform.Disk;
import io.mainstay.platform.Platform;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/// Implements the journal with segment files of a fixed size.
///
/// Position `p` is in segment `p / segmentBytes` at `p % segmentBytes`. A record never spans
/// segments: [RecordType#SEGMENT_END] closes a segment that has no room. Each commit block (the
/// records appended between two flushes) starts with a [RecordType#SYNC_MARK] that carries the
/// synced position.
///
/// At startup, the highest mark separates *corruption* from a *torn tail*. A bad record below the
/// mark fails the startup with its file and position. A bad record above it is truncated, since it
/// was never acknowledged as durable. Intact records above the mark are rewritten, see
/// [UnsyncedTailRewriter].
///
/// Invariants, each ensured by a write order documented in [SpareSegmentPool], [#roll] and
/// [#recycle]:
/// - a file with a segment name has an intact file header;
/// - a segment is closed only after its successor is durable, so a closed last segment means that a
///   file is missing;
/// - a segment is recycled only after a mark that no longer needs it is durable, so a missing
///   oldest segment is detected too.
///
/// Appended records are staged and written once per flush. After a failed write or sync, the
/// journal rejects writes until the process restarts: the kernel may have dropped the dirty pages,
/// so a successful retry proves nothing. The next startup rewrites them.
///
/// This object's lock guards the append side. Syncs and reads do not take it.
public final class SegmentedJournal implements Journal {

    private static final Logger LOG = LoggerFactory.getLogger(SegmentedJournal.class);

    /// Large enough for any batch of a leader. A larger record can only come from a peer's
    /// response, and gets its own buffer.
    private static final int STAGING_BYTES = 8 << 20;

    /// The page size of the operating system's page cache.
    private static final int PAGE_BYTES = 4096;

    /// Followers leave the last possible segment's size divided by this unused.
    private static final int RESERVED_SHARE = 32;

    private static final byte[] ZEROS = new byte[PAGE_BYTES];

    private static final ByteBuffer NO_PAYLOAD = ByteBuffer.allocate(0);

    private final Disk disk;
    private final Platform platform;
    private final int segmentBytes;
    private final ConcurrentSkipListMap<Long, Segment> segments = new ConcurrentSkipListMap<>();
    private final SpareSegmentPool spares;
    private final JournalReader reader;
    private final RetentionTracker retention = new RetentionTracker();
    private final ByteBuffer staging = ByteBuffer.allocateDirect(STAGING_BYTES);

    private boolean replayed;
    private boolean open;
    private boolean commitBlockOpen;
    private volatile boolean retained;
    private long stagedAt;

    /// All pages below this position have been written in full since startup.
    private long pagesWrittenBelow;

    private volatile long oldestNeededSegment = 1;
    private long declaredOldestSegment = 1;
    private long declaredAt;
    private volatile long end;
    private volatile long written;
    private volatile long synced;
    private volatile boolean failed;
    private volatile long records;
    private volatile long syncs;
    private volatile long syncNanos;
    private final LatencyHistogram syncLatency = new LatencyHistogram();
    private long truncatedAtStart;

    /// Wakes the preallocation thread. If null, the sync thread preallocates.
    private volatile @Nullable Runnable onPreallocationDue;

    private final AtomicBoolean preallocationRequested = new AtomicBoolean();

    private SegmentedJournal(JournalConfig config, int segmentBytes, Platform platform) {
        this.platform = platform;
        this.disk = platform.disk();
        this.segmentBytes = segmentBytes;
        this.reader = new JournalReader(disk, segmentBytes, segments);
        this.spares =
                new SpareSegmentPool(
                        disk,
                        platform.clock(),
                        segmentBytes,
                        config.watermarkBytes(),
                        config.reserveBytes());
    }

    /// Opens or creates the journal of a data directory. The caller must call [#replay] next.
    ///
    /// @throws CorruptJournalException if a segment is missing or unreadable
    /// @throws IOException also if the configured segment size differs from the directory's
    public static SegmentedJournal open(JournalConfig config, Platform platform)
            throws IOException {
        int segmentBytes = JournalFiles.segmentBytes(platform.disk(), config);
        SegmentedJournal journal = new SegmentedJournal(config, segmentBytes, platform);
        journal.segments.putAll(JournalFiles.openSegments(platform.disk(), journal.segmentBytes));
        journal.spares.adoptExisting();
        return journal;
    }

    @Override
    public void replay(ReplayHandler replay) throws IOException {
        Check.that(!replayed, "the journal was already replayed");
        replayed = true;
        JournalScan scan = new JournalScan(disk, segmentBytes, segments);
        long tailStart =
                scan.run(
                        new JournalScan.Visitor() {
                            @Override
                            public void onRecord(
                                    Header header, long recordEnd, ByteBuffer payload) {
                                track(header, recordEnd);
                                replay.onRecord(
                                        header.type(),
                                        header.group(),
                                        header.baseOffset(),
                                        header.lastOffset(),
                                        header.epoch(),
                                        recordEnd,
                                        payload);
                            }

                            @Override
                            public boolean onCorruptRecord(
                                    Header header, long recordEnd, ByteBuffer payload) {
                                boolean skipped =
                                        GroupRecordScan.skipCorrupt(
                                                replay, header, recordEnd, payload);
                                if (skipped) {
                                    track(header, recordEnd);
                                }
                                return skipped;
                            }
                        });
        if (segments.isEmpty()) {
            end = startSegment(1);
        } else {
            truncatedAtStart = scan.truncateTail(tailStart);
            if (truncatedAtStart > 0) {
                LOG.warn(
                        "Truncated {} journal bytes after position {} that were never synced (or are stale data in a recycled file)",
                        truncatedAtStart,
                        tailStart);
            }
            new UnsyncedTailRewriter(segments, segmentBytes, tailStart)
                    .rewrite(scan.durableBelow());
            end = tailStart;
        }
        if (!disk.exists(JournalFiles.INITIALIZED_MARKER)) {
            disk.open(JournalFiles.INITIALIZED_MARKER, true).close();
            disk.syncDirectory(Segment.DIRECTORY);
        }
        oldestNeededSegment = segments.firstKey();
        declaredOldestSegment = oldestNeededSegment;
        written = end;
        stagedAt = end;
        for (Segment segment : segments.values()) {
            segment.file().sync();
        }
        synced = end;
        open = true;
        spares.onJournalGrowth(0);
        spares.preallocate();
    }

    @Override
    public synchronized long firstNeededPosition(int group) {
        return retention.firstNeededPosition(group, end);
    }

    @Override
    public void replay(int group, long from, long to, ReplayHandler replay) throws IOException {
        scan(from, to, header -> header.group() == group, replay);
    }

    @Override
    public void replay(long to, ReplayHandler replay) throws IOException {
        scan(0, to, header -> true, replay);
    }

    private void scan(long from, long to, Predicate<Header> filter, ReplayHandler replay)
            throws IOException {
        Check.that(to <= synced, "replay to position %d exceeds synced position %d", to, synced);
        reader.scan(from, to, filter, replay);
    }

    private void track(Header header, long recordEnd) {
        records++;
        if (GroupRecordScan.isGroupRecord(header.type())) {
            retention.onRecordStart(
                    header.group(), recordEnd - RecordFormat.recordBytes(header.payloadBytes()));
            retention.onRecordEnd(header.group(), recordEnd);
        }
    }

    /// Starts a segment and returns the position of its first record.
    private long startSegment(long sequence) throws IOException {
        segments.put(sequence, spares.startSegment(sequence, platform.random().nextLong()));
        return sequence * segmentBytes + Segment.FILE_HEADER_BYTES;
    }

    @Override
    public synchronized long append(
            RecordType type,
            int group,
            long baseOffset,
            long lastOffset,
            int epoch,
            ByteBuffer payload,
            boolean fromReserve) {
        Check.that(open, "append to a journal that is not open");
        throwIfFailed();
        int bytes = RecordFormat.recordBytes(payload.remaining());
        int maxRecordBytes =
                segmentBytes
                        - Segment.FILE_HEADER_BYTES
                        - 2 * RecordFormat.HEADER_BYTES
                        - Long.BYTES;
        Check.that(
                bytes <= maxRecordBytes,
                "record of %d bytes is too large for segments of %d bytes (max %d)",
                bytes,
                segmentBytes,
                maxRecordBytes);
        if (!fromReserve && spares.isFull()) {
            throw new JournalFullException(
                    "free disk space is below disk.watermark-bytes ("
                            + spares.watermarkBytes()
                            + " bytes): only writes that free space are accepted");
        }
        try {
            if (!fits(bytes + RecordFormat.HEADER_BYTES) && !spares.canStartSegment()) {
                throw new JournalFullException(
                        "not enough disk space for another journal segment of "
                                + segmentBytes
                                + " bytes");
            }
            if (!commitBlockOpen) {
                openCommitBlock();
            }
            retention.onRecordStart(group, end);
            long recordEnd = write(type, group, baseOffset, lastOffset, epoch, payload);
            retention.onRecordEnd(group, recordEnd);
            return recordEnd;
        } catch (IOException e) {
            throw fail("write to", e);
        }
    }

    private boolean canDeclareOldestSegment() {
        return oldestNeededSegment > declaredOldestSegment && declaredAt <= synced;
    }

    private void openCommitBlock() throws IOException {
        commitBlockOpen = true;
        recycle();
        boolean declares = canDeclareOldestSegment();
        write(RecordType.SYNC_MARK, 0, synced, oldestNeededSegment, 0, NO_PAYLOAD.duplicate());
        if (declares) {
            declaredOldestSegment = oldestNeededSegment;
            declaredAt = end;
        }
    }

    /// Whether the current segment has room for a record of `bytes` and the closing record.
    private boolean fits(int bytes) {
        return end % segmentBytes + bytes + RecordFormat.HEADER_BYTES <= segmentBytes;
    }

    /// Closes the segment after making its successor durable, so that a closed segment without a
    /// successor indicates corruption.
    private void roll() throws IOException {
        long sequence = end / segmentBytes;
        long next = startSegment(sequence + 1);
        stage(RecordType.SEGMENT_END, 0, 0, 0, 0, NO_PAYLOAD.duplicate(), sequence);
        writeStaged();
        end = next;
        stagedAt = next;
        written = next;
    }

    private long write(
            RecordType type,
            int group,
            long baseOffset,
            long lastOffset,
            int epoch,
            ByteBuffer payload)
            throws IOException {
        int bytes = RecordFormat.recordBytes(payload.remaining());
        if (!fits(bytes)) {
            roll();
        }
        stage(type, group, baseOffset, lastOffset, epoch, payload, end / segmentBytes);
        records++;
        return end;
    }

    private void stage(
            RecordType type,
            int group,
            long baseOffset,
            long lastOffset,
            int epoch,
            ByteBuffer payload,
            long sequence)
            throws IOException {
        int bytes = RecordFormat.recordBytes(payload.remaining());
        Header header =
                new Header(
                        sequence,
                        type,
                        group,
                        baseOffset,
                        lastOffset,
                        epoch,
                        payload.remaining(),
                        RecordFormat.payloadCrc(payload));
        if (staging.remaining() < bytes) {
            writeStaged();
        }
        ByteBuffer target =
                staging.remaining() < bytes
                        ? ByteBuffer.allocateDirect(bytes + PAGE_BYTES)
                        : staging;
        int at = target.position();
        RecordFormat.putHeader(
                target, segment(sequence).salt(), (int) (end % segmentBytes), header);
        target.put(payload);
        while (target.position() < at + bytes) {
            target.put((byte) 0);
        }
        end += bytes;
        if (target != staging) {
            write(target);
        }
    }

    private void writeStaged() throws IOException {
        if (staging.position() > 0) {
            write(staging);
            staging.clear();
        }
        stagedAt = end;
        written = end;
    }

    private void write(ByteBuffer records) throws IOException {
        padToPage(records);
        segment(stagedAt / segmentBytes).file().write(records.flip(), stagedAt % segmentBytes);
        stagedAt = end;
        written = end;
    }

    /// Pads the records with zeros to the end of the last page. A recycled file is no longer in the
    /// page cache, so a partial page write would wait for the disk to read the rest.
    private void padToPage(ByteBuffer records) {
        long endPosition = stagedAt + records.position();
        if (endPosition > pagesWrittenBelow) {
            long pageEnd = (endPosition + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;
            long segmentEnd = (stagedAt / segmentBytes + 1) * segmentBytes;
            int zeros = (int) (Math.min(pageEnd, segmentEnd) - endPosition);
            if (zeros <= records.remaining()) {
                records.put(ZEROS, 0, zeros);
                pagesWrittenBelow = endPosition + zeros;
            }
        }
    }

    private Segment segment(long sequence) {
        return Check.present(segments.get(sequence), "no segment %d", sequence);
    }

    @Override
    public synchronized void flush() {
        if (stagedAt == end && !commitBlockOpen && !(open && !failed && hasReleasedSegments())) {
            return;
        }
        throwIfFailed();
        try {
            // An idle journal must not wait for an append to free its segments.
            recycle();
            if (!commitBlockOpen && canDeclareOldestSegment() && fits(RecordFormat.HEADER_BYTES)) {
                openCommitBlock();
            }
            writeStaged();
            commitBlockOpen = false;
        } catch (IOException e) {
            throw fail("write to", e);
        }
    }

    @Override
    public long sync() throws IOException {
        throwIfFailed();
        long target = written;
        if (target == synced) {
            return target;
        }
        long start = platform.clock().nanoTime();
        try {
            for (Segment segment :
                    segments.tailMap(synced / segmentBytes, true)
                            .headMap(target / segmentBytes, true)
                            .values()) {
                segment.file().sync();
            }
        } catch (IOException e) {
            throw fail("sync", e);
        }
        long grown = target - synced;
        synced = target;
        syncs++;
        long elapsedNanos = platform.clock().nanoTime() - start;
        syncNanos += elapsedNanos;
        syncLatency.record(elapsedNanos);
        if (spares.onJournalGrowth(grown)) {
            Runnable listener = onPreallocationDue;
            if (listener == null || spares.isBehind()) {
                spares.preallocate();
            } else {
                preallocationRequested.set(true);
                listener.run();
            }
        }
        return target;
    }

    @Override
    public void enableAsyncPreallocation(Runnable due) {
        onPreallocationDue = due;
    }

    @Override
    public void preallocate() {
        // Shrink surplus files while the journal is idle too, so that this work does not delay the
        // next burst of writes.
        if (preallocationRequested.getAndSet(false) || spares.hasSurplus()) {
            spares.preallocate();
        }
    }

    @Override
    public void read(long recordEnd, ByteBuffer target) throws IOException {
        Check.that(recordEnd <= written, "read of position %d before it was written", recordEnd);
        reader.read(recordEnd, target);
    }

    @Override
    public @Nullable UncheckedRange payloadRange(
            long recordEnd, int payloadBytes, int from, int bytes) {
        return reader.payloadRange(recordEnd, payloadBytes, from, bytes);
    }

    @Override
    public synchronized boolean linkSegment(long sequence, String name) throws IOException {
        Segment segment = segments.get(sequence);
        return segment != null && disk.link(segment.name(), name);
    }

    @Override
    public boolean deleteSpare() throws IOException {
        return spares.deleteOne();
    }

    @Override
    public synchronized void release(int released, long position) {
        if (failed) {
            return;
        }
        retention.release(released, position);
        long keep = retention.oldestNeededPosition(Math.min(end, synced));
        oldestNeededSegment = Math.max(oldestNeededSegment, keep / segmentBytes);
        try {
            recycle();
        } catch (IOException e) {
            throw fail("recycle a segment of", e);
        }
    }

    @Override
    public synchronized void retainSegments(boolean keep) {
        retained = keep;
    }

    @Override
    public boolean hasReleasedSegments() {
        return !retained && segments.firstKey() < oldestNeededSegment;
    }

    /// Recycles the segments that the last durable sync mark no longer needs.
    private void recycle() throws IOException {
        while (!retained && declaredAt <= synced && segments.firstKey() < declaredOldestSegment) {
            spares.recycle(segments.pollFirstEntry().getValue());
        }
    }

    @Override
    public long end() {
        return end;
    }

    @Override
    public long endOf(int group) {
        return retention.lastEnd(group);
    }

    @Override
    public long synced() {
        return synced;
    }

    @Override
    public boolean hasFailed() {
        return failed;
    }

    @Override
    public void checkFreeSpace() {
        spares.checkFreeSpace();
    }

    @Override
    public boolean isFull() {
        return spares.isFull();
    }

    @Override
    public boolean isLow() {
        return spares.isLow();
    }

    /// Returns the free space below which the disk [is low][#isLow].
    public long messageWatermarkBytes() {
        return spares.watermarkBytes() + spares.reserveBytes();
    }

    @Override
    public boolean hasRoomToReplicate(int bytes) {
        try {
            return fits(bytes + segmentBytes / RESERVED_SHARE) || spares.canStartSegment();
        } catch (IOException reportedByAppend) {
            return true;
        }
    }

    @Override
    public boolean hasRoomToRelease(long retainedBytes) {
        try {
            return !spares.isFull()
                    || disk.usableBytes()
                            >= Math.max(2L * segmentBytes, spares.watermarkBytes() - retainedBytes);
        } catch (IOException unknown) {
            return false;
        }
    }

    @Override
    public boolean isExhausted() {
        try {
            return disk.usableBytes() < segmentBytes;
        } catch (IOException reportedByAppend) {
            return false;
        }
    }

    @Override
    public LatencyHistogram syncLatency() {
        return syncLatency;
    }

    @Override
    public JournalStats stats() {
        return new JournalStats(
                end,
                synced,
                segments.size(),
                spares.count(),
                segmentBytes,
                records,
                syncs,
                syncNanos,
                truncatedAtStart,
                spares.isFull(),
                failed);
    }

    private void throwIfFailed() {
        if (failed) {
            throw new JournalFailedException(
                    "the journal rejects all writes after a disk failure: restart the node", null);
        }
    }

    private JournalFailedException fail(String operation, IOException cause) {
        failed = true;
        LOG.error(
                "Cannot {} the journal in {}; this process rejects all further writes. Repair the disk and restart the node",
                operation,
                disk.describe(Segment.DIRECTORY),
                cause);
        return new JournalFailedException("could not " + operation + " the journal", cause);
    }

    /// Syncs everything, writes the clean-stop mark and closes the files. A failed journal only
    /// closes its files.
    @Override
    public void close() throws IOException {
        try {
            if (!failed && open) {
                open = false;
                flush();
                sync();
                if (fits(RecordFormat.HEADER_BYTES) || spares.canStartSegment()) {
                    write(
                            RecordType.CLEAN_STOP,
                            0,
                            synced,
                            oldestNeededSegment,
                            0,
                            NO_PAYLOAD.duplicate());
                    writeStaged();
                    sync();
                }
            }
        } finally {
            for (Segment segment : segments.values()) {
                segment.file().close();
            }
            spares.close();
        }
    }
}
