package io.mainstay.kernel.group;

import org.apache.kafka.common.record.internal.MemoryRecords;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// Records with bodies as the journal's replay brings them, until a snapshot says at which address they begin. One thread.
final class PayloadReplay {

    /// Batches of the log, with addresses that begin anywhere.
    private final ArrayDeque<PackedExtents> runs = new ArrayDeque<>();

    private final PackedExtents.Builder builder;

    /// Where the sequence of all entries ends, counted as the addresses are.
    private long length;

    /// The offset behind the last batch.
    private long endOffset;

    private final List<PayloadBlock> blocks = new ArrayList<>();

    /// @param run the most batches that are kept as one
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

    /// The log was cut.
    void onTruncate(long offset) {
        endOffset = offset;
        discardFrom(offset);
    }

    /// The log was given up, and begins anew there.
    void onReset(long offset) {
        endOffset = offset;
        discardFrom(0);
    }

    private void endRun() {
        if (!builder.isEmpty()) {
            runs.add(builder.build());
        }
    }

    /// Forgets the batches from `offset` on.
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
            // Nothing before it can be cut then.
            if (!builder.isEmpty()) {
                endRun();
            }
        }
    }

    /// The batches before `offset`, once, with their addresses. A snapshot that another member sent
    /// may be durable without the log that ends there: how far what was replayed lies before it is
    /// not known then, and there are none.
    ///
    /// @param snapshotLength of the sequence of all entries before `offset`
    List<PackedExtents> takeBatches(long offset, long snapshotLength) {
        discardFrom(endOffset < offset ? 0 : offset);
        long shift = snapshotLength - length;
        List<PackedExtents> placed = runs.stream().map(run -> run.withStart(run.start() + shift)).toList();
        runs.clear();
        return placed;
    }

    /// The blocks, once.
    List<PayloadBlock> takeBlocks() {
        List<PayloadBlock> taken = List.copyOf(blocks);
        blocks.clear();
        return taken;
    }
}
