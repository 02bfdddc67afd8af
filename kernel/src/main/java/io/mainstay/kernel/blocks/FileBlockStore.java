package io.mainstay.kernel.blocks;

import io.mainstay.platform.Disk;
import io.mainstay.platform.Platform;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// Stores the index blocks (immutable arrays of longs) of one state machine in mirrored files,
/// `<directory>/<number>.blocks` (see [MirroredBlockFile]). Each file has [#BLOCKS] slots, which
/// are written once and in order.
///
/// A block's id, its handle, is file number × slots + slot + 1. A file is deleted once none of its
/// blocks is in use and a snapshot that does not refer to it is durable. Each restart begins a new
/// file with a number that no replica has used, so other replicas can store transferred files next
/// to their own.
///
/// Confined to the apply thread, except for [#get].
public final class FileBlockStore implements BlockStore {

    private static final Logger LOG = LoggerFactory.getLogger(FileBlockStore.class);

    private static final int BLOCKS = 256;

    /// The max number of mirrored files kept open. That many queues can read from different files
    /// without reopening any.
    static final int MAX_OPEN_FILES = 16;

    private final Disk disk;
    private final String directory;
    private final Map<Long, MirroredBlockFile> files = new ConcurrentHashMap<>();
    private final ByteBuffer buffer = ByteBuffer.allocate(MirroredBlockFile.SLOT_BYTES);

    /// The value of `useCounter` at the last use of each file.
    private final Map<Long, Long> lastUses = new ConcurrentHashMap<>();

    private final AtomicLong useCounter = new AtomicLong();

    /// The number of blocks in use, by file.
    private final Map<Long, Integer> liveBlocks = new HashMap<>();

    private final Set<Long> unsynced = new HashSet<>();

    /// Files with no block in use: since before the last snapshot, and since after it.
    private final Set<Long> deleteAfterThisSnapshot = new HashSet<>();

    private final Set<Long> deleteAfterNextSnapshot = new HashSet<>();
    private long file = -1;

    /// The next free slot, as file number × slots + slot, of each storage class that has an
    /// incomplete file.
    private final Map<Integer, Long> nextSlots = new HashMap<>();

    /// The number of the first file. If 0, numbering continues after the existing files.
    private final long firstFileNumber;

    /// Bits of a file number that count the files of one process, and bits that identify the
    /// process.
    private static final int FILES_BITS = 14;

    private static final int PROCESS_BITS = 40;

    /// Creates the store for the queues of a raft group.
    public FileBlockStore(Platform platform, int group) {
        this(platform, queueDirectory(group));
    }

    /// @param directory owned exclusively by this store, which deletes unused files in it
    public FileBlockStore(Platform platform, String directory) {
        this(
                platform.disk(),
                directory,
                platform.random().nextLong() >>> Long.SIZE - PROCESS_BITS << FILES_BITS);
    }

    /// Creates the store for a replica that never transfers its files to another one.
    FileBlockStore(Disk disk, int group) {
        this(disk, queueDirectory(group), 0);
    }

    private FileBlockStore(Disk disk, String directory, long firstFileNumber) {
        this.disk = disk;
        this.directory = directory;
        this.firstFileNumber = firstFileNumber;
    }

    @Override
    public String directory() {
        return directory;
    }

    private static String queueDirectory(int group) {
        return "index/" + group;
    }

    /// Deletes the queue index files of a raft group that no longer has a replica on this node.
    public static void deleteAll(Disk disk, int group) throws IOException {
        deleteAll(disk, queueDirectory(group));
    }

    /// Deletes all block files in `directory`. For state machines other than queues.
    public static void deleteAll(Disk disk, String directory) throws IOException {
        for (String name : disk.list(directory)) {
            disk.delete(directory + "/" + name);
        }
    }

    @Override
    public long put(long[] block) {
        return put(block, 0);
    }

    @Override
    public long put(long[] block, int storageClass) {
        Long next = nextSlots.get(storageClass);
        try {
            if (next == null) {
                startNewFile();
                next = file * BLOCKS;
                nextSlots.put(storageClass, next);
            }
            mirroredFile(next / BLOCKS).write((int) (next % BLOCKS), block, buffer);
        } catch (IOException e) {
            LOG.warn(
                    "Cannot write queue index in {}; the block stays in memory: {}",
                    disk.describe(directory),
                    e.toString());
            return 0;
        }
        unsynced.add(next / BLOCKS);
        liveBlocks.merge(next / BLOCKS, 1, Integer::sum);
        if ((next + 1) % BLOCKS == 0) {
            nextSlots.remove(storageClass);
        } else {
            nextSlots.put(storageClass, next + 1);
        }
        return next + 1;
    }

