package io.mainstay.kernel.group.proposal;

import io.mainstay.kernel.group.LargeCommands;
import io.mainstay.kernel.group.transport.RaftFrame;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/// Payloads of large proposals that followers are sending to this leader, one chunk at a time.
///
/// Each holds a [reservation][LargeCommands#reserve] until it is complete or expires. Confined to
/// the driver thread.
final class PayloadUploads {

    /// Identifies a proposal of one sender process.
    record Key(long incarnation, long number) {}

    private static final class Upload {
        final ByteBuffer bytes;
        long lastChunkAt;

        Upload(int length) {
            this.bytes = ByteBuffer.allocate(length);
        }
    }

    private final LargeCommands memory;
    private final Map<Key, Upload> open = new LinkedHashMap<>();

    PayloadUploads(LargeCommands memory) {
        this.memory = memory;
    }

    /// Adds a chunk if it is the next one.
    ///
    /// @return the payload bytes received so far; -1 if there is no memory for the payload
    int add(Key key, RaftFrame.PayloadChunk chunk, long now) {
        Upload upload = open.get(key);
        if (upload == null) {
            if (chunk.position() > 0) {
                return 0;
            }
            if (!memory.reserve(chunk.payloadBytes())) {
                return -1;
            }
            upload = allocate(chunk.payloadBytes());
            if (upload == null) {
                return -1;
            }
            open.put(key, upload);
        }
        upload.lastChunkAt = now;
        if (chunk.position() == upload.bytes.position()) {
            upload.bytes.put(chunk.bytes());
        }
        return upload.bytes.position();
    }

    /// Returns `null` if the heap is too fragmented. The error must not kill the driver thread,
    /// which serves all groups.
    private @Nullable Upload allocate(int length) {
        try {
            return new Upload(length);
        } catch (OutOfMemoryError e) {
            memory.release(length);
            return null;
        }
    }

    /// Removes a complete payload. The caller releases its reservation.
    ByteBuffer take(Key key) {
        return Objects.requireNonNull(open.remove(key)).bytes.flip();
    }

    /// Drops the uploads whose sender has aborted or is down.
    void expire(long now) {
        if (!open.isEmpty()) {
            open.values()
                    .removeIf(
                            upload -> {
                                boolean expired =
                                        now - upload.lastChunkAt >= ProposalForwarder.TIMEOUT_NANOS;
                                if (expired) {
                                    memory.release(upload.bytes.capacity());
                                }
                                return expired;
                            });
        }
    }

    void clear() {
        open.values().forEach(upload -> memory.release(upload.bytes.capacity()));
        open.clear();
    }
}
