package io.mainstay.server.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.Impairment;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.server.health.ClusterStatusSnapshot;
import io.mainstay.server.health.NodeCapacity;
import io.mainstay.server.health.RaftGroupReport;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

class ReplicaMovePlanTest {

    private static final int META = GroupKind.META.id(1);
    private static final int QUEUES = GroupKind.DATA.id(1);
    private static final long GIB = 1L << 30;

    private final TreeMap<Integer, NodeCapacity> capacities = new TreeMap<>();
    private final List<ClusterMember> members = new ArrayList<>();

    /// Five nodes with equal disks and journals of 10 GiB.
    ReplicaMovePlanTest() {
        for (int node = 1; node <= 5; node++) {
            setCapacity(node, 100, 10);
            member(node, "", Map.of());
        }
    }

    private void setCapacity(int node, long freeGib, int busy) {
        capacities.put(node, new NodeCapacity(freeGib * GIB, 10 * GIB, busy, true));
    }

    private void member(int node, String zone, Map<String, String> attributes) {
        members.removeIf(member -> member.node() == node);
        members.add(
                new ClusterMember(
                        node, "n" + node, "d" + node, "", new TreeMap<>(attributes), zone, "", 1));
    }

    /// All nodes except `unreachable` respond, and all of `voters` have data replicas.
    private ClusterStatusSnapshot snapshot(int unreachable, Integer... voters) {
        Map<Integer, String> names = new TreeMap<>();
        Map<Integer, List<RaftGroupReport>> reports = new TreeMap<>();
        for (int node = 1; node <= 5; node++) {
            names.put(node, "n" + node);
            List<RaftGroupReport> facts = new ArrayList<>();
            facts.add(new RaftGroupReport(META, "meta", 1, 2, List.of(1, 2, 3, 4, 5), 9, 10));
            if (List.of(voters).contains(node)) {
                facts.add(new RaftGroupReport(QUEUES, "1", 1, voters[1], List.of(voters), 9, 10));
            }
            if (node != unreachable) {
                reports.put(node, facts);
            }
        }
        return new ClusterStatusSnapshot(names, reports, Map.of(), Map.of(), capacities);
    }

    private List<String> moves(ClusterStatusSnapshot now) {
        ReplicaMovePlan plan = WholeNodePlanner.best(now, members);
        assertThat(plan.problem()).isEmpty();
        return plan.moves().stream().map(move -> move.from() + " to " + move.to()).toList();
    }

    @Test
    void replicasStayIfNodesAreEqual() {
        assertThat(moves(snapshot(0, 1, 2, 3))).isEmpty();
        setCapacity(2, 60, 10);
        assertThat(moves(snapshot(0, 1, 2, 3))).as("not worth the way").isEmpty();
    }

    @Test
    void replicasMoveToMoreFreeDisk() {
        setCapacity(2, 20, 10);
        setCapacity(3, 30, 10);
        setCapacity(5, 500, 10);
        assertThat(moves(snapshot(0, 1, 2, 3))).containsExactly("2 to 5", "3 to 4");
        setCapacity(5, 11, 10);
        setCapacity(4, 11, 10);
        assertThat(moves(snapshot(0, 1, 2, 3))).as("they would not fit").isEmpty();
    }

    @Test
    void replicasLeaveABusyMachine() {
        setCapacity(3, 100, 150);
        assertThat(moves(snapshot(0, 1, 2, 3))).containsExactly("3 to 4");
        setCapacity(4, 100, 100);
        setCapacity(5, 100, 90);
        assertThat(moves(snapshot(0, 1, 2, 3))).as("all of them are").isEmpty();
    }

    @Test
    void moveNeverReducesZoneCount() {
        setCapacity(1, 10, 10);
        List<String> zones = List.of("a", "b", "c", "b", "a");
        for (int node = 1; node <= 5; node++) {
            member(node, zones.get(node - 1), Map.of());
        }
        assertThat(moves(snapshot(0, 1, 2, 3))).containsExactly("1 to 5");
    }

    @Test
    void nothingMovesWhileAReplicaIsMissingOrMoving() {
        assertThat(WholeNodePlanner.best(snapshot(3, 1, 2, 3), members).problem())
                .contains("n3 is unreachable");
        member(1, "", Map.of("copies", "elsewhere"));
        assertThat(WholeNodePlanner.best(snapshot(0, 1, 2, 3), members).problem())
                .contains("n1 are waiting to move", "mainstay cluster move-replicas n1 --undo");
        assertThat(WholeNodePlanner.of(snapshot(0, 2, 3, 4), members, 2, 1).problem())
                .as("that is over")
                .isEmpty();
    }

    @Test
    void requestedMoveIsValidated() {
        ClusterStatusSnapshot now = snapshot(0, 1, 2, 3);
        assertThat(WholeNodePlanner.of(now, members, 1, 4).moves()).hasSize(1);
        assertThat(WholeNodePlanner.of(now, members, 4, 5).problem())
                .contains("has no data replicas");
        assertThat(WholeNodePlanner.of(now, members, 1, 2).problem()).contains("already");
        setCapacity(4, 11, 0);
        assertThat(WholeNodePlanner.of(now, members, 1, 4).problem()).contains("too small");
        capacities.put(4, NodeCapacity.UNKNOWN);
        assertThat(WholeNodePlanner.of(now, members, 1, 4).problem()).contains("cluster.replicas");
    }

