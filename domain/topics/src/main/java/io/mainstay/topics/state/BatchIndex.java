package io.mainstay.topics.state;

import io.mainstay.common.Check;
import io.mainstay.common.StoredInput;
import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.kernel.group.StateMachine.PayloadSink;
import io.mainstay.topics.command.BatchHeader;
import io.mainstay.topics.view.BatchLocation;
import io.mainstay.topics.view.IndexBlock;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;

/// The offset index of one partition: its batches in order. Full blocks are moved to the
/// [BlockStore], except the latest, which caught-up consumers still need. A partition's heap use
/// therefore does not depend on its length. Apply thread only; published blocks are immutable.
final class BatchIndex {

    private static final int INITIAL_CAPACITY = 4;

    private static final IndexBlock[] NONE = {};

    /// The number of full blocks that stay in the heap.
    private static final int HEAP_BLOCKS = 1;

    private final BlockStore store;

    /// The full blocks, oldest first.
    private final List<IndexBlock> full = new ArrayList<>();

    /// A copy of `full` for readers, replaced on every change.
    private IndexBlock[] fullPublished = NONE;

    private long[] tailLongs = new long[0];
    private int count;
    private long tailBytes;
    private long tailMaxTimestampMs = Long.MIN_VALUE;

    /// The size and count of the batches that are not truncated.
    private long bytes;

    private long batches;

    /// The address of the oldest batch; [Long#MAX_VALUE] if there is none.
    private long lowestAddress = Long.MAX_VALUE;

    BatchIndex(BlockStore store) {
        this.store = store;
    }

    long bytes() {
        return bytes;
    }

    long batches() {
        return batches;
    }

    /// @param maxTimestampMs the batch's max timestamp, or its arrival time if its records have no
    ///     timestamp
    void add(
            long baseOffset,
            BatchHeader header,
            long address,
            int batchBytes,
            long maxTimestampMs) {
        if (count == IndexBlock.MAX_BATCHES) {
            full.add(tailBlock());
            resetTail();
            offloadBlocks();
            fullPublished = full.toArray(NONE);
        }
        put(
                new BatchLocation(
                        baseOffset,
                        baseOffset + header.lastOffsetDelta(),
                        address,
                        batchBytes,
                        maxTimestampMs));
        bytes += batchBytes;
        batches++;
        lowestAddress = Math.min(lowestAddress, address);
    }

    private void resetTail() {
        tailLongs = new long[0];
        count = 0;
        tailBytes = 0;
        tailMaxTimestampMs = Long.MIN_VALUE;
    }

    /// Readers may hold the array, so the entries that they can see are never overwritten.
    private void put(BatchLocation location) {
        int at = count * IndexBlock.LONGS_PER_BATCH;
        if (at == tailLongs.length) {
            int room = Math.max(INITIAL_CAPACITY * IndexBlock.LONGS_PER_BATCH, 2 * at);
            tailLongs = Arrays.copyOf(tailLongs, room);
        }
        tailLongs[at] = location.baseOffset();
        tailLongs[at + 1] = location.address();
        tailLongs[at + 2] =
                (long) location.bytes() << 32
                        | (int) (location.lastOffset() - location.baseOffset());
        tailLongs[at + 3] = location.maxTimestampMs();
        count++;
        tailBytes += location.bytes();
        tailMaxTimestampMs = Math.max(tailMaxTimestampMs, location.maxTimestampMs());
    }

    private IndexBlock tailBlock() {
        return new IndexBlock(
                tailLongs[0],
                IndexBlock.location(tailLongs, count - 1).lastOffset() + 1,
                tailLongs[1],
                tailMaxTimestampMs,
                tailBytes,
                count == IndexBlock.MAX_BATCHES ? crc(tailLongs, count) : 0,
                count,
                0,
                tailLongs);
    }

    private static int crc(long[] longs, int count) {
        CRC32C crc = new CRC32C();
        ByteBuffer all = ByteBuffer.allocate(count * IndexBlock.LONGS_PER_BATCH * Long.BYTES);
        all.asLongBuffer().put(longs, 0, count * IndexBlock.LONGS_PER_BATCH);
        crc.update(all);
        return (int) crc.getValue();
    }

    private void offloadBlocks() {
        for (int i = full.size() - 1 - HEAP_BLOCKS; i >= 0; i--) {
            IndexBlock block = full.get(i);
            long[] longs = block.longs();
            if (longs == null) {
                return;
            }
            long handle = store.put(longs);
            if (handle == 0) {
                return;
            }
            full.set(
                    i,
                    new IndexBlock(
                            block.firstOffset(),
                            block.endOffset(),
                            block.firstAddress(),
                            block.maxTimestampMs(),
                            block.bytes(),
                            block.crc(),
                            block.count(),
                            handle,
                            null));
        }
    }

