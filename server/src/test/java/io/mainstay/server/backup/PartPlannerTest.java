package io.mainstay.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.GroupKind;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

class PartPlannerTest {
    private static final List<GroupKind> KINDS =
            List.of(GroupKind.DATA, GroupKind.REGISTRY, GroupKind.KEYS);

    @Test
    void smallGroupsOfEachKindAreSpreadByCount() {
        Random random = new Random(1);
        Map<Integer, Long> sizes = new HashMap<>();
        KINDS.forEach(kind -> kind.ids(13).forEach(id -> sizes.put(id, random.nextLong(10_000))));
        for (int parts = 2; parts < 20; parts++) {
            Map<Integer, Integer> plan = PartPlanner.plan(sizes, parts);

            assertThat(plan).containsOnlyKeys(sizes.keySet()).containsEntry(1, 1);
            for (GroupKind kind : KINDS) {
                int[] counts = new int[parts];
                kind.ids(13).forEach(id -> counts[plan.get(id) - 1]++);
                var stats = Arrays.stream(counts).summaryStatistics();
                assertThat(stats.getMax() - stats.getMin()).isLessThanOrEqualTo(1);
            }
        }
    }

    @Test
    void largeGroupGetsAPartToItself() {
        long gib = 1L << 30;
        assertThat(PartPlanner.plan(Map.of(1, gib, 2, gib, 3, 3 * gib, 4, gib), 2))
                .isEqualTo(Map.of(1, 1, 2, 1, 3, 2, 4, 1));
    }
}
