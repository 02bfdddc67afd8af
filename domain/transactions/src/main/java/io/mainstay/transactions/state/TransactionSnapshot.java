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

    static final int WITHOUT_STATE_MACHINES = 1;

    /// The same layout, with transactions of a mode that releases before 0.3.0 do not know.
    static final int VERSION = 2;

    /// The size of each write to the sink.
    private static final int CHUNK_BYTES = 64 << 10;

    private TransactionSnapshot() {}

    static void write(long lastNumber, Collection<GlobalTransaction> all, SnapshotSink sink) {
        FieldWriter out = new FieldWriter(CHUNK_BYTES);
        out.number(lastNumber);
        for (GlobalTransaction each : all) {
            GlobalTransaction.CODEC.write(out, each);
            if (out.bytesWritten() >= CHUNK_BYTES) {
                sink.write(out.take());
            }
        }
        sink.write(out.take());
    }

    /// Adds the transactions to `all` and returns the last number.
    static long read(int version, StoredInput section, Collection<GlobalTransaction> all) {
        Check.that(
                version == WITHOUT_STATE_MACHINES || version == VERSION,
                "Unsupported transaction snapshot version %d",
                version);
        FieldReader in = new FieldReader(section);
        long lastNumber = in.number();
        while (in.hasMore()) {
            all.add(GlobalTransaction.CODEC.read(in));
        }
        return lastNumber;
    }
}
