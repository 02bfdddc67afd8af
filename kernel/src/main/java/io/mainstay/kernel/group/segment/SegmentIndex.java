package io.mainstay.kernel.group.segment;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/// Locates and verifies the payloads of a sealed segment. Immutable.
///
/// ```
/// file    payloads, in address order | one entry for each | footer
/// entry   address (8) | position after the payload (4) | CRC32C of address and payload (4)
/// footer  "MSS1" (4) | count (4) | CRC32C of the entries and these two fields (4)
/// ```
/// Big-endian. An entry's checksum proves both content and address, so a corrupt index still serves
/// the payloads that it finds. It only cannot prove that a payload is absent.
///
/// The payloads of a *linked* segment are scattered over a former journal segment. Its index is a
/// separate file, whose entries have the positions that a copy would have:
///
/// ```
/// index   entries | footer | each payload's position in the file (4) | CRC32C of these positions (4)
/// ```
public final class SegmentIndex {
    public static final int ENTRY_BYTES = 16;
    public static final int FOOTER_BYTES = 12;
    static final int MAGIC = 0x4d535331;

    private final ByteBuffer entries;
    private final int count;
    private final long dataBytes;
    private final boolean intact;

    /// Null unless the segment is linked.
    private final @Nullable ByteBuffer filePositions;

    private SegmentIndex(
            ByteBuffer entries, int count, long dataBytes, @Nullable ByteBuffer filePositions) {
        this.filePositions = filePositions;
        this.entries = entries;
        this.count = count;
        this.dataBytes = dataBytes;
        this.intact =
                entries.getInt(count * ENTRY_BYTES) == MAGIC
                        && endsWithChecksum(entries)
                        && (filePositions == null || endsWithChecksum(filePositions));
    }

    private static boolean endsWithChecksum(ByteBuffer bytes) {
        int checksumAt = bytes.limit() - Integer.BYTES;
        return bytes.getInt(checksumAt) == checksum(bytes.slice(0, checksumAt));
    }

    /// Reads the index of a segment with the given size and number of payloads.
    public static SegmentIndex load(SegmentInput input, long fileBytes, int count)
            throws IOException {
        int indexBytes = count * ENTRY_BYTES + FOOTER_BYTES;
        long dataBytes = fileBytes - indexBytes;
        return new SegmentIndex(readFully(input, dataBytes, indexBytes), count, dataBytes, null);
    }

    /// Reads the index file of a linked segment.
    public static SegmentIndex loadLinked(SegmentInput input, SealedSegment segment)
            throws IOException {
        int indexBytes = segment.count() * ENTRY_BYTES + FOOTER_BYTES;
        return new SegmentIndex(
                readFully(input, 0, indexBytes),
                segment.count(),
                segment.payloadBytes(),
                readFully(input, indexBytes, (segment.count() + 1) * Integer.BYTES));
    }

    /// Returns the entries and the footer, as they were read.
    ByteBuffer encoded() {
        return entries.duplicate();
    }

    private static ByteBuffer readFully(SegmentInput input, long position, int bytes)
            throws IOException {
        ByteBuffer target = ByteBuffer.allocate(bytes);
        if (input.read(target, position) != bytes) {
            throw new IOException("the file ends before byte " + (position + bytes));
        }
        return target.flip();
    }

    static int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }

    static int checksum(long address, ByteBuffer payload) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Long.BYTES).putLong(0, address));
        crc.update(payload.duplicate());
        return (int) crc.getValue();
    }

    public boolean isIntact() {
        return intact;
    }

    public void requireIntact() throws IOException {
        if (!intact) {
            throw new IOException("checksum mismatch in the index, after byte " + dataBytes);
        }
    }

    public long address(int entry) {
        return entries.getLong(entry * ENTRY_BYTES);
    }

    public int position(int entry) {
        return entry == 0 ? 0 : entries.getInt((entry - 1) * ENTRY_BYTES + Long.BYTES);
    }

    /// Returns where a payload is stored, which differs from [#position] in a linked segment.
    public int filePosition(int entry) {
        return filePositions == null
                ? position(entry)
                : filePositions.getInt(entry * Integer.BYTES);
    }

    /// False only in a corrupt index.
    private boolean hasValidPositions(int entry) {
        return position(entry) >= 0
                && position(entry + 1) > position(entry)
                && position(entry + 1) <= dataBytes
                && filePosition(entry) >= 0;
    }

    public int bytes(int entry) {
        return position(entry + 1) - position(entry);
    }

    /// Returns the entry of the payload that contains `address`, or -1.
    public int find(long address) {
        if (!intact) {
            // A wrong address would mislead the binary search.
            return IntStream.range(0, count)
                    .filter(entry -> address(entry) == address)
                    .findFirst()
                    .orElse(-1);
        }
        int entry = countBelow(address + 1) - 1;
        return entry >= 0 && address < address(entry) + bytes(entry) ? entry : -1;
    }

    /// Returns the lowest start of a payload at or above `address`, or `Long.MAX_VALUE`.
    public long nextAddress(long address) {
        int entry = countBelow(address);
        return entry < count ? address(entry) : Long.MAX_VALUE;
    }

    private int countBelow(long address) {
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (address(middle) < address) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /// Reads and verifies a whole payload.
    public ByteBuffer read(SegmentInput input, int entry) throws IOException {
        if (!hasValidPositions(entry)) {
            throw new IOException("invalid position in index entry " + entry);
        }
        int from = filePosition(entry);
        int to = from + bytes(entry);
        ByteBuffer payload = readFully(input, from, to - from);
        if (checksum(address(entry), payload)
                != entries.getInt((entry + 1) * ENTRY_BYTES - Integer.BYTES)) {
            throw new IOException("checksum mismatch at bytes " + from + " to " + to);
        }
        return payload;
    }

    /// Verifies the index, and about `maxBytes` of payloads from entry `first`. Returns the next entry.
    public int verify(SegmentInput input, int first, long maxBytes) throws IOException {
        requireIntact();
        int entry = first;
        while (entry < count && position(entry) - position(first) < maxBytes) {
            read(input, entry++);
        }
        return entry;
    }
}