    @Test
    void targetAcquiresImmediatelyAndOthersWait() {
        assertThat(LocalReplicaManager.ticksBeforeAcquiring(snapshot(0, 1, 2, 3), members, 5))
                .isNegative();
        member(1, "", Map.of("copies", "elsewhere"));
        member(5, "", Map.of("copies", "wanted"));
        ClusterStatusSnapshot now = snapshot(0, 1, 2, 3);
        assertThat(LocalReplicaManager.ticksBeforeAcquiring(now, members, 5)).isZero();
        assertThat(LocalReplicaManager.ticksBeforeAcquiring(now, members, 4))
                .as("node 1 has its copies until then")
                .isNegative();
        member(5, "", Map.of());
        assertThat(LocalReplicaManager.ticksBeforeAcquiring(now, members, 5)).isGreaterThan(5);
        assertThat(LocalReplicaManager.ticksBeforeAcquiring(snapshot(0, 2, 3, 5), members, 1))
                .isNegative();
    }

    @Test
    void replicasMoveOffALowDiskButNotOntoOne() {
        Set<Impairment> low = Set.of(Impairment.DISK_LOW);
        ClusterStatusSnapshot now = snapshot(0, 1, 2, 3).with(Set.of(), Map.of(1, low, 5, low));

        assertThat(WholeNodePlanner.of(now, members, 1, 4).problem()).isEmpty();
        assertThat(WholeNodePlanner.of(now, members, 1, 5).problem())
                .isEqualTo("n5 is low on disk.");
    }

    @Test
    void nextSpareWaitsWhileTheFirstRestarts() {
        member(1, "", Map.of("drained", "leaving 3"));
        int whileItRuns =
                LocalReplicaManager.ticksBeforeAcquiring(snapshot(0, 1, 2, 3), members, 5);
        member(4, "", Map.of("copies", "wanted"));

        assertThat(LocalReplicaManager.ticksBeforeAcquiring(snapshot(4, 1, 2, 3), members, 5))
                .isGreaterThan(whileItRuns);
        assertThat(LocalReplicaManager.ticksBeforeAcquiring(snapshot(0, 1, 2, 3, 4), members, 5))
                .isNegative();
    }

    @Test
    void moveProgressIsReported() {
        assertThat(ReplicaMoveProgress.of(snapshot(0, 1, 2, 3), members)).isNull();
        member(1, "", Map.of("copies", "elsewhere"));
        member(5, "", Map.of("copies", "wanted"));
        assertThat(progress(0, 1, 2, 3).describe())
                .isEqualTo(
                        "The replicas of n1 are moving to n5, which has 0 of 1" + " raft groups.");
        assertThat(progress(5, 1, 2, 3).describe())
                .contains("The target is unreachable", "mainstay cluster move-replicas n1 --undo");
        ReplicaMoveProgress over = progress(0, 1, 2, 3, 5);
        assertThat(over.isTransferComplete()).isTrue();
        assertThat(over.describe()).contains("n1, which releases its own.");
        assertThat(ReplicaMoveProgress.of(snapshot(0, 2, 3, 5), members)).isNull();
    }

    @Test
    void moveToARemovedNodeCanBeCancelled() {
        member(1, "", Map.of("copies", "elsewhere"));
        members.removeIf(member -> member.node() > 3);
        ReplicaMoveProgress moving = progress(0, 1, 2, 3);
        assertThat(moving.to()).isZero();
        assertThat(moving.isTransferComplete()).isFalse();
        assertThat(moving.describe()).contains("there is no target node yet", "--undo");
    }

    private ReplicaMoveProgress progress(int unreachable, Integer... voters) {
        ReplicaMoveProgress moving = ReplicaMoveProgress.of(snapshot(unreachable, voters), members);
        assertThat(moving).isNotNull();
        return moving;
    }

    @Test
    void formerSourceReacquiresIfThereIsNoOtherCandidate() {
        member(1, "", Map.of("copies", "elsewhere"));
        members.removeIf(member -> member.node() > 3);
        ClusterStatusSnapshot now = snapshot(0, 2, 3);
        assertThat(LocalReplicaManager.ticksBeforeAcquiring(now, members, 1)).isPositive();
    }

    @Test
    void replicasAreReleasedWhenAllOthersAreInSync() {
        assertThat(new DataReplicaPlacement(snapshot(0, 1, 2, 3)).canRelease(1)).isFalse();
        assertThat(new DataReplicaPlacement(snapshot(0, 2, 3, 4)).canRelease(1)).isTrue();
        assertThat(new DataReplicaPlacement(snapshot(4, 2, 3, 4)).canRelease(1)).isFalse();
        assertThat(new DataReplicaPlacement(snapshot(0, 2, 3)).canRelease(1)).isFalse();
    }
}
