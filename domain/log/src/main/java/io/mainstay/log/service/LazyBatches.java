package io.mainstay.log.service;

import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.kernel.journal.UncheckedRange;
import io.mainstay.log.api.StoredRecords;
import io.mainstay.log.command.BatchHeader;
import io.mainstay.log.rules.BatchRules;
import io.mainstay.log.view.BatchLocation;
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
final class LazyBatches implements StoredRecords {

    /// To ask whether a smaller one is in memory costs as much as to read it.
    private static final int MIN_LAZY_BYTES = 4 << 10;

    private static final byte[] ZEROS = new byte[MIN_LAZY_BYTES];

    private final PartitionView partition;
    private final List<Piece> pieces = new ArrayList<>();
    private int bytes;
    private long next;
    private boolean truncated;

    private LazyBatches(PartitionView partition) {
        this.partition = partition;
    }

    /// Has the operating system read what it does not have in memory. May block.
    ///
    /// @param scratch has room for any batch; it holds anything afterwards
    /// @throws IOException if one that is read at once cannot be
    static LazyBatches read(
            PartitionView partition, List<BatchLocation> locations, PayloadStore payloads, ByteBuffer scratch)
            throws IOException {
        LazyBatches all = new LazyBatches(partition);
        for (BatchLocation location : locations) {
            all.pieces.add(all.piece(location, payloads, scratch));
            all.bytes += location.bytes();
            all.next = location.lastOffset() + 1;
        }
        return all;
    }

    private Piece piece(BatchLocation location, PayloadStore payloads, ByteBuffer scratch) throws IOException {
        UncheckedRange stored = payloads.unchecked(location.address(), location.bytes());
        boolean lazy = !pieces.isEmpty() && location.bytes() >= MIN_LAZY_BYTES;
        if (stored != null && lazy && stored.isInMemory()) {
            return new Batch(location, stored, null);
        }
        ByteBuffer read = scratch.slice(0, location.bytes());
        if (stored == null || !copyVerified(stored, read)) {
            return new Batch(location, null, payloads.read(location.address(), location.bytes()));
        }
        return lazy
                ? new Batch(location, stored, null)
                : new Batch(location, null, ByteBuffer.allocate(location.bytes()).put(read).flip());
    }

    private static boolean copyVerified(UncheckedRange stored, ByteBuffer batch) {
        return stored.copyTo(batch) && BatchRules.isIntact(batch.clear());
    }

    @Override
    public int bytes() {
        return bytes;
    }

    @Override
    public long nextOffset() {
        return next;
    }

    @Override
    public List<Piece> pieces() {
        return pieces;
    }

    @Override
    public List<ByteBuffer> parts() {
        ByteBuffer all = ByteBuffer.allocate(bytes);
        truncated = false;
        pieces.forEach(piece -> piece.copyTo(all));
        return List.of(all.flip());
    }

    /// One that is on the disk, or was read.
    private final class Batch implements Piece {
        private final BatchLocation location;
        private final @Nullable UncheckedRange stored;
        private final @Nullable ByteBuffer read;

        Batch(BatchLocation location, @Nullable UncheckedRange stored, @Nullable ByteBuffer read) {
            this.location = location;
            this.stored = stored;
            this.read = read;
        }

        @Override
        public int bytes() {
            return location.bytes();
        }

        @Override
        public void copyTo(ByteBuffer target) {
            ByteBuffer batch = target.slice(target.position(), location.bytes());
            target.position(target.position() + location.bytes());
            if (truncated) {
                zeroFill(batch);
                return;
            }
            if (read != null) {
                batch.put(read.duplicate());
            } else if (stored == null || !copyVerified(stored, batch)) {
                truncated = true;
                zeroFill(batch.clear());
                batch.putInt(BatchHeader.LENGTH_AT, bytes)
                        .put(BatchHeader.MAGIC_AT, (byte) BatchHeader.MAGIC);
            }
            batch.putLong(0, location.baseOffset())
                    .putInt(BatchHeader.LEADER_EPOCH_AT, partition.epochOf(location.baseOffset()));
        }
    }

    /// It holds what was read for somebody else, perhaps.
    private static void zeroFill(ByteBuffer batch) {
        while (batch.hasRemaining()) {
            batch.put(ZEROS, 0, Math.min(ZEROS.length, batch.remaining()));
        }
    }
}
