package io.mainstay.transactions.state;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.StoredInput;
import io.mainstay.kernel.group.StateMachine.SnapshotSink;
import io.mainstay.transactions.api.GlobalTransaction;

import java.util.Collection;

/// The snapshot format: the last transaction number, then each transaction in order of creation.
/// Timers are rebuilt from the transactions.
final class TransactionSnapshot {

    private static final int WITHOUT_STATE_MACHINES = 1;

    /// The same layout, with transactions of a mode that releases before 0.3.0 do not know.
    private static final int WITHOUT_ARCHIVE = 2;

    /// Has the [OutcomeArchive] and [BranchHandoffs] after the last number.
    static final int VERSION = 3;

    /// The size of each write to the sink.
    private static final int CHUNK_BYTES = 64 << 10;

    private TransactionSnapshot() {}

    static void write(
            long lastNumber,
            Collection<GlobalTransaction> all,
            OutcomeArchive archive,
            BranchHandoffs handoffs,
            boolean asHandles,
            SnapshotSink sink) {
        FieldWriter out = new FieldWriter(CHUNK_BYTES);
        out.number(lastNumber);
        archive.write(out, () -> sink.writeIfFull(out), asHandles);
        handoffs.write(out, () -> sink.writeIfFull(out));
        for (GlobalTransaction each : all) {
            GlobalTransaction.CODEC.write(out, each);
            if (out.bytesWritten() >= CHUNK_BYTES) {
                sink.write(out.take());
            }
        }
        sink.write(out.take());
    }

    /// Adds the transactions to `all`, replaces the other state, and returns the last number.
    static long read(
            int version,
            StoredInput section,
            Collection<GlobalTransaction> all,
            OutcomeArchive archive,
            BranchHandoffs handoffs) {
        Check.that(
                version >= WITHOUT_STATE_MACHINES && version <= VERSION,
                "Unsupported transaction snapshot version %d",
                version);
        FieldReader in = new FieldReader(section);
        long lastNumber = in.number();
        archive.clear();
        handoffs.clear();
        if (version > WITHOUT_ARCHIVE) {
            archive.read(in);
            handoffs.read(in);
        }
        while (in.hasMore()) {
            all.add(GlobalTransaction.CODEC.read(in));
        }
        return lastNumber;
    }
}
