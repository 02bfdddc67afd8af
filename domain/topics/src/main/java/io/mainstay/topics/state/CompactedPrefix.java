package io.mainstay.topics.state;

import io.mainstay.common.StoredInput;
import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.group.StateMachine.PayloadSink;
import io.mainstay.topics.command.PartitionCommand.FinishCompaction;
import io.mainstay.topics.command.PartitionCommand.Rewrite;
import io.mainstay.topics.view.IndexBlock;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.function.LongConsumer;

/// The compacted older part of a partition, without superseded records. A compaction pass rewrites
/// all its surviving records; readers see the previous version until the pass finishes. Apply
/// thread only.
final class CompactedPrefix {

    private static final IndexBlock[] NONE = {};

    private final BlockStore store;
    private BatchIndex batches;

    /// The output of the current pass; `null` if there is no pass or it was aborted.
    private @Nullable BatchIndex passOutput;

    /// The number of the latest pass, starting at 1.
    private int pass;

    private long end;
    private IndexBlock[] published = NONE;

    CompactedPrefix(BlockStore store) {
        this.store = store;
        this.batches = new BatchIndex(store);
    }

    /// Returns the first offset that is not in this prefix.
    long end() {
        return end;
    }

    int pass() {
        return pass;
    }

    long bytes() {
        return batches.bytes();
    }

    /// @return false if the batch's pass was aborted or superseded
    boolean add(Rewrite batch) {
        if (batch.pass() > pass) {
            beginPass(batch.pass());
        }
        BatchIndex to = passOutput;
        if (to == null || batch.pass() < pass) {
            return false;
        }
        to.add(
                batch.baseOffset(),
                batch.header(),
                batch.address(),
                batch.bytes(),
                batch.header().maxTimestampMs());
        return true;
    }

    private void beginPass(int newPass) {
        abortPass();
        pass = newPass;
        passOutput = new BatchIndex(store);
    }

    void abortPass() {
        if (passOutput != null) {
            passOutput.drop();
            passOutput = null;
        }
    }

    /// @return whether the pass took effect, which requires that all its batches arrived
    boolean finish(FinishCompaction command) {
        if (command.pass() > pass) {
            beginPass(command.pass());
        }
        BatchIndex written = passOutput;
        if (written == null || command.pass() < pass) {
            return false;
        }
        if (written.batches() != command.batches()) {
            abortPass();
            return false;
        }
        batches.drop();
        batches = written;
        passOutput = null;
        end = command.end();
        publishBlocks();
        return true;
    }

    /// Removes the records before `offset`.
    ///
    /// @param start the previous log start offset
    void truncateBefore(long start, long offset) {
        abortPass();
        if (start < end) {
            batches.truncateBefore(start, Math.min(offset, end));
            publishBlocks();
        }
    }

    private void publishBlocks() {
        IndexBlock[] full = batches.full();
        IndexBlock tail = batches.tail();
        published = full;
        if (tail != null) {
            published = Arrays.copyOf(full, full.length + 1);
            published[full.length] = tail;
        }
    }

    /// Returns the blocks for readers, oldest first.
    IndexBlock[] blocks() {
        return published;
    }

    /// Returns the payload size of this prefix, including the output of the current pass.
    long payloadBytes(long overhead) {
        return payloadBytes(batches, overhead)
                + (passOutput == null ? 0 : payloadBytes(passOutput, overhead));
    }

    private static long payloadBytes(BatchIndex index, long overhead) {
        return index.bytes() + index.batches() * overhead;
    }

    /// See [io.mainstay.kernel.group.StateMachine#payloadsNeededFrom].
    long lowestAddress() {
        return Math.min(
                batches.lowestAddress(),
                passOutput == null ? Long.MAX_VALUE : passOutput.lowestAddress());
    }

    /// See [io.mainstay.kernel.group.StateMachine#forEachPayload].
    void forEachPayload(long start, long from, long to, PayloadSink sink) {
        batches.forEachPayload(start, from, to, sink);
        if (passOutput != null) {
            passOutput.forEachPayload(0, from, to, sink);
        }
    }

    void forEachHandle(LongConsumer each) {
        batches.forEachHandle(each);
        if (passOutput != null) {
            passOutput.forEachHandle(each);
        }
    }

    void drop() {
        abortPass();
        batches.drop();
    }

    void write(SnapshotLongWriter out, boolean withHandles) {
        out.put(pass);
        out.put(end);
        batches.write(out, withHandles);
        out.put(passOutput == null ? 0 : 1);
        if (passOutput != null) {
            passOutput.write(out, withHandles);
        }
    }

    void read(StoredInput in) {
        pass = (int) in.getLong();
        end = in.getLong();
        batches.read(in);
        if (in.getLong() != 0) {
            passOutput = new BatchIndex(store);
            passOutput.read(in);
        }
        publishBlocks();
    }
}
