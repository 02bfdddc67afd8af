package io.mainstay.messaging.queue.state;

import io.mainstay.common.Check;
import io.mainstay.common.StoredInput;
import io.mainstay.common.StoredLength;
import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.group.StateMachine.SnapshotSink;
import io.mainstay.kernel.timer.Timers;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.zip.CRC32C;

/// The snapshot format of all queues of a group, ordered by id.
///
/// ```
/// count | for each queue: id, rejectLength, rejectBytes, priority levels
///         for each level: priority, floor, tail, reserved, live, bytes, stored bytes, ranges (first, last), returns (number, count), blocks
///         for each block, starting at the floor's:
///             in the store: handle, first number, end number, timeMs of the last entry, body bytes, stored bytes,
///                           chunked bodies, lowest address, highest address, whether its addresses are unordered
///             in the heap:  0, end number of this run of blocks, and their entries from the floor on
///                           (address, bytes and bodyBytes, timeMs, expiresMs)
/// ```
/// These sections follow: [ChunkedBodyIndex], [DelayedExchangeSnapshot], [PublishDeduplicator],
/// [HeldCommands], [ProposalDeduplicator] (since version 5), [HandoffState] (6),
/// [PreparedTransactions], [CommitDecisions], [SequenceGaps], whether each queue keeps rejected
/// publishes, and each queue's [StoredAnnotations] (7).
/// The levels of [OverflowedMessages] need version 7 too. In version 3,
/// all blocks but the last have 1,024 entries,
/// and their numbers are not written.
///
/// All numbers are longs, and a list is prefixed with its length. Entries of settled messages above
/// the floor are written too, because an index has no holes. A block in the [BlockStore] is only
/// referenced by its handle.
final class QueueSnapshot {

    static final int VERSION = 7;

    /// The version that ends with [HandoffState].
    private static final int HANDOFFS_VERSION = 6;

    /// The version without [HandoffState].
    private static final int NO_HANDOFFS_VERSION = 5;

    private static final int BUFFER_BYTES = 64 << 10;

    /// The first version in which blocks can have fewer entries.
    private static final int VARIABLE_BLOCKS_VERSION = 4;

    /// The number of entries per block in version 3.
    private static final int V3_BLOCK_ENTRIES = 1024;

    private QueueSnapshot() {}

    /// @param byHandle whether stored blocks are referenced by handle instead of written in full
    static void write(
            TreeMap<Long, QueueState> queues,
            ChunkedBodyIndex chunkedBodies,
            TreeMap<Long, DelayedExchangeState> delayedExchanges,
            PublishDeduplicator publishDeduplicator,
            QueueTransactionState transactions,
            ProposalDeduplicator proposalDeduplicator,
            HandoffState handoffs,
            SnapshotSink sink,
            boolean byHandle) {
        Writer out = new Writer(sink);
        out.put(queues.size());
        for (QueueState queue : queues.values()) {
            out.put(queue.id);
            out.put(queue.rejectLength);
            out.put(queue.rejectBytes);
            out.put(queue.levels.size());
            queue.levels.forEach((number, level) -> level(number, level, out, byHandle));
        }
        out.flush();
        chunkedBodies.write(sink);
        DelayedExchangeSnapshot.write(delayedExchanges, out, byHandle);
        publishDeduplicator.write(out);
        transactions.held.write(out);
        proposalDeduplicator.write(out);
        handoffs.write(out);
        transactions.prepared.write(out);
        transactions.decisions.write(out);
        publishDeduplicator.writeGaps(out);
        queues.values().forEach(queue -> out.put(queue.overflowed.keepsRejected ? 1 : 0));
        queues.values().forEach(queue -> queue.annotations().write(out));
        out.flush();
    }

    private static void level(int number, PriorityLevel level, Writer out, boolean byHandle) {
        out.put(number);
        out.put(level.floor);
        out.put(level.tail);
        out.put(level.reserved);
        out.put(level.live);
        out.put(level.bytes);
        out.put(level.storedBytes);
        out.put(level.settled.size());
        level.settled.forEach(
                (first, last) -> {
                    out.put(first);
                    out.put(last);
                });
        out.put(level.returnCounts.size());
        level.returnCounts.forEach(
                (message, count) -> {
                    out.put(message);
                    out.put(count);
                });
        for (long n = level.floor; n < level.tail; ) {
            long handle = byHandle ? level.index.handleOf(n) : 0;
            long end = level.index.blockEnd(n);
            // Merge adjacent heap blocks, because their boundaries differ between replicas.
            while (handle == 0
                    && end < level.tail
                    && !(byHandle && level.index.handleOf(end) != 0)) {
                end = level.index.blockEnd(end);
            }
            if (byHandle) {
                out.put(handle);
            }
            if (handle == 0) {
                if (byHandle) {
                    out.put(end);
                }
                for (long i = n; i < end; i++) {
                    entry(level.index.get(i), out);
                }
            } else {
                out.put(level.index.blockStart(n));
                out.put(end);
                EntryIndex.Summary summary = level.index.summaryOf(n);
                out.put(summary.lastMs);
                out.put(summary.bytes);
                out.put(summary.storedBytes);
                out.put(summary.chunked);
                out.put(summary.lowest);
                out.put(summary.highest);
                out.put(summary.unordered ? 1 : 0);
            }
            n = end;
        }
    }

    private static void entry(QueueEntry entry, Writer out) {
        out.put(entry.address());
        out.put((long) entry.bytes() << 32 | entry.bodyBytes());
        out.put(entry.timeMs());
        out.put(entry.expiresMs());
    }

