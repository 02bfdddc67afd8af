package io.mainstay.kernel.group.payload;

import org.apache.kafka.common.record.internal.MemoryRecords;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// Collects the records with payloads during a journal replay, until a snapshot determines their
/// addresses (byte positions in the concatenation of the raft group's entries). Not thread-safe.
final class PayloadReplay {

    /// The log's batches, with provisional addresses relative to an arbitrary origin.
    private final ArrayDeque<PackedExtents> runs = new ArrayDeque<>();

    private final PackedExtents.Builder builder;

    /// The provisional address after the last entry.
    private long length;

    /// The offset after the last batch.
    private long endOffset;

    private final List<PayloadBlock> blocks = new ArrayList<>();

    /// @param run max batches per packed run
    PayloadReplay(int run) {
        builder = new PackedExtents.Builder(run);
    }

    void onBatch(long lastOffset, long recordEnd, ByteBuffer payload) {
        endOffset = lastOffset + 1;
        MemoryRecords records = MemoryRecords.readableRecords(payload.duplicate());
        if (!records.batches().iterator().next().isControlBatch()) {
            long start = length;
            length += PayloadExtent.length(records);
            add(new PayloadExtent(start, length, recordEnd, payload.remaining(), lastOffset, null));
        }
    }

    private void add(PayloadExtent batch) {
        if (builder.isFull()) {
            runs.add(builder.build());
        }
        builder.add(batch);
    }

    void onBlock(PayloadBlock block) {
        blocks.add(block);
    }

    void discardBlocks() {
        blocks.clear();
    }

    /// Handles a truncation of the log.
    void onTruncate(long offset) {
        endOffset = offset;
        discardFrom(offset);
    }

    /// Handles a reset of the log to a snapshot at `offset`.
    void onReset(long offset) {
        endOffset = offset;
        discardFrom(0);
    }

    private void endRun() {
        if (!builder.isEmpty()) {
            runs.add(builder.build());
        }
    }

    /// Discards the batches at and after `offset`.
    void discardFrom(long offset) {
        endRun();
        while (!runs.isEmpty() && runs.getLast().lastOffset() >= offset) {
            PackedExtents last = runs.removeLast();
            length = last.start();
            last.forEach(
                    extent -> {
                        if (extent.lastOffset() < offset) {
                            length = extent.end();
                            add(extent);
                        }
                    });
            // Part of this run remains, so earlier runs are not affected.
            if (!builder.isEmpty()) {
                endRun();
            }
        }
    }

    /// Removes and returns the batches before `offset`, with their final addresses. A snapshot from
    /// another replica may be durable although the local log does not reach it. The gap is unknown
    /// then, so no batches are returned.
    ///
    /// @param snapshotLength total bytes of all entries before `offset`
    List<PackedExtents> takeBatches(long offset, long snapshotLength) {
        discardFrom(endOffset < offset ? 0 : offset);
        long shift = snapshotLength - length;
        List<PackedExtents> placed =
                runs.stream().map(run -> run.withStart(run.start() + shift)).toList();
        runs.clear();
        return placed;
    }

    /// Removes and returns the blocks.
    List<PayloadBlock> takeBlocks() {
        List<PayloadBlock> taken = List.copyOf(blocks);
        blocks.clear();
        return taken;
    }
}
