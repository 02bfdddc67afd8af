package io.mainstay.head.amqp10;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Collects the transfers of one message in chunks. One growing array would take up to three times
/// the bytes that the input limits count.
final class PartialMessage {
    private static final int MIN_CHUNK_BYTES = 32 << 10;

    private final List<byte[]> chunks = new ArrayList<>();
    private ByteArrayOutputStream tail = new ByteArrayOutputStream();
    private int size;

    int size() {
        return size;
    }

    void append(ByteBuffer payload) {
        size += payload.remaining();
        tail.write(
                payload.array(), payload.arrayOffset() + payload.position(), payload.remaining());
        if (tail.size() >= MIN_CHUNK_BYTES) {
            chunks.add(tail.toByteArray());
            tail = new ByteArrayOutputStream();
        }
    }

    ByteBuffer join() {
        ByteBuffer message = ByteBuffer.allocate(size);
        chunks.forEach(message::put);
        return message.put(tail.toByteArray()).flip();
    }
}
