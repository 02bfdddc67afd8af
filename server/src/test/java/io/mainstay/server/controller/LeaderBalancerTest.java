package io.mainstay.server.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.server.health.RaftGroupReport;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

class LeaderBalancerTest {

    private static final List<Integer> ALL = List.of(1, 2, 3);

    /// Eight groups whose leaders are assigned round-robin to three nodes.
    private static List<RaftGroupReport> groups() {
        List<RaftGroupReport> groups = new ArrayList<>();
        for (int id = 1; id <= 8; id++) {
            groups.add(new RaftGroupReport(id, "" + id, 1, 1 + (id - 1) % 3, ALL, 0, 0));
        }
        return groups;
    }

    @Test
    void idleGroupsStayWhereTheyAre() {
        assertThat(LeaderBalancer.of(groups(), Map.of(), (_, _) -> true).moves()).isEmpty();
    }

    @Test
    void leaderOfABusyGroupLeadsFewOthers() {
        Map<Integer, Long> load = new TreeMap<>();
        groups().forEach(group -> load.put(group.id(), 1L << 20));
        load.put(1, 6L << 20);
        load.put(4, 5L << 20);
        LeaderBalancer shares = LeaderBalancer.of(groups(), load, (_, _) -> true);
        assertThat(shares.leaders().get(1)).isNotEqualTo(shares.leaders().get(4));
        assertThat(shares.moves()).hasSizeLessThan(5);
        assertThat(Collections.max(shares.before().values())).isGreaterThan(0.6);
        assertThat(Collections.max(shares.after().values())).isLessThan(0.45);
    }

    /// A move would only make another node the busiest.
    @Test
    void groupWithNearlyAllLoadStays() {
        Map<Integer, Long> load = new TreeMap<>();
        groups().forEach(group -> load.put(group.id(), 1L << 10));
        load.put(1, 50L << 20);
        LeaderBalancer shares = LeaderBalancer.of(groups(), load, (_, _) -> true);
        assertThat(shares.moves()).isNotEmpty().allMatch(move -> move.from() == 1);
        assertThat(shares.leaders()).containsEntry(1, 1);
        assertThat(shares.leaders().values().stream().filter(node -> node == 1)).hasSize(1);
    }

    @Test
    void ineligibleNodeGetsNoGroup() {
        Map<Integer, Long> load = Map.of(1, 5L << 20, 4, 5L << 20);
        LeaderBalancer shares = LeaderBalancer.of(groups(), load, (node, _) -> node != 2);
        assertThat(shares.moves()).noneMatch(move -> move.to() == 2);
        assertThat(shares.leaders().get(1)).isNotEqualTo(shares.leaders().get(4));
    }

    @Test
    void singleVoterGroupStays() {
        RaftGroupReport lone = new RaftGroupReport(9, "9", 1, 1, List.of(1), 0, 0);
        List<RaftGroupReport> groups = new ArrayList<>(groups());
        groups.add(lone);
        LeaderBalancer shares = LeaderBalancer.of(groups, Map.of(9, 50L << 20), (_, _) -> true);
        assertThat(shares.leaders()).doesNotContainKey(9);
        assertThat(shares.leaders().values()).doesNotContain(1);
    }
}
