package io.mainstay.head.web;

import io.vertx.core.buffer.Buffer;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// An incomplete request body in small arrays. One growing array would take up to four times the
/// bytes that are counted: twice for its spare capacity, and twice in whole regions of G1.
final class BodyParts {
    private static final int PART_BYTES = 16 << 10;

    private final List<byte[]> parts = new ArrayList<>();
    private Buffer last = Buffer.buffer(0);
    private int length;

    int length() {
        return length;
    }

    void append(Buffer chunk) {
        length += chunk.length();
        if (last.appendBuffer(chunk).length() >= PART_BYTES) {
            parts.add(last.getBytes());
            last = Buffer.buffer(0);
        }
    }

    byte[] toArray() {
        if (parts.isEmpty()) {
            return last.getBytes();
        }
        ByteBuffer all = ByteBuffer.allocate(length);
        parts.forEach(all::put);
        return all.put(last.getBytes()).array();
    }

    void clear() {
        parts.clear();
        last = Buffer.buffer(0);
        length = 0;
    }
}