    private void startNewFile() throws IOException {
        Set<Long> existing = new HashSet<>();
        for (String name : disk.list(directory)) {
            existing.add(MirroredBlockFile.numberOf(name));
        }
        file =
                firstFileNumber > 0
                        ? Math.max(file + 1, firstFileNumber)
                        : existing.stream().reduce(file, Math::max) + 1;
        while (existing.contains(file)) {
            file++;
        }
        mirroredFile(file).create();
        liveBlocks.put(file, 0);
    }

    private MirroredBlockFile mirroredFile(long number) {
        lastUses.put(number, useCounter.incrementAndGet());
        return files.computeIfAbsent(
                number,
                n -> new MirroredBlockFile(disk, directory, n, this::closeLeastRecentlyUsed));
    }

    /// Closes the least recently used files after a file was opened. Callable on any thread.
    private void closeLeastRecentlyUsed() {
        List<Long> open = new ArrayList<>();
        files.forEach(
                (number, mirrored) -> {
                    if (mirrored.isOpen()) {
                        open.add(number);
                    }
                });
        if (open.size() <= MAX_OPEN_FILES) {
            return;
        }
        Map<Long, Long> lastUsesCopy = Map.copyOf(lastUses);
        open.sort(Comparator.comparingLong(number -> lastUsesCopy.getOrDefault(number, 0L)));
        for (long number : open.subList(0, open.size() - MAX_OPEN_FILES)) {
            MirroredBlockFile mirrored = files.get(number);
            if (mirrored != null) {
                mirrored.close();
            }
        }
    }

    @Override
    public long[] get(long handle) {
        return mirroredFile((handle - 1) / BLOCKS).read((int) ((handle - 1) % BLOCKS));
    }

    @Override
    public void free(long handle) {
        long number = (handle - 1) / BLOCKS;
        if (liveBlocks.merge(number, -1, Integer::sum) == 0
                && nextSlots.values().stream().noneMatch(next -> next / BLOCKS == number)) {
            deleteAfterNextSnapshot.add(number);
        }
    }

    @Override
    public void sync() {
        try {
            for (long number : unsynced) {
                mirroredFile(number).sync();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        unsynced.clear();
        closeLeastRecentlyUsed();
        deleteAfterThisSnapshot.addAll(deleteAfterNextSnapshot);
        deleteAfterNextSnapshot.clear();
    }

    @Override
    public void onSnapshotDurable() {
        deleteAfterThisSnapshot.forEach(this::delete);
        deleteAfterThisSnapshot.clear();
    }

    private void delete(long number) {
        liveBlocks.remove(number);
        // The file stays marked as deleted while a concurrent reader may still hold it.
        mirroredFile(number).delete();
        files.remove(number);
        lastUses.remove(number);
    }

    @Override
    public void onRestored(Iterable<Long> handles) {
        liveBlocks.clear();
        deleteAfterNextSnapshot.clear();
        deleteAfterThisSnapshot.clear();
        unsynced.clear();
        nextSlots.clear();
        // Files from another replica may have replaced the ones that are open.
        List<MirroredBlockFile> before = List.copyOf(files.values());
        files.clear();
        before.forEach(MirroredBlockFile::close);
        Map<Long, Set<Integer>> slots = new TreeMap<>();
        for (long handle : handles) {
            long number = (handle - 1) / BLOCKS;
            liveBlocks.merge(number, 1, Integer::sum);
            slots.computeIfAbsent(number, n -> new TreeSet<>()).add((int) ((handle - 1) % BLOCKS));
        }
        Set<Long> unused = new TreeSet<>();
        try {
            for (String name : disk.list(directory)) {
                unused.add(MirroredBlockFile.numberOf(name));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        unused.remove(-1L);
        unused.removeAll(liveBlocks.keySet());
        unused.forEach(this::delete);
        slots.forEach((number, usedSlots) -> mirroredFile(number).repairIncomplete(usedSlots));
    }
}
