package io.mainstay.log.service;

import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.kernel.journal.UncheckedRange;
import io.mainstay.log.api.StoredRecords;
import io.mainstay.log.command.BatchHeader;
import io.mainstay.log.rules.BatchRules;
import io.mainstay.log.view.BatchPlace;
import io.mainstay.log.view.PartitionView;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Batches that are read when they are sent, from what the operating system has in memory: an answer takes no memory, and its bytes are still in the processor's cache when the
/// socket takes them.
///
/// Each is judged by its own checksum. The size of the answer is told by then, so in place of one that fails, and of all behind it, goes the beginning of a batch that is longer:
/// clients pass over that, and ask for it again. Then it is the first one, which is read at once, if need be by the journal's checksum or from another node.
///
/// One thread at a time.
final class LateBatches implements StoredRecords {

    /// To ask whether a smaller one is in memory costs as much as to read it.
    private static final int LATE_BYTES = 4 << 10;

    private static final byte[] ZEROS = new byte[LATE_BYTES];

    private final PartitionView partition;
    private final List<Piece> pieces = new ArrayList<>();
    private int bytes;
    private long next;
    private boolean cut;

    private LateBatches(PartitionView partition) {
        this.partition = partition;
    }

    /// Has the operating system read what it does not have in memory. May block.
    ///
    /// @param scratch has room for any batch; it holds anything afterwards
    /// @throws IOException if one that is read at once cannot be
    static LateBatches read(
            PartitionView partition, List<BatchPlace> places, PayloadStore bodies, ByteBuffer scratch)
            throws IOException {
        LateBatches all = new LateBatches(partition);
        for (BatchPlace place : places) {
            all.pieces.add(all.piece(place, bodies, scratch));
            all.bytes += place.bytes();
            all.next = place.lastOffset() + 1;
        }
        return all;
    }

    private Piece piece(BatchPlace place, PayloadStore bodies, ByteBuffer scratch) throws IOException {
        UncheckedRange stored = bodies.unchecked(place.address(), place.bytes());
        boolean late = !pieces.isEmpty() && place.bytes() >= LATE_BYTES;
        if (stored != null && late && stored.isInMemory()) {
            return new Batch(place, stored, null);
        }
        ByteBuffer read = scratch.slice(0, place.bytes());
        if (stored == null || !copies(stored, read)) {
            return new Batch(place, null, bodies.read(place.address(), place.bytes()));
        }
        return late
                ? new Batch(place, stored, null)
                : new Batch(place, null, ByteBuffer.allocate(place.bytes()).put(read).flip());
    }

    private static boolean copies(UncheckedRange stored, ByteBuffer batch) {
        return stored.copyTo(batch) && BatchRules.isIntact(batch.clear());
    }

    @Override
    public int bytes() {
        return bytes;
    }

    @Override
    public long next() {
        return next;
    }

    @Override
    public List<Piece> pieces() {
        return pieces;
    }

    @Override
    public List<ByteBuffer> parts() {
        ByteBuffer all = ByteBuffer.allocate(bytes);
        cut = false;
        pieces.forEach(piece -> piece.copyTo(all));
        return List.of(all.flip());
    }

    /// One that is on the disk, or was read.
    private final class Batch implements Piece {
        private final BatchPlace place;
        private final @Nullable UncheckedRange stored;
        private final @Nullable ByteBuffer read;

        Batch(BatchPlace place, @Nullable UncheckedRange stored, @Nullable ByteBuffer read) {
            this.place = place;
            this.stored = stored;
            this.read = read;
        }

        @Override
        public int bytes() {
            return place.bytes();
        }

        @Override
        public void copyTo(ByteBuffer target) {
            ByteBuffer batch = target.slice(target.position(), place.bytes());
            target.position(target.position() + place.bytes());
            if (cut) {
                empty(batch);
                return;
            }
            if (read != null) {
                batch.put(read.duplicate());
            } else if (stored == null || !copies(stored, batch)) {
                cut = true;
                empty(batch.clear());
                batch.putInt(BatchHeader.LENGTH_AT, bytes)
                        .put(BatchHeader.MAGIC_AT, (byte) BatchHeader.MAGIC);
            }
            batch.putLong(0, place.baseOffset())
                    .putInt(BatchHeader.LEADER_EPOCH_AT, partition.epochOf(place.baseOffset()));
        }
    }

    /// It holds what was read for somebody else, perhaps.
    private static void empty(ByteBuffer batch) {
        while (batch.hasRemaining()) {
            batch.put(ZEROS, 0, Math.min(ZEROS.length, batch.remaining()));
        }
    }
}
