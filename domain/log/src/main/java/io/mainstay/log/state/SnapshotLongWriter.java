package io.mainstay.log.state;

import io.mainstay.kernel.group.StateMachine.SnapshotSink;

import java.nio.ByteBuffer;

/// Writes a snapshot as numbers of eight bytes, in pieces: a large state is never gathered in the heap.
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

    /// @param count how many of them, from the first on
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
