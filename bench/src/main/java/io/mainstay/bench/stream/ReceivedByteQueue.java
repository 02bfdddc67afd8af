package io.mainstay.bench.stream;

import java.nio.ByteBuffer;

/// Buffers bytes that were received but not yet consumed. Releases its array when it is empty,
/// because each of ten thousand connections has such buffers.
final class ReceivedByteQueue {

    private static final byte[] EMPTY = {};

    private byte[] bytes = EMPTY;
    private int from;
    private int to;

    void add(ByteBuffer source) {
        int length = source.remaining();
        if (to + length > bytes.length) {
            byte[] larger = new byte[Math.max(to - from + length, 2 * (to - from))];
            System.arraycopy(bytes, from, larger, 0, to - from);
            to -= from;
            from = 0;
            bytes = larger;
        }
        source.get(bytes, to, length);
        to += length;
    }

    int size() {
        return to - from;
    }

    int byteAt(int at) {
        return bytes[from + at] & 0xff;
    }

    int intAt(int at) {
        return byteAt(at) << 24 | byteAt(at + 1) << 16 | byteAt(at + 2) << 8 | byteAt(at + 3);
    }

    /// Removes and returns the next `length` bytes. The caller must consume them before it adds
    /// more.
    ByteBuffer take(int length) {
        ByteBuffer taken = ByteBuffer.wrap(bytes, from, length);
        from += length;
        if (from == to) {
            from = 0;
            to = 0;
            bytes = EMPTY;
        }
        return taken;
    }

    void skip(int length) {
        take(length);
    }
}
