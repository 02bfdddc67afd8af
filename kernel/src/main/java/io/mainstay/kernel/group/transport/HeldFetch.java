package io.mainstay.kernel.group.transport;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Identifies a follower's fetch that its leader holds until there is new data. The body of a shared
/// heartbeat is a list of these.
///
/// ```
/// group (4) | correlation id (4) | the follower's incarnation (8) | high watermark (8)
/// ```
///
/// @param highWatermark the leader's in a confirmation; otherwise -1
public record HeldFetch(int group, int correlationId, long incarnation, long highWatermark) {
    static final int BYTES = 24;

    public boolean isSameAs(HeldFetch other) {
        return group == other.group
                && correlationId == other.correlationId
                && incarnation == other.incarnation;
    }

    public HeldFetch withHighWatermark(long offset) {
        return new HeldFetch(group, correlationId, incarnation, offset);
    }

    void write(ByteBuffer body) {
        body.putInt(group).putInt(correlationId).putLong(incarnation).putLong(highWatermark);
    }

    /// @throws java.nio.BufferUnderflowException if the last one is truncated
    public static List<HeldFetch> readAll(ByteBuffer body) {
        List<HeldFetch> fetches = new ArrayList<>();
        while (body.hasRemaining()) {
            fetches.add(
                    new HeldFetch(body.getInt(), body.getInt(), body.getLong(), body.getLong()));
        }
        return fetches;
    }
}
