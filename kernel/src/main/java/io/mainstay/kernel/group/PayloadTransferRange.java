package io.mainstay.kernel.group;

import java.io.IOException;
import java.nio.ByteBuffer;

/// What of a range of bodies another member needs.
///
/// @param to the end of the range
/// @param livenessOffset the last offset that was applied
/// @param releaseOffset an offset whose state needs nothing of what was let go, though the state at
///     `livenessOffset` may; -1 if there is no such difference
record PayloadTransferRange(LivePayloads range, long to, long livenessOffset, long releaseOffset, JournalPayloadStore payloads) {

    /// See [SnapshotServer#PAYLOADS]. Not on the kernel's threads.
    ///
    /// @param max bytes of the block, unless one body is larger
    /// @param localOnly only what this disk has: nobody else is asked
    /// @throws IOException if one of them was let go meanwhile, or cannot be read
    ByteBuffer read(int max, boolean localOnly) throws IOException {
        PayloadBlock.Builder block = new PayloadBlock.Builder(range.from());
        long reached = to;
        long blockOffset = livenessOffset;
        for (int i = 0; i < range.count(); i++) {
            int bytes = range.bytes(i);
            if (!block.isEmpty()
                    && block.bytes() + bytes + StateMachine.PAYLOAD_OVERHEAD_BYTES > max) {
                reached = range.address(i);
                break;
            }
            long address = range.address(i);
            try {
                block.add(
                        address,
                        localOnly ? payloads.readLocal(address, bytes) : payloads.read(address, bytes));
            } catch (PayloadReleasedException e) {
                if (releaseOffset < 0) {
                    throw e;
                }
                blockOffset = Math.max(livenessOffset, releaseOffset);
            }
        }
        return encodeResponse(reached, block, blockOffset);
    }

    /// Encodes the response to [SnapshotServer#PAYLOADS] and [SnapshotServer#REPAIR].
    static ByteBuffer encodeResponse(long reached, PayloadBlock.Builder block, long blockOffset) {
        ByteBuffer encoded = block.isEmpty() ? ByteBuffer.allocate(0) : block.encode(blockOffset);
        return ByteBuffer.allocate(Long.BYTES + encoded.remaining())
                .putLong(reached)
                .put(encoded)
                .flip();
    }
}
