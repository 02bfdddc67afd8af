package io.mainstay.kernel.group.segment;

import io.mainstay.common.Check;
import io.mainstay.platform.Disk;

import java.io.IOException;
import java.nio.ByteBuffer;

/// Writes a segment into an empty file, in the format of [SegmentIndex]. The caller closes the
/// file. Not thread-safe.
public final class SegmentWriter {
    private static final int BUFFER_BYTES = 128 << 10;

    /// One large sync would stall the journal's syncs on the same disk.
    private static final int SYNC_BYTES = 4 << 20;

    private final Disk.File file;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private ByteBuffer index = ByteBuffer.allocate(1 << 10);
    private ByteBuffer filePositions = ByteBuffer.allocate(0);
    private long payloadBytes;
    private long written;
    private long synced;
    private long lastAddress = -1;
    private long end;
    private int count;
    private int corruptCount;

    public SegmentWriter(Disk.File file) {
        this.file = file;
    }

    /// Appends a payload, which must follow the previous one by address.
    public void add(long address, ByteBuffer payload) throws IOException {
        addEntry(address, payload, SegmentIndex.checksum(address, payload));
        append(payload.duplicate());
    }

    /// Like [#add], for a payload that stays in another file. This file then holds only the index.
    public void addLinked(long address, ByteBuffer payload, int filePosition) {
        addEntry(address, payload, SegmentIndex.checksum(address, payload));
        filePositions = withRoom(filePositions, 2 * Integer.BYTES).putInt(filePosition);
    }

    private static ByteBuffer withRoom(ByteBuffer table, int bytes) {
        return table.remaining() >= bytes
                ? table
                : ByteBuffer.allocate(2 * table.capacity() + bytes).put(table.flip());
    }

    /// Appends the remains of a corrupt payload, with a checksum that never matches.
    void addCorrupt(long address, ByteBuffer remains) throws IOException {
        addEntry(address, remains, ~SegmentIndex.checksum(address, remains));
        append(remains.duplicate());
        corruptCount++;
    }

    int corruptCount() {
        return corruptCount;
    }

    private void addEntry(long address, ByteBuffer payload, int checksum) {
        Check.that(
                address > lastAddress && payload.hasRemaining(),
                "the payload at address %d is empty or does not follow %d",
                address,
                lastAddress);
        payloadBytes += payload.remaining();
        index = withRoom(index, SegmentIndex.ENTRY_BYTES + SegmentIndex.FOOTER_BYTES);
        index.putLong(address).putInt(Math.toIntExact(payloadBytes)).putInt(checksum);
        lastAddress = address;
        end = Math.max(end, address + payload.remaining());
        count++;
    }

    /// Writes the index. The file's content is durable on return.
    public void finish() throws IOException {
        index.putInt(SegmentIndex.MAGIC).putInt(count);
        index.putInt(SegmentIndex.checksum(index.slice(0, index.position())));
        append(index.flip());
        if (filePositions.position() > 0) {
            filePositions.putInt(
                    SegmentIndex.checksum(filePositions.slice(0, filePositions.position())));
            append(filePositions.flip());
        }
        flush();
        file.sync();
    }

    /// Describes the finished segment.
    public SealedSegment describe(long number, long storageClass, long journalSegment) {
        return new SealedSegment(
                number,
                storageClass,
                index.getLong(0),
                end,
                count,
                payloadBytes + index.limit(),
                journalSegment);
    }

    private void append(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            if (!buffer.hasRemaining()) {
                flush();
            }
            int length = Math.min(bytes.remaining(), buffer.remaining());
            buffer.put(bytes.slice(bytes.position(), length));
            bytes.position(bytes.position() + length);
        }
    }

    private void flush() throws IOException {
        int length = buffer.position();
        file.write(buffer.flip(), written);
        buffer.clear();
        written += length;
        if (written - synced >= SYNC_BYTES) {
            file.sync();
            synced = written;
        }
    }
}
