package io.mainstay.kernel.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.placement.DataGroup;
import io.mainstay.kernel.placement.DataGroups;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

class ShardHeapGuardTest {
    @ParameterizedTest
    @CsvSource({"0.1, 2", "0.8, 1", "1.2, 0"})
    void fullerNodeCopiesFewerShards(double fill, int shards) {
        MemoryTree memory = MemoryTree.ofJvm(0);
        StoreMemory store = memory.store(StoreKind.INSTANCES);
        long bytes = (long) (fill * store.limitBytes());
        store.measureWith(() -> bytes);
        SortedMap<Integer, DataGroup> groups = new TreeMap<>();
        for (int id : List.of(1, GroupKind.REGISTRY.id(2), GroupKind.REGISTRY.id(3))) {
            groups.put(
                    id,
                    new DataGroup(
                            id,
                            3,
                            DataGroup.State.ACTIVE,
                            2,
                            List.of(1, 2, 3),
                            List.of(1),
                            List.of(4),
                            true,
                            2));
        }
        DataGroups intent = new DataGroups(groups, 1, 3, 1, Set.of(), Map.of(), false);

        assertThat(new ShardHeapGuard(1, memory).admit(groups.keySet(), intent, _ -> false))
                .contains(1)
                .hasSize(1 + shards);
    }
}
