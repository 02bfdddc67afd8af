package io.mainstay.topics.service;

import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.kernel.journal.UncheckedRange;
import io.mainstay.topics.api.StoredRecords;
import io.mainstay.topics.command.BatchHeader;
import io.mainstay.topics.rules.BatchRules;
import io.mainstay.topics.view.BatchLocation;
import io.mainstay.topics.view.PartitionView;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Batches that are read from the page cache only when they are sent. A response therefore holds no
/// memory, and its bytes are still in the CPU cache when the socket takes them.
///
/// Each batch is verified against its own CRC. The response size is already fixed by then, so a
/// batch that fails, and all after it, are replaced by the start of an oversized batch. Clients
/// discard such a partial batch and fetch it again. It is then the first batch of a response, which
/// is read eagerly, if necessary with the journal's checksum or from another node.
///
/// Used by one thread at a time.
final class LazyBatches implements StoredRecords {

    /// For a smaller batch, checking whether it is in the page cache costs as much as reading it.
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

    /// Loads the batches that are not in the page cache into it. May block.
    ///
    /// @param scratch has room for any batch; its content is undefined afterwards
    /// @throws IOException if the first batch cannot be read
    static LazyBatches read(
            PartitionView partition,
            List<BatchLocation> locations,
            PayloadStore payloads,
            ByteBuffer scratch)
            throws IOException {
        LazyBatches all = new LazyBatches(partition);
        for (BatchLocation location : locations) {
            try {
                all.pieces.add(all.piece(location, payloads, scratch));
            } catch (IOException e) {
                if (all.pieces.isEmpty()) {
                    throw e;
                }
                break; // The next fetch starts at this batch, and gets the error.
            }
            all.bytes += location.bytes();
            all.next = location.lastOffset() + 1;
        }
        return all;
    }

    private Piece piece(BatchLocation location, PayloadStore payloads, ByteBuffer scratch)
            throws IOException {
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

    /// A batch that is either still on disk or already read.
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

    /// The buffer may still hold data that was read for another client.
    private static void zeroFill(ByteBuffer batch) {
        while (batch.hasRemaining()) {
            batch.put(ZEROS, 0, Math.min(ZEROS.length, batch.remaining()));
        }
    }
}
