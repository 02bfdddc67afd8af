package io.mainstay.topics.batch;

import io.mainstay.topics.command.BatchHeader;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/// Streams the records of a valid batch into a new one, with a given codec and numbered from 0.
final class BatchRewriter {

    /// Length, attributes, timestamp delta and offset delta of a record.
    static final int MAX_HEAD_BYTES = 5 + 1 + 10 + 5;

    private BatchRewriter() {}

    /// Returns the new batch, without its checksum; `null` if it exceeds `maxBytes`.
    static @Nullable ByteBuffer rewrite(ByteBuffer batch, Compression target, int maxBytes)
            throws IOException {
        BatchHeader header = BatchHeader.read(batch);
        BoundedOutput sink = new BoundedOutput(batch.remaining(), maxBytes);
        sink.write(batch.slice(batch.position(), BatchHeader.BYTES));
        ByteBuffer scratch = ByteBuffer.allocate(MAX_HEAD_BYTES);
        try (RecordCursor cursor = new RecordCursor(batch, Integer.MAX_VALUE);
                OutputStream out = target.wrapForOutput(sink, (byte) BatchHeader.MAGIC)) {
            for (int index = 0; index <= header.lastOffsetDelta() && !sink.overflowed; index++) {
                cursor.readHead();
                copyRecord(cursor, index, scratch, out);
            }
        }
        if (sink.overflowed) {
            return null;
        }
        ByteBuffer written = sink.buffer().flip();
        int attributes = (header.attributes() & ~BatchHeader.CODEC_MASK) | target.type().id;
        return written.putShort(BatchHeader.ATTRIBUTES_AT, (short) attributes)
                .putInt(BatchHeader.LENGTH_AT, written.limit() - BatchHeader.BEFORE_LENGTH_BYTES);
    }

    /// Writes the record whose head was just read, with `index` as its offset delta.
    static void copyRecord(RecordCursor cursor, int index, ByteBuffer scratch, OutputStream out)
            throws IOException {
        int headBytes =
                1
                        + ByteUtils.sizeOfVarlong(cursor.timestampDelta())
                        + ByteUtils.sizeOfVarint(index);
        ByteUtils.writeVarint(headBytes + (int) cursor.remaining(), scratch.clear());
        ByteUtils.writeVarlong(cursor.timestampDelta(), scratch.put(cursor.attributes()));
        ByteUtils.writeVarint(index, scratch);
        out.write(scratch.array(), 0, scratch.position());
        cursor.copyBody(out);
    }

    /// Discards bytes beyond the limit. It does not throw, so that a codec always closes cleanly
    /// and frees its native memory.
    private static final class BoundedOutput extends ByteBufferOutputStream {

        private final int maxBytes;
        private boolean overflowed;

        BoundedOutput(int initialBytes, int maxBytes) {
            super(initialBytes);
            this.maxBytes = maxBytes;
        }

        private boolean fits(int bytes) {
            overflowed |= bytes > maxBytes - position();
            if (!overflowed && bytes > remaining()) {
                // Doubles the capacity; the superclass would grow it by only a tenth.
                ensureRemaining(Math.clamp(position(), bytes, maxBytes - position()));
            }
            return !overflowed;
        }

        @Override
        public void write(int value) {
            if (fits(1)) {
                super.write(value);
            }
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            if (fits(length)) {
                super.write(bytes, offset, length);
            }
        }
    }
}
