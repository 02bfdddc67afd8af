package io.mainstay.keyspace.api;

import io.mainstay.common.codec.Encoded;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/// A set of [HashSlots]. Immutable.
///
/// @param ranges ascending, and not adjacent
@Encoded
public record SlotSet(List<Range> ranges) {
    public static final SlotSet EMPTY = new SlotSet(List.of());
    public static final SlotSet ALL = new SlotSet(List.of(new Range(0, HashSlots.COUNT - 1)));

    public record Range(int first, int last) {
        @Override
        public String toString() {
            return first == last ? Integer.toString(first) : first + "-" + last;
        }
    }

    public boolean isEmpty() {
        return ranges.isEmpty();
    }

    public int size() {
        int size = 0;
        for (Range range : ranges) {
            size += range.last - range.first + 1;
        }
        return size;
    }

    public boolean contains(int slot) {
        for (Range range : ranges) {
            if (slot <= range.last) {
                return slot >= range.first;
            }
        }
        return false;
    }

    public boolean containsAll(SlotSet other) {
        return other.minus(this).isEmpty();
    }

    public SlotSet plus(SlotSet other) {
        return combine(other, BitSet::or);
    }

    public SlotSet minus(SlotSet other) {
        return combine(other, BitSet::andNot);
    }

    public SlotSet intersect(SlotSet other) {
        return combine(other, BitSet::and);
    }

    public SlotSet highest(int count) {
        List<Range> taken = new ArrayList<>();
        int missing = count;
        for (Range range : ranges.reversed()) {
            if (missing > 0) {
                taken.addFirst(
                        new Range(Math.max(range.first, range.last - missing + 1), range.last));
                missing -= range.last - range.first + 1;
            }
        }
        return new SlotSet(List.copyOf(taken));
    }

    private SlotSet combine(SlotSet other, BiConsumer<BitSet, BitSet> operation) {
        BitSet bits = toBits();
        operation.accept(bits, other.toBits());
        List<Range> result = new ArrayList<>();
        for (int first = bits.nextSetBit(0);
                first >= 0;
                first = bits.nextSetBit(result.getLast().last + 1)) {
            result.add(new Range(first, bits.nextClearBit(first) - 1));
        }
        return new SlotSet(List.copyOf(result));
    }

    private BitSet toBits() {
        BitSet bits = new BitSet(HashSlots.COUNT);
        ranges.forEach(range -> bits.set(range.first, range.last + 1));
        return bits;
    }

    /// Returns the ranges as `CLUSTER NODES` lists them.
    @Override
    public String toString() {
        return ranges.stream().map(Range::toString).collect(Collectors.joining(" "));
    }
}
