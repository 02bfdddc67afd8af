package io.mainstay.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.cluster.Impairment;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.group.GroupKind;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

class CopiesPlanTest {

    private static final int META = GroupKind.META.id(1);
    private static final int QUEUES = GroupKind.QUEUES.id(1);
    private static final long GIB = 1L << 30;

    private final TreeMap<Integer, Room> rooms = new TreeMap<>();
    private final List<ClusterMember> members = new ArrayList<>();

    /// Five nodes with a disk of equal size, whose journals have 10 GiB.
    CopiesPlanTest() {
        for (int node = 1; node <= 5; node++) {
            room(node, 100, 10);
            member(node, "", Map.of());
        }
    }

    private void room(int node, long freeGib, int busy) {
        rooms.put(node, new Room(freeGib * GIB, 10 * GIB, busy, true));
    }

    private void member(int node, String zone, Map<String, String> words) {
        members.removeIf(member -> member.node() == node);
        members.add(
                new ClusterMember(node, "n" + node, "d" + node, "", new TreeMap<>(words), zone, "", 1));
    }

    /// All nodes answer but `away`, and all of `voters` have what queues hold.
    private ClusterPicture picture(int away, Integer... voters) {
        Map<Integer, String> names = new TreeMap<>();
        Map<Integer, List<GroupFacts>> reports = new TreeMap<>();
        for (int node = 1; node <= 5; node++) {
            names.put(node, "n" + node);
            List<GroupFacts> facts = new ArrayList<>();
            facts.add(new GroupFacts(META, "meta", 1, 2, List.of(1, 2, 3, 4, 5), 9, 10));
            if (List.of(voters).contains(node)) {
                facts.add(new GroupFacts(QUEUES, "1", 1, voters[1], List.of(voters), 9, 10));
            }
            if (node != away) {
                reports.put(node, facts);
            }
        }
        return new ClusterPicture(names, reports, Map.of(), Map.of(), rooms);
    }

    private List<String> moves(ClusterPicture now) {
        CopiesPlan plan = CopiesPlan.best(now, members);
        assertThat(plan.objection()).isEmpty();
        return plan.moves().stream().map(move -> move.from() + " to " + move.to()).toList();
    }

    @Test
    void copiesOfEqualNodesStay() {
        assertThat(moves(picture(0, 1, 2, 3))).isEmpty();
        room(2, 60, 10);
        assertThat(moves(picture(0, 1, 2, 3))).as("not worth the way").isEmpty();
    }

    @Test
    void theyGoWhereThereIsMoreRoom() {
        room(2, 20, 10);
        room(3, 30, 10);
        room(5, 500, 10);
        assertThat(moves(picture(0, 1, 2, 3))).containsExactly("2 to 5", "3 to 4");
        room(5, 11, 10);
        room(4, 11, 10);
        assertThat(moves(picture(0, 1, 2, 3))).as("they would not fit").isEmpty();
    }

    @Test
    void theyLeaveABusyMachine() {
        room(3, 100, 150);
        assertThat(moves(picture(0, 1, 2, 3))).containsExactly("3 to 4");
        room(4, 100, 100);
        room(5, 100, 90);
        assertThat(moves(picture(0, 1, 2, 3))).as("all of them are").isEmpty();
    }

    @Test
    void noZoneLosesItsOnlyCopyToAnother() {
        room(1, 10, 10);
        List<String> zones = List.of("a", "b", "c", "b", "a");
        for (int node = 1; node <= 5; node++) {
            member(node, zones.get(node - 1), Map.of());
        }
        assertThat(moves(picture(0, 1, 2, 3))).containsExactly("1 to 5");
    }

    @Test
    void nothingMovesWhileACopyIsMissingOrOnItsWay() {
        assertThat(CopiesPlan.best(picture(3, 1, 2, 3), members).objection())
                .contains("n3 is away");
        member(1, "", Map.of("copies", "elsewhere"));
        assertThat(CopiesPlan.best(picture(0, 1, 2, 3), members).objection())
                .contains("n1 are to move", "mainstay cluster move-copies n1 --undo");
        assertThat(CopiesPlan.of(picture(0, 2, 3, 4), members, 2, 1).objection())
                .as("that is over")
                .isEmpty();
    }

    @Test
    void whatPeopleAskForMustBePossible() {
        ClusterPicture now = picture(0, 1, 2, 3);
        assertThat(CopiesPlan.of(now, members, 1, 4).moves()).hasSize(1);
        assertThat(CopiesPlan.of(now, members, 4, 5).objection()).contains("has no copies");
        assertThat(CopiesPlan.of(now, members, 1, 2).objection()).contains("already");
        room(4, 11, 0);
        assertThat(CopiesPlan.of(now, members, 1, 4).objection()).contains("too small");
        rooms.put(4, Room.UNKNOWN);
        assertThat(CopiesPlan.of(now, members, 1, 4).objection()).contains("cluster.replicas");
    }

