package io.mainstay.server.history;

import io.mainstay.platform.Disk;

import org.jspecify.annotations.Nullable;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.BiConsumer;
import java.util.zip.CRC32;

/// A file of fixed-size slots that are overwritten in place. It is preallocated, so writes still
/// succeed if the disk fills up later.
///
/// ```
///  0        8          12      16          20             4096
///  +--------+----------+-------+-----------+--------+-----+--------+--------+----...
///  | magic  | slotBytes| slots | nameBytes | names  |     | slot 0 | slot 1 |
///  +--------+----------+-------+-----------+--------+-----+--------+--------+----...
///  slot: | CRC-32 of the bytes u4 | length u4 | that many bytes |
/// ```
/// Big-endian. `names` describes the content of a slot. A caller that opens the file with different
/// names receives the old slots and must write them to the recreated file. Torn slots are skipped.
/// Nothing is synced: writes survive a process crash, but a power failure loses what was still in
/// the page cache.
final class SlotFile implements Closeable {

    private static final long MAGIC = 0x4d53_4849_5354_3031L;
    private static final int HEADER_BYTES = 4096;
    private static final int FIXED_HEADER_BYTES = 20;
    private static final int SLOT_HEADER_BYTES = 8;

    /// Also applies to files written by other versions.
    private static final int MAX_SLOT_BYTES = 1 << 16;

    private static final int MAX_SLOTS = 1 << 16;

    private final Disk.File file;
    private final int slotBytes;

    private final boolean isNew;

    private SlotFile(Disk.File file, int slotBytes, boolean isNew) {
        this.file = file;
        this.slotBytes = slotBytes;
        this.isNew = isNew;
    }

    /// Opens or creates the file.
    ///
    /// @param names describes the content of a slot; at most 4,000 bytes
    /// @param onSlot receives each existing slot, with the names stored in the file
    static SlotFile open(
            Disk disk,
            String name,
            String names,
            int slotBytes,
            int slots,
            BiConsumer<String, ByteBuffer> onSlot)
            throws IOException {
        if (disk.exists(name)) {
            Disk.File existing = disk.open(name, false);
            try {
                Layout layout = readLayout(existing);
                if (layout != null) {
                    read(existing, layout, onSlot);
                    if (layout.equals(new Layout(slotBytes, slots, names))) {
                        return new SlotFile(existing, slotBytes, false);
                    }
                }
            } catch (IOException | RuntimeException e) {
                existing.close();
                throw e;
            }
            existing.close();
            disk.delete(name);
        }
        return new SlotFile(create(disk, name, names, slotBytes, slots), slotBytes, true);
    }

    private record Layout(int slotBytes, int slots, String names) {}

    private static @Nullable Layout readLayout(Disk.File file) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
        if (file.read(header, 0) < HEADER_BYTES || header.flip().getLong() != MAGIC) {
            return null;
        }
        int slotBytes = header.getInt();
        int slots = header.getInt();
        int nameBytes = header.getInt();
        if (slotBytes <= SLOT_HEADER_BYTES
                || slotBytes > MAX_SLOT_BYTES
                || slots <= 0
                || slots > MAX_SLOTS
                || nameBytes < 0
                || nameBytes > HEADER_BYTES - FIXED_HEADER_BYTES) {
            return null;
        }
        byte[] names = new byte[nameBytes];
        header.get(names);
        return new Layout(slotBytes, slots, new String(names, StandardCharsets.UTF_8));
    }

    private static void read(Disk.File file, Layout layout, BiConsumer<String, ByteBuffer> onSlot)
            throws IOException {
        ByteBuffer slot = ByteBuffer.allocate(layout.slotBytes());
        for (int i = 0; i < layout.slots(); i++) {
            file.read(slot.clear(), HEADER_BYTES + (long) i * layout.slotBytes());
            slot.flip();
            if (slot.remaining() < SLOT_HEADER_BYTES) {
                return;
            }
            int crc = slot.getInt();
            int length = slot.getInt();
            if (length > 0 && length <= slot.remaining()) {
                slot.limit(SLOT_HEADER_BYTES + length);
                if (crc(slot.duplicate()) == crc) {
                    onSlot.accept(layout.names(), slot);
                }
            }
        }
    }

    private static int crc(ByteBuffer bytes) {
        CRC32 crc = new CRC32();
        crc.update(bytes);
        return (int) crc.getValue();
    }

    private static Disk.File create(Disk disk, String name, String names, int slotBytes, int slots)
            throws IOException {
        byte[] nameBytes = names.getBytes(StandardCharsets.UTF_8);
        Disk.File file = disk.open(name, true);
        try {
            file.write(ByteBuffer.allocate(slotBytes * slots), HEADER_BYTES);
            ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
            header.putLong(MAGIC).putInt(slotBytes).putInt(slots).putInt(nameBytes.length);
            header.put(nameBytes).clear();
            file.write(header, 0);
            return file;
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    /// Whether `open` created the file. If so, it lacks the slots that were read from a file with a
    /// different layout.
    boolean isNew() {
        return isNew;
    }

    /// Overwrites a slot.
    ///
    /// @param content at least 1 remaining byte, and at most the slot size minus 8
    void put(int slot, ByteBuffer content) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(SLOT_HEADER_BYTES + content.remaining());
        bytes.putInt(crc(content.duplicate())).putInt(content.remaining()).put(content).flip();
        file.write(bytes, HEADER_BYTES + (long) slot * slotBytes);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
