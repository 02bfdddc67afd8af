package io.mainstay.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.FormatLevel;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.TreeMap;

class PendingPartsTest {
    private static final RestorePart SECOND = new RestorePart(2, 3, "monday");
    private static final RestorePart THIRD = new RestorePart(3, 3, "monday");

    private final MembersMachine machine = new MembersMachine();

    private static ClusterMember member(int node, String directory) {
        return new ClusterMember(
                node,
                "",
                directory,
                directory + ":7000",
                new TreeMap<>(),
                "",
                "",
                FormatLevel.NEWEST);
    }

    private MemberOutcome apply(MemberCommand command) {
        MemberOutcome outcome = machine.apply(0, 0, command).reply();
        machine.publish(0);
        return outcome;
    }

    /// Returns the node's raft id, or -1 if it is rejected.
    private int join(String directory, RestorePart part) {
        apply(new MemberCommand.Invite("token", 1));
        return apply(MemberCommand.join("token", member(0, directory), part))
                        instanceof MemberOutcome.Done(ClusterMember joined)
                ? joined.node()
                : -1;
    }

    private List<RestorePart> pending() {
        return new PendingParts(machine.members()).all();
    }

    @BeforeEach
    void restoreClusterOfTwo() {
        apply(new MemberCommand.Started(member(1, "first")));
        join("old", null);
        apply(
                new MemberCommand.ResetMembers(
                        List.of(
                                member(1, "first"),
                                PendingParts.placeholder(3, SECOND, "", FormatLevel.NEWEST),
                                PendingParts.placeholder(4, THIRD, "", FormatLevel.NEWEST))));
    }

    @Test
    void oldMembersAndPlaceholdersAreNoPeers() {
        assertThat(machine.members().former()).containsOnlyKeys(2);
        assertThat(machine.members().invitations()).isEmpty();
        assertThat(machine.members().peerAddressesOf(1)).isEmpty();
    }

    @Test
    void partIsPendingUntilItsNodeHasStarted() {
        assertThat(join("c", THIRD)).isEqualTo(4);
        assertThat(pending()).containsExactly(SECOND, THIRD);
        assertThat(machine.members().byNode().get(4).listeners()).isEmpty();

        apply(new MemberCommand.Started(member(4, "c")));
        assertThat(pending()).containsExactly(SECOND);
        assertThat(join("copy", THIRD)).isEqualTo(-1);
    }

    @Test
    void onlyTheSameDirectoryMayRepeatAJoin() {
        assertThat(join("b", SECOND)).isEqualTo(3);
        assertThat(join("copy", SECOND)).isEqualTo(-1);
        assertThat(join("b", SECOND)).isEqualTo(3);
    }

    @Test
    void partsOfAnotherRestoreAreRejected() {
        assertThat(join("b", new RestorePart(2, 3, "tuesday"))).isEqualTo(-1);
        assertThat(join("b", new RestorePart(2, 4, "monday"))).isEqualTo(-1);
        assertThat(machine.members().findByDirectory("b")).isNull();
    }

    @Test
    void partNeedsAnInvitation() {
        assertThat(apply(MemberCommand.join("token", member(0, "b"), SECOND)))
                .isInstanceOf(MemberOutcome.Rejected.class);
    }

    @Test
    void emptyNodeReplacesNoPart() {
        assertThat(join("empty", null)).isEqualTo(5);
        assertThat(pending()).containsExactly(SECOND, THIRD);
    }

    @Test
    void removedPartCannotJoin() {
        apply(new MemberCommand.Leave(3));
        apply(new MemberCommand.Leave(4));
        assertThat(pending()).isEmpty();
        assertThat(join("b", SECOND)).isEqualTo(-1);
    }
}
