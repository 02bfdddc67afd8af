package io.mainstay.head.amqp10.wire;

import io.netty.buffer.ByteBuf;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// An encoded message in parts, which the frames of a delivery consume. The body is not copied until then.
public final class TransferPayload {

    private final List<ByteBuffer> parts = new ArrayList<>(3);
    private int current;
    private int remaining;

    public TransferPayload add(ByteBuffer part) {
        parts.add(part.slice());
        remaining += part.remaining();
        return this;
    }

    public int remaining() {
        return remaining;
    }

    /// Moves the next `bytes` bytes to `target`.
    public void moveTo(ByteBuf target, int bytes) {
        remaining -= bytes;
        for (int left = bytes; left > 0; ) {
            ByteBuffer part = parts.get(current);
            int length = Math.min(left, part.capacity() - part.position());
            target.writeBytes(part.limit(part.position() + length));
            left -= length;
            if (part.position() == part.capacity()) {
                current++;
            }
        }
    }
}
