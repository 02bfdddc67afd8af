package io.mainstay.server.backup;

import io.mainstay.kernel.group.GroupKind;

import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Divides the placed groups of a backup among the parts of a restore. A pure function, so that every
/// node computes the same division.
///
/// The largest group goes first, to the part with the fewest bytes of its kind. Each kind is spread
/// by itself, because some take heap and others disk.
final class PartPlanner {

    /// Is in part 1, the only one whose node runs `Domain.afterRestore`.
    private static final int FIRST_DATA_GROUP = GroupKind.DATA.id(1);

    /// Added to each size, so that small groups are spread by count.
    private static final long GROUP_OVERHEAD_BYTES = 1 << 20;

    private PartPlanner() {}

    /// Returns the number of each group's part, 1 to `parts`.
    static SortedMap<Integer, Integer> plan(Map<Integer, Long> bytesByGroup, int parts) {
        Comparator<Map.Entry<Integer, Long>> order =
                Comparator.comparing(
                                (Map.Entry<Integer, Long> group) ->
                                        group.getKey() != FIRST_DATA_GROUP)
                        .thenComparingLong(group -> -group.getValue())
                        .thenComparingInt(Map.Entry::getKey);
        SortedMap<Integer, Integer> partByGroup = new TreeMap<>();
        Map<GroupKind, long[]> bytesByKind = new TreeMap<>();
        long[] total = new long[parts];
        for (var group : bytesByGroup.entrySet().stream().sorted(order).toList()) {
            long[] ofKind =
                    bytesByKind.computeIfAbsent(GroupKind.of(group.getKey()), _ -> new long[parts]);
            int lightest =
                    IntStream.range(0, parts)
                            .boxed()
                            .min(
                                    Comparator.<Integer>comparingLong(index -> ofKind[index])
                                            .thenComparingLong(index -> total[index])
                                            .thenComparingInt(index -> index))
                            .orElseThrow();
            ofKind[lightest] += group.getValue() + GROUP_OVERHEAD_BYTES;
            total[lightest] += group.getValue() + GROUP_OVERHEAD_BYTES;
            partByGroup.put(group.getKey(), lightest + 1);
        }
        return partByGroup;
    }
}
