package io.mainstay.kernel.blocks;

import io.mainstay.platform.Disk;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/// A file of [FileBlockStore] and its identical mirror. Each fixed-size slot holds one block (an
/// array of longs) of a state machine's index. A slot that is corrupt in one file is read from the
/// other and rewritten.
///
/// ```
/// slot: magic (4) | crc32c of file number, slot and longs (4) | count of longs (8) | longs, big-endian
/// ```
/// The apply thread writes each slot once; any thread may read. A [closed][#close] file is reopened
/// on demand.
final class MirroredBlockFile {

    private static final Logger LOG = LoggerFactory.getLogger(MirroredBlockFile.class);

    /// The name suffixes of the file and its mirror.
    static final List<String> SUFFIXES = List.of(".blocks", ".copy");

    static final int MAX_LONGS = 4 * 1024;

    private static final int MAGIC = 0x4D535132;

    /// The magic of the older format without mirrors, whose checksum covers only the longs.
    private static final int LEGACY_MAGIC = 0x4D535131;

    private static final int HEADER_BYTES = 16;
    static final int SLOT_BYTES = HEADER_BYTES + MAX_LONGS * Long.BYTES;

    private final Disk disk;
    private final String directory;
    private final long number;
    private final Disk.@Nullable File[] open = new Disk.File[SUFFIXES.size()];
    private final Runnable onOpen;

    // The following fields and `open` are guarded by `this`.

    /// The number of reads and writes in progress.
    private int activeUsers;

    /// Whether there are unsynced writes. Closing the file now could hide a write failure.
    private boolean unsynced;

    private boolean deleted;

    /// @param onOpen runs, on any thread, after a file was opened
    MirroredBlockFile(Disk disk, String directory, long number, Runnable onOpen) {
        this.disk = disk;
        this.directory = directory;
        this.number = number;
        this.onOpen = onOpen;
    }

    /// Returns the number in the name of a block file or mirror, or -1 for any other name.
    static long numberOf(String name) {
        for (String suffix : SUFFIXES) {
            if (name.endsWith(suffix)) {
                return Long.parseLong(name.substring(0, name.length() - suffix.length()));
            }
        }
        return -1;
    }

    private String name(int mirror) {
        return directory + "/" + String.format("%012d", number) + SUFFIXES.get(mirror);
    }

    /// Creates both files. Their directory entries are durable on return.
    void create() throws IOException {
        synchronized (this) {
            for (int mirror = 0; mirror < open.length; mirror++) {
                open[mirror] = disk.open(name(mirror), true);
            }
            unsynced = true;
        }
        disk.syncDirectory(directory);
        onOpen.run();
    }

    private interface FileOperation<T> {
        T apply(Disk.File file) throws IOException;
    }

    /// Runs `operation` on one of the files, which stays open meanwhile unless it is deleted.
    private <T> T withFile(int mirror, FileOperation<T> operation) throws IOException {
        Disk.File file;
        boolean opens;
        synchronized (this) {
            opens = open[mirror] == null;
            file = file(mirror);
            activeUsers++;
        }
        try {
            return operation.apply(file);
        } finally {
            synchronized (this) {
                activeUsers--;
            }
            if (opens) {
                onOpen.run();
            }
        }
    }

    private synchronized Disk.File file(int mirror) throws IOException {
        Disk.File found = open[mirror];
        if (found == null) {
            if (deleted) {
                throw new IOException(disk.describe(name(mirror)) + " has been deleted");
            }
            found = disk.open(name(mirror), false);
            open[mirror] = found;
        }
        return found;
    }

    /// @param buffer a scratch buffer of [#SLOT_BYTES]
    void write(int slot, long[] block, ByteBuffer buffer) throws IOException {
        ByteBuffer bytes = encode(slot, block, buffer);
        synchronized (this) {
            unsynced = true;
        }
        for (int mirror = 0; mirror < open.length; mirror++) {
            withFile(
                    mirror,
                    file -> {
                        file.write(bytes.duplicate(), (long) slot * SLOT_BYTES);
                        return file;
                    });
        }
    }

    private ByteBuffer encode(int slot, long[] block, ByteBuffer into) {
        into.clear().position(HEADER_BYTES);
        into.asLongBuffer().put(block);
        into.putInt(0, MAGIC).putInt(4, crc(slot, into, block.length)).putLong(8, block.length);
        return into.position(0).limit(HEADER_BYTES + block.length * Long.BYTES);
    }

