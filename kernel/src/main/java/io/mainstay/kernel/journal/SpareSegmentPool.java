package io.mainstay.kernel.journal;

import io.mainstay.platform.Clock;
import io.mainstay.platform.Disk;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Files that wait to become segments: the one that is needed next, and the reserve for when the
/// disk is full.
///
/// They are filled with zeros, as a sync of what was written before writes no metadata: small ones
/// are a third quicker then. While syncs are large that is not worth writing everything twice, and
/// files only take their space ([Disk.File#reserve]); they are filled later if syncs are small by
/// then.
///
/// [#onJournalGrowth] belongs to the thread that syncs; [#preallocate] fills a spare a step at a
/// time, on any thread. All else belongs to the driver.
final class SpareSegmentPool {

    private static final Logger LOG = LoggerFactory.getLogger(SpareSegmentPool.class);

    /// The next segment and the reserve.
    private static final int MIN_SPARES = 2;

    /// Released segments that are kept: a busy journal lives on them and fills no file with zeros any more.
    private static final int MAX_RECYCLED = 6;

    /// What is written at a time; small, so that it stays in the processor's cache.
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(128 << 10).asReadOnlyBuffer();

    /// Of one sync, as a rule: from there on files are not filled.
    private static final long LARGE_SYNC_BYTES = 64L << 10;

    /// How many syncs make the rule.
    private static final int SYNC_AVERAGE_WINDOW = 16;

    /// So much of a surplus file is given back to the disk at a time: where a file system tells its device of each, others would wait for a whole file.
    private static final long SHRINK_BYTES = 8L << 20;

    /// A sync of the journal beside a step waits for some of it, and one on the same thread for all: a millisecond or two on a quick disk.
    private static final long STEP_BYTES = 1L << 20;

    /// Whoever prepares is so far behind that the journal may come to its end before: syncs wait for it then.
    private static final long MAX_BACKLOG_BYTES = 8L << 20;

    /// While the journal grows slowly a step follows the one before after so long.
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /// While no spare is made the journal takes no space: who does is seen after this time.
    private static final long DISK_CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Disk disk;
    private final Clock clock;
    private final int segmentBytes;
    private final long watermarkBytes;
    private final Deque<Spare> ready = new ArrayDeque<>();

    /// Released segments beyond those that are kept. Guarded by this object, as `ready`.
    private final Deque<Spare> surplus = new ArrayDeque<>();

    private long nameCounter;

    /// Of the latest syncs, on average. Written by the thread that syncs.
    private volatile long averageSyncBytes;

    /// Held by the one who fills.
    private final Object stepLock = new Object();

    private volatile @Nullable Spare filling;
    private int filled;

    /// Bytes that are to be filled for what the journal grew.
    private final AtomicLong backlogBytes = new AtomicLong();

    private volatile long lastFillNanos;
    private volatile long lastDiskCheckNanos;
    private volatile boolean full;

    SpareSegmentPool(Disk disk, Clock clock, int segmentBytes, long watermarkBytes) {
        this.disk = disk;
        this.clock = clock;
        this.lastDiskCheckNanos = clock.nanoTime() - DISK_CHECK_INTERVAL_NANOS;
        this.lastFillNanos = clock.nanoTime() - STEP_NANOS;
        this.segmentBytes = segmentBytes;
        this.watermarkBytes = watermarkBytes;
    }

    /// Takes over the spares of an earlier process; one that it had not filled to its end goes.
    synchronized void adoptExisting() throws IOException {
        for (String name : disk.list(Segment.DIRECTORY)) {
            if (name.startsWith(Segment.SPARE_PREFIX)) {
                String path = Segment.DIRECTORY + "/" + name;
                Disk.File file = disk.open(path, false);
                if (ready.size() < MAX_RECYCLED && file.size() == segmentBytes) {
                    ready.add(new Spare(path, file, true));
                } else {
                    file.close();
                    disk.delete(path);
                }
            }
        }
    }

