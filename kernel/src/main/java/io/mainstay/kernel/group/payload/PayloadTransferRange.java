package io.mainstay.kernel.group.payload;

import io.mainstay.kernel.group.StateMachine;

import java.io.IOException;
import java.nio.ByteBuffer;

/// The live payloads of an address range that another replica has requested. A payload is *live*
/// while a state machine needs it. An *address* is a byte position in the concatenation of a raft
/// group's entries.
///
/// @param to the end of the range
/// @param livenessOffset the last applied offset when the live payloads were determined
/// @param releaseOffset an offset whose state needs no released payload, although the state at
///     `livenessOffset` may; -1 if the two do not differ
public record PayloadTransferRange(
        LivePayloads range,
        long to,
        long livenessOffset,
        long releaseOffset,
        JournalPayloadStore payloads) {

    /// Reads the payloads into a response to
    /// [io.mainstay.kernel.group.snapshot.SnapshotServer#PAYLOADS]. Blocks, so do not call it on a
    /// kernel thread.
    ///
    /// @param max max bytes of the block, unless a single payload is larger
    /// @param localOnly whether to read only the local disk, without falling back to other replicas
    /// @throws IOException if a payload was released meanwhile or is unreadable
    public ByteBuffer read(int max, boolean localOnly) throws IOException {
        PayloadBlock.Builder block = new PayloadBlock.Builder();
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
                        localOnly
                                ? payloads.readLocal(address, bytes)
                                : payloads.read(address, bytes));
            } catch (PayloadReleasedException e) {
                if (releaseOffset < 0) {
                    throw e;
                }
                blockOffset = Math.max(livenessOffset, releaseOffset);
            } catch (IOException e) {
                if (!localOnly) {
                    throw e;
                }
                // An error would make the other replica retry.
                reached = address;
                break;
            }
        }
        return encodeResponse(reached, block, blockOffset);
    }

    /// Encodes the response to [io.mainstay.kernel.group.snapshot.SnapshotServer#PAYLOADS] and
    /// [io.mainstay.kernel.group.snapshot.SnapshotServer#REPAIR].
    public static ByteBuffer encodeResponse(
            long reached, PayloadBlock.Builder block, long blockOffset) {
        ByteBuffer encoded = block.isEmpty() ? ByteBuffer.allocate(0) : block.encode(blockOffset);
        return ByteBuffer.allocate(Long.BYTES + encoded.remaining())
                .putLong(reached)
                .put(encoded)
                .flip();
    }
}
