package io.mainstay.topics.state;

import io.mainstay.kernel.group.StateMachine.SnapshotSink;

import java.nio.ByteBuffer;

/// Writes a snapshot as 8-byte numbers through a small buffer, so that a large state is never held
/// in the heap as a whole.
final class SnapshotLongWriter {

    private static final int BUFFER_BYTES = 8 << 10;

    private final SnapshotSink sink;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);

    SnapshotLongWriter(SnapshotSink sink) {
        this.sink = sink;
    }

    void put(long number) {
        if (buffer.remaining() < Long.BYTES) {
            flush();
        }
        buffer.putLong(number);
    }

    /// @param count the number of leading elements to write
    void put(long[] numbers, int count) {
        for (int i = 0; i < count; i++) {
            put(numbers[i]);
        }
    }

    void flush() {
        sink.write(buffer.flip());
        buffer.clear();
    }
}
