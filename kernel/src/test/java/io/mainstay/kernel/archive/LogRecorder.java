package io.mainstay.kernel.archive;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.log.BatchRef;
import io.mainstay.kernel.group.log.JournalRaftLog;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.runtime.SmallMachine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/// Copies the batches that its replica applies, before a snapshot can delete them. It gets no commands.
final class LogRecorder extends SmallMachine<Long, Long> {
    private final SimHost host;
    private final int group;
    private final TreeMap<Long, ByteBuffer> batches;
    private final BooleanSupplier isStarted;
    private long next;

    /// @param batches by offset, shared by the group's replicas
    LogRecorder(
            SimHost host, int group, TreeMap<Long, ByteBuffer> batches, BooleanSupplier isStarted) {
        super(MachineId.LOGS, FieldCodec.LONG);
        this.host = host;
        this.isStarted = isStarted;
        this.group = group;
        this.batches = batches;
    }

    @Override
    public void publish(long appliedOffset) {
        // While the replica loads, the host has the raft groups of its previous process.
        if (!isStarted.getAsBoolean()
                || !(host.groups().findLog(group) instanceof JournalRaftLog log)) {
            return;
        }
        Journal journal = host.groups().engine(group).group().journal();
        for (BatchRef batch = log.batchContaining(Math.max(next, log.startOffset()));
                batch != null && batch.lastOffset <= appliedOffset;
                batch = log.batchContaining(next)) {
            next = batch.lastOffset + 1;
            // A power cut lets a sole voter write other batches at these offsets.
            batches.subMap(batch.baseOffset, next).clear();
            batches.put(batch.baseOffset, read(batch, journal));
        }
    }

    private static ByteBuffer read(BatchRef batch, Journal journal) {
        try {
            return ByteBuffer.allocate(batch.bytes).put(batch.records(journal).buffer()).flip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Applied<Long> apply(long offset, long timeMs, Long command) {
        throw new AssertionError("a command for the recorder");
    }

    @Override
    protected void write(FieldWriter out, Runnable endOfItem) {}

    @Override
    protected void read(FieldReader in) {}
}
