package io.mainstay.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.DiskQuorum;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

class ImpairmentFailoverTest {

    private final Map<Integer, Set<Impairment>> impaired = new HashMap<>();
    private final List<ClusterMember> members =
            new ArrayList<>(List.of(member(1), member(2), member(3)));

    private static ClusterMember member(int node) {
        return new ClusterMember(node, "n" + node, "d" + node, "", new TreeMap<>(), "", "", 1);
    }

    private Set<Impairment> impairments(int node) {
        return impaired.getOrDefault(node, Set.of());
    }

    /// The successors of node 1 for several groups.
    private List<Integer> successors(Integer... candidates) {
        return IntStream.range(0, 4)
                .mapToObj(
                        group ->
                                ImpairmentFailover.successor(
                                        group, 1, List.of(candidates), members, this::impairments))
                .toList();
    }

    @Test
    void groupsAreSpreadOverHealthyNodes() {
        impaired.put(1, Set.of(Impairment.SLOW));
        assertThat(successors(2, 3)).containsExactly(2, 3, 2, 3);
        impaired.put(2, Set.of(Impairment.MEMORY_LOW));
        assertThat(successors(2, 3)).containsOnly(3);
    }

    @Test
    void leaderStaysIfNoNodeIsBetterOff() {
        impaired.put(1, Set.of(Impairment.MEMORY_LOW));
        impaired.put(2, Set.of(Impairment.SLOW));
        impaired.put(3, Set.of(Impairment.DISK_LOW));
        assertThat(successors(2, 3)).containsOnly(-1);
        assertThat(successors()).containsOnly(-1);
    }

    @Test
    void slowNodeIsBetterThanOneThatCannotWrite() {
        impaired.put(1, Set.of(Impairment.DISK_LOW));
        impaired.put(2, Set.of(Impairment.SLOW));
        assertThat(successors(2)).containsOnly(2);
    }

    @Test
    void drainedNodeIsTheLastResort() {
        impaired.put(1, Set.of(Impairment.DISK_LOW));
        members.set(1, member(2).withDrained(true));
        assertThat(successors(2, 3)).containsOnly(3);
        impaired.put(3, Set.of(Impairment.DISK_LOW));
        assertThat(successors(2, 3)).containsOnly(2);
    }

    @Test
    void writesNeedAMajorityWithFreeSpace() {
        impaired.put(1, Set.of(Impairment.DISK_LOW));
        impaired.put(2, Set.of(Impairment.MEMORY_LOW));
        assertThat(diskQuorum(0, 1, 2, 3)).isEqualTo(DiskQuorum.OTHERS_HAVE_SPACE);
        assertThat(diskQuorum(3, 1, 2, 3)).isEqualTo(DiskQuorum.OWN_DISK_DECIDES);
        assertThat(diskQuorum(0, 1)).isEqualTo(DiskQuorum.OWN_DISK_DECIDES);
        impaired.put(2, Set.of(Impairment.DISK_LOW));
        assertThat(diskQuorum(0, 1, 2, 3)).isEqualTo(DiskQuorum.MAJORITY_IS_LOW);
        assertThat(diskQuorum(0, 1, 2, 3, 4, 5)).isEqualTo(DiskQuorum.OTHERS_HAVE_SPACE);
    }

    private DiskQuorum diskQuorum(int down, Integer... voters) {
        return ImpairmentFailover.diskQuorum(
                1, List.of(voters), node -> node != down, this::impairments);
    }
}
