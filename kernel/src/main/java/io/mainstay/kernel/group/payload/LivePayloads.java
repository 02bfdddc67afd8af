package io.mainstay.kernel.group.payload;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.LargeCommands;
import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.replica.StateMachineSet;

import java.util.Arrays;

/// The addresses and lengths of the live payloads in an address range, sorted and without
/// duplicates. A payload is *live* while a state machine needs it. An *address* is a byte position
/// in the concatenation of a raft group's entries.
///
/// @param from first address of the range
/// @param packed one long per payload: its length in the low 24 bits, and its address relative to
///     `from` in the bits above
public record LivePayloads(long from, long[] packed) {

    private static final int LENGTH_BITS = 24;

    /// Max length of a range.
    static final long MAX_SPAN = 1L << (Long.SIZE - 1 - LENGTH_BITS);

    /// Collects the live payloads from the state machines. Each chunk of a large payload counts as
    /// a separate payload.
    public static LivePayloads of(
            long from, long to, StateMachineSet machines, LargeCommands layout) {
        Collector collector = new Collector(from, to);
        forEachChunk(from, to, machines, layout, collector);
        return new LivePayloads(from, collector.sorted());
    }

    /// Reports the live payloads, and the chunks of large ones, that start in a range.
    public static void forEachChunk(
            long from,
            long to,
            StateMachineSet machines,
            LargeCommands layout,
            StateMachine.PayloadSink sink) {
        machines.forEachPayload(
                from,
                to,
                new StateMachine.PayloadSink() {
                    @Override
                    public void setStorageClass(long storageClass) {
                        sink.setStorageClass(storageClass);
                    }

                    @Override
                    public void accept(long address, int bytes) {
                        if (layout.isChunked(bytes)) {
                            layout.chunks(address, bytes).stream()
                                    .filter(
                                            chunk ->
                                                    chunk.address() >= from && chunk.address() < to)
                                    .forEach(chunk -> sink.accept(chunk.address(), chunk.bytes()));
                        } else if (address >= from
                                || !PayloadStore.mayReach(address, bytes, from)) {
                            sink.accept(address, bytes);
                        }
                    }
                });
    }

    public int count() {
        return packed.length;
    }

    long address(int index) {
        return from + (packed[index] >>> LENGTH_BITS);
    }

    int bytes(int index) {
        return (int) packed[index] & (1 << LENGTH_BITS) - 1;
    }

    private static final class Collector implements StateMachine.PayloadSink {
        private final long from;
        private final long to;
        private long[] packed = new long[256];
        private int count;

        Collector(long from, long to) {
            this.from = from;
            this.to = to;
        }

        @Override
        public void accept(long address, int bytes) {
            Check.that(
                    address >= from
                            && address < to
                            && address - from < MAX_SPAN
                            && bytes > 0
                            && bytes < 1 << LENGTH_BITS,
                    "invalid payload of %d bytes at address %d, reported for the range %d to %d",
                    bytes,
                    address,
                    from,
                    to);
            if (count == packed.length) {
                packed = Arrays.copyOf(packed, 2 * count);
            }
            packed[count++] = address - from << LENGTH_BITS | bytes;
        }

        /// Sorts the payloads. If an address was reported more than once, keeps the longest.
        long[] sorted() {
            Arrays.sort(packed, 0, count);
            int kept = 0;
            for (int i = 0; i < count; i++) {
                if (i + 1 < count && packed[i] >>> LENGTH_BITS == packed[i + 1] >>> LENGTH_BITS) {
                    continue;
                }
                packed[kept++] = packed[i];
            }
            return Arrays.copyOf(packed, kept);
        }
    }
}
