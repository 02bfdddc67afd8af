package io.mainstay.messaging.queue.leader;

import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.function.Supplier;

/// Lets the queues that read the same large message share one copy of it. It compares contents and
/// retains no message, so it never needs invalidation. Thread-safe.
final class LargeMessageInterner {
    private static final int MIN_BYTES = 256 << 10;
    private static final int MAX_RECENT = 8;

    /// Newest first. Guarded by `this`.
    private final ArrayDeque<WeakReference<byte[]>> recent = new ArrayDeque<>();

    /// Returns a copy, which the caller must not modify.
    ByteBuffer copyOf(ByteBuffer message) {
        return ByteBuffer.wrap(
                message.remaining() < MIN_BYTES
                        ? toArray(message)
                        : intern(message, () -> toArray(message)));
    }

    /// Like [#copyOf], for a message that is a whole array. Takes ownership of it.
    ByteBuffer adopt(ByteBuffer message) {
        return ByteBuffer.wrap(intern(message, message::array));
    }

    private synchronized byte[] intern(ByteBuffer message, Supplier<byte[]> ownCopy) {
        for (WeakReference<byte[]> reference : recent) {
            if (reference.get() instanceof byte[] known && message.equals(ByteBuffer.wrap(known))) {
                return known;
            }
        }
        byte[] copy = ownCopy.get();
        recent.addFirst(new WeakReference<>(copy));
        if (recent.size() > MAX_RECENT) {
            recent.removeLast();
        }
        return copy;
    }

    private static byte[] toArray(ByteBuffer message) {
        byte[] bytes = new byte[message.remaining()];
        message.get(message.position(), bytes);
        return bytes;
    }
}
