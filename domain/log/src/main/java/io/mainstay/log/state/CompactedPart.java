package io.mainstay.log.state;

import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.group.StateMachine.PayloadSink;
import io.mainstay.log.command.LogCommand.Compacted;
import io.mainstay.log.command.LogCommand.Rewrite;
import io.mainstay.log.view.IndexBlock;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.LongConsumer;

/// The older part of a partition whose topic is compacted, without the records that newer ones replaced. A pass writes all that is left of it anew; until it is
/// finished readers have what was there before. Apply thread only.
final class CompactedPart {

    private static final IndexBlock[] NONE = {};

    private final BlockStore store;
    private BatchIndex batches;

    /// What the present pass has written; `null`: there is none, or it was given up.
    private @Nullable BatchIndex coming;

    /// Number of the newest pass; they begin at 1.
    private int pass;

    private long end;
    private IndexBlock[] shown = NONE;

    CompactedPart(BlockStore store) {
        this.store = store;
        this.batches = new BatchIndex(store);
    }

    /// Records before it are here, the others are not.
    long end() {
        return end;
    }

    int pass() {
        return pass;
    }

    long bytes() {
        return batches.bytes();
    }

    /// @return whether the pass goes on
    boolean add(Rewrite batch) {
        if (batch.pass() > pass) {
            begin(batch.pass());
        }
        BatchIndex to = coming;
        if (to == null || batch.pass() < pass) {
            return false;
        }
        to.add(
                batch.baseOffset(),
                batch.header(),
                batch.address(),
                batch.bytes(),
                batch.header().newestMs());
        return true;
    }

    private void begin(int newer) {
        giveUp();
        pass = newer;
        coming = new BatchIndex(store);
    }

    void giveUp() {
        if (coming != null) {
            coming.drop();
            coming = null;
        }
    }

    /// @return whether it took effect: all that the pass wrote is here
    boolean finish(Compacted done) {
        if (done.pass() > pass) {
            begin(done.pass());
        }
        BatchIndex written = coming;
        if (written == null || done.pass() < pass) {
            return false;
        }
        if (written.batches() != done.batches()) {
            giveUp();
            return false;
        }
        batches.drop();
        batches = written;
        coming = null;
        end = done.end();
        show();
        return true;
    }

    /// Records before `offset` go.
    ///
    /// @param start the oldest offset until now
    void cut(long start, long offset) {
        giveUp();
        if (start < end) {
            batches.cut(start, Math.min(offset, end));
            show();
        }
    }

    private void show() {
        IndexBlock[] full = batches.full();
        IndexBlock tail = batches.tail();
        shown = full;
        if (tail != null) {
            shown = Arrays.copyOf(full, full.length + 1);
            shown[full.length] = tail;
        }
    }

    /// For readers, oldest first.
    IndexBlock[] blocks() {
        return shown;
    }

    /// Of this part, with what the present pass has written.
    long bodyBytes(long overhead) {
        return bodyBytes(batches, overhead) + (coming == null ? 0 : bodyBytes(coming, overhead));
    }

    private static long bodyBytes(BatchIndex index, long overhead) {
        return index.bytes() + index.batches() * overhead;
    }

    /// See [io.mainstay.kernel.group.StateMachine#bodiesNeededFrom].
    long lowestAddress() {
        return Math.min(
                batches.lowestAddress(), coming == null ? Long.MAX_VALUE : coming.lowestAddress());
    }

    /// See [io.mainstay.kernel.group.StateMachine#bodies].
    void bodies(long start, long from, long to, PayloadSink sink) {
        batches.bodies(start, from, to, sink);
        if (coming != null) {
            coming.bodies(0, from, to, sink);
        }
    }

    void handles(LongConsumer each) {
        batches.handles(each);
        if (coming != null) {
            coming.handles(each);
        }
    }

    void drop() {
        giveUp();
        batches.drop();
    }

    void write(Longs out, boolean named) {
        out.put(pass);
        out.put(end);
        batches.write(out, named);
        out.put(coming == null ? 0 : 1);
        if (coming != null) {
            coming.write(out, named);
        }
    }

    void read(ByteBuffer in) {
        pass = (int) in.getLong();
        end = in.getLong();
        batches.read(in);
        if (in.getLong() != 0) {
            coming = new BatchIndex(store);
            coming.read(in);
        }
        show();
    }
}