    /// The watermark is reached. Looks again if it was, so that writes come back as soon as space does.
    boolean isFull() {
        if (full) {
            try {
                synchronized (stepLock) {
                    boolean more;
                    do {
                        more = shrinkSurplus(segmentBytes);
                    } while (more);
                }
                full = isBelowWatermark();
            } catch (IOException e) {
                LOG.warn("Cannot determine the free disk space for the journal", e);
            }
        }
        return full;
    }

    private boolean isBelowWatermark() throws IOException {
        return disk.usableBytes() < watermarkBytes;
    }

    long watermarkBytes() {
        return watermarkBytes;
    }

    synchronized int count() {
        return ready.size();
    }

    /// A segment can be begun: there is a spare, or room to make one.
    boolean canStartSegment() throws IOException {
        return count() > 0 || disk.usableBytes() >= segmentBytes;
    }

    /// Whether there is something to [prepare][#preallocate], now that the journal has
    /// `appendedBytes` more: spares are filled twice as fast as it grows.
    boolean onJournalGrowth(long appendedBytes) {
        averageSyncBytes += (appendedBytes - averageSyncBytes) / SYNC_AVERAGE_WINDOW;
        if (needsPreallocation()) {
            backlogBytes.addAndGet(2 * appendedBytes);
        } else {
            backlogBytes.set(0);
        }
        long now = clock.nanoTime();
        return isStepDue(now) || now - lastDiskCheckNanos >= DISK_CHECK_INTERVAL_NANOS;
    }

    private boolean needsPreallocation() {
        return filling != null || count() < MIN_SPARES || hasUnfilledSpare();
    }

    private boolean syncsAreLarge() {
        return averageSyncBytes >= LARGE_SYNC_BYTES;
    }

    /// There is a spare to be filled after all, and another one for the journal to go on with.
    private synchronized boolean hasUnfilledSpare() {
        return !syncsAreLarge() && ready.size() > 1 && !ready.getLast().filled();
    }

    private boolean isStepDue(long now) {
        return needsPreallocation() && (backlogBytes.get() >= STEP_BYTES || now - lastFillNanos >= STEP_NANOS);
    }

    /// Whether too much is to be filled: then the journal must not grow further before it is.
    boolean isBehind() {
        return backlogBytes.get() >= MAX_BACKLOG_BYTES;
    }

    /// Looks at the watermark and fills the next spare a step further if one is due. A spare that cannot be made is no failure of the journal.
    void preallocate() {
        synchronized (stepLock) {
            preallocateStep();
        }
    }

    private void preallocateStep() {
        long now = clock.nanoTime();
        boolean fills = isStepDue(now);
        lastDiskCheckNanos = now;
        try {
            shrinkSurplus(SHRINK_BYTES);
            boolean low = isBelowWatermark();
            if (!low && fills) {
                fill(Math.max(STEP_BYTES, backlogBytes.getAndSet(0)));
                lastFillNanos = now;
            }
            full = low;
        } catch (IOException e) {
            full = true;
            LOG.warn("Cannot create a spare journal segment; check whether the disk is full", e);
        }
    }

    synchronized boolean hasSurplus() {
        return !surplus.isEmpty();
    }

    /// Takes `bytes` off the oldest surplus file; one that is empty goes.
    ///
    /// @return whether there was one
    private boolean shrinkSurplus(long bytes) throws IOException {
        Spare spare;
        synchronized (this) {
            spare = surplus.peek();
        }
        if (spare == null) {
            return false;
        }
        long left = spare.file().size() - bytes;
        if (left > 0) {
            spare.file().truncate(left);
            return true;
        }
        synchronized (this) {
            surplus.poll();
        }
        spare.discard(disk);
        return true;
    }