    @Test
    void whoIsWantedTakesThemAtOnceAndOthersWait() {
        assertThat(CopiesHere.looksBefore(picture(0, 1, 2, 3), members, 5)).isNegative();
        member(1, "", Map.of("copies", "elsewhere"));
        member(5, "", Map.of("copies", "wanted"));
        ClusterPicture now = picture(0, 1, 2, 3);
        assertThat(CopiesHere.looksBefore(now, members, 5)).isZero();
        assertThat(CopiesHere.looksBefore(now, members, 4))
                .as("node 1 has its copies until then")
                .isNegative();
        member(5, "", Map.of());
        assertThat(CopiesHere.looksBefore(now, members, 5)).isGreaterThan(5);
        assertThat(CopiesHere.looksBefore(picture(0, 2, 3, 5), members, 1)).isNegative();
    }

    @Test
    void replicasMoveOffALowDiskButNotOntoOne() {
        Set<Impairment> low = Set.of(Impairment.DISK_LOW);
        ClusterPicture now = picture(0, 1, 2, 3).with(Set.of(), Map.of(1, low, 5, low));

        assertThat(CopiesPlan.of(now, members, 1, 4).objection()).isEmpty();
        assertThat(CopiesPlan.of(now, members, 1, 5).objection()).isEqualTo("n5 is low on disk.");
    }

    @Test
    void nextSpareWaitsWhileTheFirstRestarts() {
        member(1, "", Map.of("drained", "leaving 3"));
        int whileItRuns = CopiesHere.looksBefore(picture(0, 1, 2, 3), members, 5);
        member(4, "", Map.of("copies", "wanted"));

        assertThat(CopiesHere.looksBefore(picture(4, 1, 2, 3), members, 5))
                .isGreaterThan(whileItRuns);
        assertThat(CopiesHere.looksBefore(picture(0, 1, 2, 3, 4), members, 5)).isNegative();
    }

    @Test
    void peopleAreToldHowFarAMoveIs() {
        assertThat(MovingCopies.of(picture(0, 1, 2, 3), members)).isNull();
        member(1, "", Map.of("copies", "elsewhere"));
        member(5, "", Map.of("copies", "wanted"));
        assertThat(moving(0, 1, 2, 3).sentence())
                .isEqualTo(
                        "The copies of n1 move to n5, which has those of 0 of 1" + " raft groups.");
        assertThat(moving(5, 1, 2, 3).sentence())
                .contains("It is away", "mainstay cluster move-copies n1 --undo");
        MovingCopies over = moving(0, 1, 2, 3, 5);
        assertThat(over.isOver()).isTrue();
        assertThat(over.sentence()).contains("n1, which lets go of its own.");
        assertThat(MovingCopies.of(picture(0, 2, 3, 5), members)).isNull();
    }

    @Test
    void aMoveToANodeThatWasTakenOutCanBeTakenBack() {
        member(1, "", Map.of("copies", "elsewhere"));
        members.removeIf(member -> member.node() > 3);
        MovingCopies moving = moving(0, 1, 2, 3);
        assertThat(moving.to()).isZero();
        assertThat(moving.isOver()).isFalse();
        assertThat(moving.sentence()).contains("no other node takes them", "--undo");
    }

    private MovingCopies moving(int away, Integer... voters) {
        MovingCopies moving = MovingCopies.of(picture(away, voters), members);
        assertThat(moving).isNotNull();
        return moving;
    }

    @Test
    void whoGaveItsCopiesAwayTakesThemIfThereIsNobodyElse() {
        member(1, "", Map.of("copies", "elsewhere"));
        members.removeIf(member -> member.node() > 3);
        ClusterPicture now = picture(0, 2, 3);
        assertThat(CopiesHere.looksBefore(now, members, 1)).isPositive();
    }

    @Test
    void copiesGoWhenAllOthersAreWhole() {
        assertThat(new QueueCopies(picture(0, 1, 2, 3)).areElsewhere(1)).isFalse();
        assertThat(new QueueCopies(picture(0, 2, 3, 4)).areElsewhere(1)).isTrue();
        assertThat(new QueueCopies(picture(4, 2, 3, 4)).areElsewhere(1)).isFalse();
        assertThat(new QueueCopies(picture(0, 2, 3)).areElsewhere(1)).isFalse();
    }
}
