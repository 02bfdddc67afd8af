package io.mainstay.kernel.group.engine;

import io.mainstay.kernel.group.LargeCommands;

import org.apache.kafka.server.common.OffsetAndEpoch;

import java.nio.ByteBuffer;

/// The state of a leader's snapshot, received into memory for a [RemoteLogTail]. Filled by the driver
/// thread, then read by the apply thread.
final class RemoteState {
    /// A larger state would compete for the heap with the one that it replaces.
    private static final int MAX_BYTES = 32 << 20;

    final OffsetAndEpoch id;
    private final LargeCommands memory;
    private ByteBuffer bytes = ByteBuffer.allocate(0);

    RemoteState(OffsetAndEpoch id, LargeCommands memory) {
        this.id = id;
        this.memory = memory;
    }

    int position() {
        return bytes.position();
    }

    /// Adds a response to [io.mainstay.kernel.group.snapshot.SnapshotServer#STATE]. Returns false if the
    /// state does not fit in memory.
    boolean add(ByteBuffer response) {
        long size = response.getLong();
        if (bytes.capacity() == 0) {
            if (size > MAX_BYTES || !memory.reserve((int) size)) {
                return false;
            }
            bytes = ByteBuffer.allocate((int) size);
        }
        bytes.put(response);
        return true;
    }

    boolean isComplete() {
        return bytes.capacity() > 0 && !bytes.hasRemaining();
    }

    ByteBuffer content() {
        return bytes.duplicate().flip();
    }

    void release() {
        memory.release(bytes.capacity());
        bytes = ByteBuffer.allocate(0);
    }
}