    private void fill(long bytes) throws IOException {
        Spare spare = filling;
        if (spare == null) {
            spare = nextToFill();
            if (!spare.filled()) {
                synchronized (this) {
                    ready.add(spare);
                }
                return;
            }
            filling = spare;
            filled = 0;
        }
        try {
            int to = (int) Math.min(segmentBytes, filled + bytes);
            zero(spare.file(), filled, to);
            spare.file().sync();
            filled = to;
        } catch (IOException e) {
            filling = null;
            spare.discard(disk);
            throw e;
        }
        if (filled == segmentBytes) {
            synchronized (this) {
                // Before those that are to be filled.
                ready.addFirst(spare);
            }
            filling = null;
        }
    }

    /// A file to be filled, or one that has its space and stays as it is.
    private Spare nextToFill() throws IOException {
        synchronized (this) {
            if (hasUnfilledSpare()) {
                Spare unfilled = ready.removeLast();
                return new Spare(unfilled.name(), unfilled.file(), true);
            }
        }
        return createFile();
    }

    private Spare createFile() throws IOException {
        String name = nextName();
        Disk.File file = disk.open(name, true);
        Spare spare = new Spare(name, file, true);
        try {
            if (syncsAreLarge() && file.reserve(segmentBytes)) {
                file.sync();
                spare = new Spare(name, file, false);
            }
        } catch (IOException e) {
            spare.discard(disk);
            throw e;
        }
        return spare;
    }

    /// Begins a segment: its block and then its name are durable on return.
    Segment startSegment(long sequence, long salt) throws IOException {
        Spare spare;
        synchronized (this) {
            spare = ready.poll();
        }
        if (spare == null) {
            spare = createNow();
        }
        String name = Segment.nameOf(sequence);
        Segment segment;
        try {
            segment = Segment.initialize(name, spare.file(), sequence, salt, segmentBytes);
            spare.file().sync();
        } catch (IOException e) {
            // Its size and zeros may be in memory only, and no later sync would tell.
            spare.discard(disk);
            throw e;
        }
        disk.rename(spare.name(), name);
        disk.syncDirectory(Segment.DIRECTORY);
        return segment;
    }

    /// Takes back the oldest segment. Durable on return: segments go in order, so no power cut can leave a hole, and the file's next
    /// life never shows under its old name.
    void recycle(Segment segment) throws IOException {
        String name = nextName();
        disk.rename(segment.name(), name);
        disk.syncDirectory(Segment.DIRECTORY);
        synchronized (this) {
            Spare spare = new Spare(name, segment.file(), true);
            if (ready.size() < MAX_RECYCLED) {
                ready.addFirst(spare);
            } else {
                surplus.add(spare);
            }
        }
    }

    private Spare createNow() throws IOException {
        Spare spare = createFile();
        if (!spare.filled()) {
            return spare;
        }
        try {
            zero(spare.file(), 0, segmentBytes);
        } catch (IOException e) {
            spare.discard(disk);
            throw e;
        }
        return spare;
    }

    private static void zero(Disk.File file, int from, int to) throws IOException {
        for (int at = from; at < to; at += ZEROS.capacity()) {
            file.write(ZEROS.duplicate().limit(Math.min(ZEROS.capacity(), to - at)), at);
        }
    }

    private synchronized String nextName() throws IOException {
        String name;
        do {
            nameCounter++;
            name = Segment.DIRECTORY + "/" + Segment.SPARE_PREFIX + nameCounter + Segment.SUFFIX;
        } while (disk.exists(name));
        return name;
    }

    /// Closes the files. After the last append and sync, when nobody prepares any more.
    synchronized void close() throws IOException {
        for (Spare spare : ready) {
            spare.file().close();
        }
        for (Spare spare : surplus) {
            spare.file().close();
        }
        Spare unfinished = filling;
        if (unfinished != null) {
            unfinished.file().close();
        }
    }

    /// @param filled every byte of it was written once, or will be before it is ready
    private record Spare(String name, Disk.File file, boolean filled) {

        void discard(Disk disk) throws IOException {
            file.close();
            disk.delete(name);
        }
    }
}