    /// Removes the batches whose last record is before `offset`. A block that is still partly
    /// needed stays whole, including its summary fields.
    ///
    /// @param oldStart the previous log start offset
    void truncateBefore(long oldStart, long offset) {
        for (IndexBlock block : blocks()) {
            if (block.firstOffset() >= offset) {
                break;
            }
            if (block.firstOffset() >= oldStart && block.endOffset() <= offset) {
                bytes -= block.bytes();
                batches -= block.count();
                continue;
            }
            long[] longs = block.read(store);
            for (int i = 0; i < block.count(); i++) {
                BatchLocation location = IndexBlock.location(longs, i);
                if (location.lastOffset() >= oldStart && location.lastOffset() < offset) {
                    bytes -= location.bytes();
                    batches--;
                }
            }
        }
        while (!full.isEmpty() && full.getFirst().endOffset() <= offset) {
            drop(full.removeFirst());
        }
        if (full.isEmpty() && count > 0 && tailBlock().endOffset() <= offset) {
            resetTail();
        }
        fullPublished = full.toArray(NONE);
        lowestAddress = lowestAddressFrom(offset);
    }

    private void drop(IndexBlock block) {
        if (block.handle() != 0) {
            store.free(block.handle());
        }
    }

    void drop() {
        full.forEach(this::drop);
    }

    /// Returns all full blocks, for readers.
    IndexBlock[] full() {
        return fullPublished;
    }

    /// Returns the block that is still being filled.
    @Nullable IndexBlock tail() {
        return count == 0 ? null : tailBlock();
    }

    private List<IndexBlock> blocks() {
        List<IndexBlock> all = new ArrayList<>(full);
        if (count > 0) {
            all.add(tailBlock());
        }
        return all;
    }

    /// See [io.mainstay.kernel.group.StateMachine#payloadsNeededFrom].
    long lowestAddress() {
        return lowestAddress;
    }

    /// Returns the address of the oldest batch that has a record at or after `start`.
    private long lowestAddressFrom(long start) {
        IndexBlock first = full.isEmpty() ? tail() : full.getFirst();
        if (first == null) {
            return Long.MAX_VALUE;
        }
        long[] longs = first.read(store);
        return IndexBlock.location(longs, IndexBlock.find(longs, first.count(), start)).address();
    }

    /// See [io.mainstay.kernel.group.StateMachine#forEachPayload].
    void forEachPayload(long start, long from, long to, PayloadSink sink) {
        List<IndexBlock> all = blocks();
        for (int b = 0; b < all.size() && all.get(b).firstAddress() < to; b++) {
            if (b + 1 < all.size() && all.get(b + 1).firstAddress() <= from) {
                continue;
            }
            IndexBlock block = all.get(b);
            long[] longs = block.read(store);
            for (int i = 0; i < block.count(); i++) {
                BatchLocation location = IndexBlock.location(longs, i);
                if (location.lastOffset() >= start
                        && PayloadStore.mayReach(location.address(), location.bytes(), from)
                        && location.address() < to) {
                    sink.accept(location.address(), location.bytes());
                }
            }
        }
    }

    void forEachHandle(LongConsumer each) {
        full.stream().mapToLong(IndexBlock::handle).filter(handle -> handle != 0).forEach(each);
    }

    // --- snapshot ------------------------------------------------------------------------------

    /// @param withHandles whether to write block handles, which are valid only on this replica;
    ///     without them, equal state has equal bytes on all replicas
    void write(SnapshotLongWriter out, boolean withHandles) {
        out.put(bytes);
        out.put(batches);
        out.put(lowestAddress);
        out.put(full.size());
        for (IndexBlock block : full) {
            out.put(block.firstOffset());
            out.put(block.endOffset());
            out.put(block.firstAddress());
            out.put(block.maxTimestampMs());
            out.put(block.bytes());
            out.put(block.crc());
            if (withHandles) {
                out.put(block.handle());
                long[] longs = block.longs();
                if (longs != null) {
                    out.put(longs, IndexBlock.MAX_BATCHES * IndexBlock.LONGS_PER_BATCH);
                }
            }
        }
        out.put(count);
        out.put(tailLongs, count * IndexBlock.LONGS_PER_BATCH);
    }

    void read(StoredInput in) {
        bytes = in.getLong();
        batches = in.getLong();
        lowestAddress = in.getLong();
        for (long left = in.getLong(); left > 0; left--) {
            long first = in.getLong();
            long end = in.getLong();
            long address = in.getLong();
            long newest = in.getLong();
            long sum = in.getLong();
            int crc = (int) in.getLong();
            long handle = in.getLong();
            int count = IndexBlock.MAX_BATCHES;
            long[] longs = handle == 0 ? longs(in, count) : null;
            full.add(new IndexBlock(first, end, address, newest, sum, crc, count, handle, longs));
        }
        fullPublished = full.toArray(NONE);
        int last = (int) in.getLong();
        Check.that(
                last >= 0 && last <= IndexBlock.MAX_BATCHES,
                "Invalid batch count in an index block: %d",
                last);
        long[] longs = longs(in, last);
        for (int i = 0; i < last; i++) {
            put(IndexBlock.location(longs, i));
        }
    }

    private static long[] longs(StoredInput in, int batches) {
        long[] longs = new long[batches * IndexBlock.LONGS_PER_BATCH];
        for (int i = 0; i < longs.length; i++) {
            longs[i] = in.getLong();
        }
        return longs;
    }
}
