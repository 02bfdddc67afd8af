package io.mainstay.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.placement.NodeRoles;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

class VoterPlanTest {

    private static final List<Integer> VOTERS = List.of(3, 1, 2);

    private static List<Integer> leaders(List<Integer> eligible) {
        return IntStream.range(0, 9)
                .mapToObj(turn -> VoterPlan.preferredLeader(turn, VOTERS, eligible))
                .toList();
    }

    @Test
    void leadersAreAssignedRoundRobin() {
        assertThat(leaders(VOTERS)).containsExactly(1, 2, 3, 1, 2, 3, 1, 2, 3);
    }

    @Test
    void onlyTheGroupsOfADrainedNodeMove() {
        assertThat(leaders(List.of(1, 3))).containsExactly(1, 1, 3, 1, 3, 3, 1, 1, 3);
    }

    @Test
    void assignedLeaderLeadsWhileEligible() {
        List<ClusterMember> members = new ArrayList<>(members(3));
        members.set(1, members.get(1).withPreferredLeaderGroups(Set.of(7, 9)));
        assertThat(VoterPlan.preferredLeader(7, 0, members, VOTERS, VOTERS)).isEqualTo(2);
        assertThat(VoterPlan.preferredLeader(8, 0, members, VOTERS, VOTERS)).isEqualTo(1);
        assertThat(VoterPlan.preferredLeader(9, 0, members, VOTERS, List.of(1, 3))).isEqualTo(1);
    }

    private static List<ClusterMember> withServiceNodes(Integer... nodes) {
        List<ClusterMember> all =
                members(8).stream()
                        .map(
                                member ->
                                        member.withRoles(
                                                NodeRoles.of(
                                                        List.of(
                                                                List.of(nodes)
                                                                                .contains(
                                                                                        member
                                                                                                .node())
                                                                        ? "services"
                                                                        : "topics"),
                                                        "")))
                        .toList();
        return VoterPlan.forGroup(0, all, Set.of(), 1);
    }

    @Test
    void votesMoveToTheNodesWithTheRoleAndStayThree() {
        Set<Integer> before = Set.of(1, 2, 3, 4, 5);
        assertThat(settle(withServiceNodes(2, 7, 8), Set.of(), before)).containsExactly(2, 7, 8);
        assertThat(settle(withServiceNodes(8), Set.of(), before)).containsExactly(1, 2, 8);
        assertThat(settle(withServiceNodes(), Set.of(), before)).isEqualTo(before);
    }

    @Test
    void voterThatTheMajorityNeedsIsNotDemoted() {
        assertThat(
                        VoterPlan.nextChange(
                                withServiceNodes(1, 2, 3), Set.of(3, 4, 5), List.of(1, 2, 3, 4, 5)))
                .isNull();
    }

    private static List<ClusterMember> members(int nodes) {
        return IntStream.rangeClosed(1, nodes)
                .mapToObj(
                        node ->
                                new ClusterMember(
                                        node,
                                        "n" + node,
                                        "d" + node,
                                        "",
                                        new TreeMap<>(),
                                        "",
                                        "",
                                        1))
                .toList();
    }

    /// Returns the members of a cluster of `nodes` in which one is being replaced and `more` have
    /// joined since.
    private static List<ClusterMember> replacing(int node, int nodes, int more) {
        List<ClusterMember> members = new ArrayList<>(members(nodes + more));
        members.set(
                node - 1,
                members.get(node - 1).withLeaving(VoterPlan.requiredRemainingNodes(nodes), false));
        return members;
    }

