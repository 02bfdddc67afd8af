package io.mainstay.kernel.group.sealing;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.LargeCommands;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.payload.LivePayloads;
import io.mainstay.kernel.group.replica.StateMachineSet;
import io.mainstay.kernel.group.segment.SegmentIndex;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// A payload that a state machine still needs, or one chunk of a large one.
public record LivePayload(long address, int bytes, long storageClass) {
    private static final Comparator<LivePayload> LONGEST_FIRST_BY_ADDRESS =
            (a, b) ->
                    a.address != b.address
                            ? Long.compare(a.address, b.address)
                            : Integer.compare(b.bytes, a.bytes);

    /// Collects the payloads that start in a range, unordered and with duplicates. Apply thread only.
    public static List<LivePayload> collect(
            long from, long to, StateMachineSet machines, LargeCommands layout) {
        Collector collector = new Collector(from, to);
        LivePayloads.forEachChunk(from, to, machines, layout, collector);
        return collector.found();
    }

    /// Drops duplicates whenever its list has doubled, because each queue of a fanout reports the same payloads.
    static final class Collector implements StateMachine.PayloadSink {
        private final long from;
        private final long to;
        private List<LivePayload> found = new ArrayList<>();
        private int maxSize = 1 << 17;
        private long storageClass;

        Collector(long from, long to) {
            this.from = from;
            this.to = to;
        }

        @Override
        public void setStorageClass(long next) {
            storageClass = next;
        }

        @Override
        public void accept(long address, int bytes) {
            Check.that(
                    address >= from && address < to && bytes > 0,
                    "invalid payload of %d bytes at address %d, reported for the range %d to %d",
                    bytes,
                    address,
                    from,
                    to);
            found.add(new LivePayload(address, bytes, storageClass));
            if (found.size() >= maxSize) {
                found = sorted(found);
                maxSize = Math.max(maxSize, 2 * found.size());
            }
        }

        List<LivePayload> found() {
            return found;
        }
    }

    /// Sorts by address. If an address was reported more than once, keeps the longest payload.
    static List<LivePayload> sorted(List<LivePayload> reported) {
        List<LivePayload> distinct = new ArrayList<>(reported.size());
        for (LivePayload each : reported.stream().sorted(LONGEST_FIRST_BY_ADDRESS).toList()) {
            if (distinct.isEmpty() || distinct.getLast().address != each.address) {
                distinct.add(each);
            }
        }
        return distinct;
    }

    /// Returns the bytes that the payloads take in segments.
    static long storedBytes(List<LivePayload> payloads) {
        return payloads.stream().mapToLong(each -> each.bytes + SegmentIndex.ENTRY_BYTES).sum();
    }
}
