package io.mainstay.topics.service;

import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.kernel.journal.UncheckedRange;
import io.mainstay.topics.api.StoredRecords;
import io.mainstay.topics.command.BatchHeader;
import io.mainstay.topics.view.BatchLocation;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/// One batch that is stored as a large command, which is a command split over several raft log
/// entries. It is read chunk by chunk as the socket accepts data, so a response holds no memory
/// however slow its consumer is.
///
/// A reader thread first verifies the whole batch against its checksum, which also loads it into
/// the page cache, and records a checksum for each chunk. A chunk that no longer matches when it is
/// sent (it was deleted meanwhile) throws [UncheckedIOException]. The response is then incomplete
/// and its connection must be closed, because not every client verifies checksums.
final class LargeBatch implements StoredRecords {

    private final BatchLocation location;
    private final int leaderEpoch;
    private final PayloadStore payloads;
    private final List<Piece> pieces = new ArrayList<>();

    private LargeBatch(BatchLocation location, int leaderEpoch, PayloadStore payloads) {
        this.location = location;
        this.leaderEpoch = leaderEpoch;
        this.payloads = payloads;
    }

    /// May block.
    ///
    /// @param scratch has room for a chunk
    /// @throws IOException if neither this node nor another replica has the batch intact
    static LargeBatch read(
            BatchLocation location, int leaderEpoch, PayloadStore payloads, ByteBuffer scratch)
            throws IOException {
        LargeBatch batch = new LargeBatch(location, leaderEpoch, payloads);
        if (!batch.verify(scratch, false) && !batch.verify(scratch, true)) {
            throw new IOException(
                    "the batch at offset %d does not match its checksum"
                            .formatted(location.baseOffset()));
        }
        return batch;
    }

    /// @param repairing whether to also read each chunk with the journal's checksum, or from
    ///     another replica, and keep the chunks that are corrupt on this disk in the heap
    private boolean verify(ByteBuffer scratch, boolean repairing) throws IOException {
        pieces.clear();
        CRC32C whole = new CRC32C();
        int expected = 0;
        for (PayloadStore.Chunk chunk : payloads.chunks(location.address(), location.bytes())) {
            ByteBuffer bytes = scratch.slice(0, chunk.bytes());
            boolean onDisk = copyFromDisk(chunk, bytes);
            if (!onDisk || repairing) {
                ByteBuffer checked = payloads.read(chunk.address(), chunk.bytes()).slice();
                onDisk &= checked.equals(bytes);
                bytes = checked;
            }
            ByteBuffer covered = bytes.duplicate();
            if (pieces.isEmpty()) {
                if (bytes.getInt(BatchHeader.LENGTH_AT)
                                != location.bytes() - BatchHeader.BEFORE_LENGTH_BYTES
                        || bytes.get(BatchHeader.MAGIC_AT) != BatchHeader.MAGIC) {
                    return false;
                }
                expected = bytes.getInt(BatchHeader.CRC_AT);
                covered.position(BatchHeader.ATTRIBUTES_AT);
            }
            whole.update(covered);
            pieces.add(new ChunkPiece(chunk, crc(bytes), onDisk ? null : bytes));
        }
        return (int) whole.getValue() == expected;
    }

    private boolean copyFromDisk(PayloadStore.Chunk chunk, ByteBuffer target) {
        UncheckedRange stored = payloads.unchecked(chunk.address(), chunk.bytes());
        return stored != null && stored.copyTo(target.duplicate());
    }

    private static int crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }

    @Override
    public int bytes() {
        return location.bytes();
    }

    @Override
    public long nextOffset() {
        return location.lastOffset() + 1;
    }

    @Override
    public List<Piece> pieces() {
        return pieces;
    }

    @Override
    public List<ByteBuffer> parts() {
        return List.of(copy());
    }

    @Override
    public ByteBuffer copy() {
        ByteBuffer all = ByteBuffer.allocate(location.bytes());
        pieces.forEach(piece -> piece.copyTo(all));
        return all.flip();
    }

    private final class ChunkPiece implements Piece {
        private final PayloadStore.Chunk chunk;
        private final int crc;

        /// The chunk's bytes, if they cannot be copied from disk.
        private final @Nullable ByteBuffer held;

        ChunkPiece(PayloadStore.Chunk chunk, int crc, @Nullable ByteBuffer held) {
            this.chunk = chunk;
            this.crc = crc;
            this.held = held;
        }

        @Override
        public int bytes() {
            return chunk.bytes();
        }

        @Override
        public void copyTo(ByteBuffer target) {
            ByteBuffer slice = target.slice(target.position(), chunk.bytes());
            if (held != null) {
                slice.duplicate().put(held.duplicate());
            } else if (!copyFromDisk(chunk, slice) || crc(slice) != crc) {
                throw new UncheckedIOException(
                        new IOException(
                                "the batch at offset %d was deleted or moved while it was read"
                                        .formatted(location.baseOffset())));
            }
            if (chunk.address() == location.address()) {
                slice.putLong(0, location.baseOffset())
                        .putInt(BatchHeader.LEADER_EPOCH_AT, leaderEpoch);
            }
            target.position(target.position() + chunk.bytes());
        }
    }
}
