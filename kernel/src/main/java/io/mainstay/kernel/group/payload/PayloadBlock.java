package io.mainstay.kernel.group.payload;

import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.UncheckedRange;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// The live payloads of an address range, copied so that older journal records can be released.
/// Stored as a record of type [io.mainstay.kernel.journal.RecordType#BODIES], whose header holds
/// the range. A payload is *live* while a state machine needs it. An *address* is a byte position
/// in the concatenation of a raft group's entries.
///
/// ```
/// livenessOffset (8) | count (4) | per payload: address (8), position after this table (4) | payloads
/// ```
/// Big-endian, in address order.
///
/// @param livenessOffset the last applied offset when the live payloads were determined; no later
///     state needs any other payload of the range
public record PayloadBlock(long start, long end, long recordEnd, int dataBytes, long livenessOffset)
        implements PayloadRecord {

    private static final int HEADER_BYTES = 12;
    private static final int ENTRY_BYTES = 12;

    public static PayloadBlock replayed(long start, long end, long recordEnd, ByteBuffer data) {
        return new PayloadBlock(
                start, end, recordEnd, data.remaining(), data.getLong(data.position()));
    }

    @Override
    public @Nullable ByteBuffer cached(long address, int bytes) {
        return null;
    }

    @Override
    public Content load(Journal journal) throws IOException {
        ByteBuffer data = PayloadRecord.read(this, journal);
        return (address, bytes) -> slice(data, address, bytes);
    }

    /// Without reading the table, the location is known only for a payload that fills the block, as
    /// a chunk of a large payload does.
    @Override
    public @Nullable UncheckedRange unchecked(Journal journal, long address, int bytes) {
        int table = HEADER_BYTES + ENTRY_BYTES;
        if (dataBytes != table + bytes) {
            return null;
        }
        UncheckedRange first = journal.payloadRange(recordEnd, dataBytes, HEADER_BYTES, Long.BYTES);
        UncheckedRange payload = journal.payloadRange(recordEnd, dataBytes, table, bytes);
        return first == null || payload == null ? null : new SinglePayload(address, first, payload);
    }

    /// @param storedAddress the first address in the table. A reader with a stale view may request
    ///     a released payload, and must not get another one of the same size
    private record SinglePayload(long address, UncheckedRange storedAddress, UncheckedRange payload)
            implements UncheckedRange {

        @Override
        public boolean isInMemory() {
            return payload.isInMemory();
        }

        @Override
        public boolean copyTo(ByteBuffer target) {
            ByteBuffer stored = ByteBuffer.allocate(Long.BYTES);
            return storedAddress.copyTo(stored)
                    && stored.getLong(0) == address
                    && payload.copyTo(target);
        }
    }

    /// @param data the content of a block's journal record
    public static ByteBuffer slice(ByteBuffer data, long address, int bytes) throws IOException {
        int count = data.getInt(Long.BYTES);
        int low = 0;
        int high = count - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (addressOf(data, middle) <= address) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        int payloads = HEADER_BYTES + count * ENTRY_BYTES;
        int first = positionOf(data, low);
        int limit = low + 1 < count ? positionOf(data, low + 1) : data.limit() - payloads;
        long from = first + address - addressOf(data, low);
        if (from < first || from + bytes > limit) {
            throw new PayloadReleasedException(
                    "no payload at address "
                            + address
                            + ": it was released when its neighbors were relocated");
        }
        return data.slice(payloads + (int) from, bytes);
    }

    private static long addressOf(ByteBuffer data, int index) {
        return data.getLong(HEADER_BYTES + index * ENTRY_BYTES);
    }

    private static int positionOf(ByteBuffer data, int index) {
        return data.getInt(HEADER_BYTES + index * ENTRY_BYTES + Long.BYTES);
    }

    /// Collects the payloads of a block. Not thread-safe.
    public static final class Builder {
        private long[] addresses = new long[16];
        private int[] positions = new int[16];
        private int count;
        private byte[] payloads = new byte[1024];
        private int length;

        public void add(long address, ByteBuffer payload) {
            if (count == addresses.length) {
                addresses = Arrays.copyOf(addresses, 2 * count);
                positions = Arrays.copyOf(positions, 2 * count);
            }
            addresses[count] = address;
            positions[count++] = length;
            int bytes = payload.remaining();
            if (length + bytes > payloads.length) {
                payloads = Arrays.copyOf(payloads, Math.max(length + bytes, 2 * payloads.length));
            }
            payload.duplicate().get(payloads, length, bytes);
            length += bytes;
        }

        boolean isEmpty() {
            return count == 0;
        }

        int bytes() {
            return HEADER_BYTES + count * ENTRY_BYTES + length;
        }

        ByteBuffer encode(long livenessOffset) {
            ByteBuffer data = ByteBuffer.allocate(bytes());
            data.putLong(livenessOffset).putInt(count);
            for (int i = 0; i < count; i++) {
                data.putLong(addresses[i]).putInt(positions[i]);
            }
            return data.put(payloads, 0, length).flip();
        }
    }
}
