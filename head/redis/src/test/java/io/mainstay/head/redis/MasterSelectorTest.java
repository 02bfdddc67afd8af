package io.mainstay.head.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.head.base.ClusterListeners.Listener;
import io.mainstay.keyspace.api.NamespaceLayout.Shard;
import io.mainstay.keyspace.api.SlotSet;

import org.junit.jupiter.api.Test;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

class MasterSelectorTest {
    private static List<Integer> select(int nodes, int down, IntStream leaders) {
        return select(nodes, down, 0, leaders);
    }

    private static List<Integer> select(int nodes, int down, int drained, IntStream leaders) {
        return MasterSelector.select(
                        IntStream.rangeClosed(1, nodes)
                                .mapToObj(
                                        node ->
                                                new Listener(
                                                        node,
                                                        InetSocketAddress.createUnresolved(
                                                                "host", node),
                                                        node > down,
                                                        node == drained))
                                .toList(),
                        leaders.mapToObj(
                                        leader ->
                                                new Shard(
                                                        "keys",
                                                        SlotSet.ALL,
                                                        leader,
                                                        List.of(1, 2, 3)))
                                .toList())
                .stream()
                .map(Listener::node)
                .toList();
    }

    @Test
    void balancedLeadersAreTheMasters() {
        assertThat(select(5, 0, IntStream.of(4, 2, 5))).containsExactly(4, 2, 5);
        assertThat(select(1, 0, IntStream.of(1, 1))).containsExactly(1, 1);
    }

    @Test
    void drainedNodeIsAMasterOnlyInPlaceOfAFailedOne() {
        assertThat(select(4, 0, 2, IntStream.of(1, 3, 3))).containsExactlyInAnyOrder(1, 3, 4);
        assertThat(select(4, 1, 2, IntStream.of(3, 3, 3))).containsExactlyInAnyOrder(2, 3, 4);
    }

    @Test
    void numberOfMastersDependsNeitherOnLeadersNorOnFailures() {
        SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 500; round++) {
            int nodes = random.nextInt(2, 10);
            int shards = random.nextInt(2, 13);
            int down = random.nextInt(nodes + 1);
            int expected = Math.min(shards, List.of(1, 2, 3, 3, 4, 5, 5, 6).get(nodes - 2));
            List<Integer> masters = select(nodes, down, random.ints(shards, -1, nodes + 1));
            assertThat(Set.copyOf(masters)).hasSize(expected);
            assertThat(masters.stream().filter(node -> node <= down))
                    .hasSize(down == nodes ? shards : Math.max(0, expected - (nodes - down)));
        }
    }
}
