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

/// Preallocates the files that become segments: the next one, and a reserve for when the disk is
/// full.
///
/// Files are zero-filled, because syncing an overwrite writes no metadata, which makes small syncs
/// a third faster. While syncs are large, that gain is not worth writing everything twice, and
/// files only allocate their space ([Disk.File#reserve]). They are filled later if syncs become
/// small.
///
/// [#onJournalGrowth] runs on the sync thread. [#preallocate] fills a spare one step at a time, on
/// any thread. Everything else runs under the journal's lock.
final class SpareSegmentPool {

    private static final Logger LOG = LoggerFactory.getLogger(SpareSegmentPool.class);

    /// The next segment and the reserve.
    private static final int MIN_SPARES = 2;

    /// The max number of released segments kept for reuse. A busy journal runs on these and
    /// zero-fills no new files.
    private static final int MAX_RECYCLED = 6;

    /// The buffer for one write, small enough to stay in the CPU cache.
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(128 << 10).asReadOnlyBuffer();

    /// The average sync size from which files are no longer zero-filled.
    private static final long LARGE_SYNC_BYTES = 64L << 10;

    /// The number of syncs in the moving average.
    private static final int SYNC_AVERAGE_WINDOW = 16;

    /// The bytes truncated from a surplus file per step. On a file system that sends discards to
    /// its device, freeing a whole file at once would stall other I/O.
    private static final long SHRINK_BYTES = 8L << 20;

    /// The bytes filled per step. A concurrent journal sync waits for part of a step, and one on
    /// the same thread for all of it: one or two milliseconds on a fast disk.
    private static final long STEP_BYTES = 1L << 20;

    /// The backlog at which the journal could run out of preallocated space. Syncs then wait for
    /// preallocation.
    private static final long MAX_BACKLOG_BYTES = 8L << 20;

    /// The interval between steps while the journal grows slowly.
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /// The interval of the free-space check. It detects space used by others while no spare is
    /// being created.
    private static final long DISK_CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Disk disk;
    private final Clock clock;
    private final int segmentBytes;
    private final long watermarkBytes;
    private final long reserveBytes;
    private final Deque<Spare> ready = new ArrayDeque<>();

    /// Released segments in excess of [#MAX_RECYCLED]. Guarded by `this`, like `ready`.
    private final Deque<Spare> surplus = new ArrayDeque<>();

    private long nameCounter;

    /// The moving average of the sync size. Written by the sync thread.
    private volatile long averageSyncBytes;

    /// Held during a preallocation step.
    private final Object stepLock = new Object();

    private volatile @Nullable Spare filling;
    private int filled;

    /// The bytes still to fill in order to keep up with the journal's growth.
    private final AtomicLong backlogBytes = new AtomicLong();

    private volatile long lastFillNanos;
    private volatile long lastDiskCheckNanos;
    private volatile boolean full;
    private volatile boolean low;

    SpareSegmentPool(
            Disk disk, Clock clock, int segmentBytes, long watermarkBytes, long reserveBytes) {
        this.disk = disk;
        this.clock = clock;
        this.lastDiskCheckNanos = clock.nanoTime() - DISK_CHECK_INTERVAL_NANOS;
        this.lastFillNanos = clock.nanoTime() - STEP_NANOS;
        this.segmentBytes = segmentBytes;
        this.watermarkBytes = watermarkBytes;
        this.reserveBytes = reserveBytes;
    }

    /// Adopts the spare files of an earlier process, and deletes incomplete ones.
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

    /// Whether free space is below the watermark. Rechecks while it is, so that writes resume as
    /// soon as space is freed.
    boolean isFull() {
        if (full) {
            checkFreeSpace();
        }
        return full;
    }

    /// See [Journal#isLow].
    boolean isLow() {
        return full || low;
    }

    /// Compares free space with the watermark and the reserve, after deleting the surplus files if
    /// it is low.
    void checkFreeSpace() {
        try {
            if (isLow() || disk.usableBytes() < watermarkBytes + reserveBytes) {
                synchronized (stepLock) {
                    retireRecycled(watermarkBytes + reserveBytes);
                    retireRecycled(watermarkBytes);
                    boolean more;
                    do {
                        more = shrinkSurplus(segmentBytes);
                    } while (more);
                }
                long usableBytes = disk.usableBytes();
                full = usableBytes < watermarkBytes;
                low = usableBytes < watermarkBytes + reserveBytes;
            }
        } catch (IOException e) {
            LOG.warn("Cannot determine the free disk space for the journal", e);
        }
    }

