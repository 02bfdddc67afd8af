package io.mainstay.topics.api;

import java.nio.ByteBuffer;
import java.util.List;

/// Consecutive whole record batches, as their producers sent them, with their offsets filled in.
public interface StoredRecords {

    StoredRecords NONE =
            new StoredRecords() {
                @Override
                public int bytes() {
                    return 0;
                }

                @Override
                public List<ByteBuffer> parts() {
                    return List.of();
                }
            };

    int bytes();

    /// Returns the offset after the last record; 0 if there are no records.
    default long nextOffset() {
        return 0;
    }

    /// Returns the [#bytes] in order. The caller owns the buffers but must not modify their
    /// content. Any thread.
    List<ByteBuffer> parts();

    /// Like [#parts], for a caller that copies the bytes into its own memory. It must copy each
    /// piece once, in order.
    default List<Piece> pieces() {
        return parts().stream().map(Piece::of).toList();
    }

    /// A part of the bytes, at most 1 MiB.
    interface Piece {

        static Piece of(ByteBuffer part) {
            return new Piece() {
                @Override
                public int bytes() {
                    return part.remaining();
                }

                @Override
                public void copyTo(ByteBuffer target) {
                    target.put(part.duplicate());
                }
            };
        }

        int bytes();

        /// Writes the bytes at the position of `target`, and advances that position.
        ///
        /// @throws java.io.UncheckedIOException if a batch above 1 MiB was deleted since it was
        ///     found; also thrown by [StoredRecords#parts] and [StoredRecords#copy]
        void copyTo(ByteBuffer target);
    }

    /// Copies all bytes into a new buffer.
    default ByteBuffer copy() {
        ByteBuffer copy = ByteBuffer.allocate(bytes());
        parts().forEach(copy::put);
        return copy.flip();
    }
}