    private int crc(int slot, ByteBuffer bytes, int longs) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(12).putLong(number).putInt(slot).flip());
        return crcOfLongs(crc, bytes, longs);
    }

    private static int crcOfLongs(CRC32C crc, ByteBuffer bytes, int longs) {
        crc.update(bytes.array(), HEADER_BYTES, longs * Long.BYTES);
        return (int) crc.getValue();
    }

    /// Reads the block in a slot.
    ///
    /// @throws IllegalStateException if the slot is corrupt in both files
    long[] read(int slot) {
        for (int mirror = 0; mirror < open.length; mirror++) {
            long[] block = readFrom(mirror, slot);
            if (block != null) {
                if (mirror > 0) {
                    repair(0, slot, block, true);
                }
                return block;
            }
        }
        throw new IllegalStateException(
                "Queue index files %s and %s are both corrupt at bytes %d to %d: restore the data directory from a backup"
                        .formatted(
                                disk.describe(name(0)),
                                disk.describe(name(1)),
                                (long) slot * SLOT_BYTES,
                                (long) (slot + 1) * SLOT_BYTES));
    }

    /// Reads a slot from one of the files. Returns `null` if it is corrupt or unreadable.
    private long @Nullable [] readFrom(int mirror, int slot) {
        ByteBuffer bytes = ByteBuffer.allocate(SLOT_BYTES);
        try {
            withFile(mirror, file -> file.read(bytes, (long) slot * SLOT_BYTES));
        } catch (IOException e) {
            return null;
        }
        bytes.flip();
        if (bytes.limit() < HEADER_BYTES) {
            return null;
        }
        long count = bytes.getLong(8);
        if (count <= 0
                || count > MAX_LONGS
                || bytes.limit() < HEADER_BYTES + count * Long.BYTES
                || bytes.getInt(4) != expectedCrc(bytes, slot, (int) count)) {
            return null;
        }
        long[] block = new long[(int) count];
        bytes.position(HEADER_BYTES).asLongBuffer().get(block);
        return block;
    }

    private int expectedCrc(ByteBuffer bytes, int slot, int longs) {
        return switch (bytes.getInt(0)) {
            case MAGIC -> crc(slot, bytes, longs);
            case LEGACY_MAGIC -> crcOfLongs(new CRC32C(), bytes, longs);
            default -> ~bytes.getInt(4);
        };
    }

    /// Rewrites a slot durably. A failure is only logged, since the block is still readable.
    private synchronized void repair(int mirror, int slot, long[] block, boolean logRepair) {
        if (deleted) {
            // The file was deleted during the read.
            return;
        }
        String name = disk.describe(name(mirror));
        try {
            if (!disk.exists(name(mirror))) {
                Disk.File before = open[mirror];
                if (before != null) {
                    before.close();
                }
                open[mirror] = disk.open(name(mirror), true);
                disk.syncDirectory(directory);
            }
            Disk.File file = file(mirror);
            file.write(
                    encode(slot, block, ByteBuffer.allocate(SLOT_BYTES)), (long) slot * SLOT_BYTES);
            file.sync();
            if (logRepair) {
                LOG.warn(
                        "Queue index file {} was corrupt at bytes {} to {} and was repaired from its mirror; no data was lost",
                        name,
                        (long) slot * SLOT_BYTES,
                        (long) (slot + 1) * SLOT_BYTES);
            }
        } catch (IOException e) {
            LOG.warn(
                    "Queue index file {} is corrupt at bytes {} to {} and could not be repaired from its mirror: {}",
                    name,
                    (long) slot * SLOT_BYTES,
                    (long) (slot + 1) * SLOT_BYTES,
                    e.toString());
        }
    }

    /// Rebuilds the used slots of a missing or truncated file from the other file. Called at
    /// startup.
    ///
    /// @param slots the slots in use
    void repairIncomplete(Iterable<Integer> slots) {
        int last = 0;
        for (int slot : slots) {
            last = Math.max(last, slot);
        }
        for (int mirror = 0; mirror < open.length; mirror++) {
            if (!isComplete(mirror, last)) {
                LOG.warn(
                        "Queue index file {} is missing or truncated; rebuilding it from its mirror",
                        disk.describe(name(mirror)));
                for (int slot : slots) {
                    long[] block =
                            readFrom(mirror, slot) == null ? readFrom(1 - mirror, slot) : null;
                    if (block != null) {
                        repair(mirror, slot, block, false);
                    }
                }
            }
        }
    }

    private boolean isComplete(int mirror, int lastSlot) {
        try {
            return disk.exists(name(mirror))
                    && withFile(mirror, Disk.File::size)
                            > (long) lastSlot * SLOT_BYTES + HEADER_BYTES;
        } catch (IOException e) {
            return false;
        }
    }

    void sync() throws IOException {
        for (int mirror = 0; mirror < open.length; mirror++) {
            withFile(
                    mirror,
                    file -> {
                        file.sync();
                        return file;
                    });
        }
        synchronized (this) {
            unsynced = false;
        }
    }

    synchronized boolean isOpen() {
        for (Disk.File file : open) {
            if (file != null) {
                return true;
            }
        }
        return false;
    }

    /// Closes the open files, unless they are in use or have unsynced writes.
    synchronized void close() {
        if (activeUsers > 0 || unsynced) {
            return;
        }
        for (int mirror = 0; mirror < open.length; mirror++) {
            Disk.File closing = open[mirror];
            if (closing != null) {
                open[mirror] = null;
                try {
                    closing.close();
                } catch (IOException e) {
                    LOG.warn(
                            "Cannot close queue index file {}: {}",
                            disk.describe(name(mirror)),
                            e.toString());
                }
            }
        }
    }

    /// Deletes both files and prevents them from being reopened.
    synchronized void delete() {
        deleted = true;
        for (int mirror = 0; mirror < open.length; mirror++) {
            try {
                Disk.File closing = open[mirror];
                if (closing != null) {
                    closing.close();
                    open[mirror] = null;
                }
                disk.delete(name(mirror));
            } catch (IOException e) {
                LOG.warn(
                        "Cannot delete queue index file {}; it uses disk space until the node restarts: {}",
                        disk.describe(name(mirror)),
                        e.toString());
            }
        }
    }
}