    /// Makes surplus of the recycled segments that keep free space below `freeBytes`. If deleting
    /// them all would not be enough, they are more useful as a reserve.
    private synchronized void retireRecycled(long freeBytes) throws IOException {
        long needed = Math.ceilDiv(freeBytes - disk.usableBytes(), segmentBytes) - surplus.size();
        if (needed <= ready.size() - MIN_SPARES) {
            for (; needed > 0; needed--) {
                surplus.add(ready.removeLast());
            }
        }
    }

    private boolean isBelowWatermark() throws IOException {
        return disk.usableBytes() < watermarkBytes;
    }

    long watermarkBytes() {
        return watermarkBytes;
    }

    long reserveBytes() {
        return reserveBytes;
    }

    synchronized int count() {
        return ready.size();
    }

    /// See [Journal#deleteSpare]. Any thread.
    boolean deleteOne() throws IOException {
        Spare spare;
        synchronized (this) {
            if (ready.size() <= 1) {
                return false;
            }
            spare = ready.removeLast();
        }
        spare.discard(disk);
        return true;
    }

    /// Whether there is a spare file, or enough space to create one.
    boolean canStartSegment() throws IOException {
        return count() > 0 || disk.usableBytes() >= segmentBytes;
    }

    /// Records that the journal grew by `appendedBytes`, and returns whether [#preallocate] has
    /// work. Spares are filled at twice the journal's growth rate.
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

    /// Whether a spare that was only allocated should now be filled, and another one is ready for
    /// the journal meanwhile.
    private synchronized boolean hasUnfilledSpare() {
        return !syncsAreLarge() && ready.size() > 1 && !ready.getLast().filled();
    }

    private boolean isStepDue(long now) {
        return needsPreallocation()
                && (backlogBytes.get() >= STEP_BYTES || now - lastFillNanos >= STEP_NANOS);
    }

    /// Whether the backlog is so large that the journal must wait for preallocation.
    boolean isBehind() {
        return backlogBytes.get() >= MAX_BACKLOG_BYTES;
    }

    /// Checks the watermark, and fills the next spare by one step if that is due. Failing to create
    /// a spare does not fail the journal.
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
            boolean isBelow = isBelowWatermark();
            if (!isBelow && fills) {
                fill(Math.max(STEP_BYTES, backlogBytes.getAndSet(0)));
                lastFillNanos = now;
            }
            full = isBelow;
        } catch (IOException e) {
            full = true;
            LOG.warn("Cannot create a spare journal segment; check whether the disk is full", e);
        }
    }

    synchronized boolean hasSurplus() {
        return !surplus.isEmpty();
    }

    /// Truncates the oldest surplus file by `bytes`, and deletes it once it is empty.
    ///
    /// @return whether there was a surplus file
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
                // Filled spares go before unfilled ones.
                ready.addFirst(spare);
            }
            filling = null;
        }
    }

    /// Returns a file to fill, or an allocated file that stays unfilled.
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

    /// Turns a spare into a segment. Its header, and then its name, are durable on return.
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
            // Its size and zeros may exist only in the page cache, and no later sync would report
            // that.
            spare.discard(disk);
            throw e;
        }
        disk.rename(spare.name(), name);
        disk.syncDirectory(Segment.DIRECTORY);
        return segment;
    }

    /// Recycles the oldest segment. The rename is durable on return. Segments are thus removed in
    /// order: a power failure leaves no gap, and new content never appears under the old name.
    ///
    /// A file with [another link][Journal#linkSegment] only loses its name in the journal.
    void recycle(Segment segment) throws IOException {
        if (disk.hasOtherLinks(segment.name())) {
            segment.file().close();
            disk.delete(segment.name());
            disk.syncDirectory(Segment.DIRECTORY);
            return;
        }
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

    /// Closes the files. Called after the last append and sync, once preallocation has stopped.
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

    /// @param filled whether every byte has been written once, or will be before the file is ready
    private record Spare(String name, Disk.File file, boolean filled) {

        void discard(Disk disk) throws IOException {
            file.close();
            disk.delete(name);
        }
    }
}