    static void read(
            int version,
            StoredInput in,
            TreeMap<Long, QueueState> queues,
            ChunkedBodyIndex chunkedBodies,
            TreeMap<Long, DelayedExchangeState> delayedExchanges,
            PublishDeduplicator publishDeduplicator,
            QueueTransactionState transactions,
            ProposalDeduplicator proposalDeduplicator,
            HandoffState handoffs,
            Timers.Sizing delayedShape,
            LongFunction<BlockStore> stores,
            QueueMemory memory) {
        if (!in.hasRemaining()) {
            return;
        }
        Check.that(
                version >= VARIABLE_BLOCKS_VERSION - 1 && version <= VERSION,
                "Unsupported queue snapshot version %d (this node's version: %d)",
                version,
                VERSION);
        for (long left = in.getLong(); left > 0; left--) {
            long id = in.getLong();
            BlockStore store = stores.apply(id);
            QueueState queue =
                    new QueueState(id, in.getLong(), in.getLong(), store, memory, chunkedBodies);
            for (long levels = in.getLong(); levels > 0; levels--) {
                int number = (int) in.getLong();
                PriorityLevel level =
                        level(version, in, new PriorityLevel(store, memory, chunkedBodies));
                queue.levels.put(number, level);
                if (number >= 0) {
                    queue.messages += level.live;
                    queue.bytes += level.bytes;
                }
            }
            queues.put(queue.id, queue);
        }
        chunkedBodies.read(in);
        DelayedExchangeSnapshot.read(in, delayedExchanges, delayedShape, stores, chunkedBodies);
        publishDeduplicator.read(in);
        transactions.held.read(in);
        if (version >= NO_HANDOFFS_VERSION) {
            proposalDeduplicator.read(in);
        }
        if (version >= HANDOFFS_VERSION) {
            handoffs.read(in);
        }
        if (version == VERSION) {
            transactions.prepared.read(in);
            transactions.decisions.read(in);
            publishDeduplicator.readGaps(in);
            queues.values().forEach(queue -> queue.overflowed.restore(in.getLong() != 0));
            queues.values().forEach(queue -> queue.annotations().read(in));
        }
    }

    private static PriorityLevel level(int version, StoredInput in, PriorityLevel level) {
        level.floor = in.getLong();
        level.tail = in.getLong();
        level.reserved = in.getLong();
        level.live = in.getLong();
        level.bytes = in.getLong();
        level.storedBytes = in.getLong();
        for (long left = in.getLong(); left > 0; left--) {
            level.settled.put(in.getLong(), in.getLong());
        }
        for (long left = in.getLong(); left > 0; left--) {
            level.returnCounts.put(in.getLong(), (int) in.getLong());
        }
        for (long n = level.floor; n < level.tail; ) {
            long handle = in.getLong();
            long first = n / V3_BLOCK_ENTRIES * V3_BLOCK_ENTRIES;
            long end = Math.min(level.tail, first + V3_BLOCK_ENTRIES);
            if (version >= VARIABLE_BLOCKS_VERSION) {
                first = handle == 0 ? n : in.getLong();
                end = in.getLong();
            }
            if (handle != 0) {
                EntryIndex.Summary summary = level.index.addStored(first, end, handle);
                summary.lastMs = in.getLong();
                summary.bytes = in.getLong();
                summary.storedBytes = in.getLong();
                summary.chunked = in.getLong();
                summary.lowest = in.getLong();
                summary.highest = in.getLong();
                summary.unordered = in.getLong() != 0;
                level.index.onSummaryRestored(summary);
            } else {
                for (long i = n; i < end; i++) {
                    level.index.restore(i, entry(in));
                }
            }
            n = end;
        }
        return level;
    }

    private static QueueEntry entry(StoredInput in) {
        long address = in.getLong();
        long sizes = in.getLong();
        return new QueueEntry(
                address, (int) (sizes >>> 32), (int) sizes, in.getLong(), in.getLong());
    }

    /// Reads the output of [Writer#putBytes].
    static byte[] readBytes(StoredInput in) {
        int length = StoredLength.check(in.getLong(), 1, in.remaining());
        byte[] padded = new byte[(length + 7) / 8 * 8];
        in.get(padded);
        return Arrays.copyOf(padded, length);
    }

    static long digest(
            Map<Long, QueueState> queues,
            ChunkedBodyIndex chunkedBodies,
            TreeMap<Long, DelayedExchangeState> delayedExchanges,
            PublishDeduplicator publishDeduplicator,
            QueueTransactionState transactions,
            ProposalDeduplicator proposalDeduplicator,
            HandoffState handoffs) {
        CRC32C crc = new CRC32C();
        write(
                new TreeMap<>(queues),
                chunkedBodies,
                delayedExchanges,
                publishDeduplicator,
                transactions,
                proposalDeduplicator,
                handoffs,
                bytes -> crc.update(bytes.duplicate()),
                false);
        return crc.getValue();
    }

    static final class Writer {
        private final SnapshotSink sink;
        private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);

        Writer(SnapshotSink sink) {
            this.sink = sink;
        }

        void put(long number) {
            if (buffer.remaining() < Long.BYTES) {
                flush();
            }
            buffer.putLong(number);
        }

        /// Writes the length, and the bytes padded to longs.
        void putBytes(byte[] bytes) {
            put(bytes.length);
            ByteBuffer padded = ByteBuffer.allocate((bytes.length + 7) / 8 * 8).put(bytes).rewind();
            while (padded.hasRemaining()) {
                put(padded.getLong());
            }
        }

        void flush() {
            sink.write(buffer.flip());
            buffer.clear();
        }
    }
}
