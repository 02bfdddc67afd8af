package io.mainstay.messaging.queue.remote;

import io.mainstay.common.Check;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Splits a session's payloads into frames of limited size, and reassembles them.
///
/// ```
///  0         8      9
///  +---------+------+-------
///  | session | last | bytes
///  +---------+------+-------
/// ```
/// `last` is 1 in the frame that completes a payload. Frames of different sessions may interleave.
final class FrameSplitter {

    /// Below half a region of G1, which gives whole regions to larger arrays.
    static final int MAX_FRAME_BYTES = 504 << 10;

    private static final int HEADER_BYTES = Long.BYTES + 1;

    /// Partially received payloads, by session.
    private final Map<Long, List<ByteBuffer>> partial = new ConcurrentHashMap<>();

    /// A complete payload.
    record SessionPayload(long session, ByteBuffer bytes) {}

    static void send(long session, ByteBuffer bytes, Consumer<ByteBuffer> link) {
        do {
            int fragment = Math.min(bytes.remaining(), MAX_FRAME_BYTES - HEADER_BYTES);
            ByteBuffer frame = ByteBuffer.allocate(HEADER_BYTES + fragment).putLong(session);
            frame.put((byte) (fragment == bytes.remaining() ? 1 : 0));
            frame.put(bytes.slice(bytes.position(), fragment));
            bytes.position(bytes.position() + fragment);
            link.accept(frame.flip());
        } while (bytes.hasRemaining());
    }

    /// Returns the payload that this frame completes, or `null`. Pass only the frames of one node,
    /// in order.
    @Nullable SessionPayload reassemble(ByteBuffer frame) {
        Check.that(
                frame.remaining() >= HEADER_BYTES,
                "Queue session frame is shorter than its header: %d bytes",
                frame.remaining());
        long session = frame.getLong();
        boolean last = frame.get() == 1;
        if (last && !partial.containsKey(session)) {
            return new SessionPayload(session, frame.slice());
        }
        List<ByteBuffer> fragments = partial.computeIfAbsent(session, _ -> new ArrayList<>());
        fragments.add(frame.slice());
        if (!last) {
            return null;
        }
        partial.remove(session);
        ByteBuffer whole =
                ByteBuffer.allocate(fragments.stream().mapToInt(ByteBuffer::remaining).sum());
        fragments.forEach(whole::put);
        return new SessionPayload(session, whole.flip());
    }
}
