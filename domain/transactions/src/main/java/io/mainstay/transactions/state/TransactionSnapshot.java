package io.mainstay.transactions.state;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.StateMachine.SnapshotSink;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransaction.AuditEntry;
import io.mainstay.transactions.api.TransactionStatus;
import io.mainstay.transactions.command.TransactionReader;
import io.mainstay.transactions.command.TransactionWriter;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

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
        TransactionWriter out = new TransactionWriter(CHUNK_BYTES);
        out.number(lastNumber);
        for (GlobalTransaction each : all) {
            write(each, out);
            if (out.bytesWritten() >= CHUNK_BYTES) {
                sink.write(out.take());
            }
        }
        sink.write(out.take());
    }

    private static void write(GlobalTransaction each, TransactionWriter out) {
        out.text(each.gid())
                .number(each.number())
                .number(each.mode().number())
                .number(each.status().number());
        out.policy(each.policy());
        out.leg(each.check());
        out.text(each.note()).text(each.user());
        out.branches(each.branches());
        out.text(each.reason()).number(each.auditEntries().size());
        for (AuditEntry entry : each.auditEntries()) {
            out.number(entry.atMs()).text(entry.user()).text(entry.action()).text(entry.reason());
        }
        out.number(each.createdMs()).number(each.changedMs()).number(each.dueMs());
    }

    /// Adds the transactions to `all` and returns the last number.
    static long read(int version, ByteBuffer section, Collection<GlobalTransaction> all) {
        Check.that(
                version == WITHOUT_STATE_MACHINES || version == VERSION,
                "Unsupported transaction snapshot version %d",
                version);
        TransactionReader in = new TransactionReader(section);
        long lastNumber = in.number();
        while (in.hasMore()) {
            all.add(read(in));
        }
        return lastNumber;
    }

    private static GlobalTransaction read(TransactionReader in) {
        return new GlobalTransaction(
                in.text(),
                in.number(),
                in.mode(),
                in.enumValue(TransactionStatus.class, TransactionStatus::number),
                in.policy(),
                in.leg(),
                in.text(),
                in.text(),
                in.branches(),
                in.text(),
                auditEntries(in),
                in.number(),
                in.number(),
                in.number());
    }

    private static List<AuditEntry> auditEntries(TransactionReader in) {
        List<AuditEntry> entries = new ArrayList<>();
        for (int remaining = in.count(4); remaining > 0; remaining--) {
            entries.add(new AuditEntry(in.number(), in.text(), in.text(), in.text()));
        }
        return entries;
    }
}
