package io.mainstay.kernel.group.engine;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.LargeCommands;
import io.mainstay.kernel.group.LogEntryCodec;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.log.BatchRef;
import io.mainstay.kernel.group.replica.StateMachineSet;
import io.mainstay.kernel.journal.Journal;

import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/// Applies the entries of large commands, which do not fit one entry and are split into chunks, see
/// [LargeCommands].
///
/// It remembers only where the chunks are. No snapshot is taken between the first chunk and the
/// last entry, so this state is never stored, and the log still has the chunks when a machine
/// needs their bytes. A node therefore holds one joined command at a time in the heap, however
/// many groups receive chunks.
///
/// Confined to the apply thread.
final class LargeCommandReader {

    private final LongFunction<@Nullable BatchRef> log;
    private final Journal journal;
    private final StateMachineSet machines;
    private final LargeCommands layout;

    /// Offsets of the chunks of the incomplete command.
    private final List<Long> chunks = new ArrayList<>();

    private int term;
    private long payloadAddress;
    private int payloadBytes;

    /// @param log finds the batch that contains an applied offset
    LargeCommandReader(
            LongFunction<@Nullable BatchRef> log,
            Journal journal,
            StateMachineSet machines,
            LargeCommands layout) {
        this.log = log;
        this.journal = journal;
        this.machines = machines;
        this.layout = layout;
    }

    /// Whether chunks were applied whose last entry may still come.
    boolean isIncomplete() {
        return !chunks.isEmpty();
    }

    /// A leader completes a command in its own term or never.
    void onBatch(int batchTerm) {
        if (batchTerm != term) {
            term = batchTerm;
            discard();
        }
    }

    void discard() {
        chunks.clear();
        payloadBytes = 0;
    }

    /// Like [StateMachineSet#apply], for an entry that [belongs to a large
    /// command][LogEntryCodec#isLarge].
    boolean apply(
            long offset,
            long address,
            ByteBuffer entry,
            List<Object> replies,
            List<Runnable> effects)
            throws IOException {
        int position = LogEntryCodec.payloadPosition(entry);
        if (position == 0) {
            discard();
            payloadAddress = address + LogEntryCodec.HEADER_BYTES;
        }
        Check.that(
                position == payloadBytes,
                "offset %d continues a large command at byte %d, the entries before it have %d",
                offset,
                position,
                payloadBytes);
        boolean isStored = LogEntryCodec.hasStoredPayload(entry);
        if (!LogEntryCodec.isLast(entry)) {
            chunks.add(offset);
            payloadBytes += entry.remaining() - LogEntryCodec.HEADER_BYTES;
            return isStored;
        }
        long timeMs = LogEntryCodec.timeMs(entry);
        entry.position(entry.position() + LogEntryCodec.HEADER_BYTES + Integer.BYTES);
        StateMachine<?, ?> machine = machines.machine(entry.get(), offset);
        int version = entry.get() & 0xff;
        StateMachine.Applied<?> applied =
                isStored
                        ? applyWithStoredPayload(machine, offset, timeMs, version, entry.slice())
                        : applyJoined(machine, offset, timeMs, version);
        replies.add(applied.reply());
        effects.addAll(applied.effects());
        discard();
        // This entry retains no payload itself. If its batch also holds the last chunk, that chunk
        // has already returned true.
        return false;
    }

    private <C> StateMachine.Applied<?> applyWithStoredPayload(
            StateMachine<C, ?> machine, long offset, long timeMs, int version, ByteBuffer head) {
        C command = machine.decodeWithPayload(version, head, payloadAddress, payloadBytes);
        StateMachine.Applied<?> applied = machine.apply(offset, timeMs, command);
        long lastChunk = layout.chunks(payloadAddress, payloadBytes).getLast().address();
        Check.that(
                lastChunk == payloadAddress
                        || reportsPayload(machine, lastChunk)
                        || !reportsPayload(machine, payloadAddress),
                "state machine %s does not report a large payload for a range that the payload reaches into",
                machine.id());
        return applied;
    }

    /// Whether the state machine reports the current payload when it is queried for one address.
    private boolean reportsPayload(StateMachine<?, ?> machine, long from) {
        boolean[] reported = {false};
        machine.forEachPayload(
                from, from + 1, (address, bytes) -> reported[0] |= address == payloadAddress);
        return reported[0];
    }

    private <C> StateMachine.Applied<?> applyJoined(
            StateMachine<C, ?> machine, long offset, long timeMs, int version) throws IOException {
        ByteBuffer joined = ByteBuffer.allocate(payloadBytes);
        for (long chunk : chunks) {
            joined.put(read(chunk));
        }
        C command = machine.decode(version, joined.flip(), payloadAddress);
        Check.that(
                !machine.retainsPayload(command),
                "state machine %s retains a payload of a joined command, whose bytes have no single address",
                machine.id());
        return machine.apply(offset, timeMs, command);
    }

    private ByteBuffer read(long offset) throws IOException {
        BatchRef batch = log.apply(offset);
        if (batch != null) {
            for (Record record : batch.records(journal).records()) {
                if (record.offset() == offset) {
                    ByteBuffer entry = record.value();
                    return entry.position(entry.position() + LogEntryCodec.HEADER_BYTES);
                }
            }
        }
        throw new IOException("the log no longer has the chunk at offset " + offset);
    }
}
