package io.mainstay.log.api;

import java.nio.ByteBuffer;
import java.util.List;

/// Whole batches of records that follow each other, as their producers sent them, with their offsets.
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

    /// The offset behind the last record; 0 if there are none.
    default long nextOffset() {
        return 0;
    }

    /// The [#bytes] in order. The buffers are the caller's, what is in them is not to be changed. Any thread.
    List<ByteBuffer> parts();

    /// The same for who writes them to memory of its own, each once and in order.
    default List<Piece> pieces() {
        return parts().stream().map(Piece::of).toList();
    }

    /// Some of the bytes, 1 MiB at most.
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

        /// Puts its bytes at the position of `target`, which moves behind them.
        ///
        /// @throws java.io.UncheckedIOException if a batch above 1 MiB was deleted since it was
        ///     found; [StoredRecords#parts] and [StoredRecords#copy] likewise
        void copyTo(ByteBuffer target);
    }

    /// As a buffer of their own.
    default ByteBuffer copy() {
        ByteBuffer copy = ByteBuffer.allocate(bytes());
        parts().forEach(copy::put);
        return copy.flip();
    }
}