    /// Applies changes until none is left, and checks that no step removes a voter before its
    /// successor votes.
    private static Set<Integer> settle(
            List<ClusterMember> members, Set<Integer> down, Set<Integer> voters) {
        Set<Integer> now = new TreeSet<>(voters);
        Set<Integer> reachable = new TreeSet<>();
        members.forEach(member -> reachable.add(member.node()));
        reachable.removeAll(down);
        Set<Integer> staying = new TreeSet<>(VoterPlan.remainingNodes(members));
        for (int steps = 0; steps < 20; steps++) {
            VoterPlan.Change change = VoterPlan.nextChange(members, reachable, List.copyOf(now));
            if (change == null) {
                return now;
            }
            if (change.add()) {
                assertThat(reachable).contains(change.node());
                now.add(change.node());
            } else {
                now.remove(change.node());
            }
            long present = now.stream().filter(reachable::contains).count();
            assertThat(present).as("%s of %s", reachable, now).isGreaterThan(now.size() / 2);
            assertThat(now.stream().filter(staying::contains).count())
                    .as("votes of those that stay")
                    .isGreaterThanOrEqualTo(voters.stream().filter(staying::contains).count());
        }
        throw new AssertionError("no end: " + now);
    }

    @Test
    void lostNodeStaysAVoterUntilItIsReplaced() {
        Set<Integer> three = Set.of(1, 2, 3);
        assertThat(settle(replacing(3, 3, 0), Set.of(3), three)).isEqualTo(three);
        assertThat(settle(replacing(3, 3, 1), Set.of(3), three)).containsExactly(1, 2, 4);
        assertThat(settle(replacing(1, 4, 0), Set.of(), three))
                .as("the fourth one is there already")
                .containsExactly(2, 3, 4);
        Set<Integer> five = Set.of(1, 2, 3, 4, 5);
        assertThat(settle(replacing(2, 5, 0), Set.of(2), five)).isEqualTo(five);
        assertThat(settle(replacing(2, 5, 1), Set.of(2), five)).containsExactly(1, 3, 4, 5, 6);
    }

    @Test
    void votesAreSpreadOverZones() {
        List<String> zones = List.of("a", "a", "b", "c");
        List<ClusterMember> members = new ArrayList<>();
        for (int node = 1; node <= zones.size(); node++) {
            members.add(
                    new ClusterMember(
                            node, "", "", "", new TreeMap<>(), zones.get(node - 1), "", 1));
        }
        assertThat(settle(members, Set.of(), Set.of(1))).containsExactly(1, 3, 4);
        assertThat(settle(members, Set.of(), Set.of(1, 2, 3))).containsExactly(1, 3, 4);
        assertThat(settle(members, Set.of(4), Set.of(1, 2, 3))).containsExactly(1, 2, 3);
    }

    @Test
    void aLoneNodeMovesToAnotherMachine() {
        assertThat(settle(replacing(1, 1, 1), Set.of(), Set.of(1))).containsExactly(2);
        assertThat(settle(replacing(1, 2, 1), Set.of(), Set.of(1))).hasSize(1);
    }

    @Test
    void everyReplacementCompletes() {
        Random random = new Random(5);
        for (int run = 0; run < 500; run++) {
            int nodes = 2 + random.nextInt(7);
            Set<Integer> voters =
                    settle(members(nodes), Set.of(), Set.of(1 + random.nextInt(nodes)));
            int node = 1 + random.nextInt(nodes);
            // Two of three voters are a quorum; a single voter cannot be down.
            boolean down = nodes > 2 && random.nextBoolean();
            Set<Integer> then =
                    settle(replacing(node, nodes, 1), down ? Set.of(node) : Set.of(), voters);
            assertThat(then).doesNotContain(node).hasSizeGreaterThanOrEqualTo(voters.size());
        }
    }

    @Test
    void votesOfDeadNodesMoveToObserversAsFarAsThereAreAny() {
        Set<Integer> dead = Set.of(1, 2);
        Set<Integer> up = Set.of(3, 4, 5, 6);
        assertThat(VoterPlan.nextChange(members(6), up, List.of(1, 2, 3, 4, 5), dead))
                .isEqualTo(new VoterPlan.Change(6, true));
        assertThat(VoterPlan.nextChange(members(6), up, List.of(1, 2, 3, 4, 5, 6), dead))
                .isEqualTo(new VoterPlan.Change(1, false));
        assertThat(VoterPlan.nextChange(members(6), up, List.of(2, 3, 4, 5, 6), dead)).isNull();
        assertThat(VoterPlan.nextChange(members(3), Set.of(2, 3), VOTERS, Set.of(1))).isNull();
    }
}
