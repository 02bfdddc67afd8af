package io.mainstay.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.cluster.MemberCommand.InitCa;
import io.mainstay.kernel.cluster.MemberCommand.Invite;
import io.mainstay.kernel.cluster.MemberCommand.Join;
import io.mainstay.kernel.cluster.MemberCommand.Leave;
import io.mainstay.kernel.cluster.MemberCommand.LeaveIfRedundant;
import io.mainstay.kernel.cluster.MemberCommand.Started;
import io.mainstay.kernel.cluster.MemberCommand.UpdateIf;
import io.mainstay.kernel.cluster.MemberOutcome.Done;
import io.mainstay.kernel.cluster.MemberOutcome.Rejected;
import io.mainstay.kernel.placement.DataGroupCommand;
import io.mainstay.kernel.placement.DataGroupsMachine;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

class MembersMachineTest {

    private final MembersMachine machine = new MembersMachine();
    private long timeMs = 1_000;
    private long offset;

    private static ClusterMember member(int node, String directory) {
        return new ClusterMember(
                node,
                "node of " + directory,
                directory,
                "host:7000",
                new TreeMap<>(Map.of("eureka", "host:8761")),
                "zone-a",
                "0.2.0",
                2);
    }

    private MemberOutcome apply(MemberCommand command) {
        ByteBuffer encoded = MemberCommand.CODEC.encode(command);
        MemberCommand decoded = machine.decode(MemberCommand.LEVEL, encoded.duplicate());
        assertThat(MemberCommand.CODEC.encode(decoded)).isEqualTo(encoded);
        MemberOutcome outcome = machine.apply(++offset, timeMs, decoded).reply();
        machine.publish(offset);
        return outcome;
    }

    private static void assertRejected(MemberOutcome outcome, String reason) {
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        Rejected.class, refused -> assertThat(refused.reason()).contains(reason));
    }

    @BeforeEach
    void bootstrap() {
        assertThat(apply(new Started(member(1, "a")))).isEqualTo(new Done(member(1, "a")));
    }

    @Test
    void caIsRotatedInSteps() {
        apply(new InitCa(new byte[] {1}));
        apply(new MemberCommand.RotateCa(new byte[] {1}, new byte[] {2}));
        assertThat(machine.members().otherAuthority()).containsExactly(2);
        ByteArrayOutputStream section = new ByteArrayOutputStream();
        machine.snapshot(
                bytes -> section.writeBytes(java.util.Arrays.copyOf(bytes.array(), bytes.limit())));
        MembersMachine copy = new MembersMachine();
        copy.restore(machine.snapshotVersion(), ByteBuffer.wrap(section.toByteArray()));
        assertThat(copy.digest()).isEqualTo(machine.digest());
        apply(new MemberCommand.RotateCa(new byte[] {2}, null));
        assertThat(machine.members().authority()).containsExactly(2);
        assertThat(machine.members().otherAuthority()).isNull();
    }

    @Test
    void tokenAdmitsOneNodeAndRetriesAreIdempotent() {
        assertRejected(apply(new Join("t", member(0, "b"))), "unknown");
        apply(new Invite("t", 5_000));
        assertThat(apply(new Join("t", member(0, "b")))).isEqualTo(new Done(member(2, "b")));
        assertThat(apply(new Join("t", member(0, "b"))))
                .as("its answer was lost")
                .isEqualTo(new Done(member(2, "b")));
        assertRejected(apply(new Join("t", member(0, "c"))), "used by another node");
        assertThat(machine.members().byNode()).containsOnlyKeys(1, 2);
    }

    /// Directory ids are not secret, and a node that joins gets a certificate.
    @Test
    void knownDirectoryIdStillRequiresItsToken() {
        assertRejected(apply(new Join("guess", member(0, "a"))), "unknown");
        apply(new Invite("t", 5_000));
        apply(new Join("t", member(0, "b")));
        assertRejected(apply(new Join("guess", member(0, "b"))), "unknown");
        assertRejected(apply(new Join("t", member(0, "a"))), "used by another node");
    }

    @Test
    void tokenExpires() {
        apply(new Invite("t", 5_000));
        timeMs = 5_000;
        assertRejected(apply(new Join("t", member(0, "b"))), "older than an hour");
    }

    @Test
    void removedNodeCannotRejoinAndItsIdIsNotReused() {
        apply(new Invite("t", 5_000));
        apply(new Join("t", member(0, "b")));
        assertThat(apply(new Leave(2))).isEqualTo(new Done(member(2, "b")));
        assertRejected(apply(new Leave(2)), "no node 2");
        assertRejected(apply(new Started(member(2, "b"))), "no longer a member");
        assertRejected(apply(new Join("t", member(0, "b"))), "removed");
        apply(new Invite("u", 5_000));
        assertThat(apply(new Join("u", member(0, "d")))).isEqualTo(new Done(member(3, "d")));
    }

    @Test
    void snapshotRestoresAllState() {
        Random random = new Random(11);
        for (int i = 0; i < 500; i++) {
            String token = "t" + random.nextInt(5);
            ClusterMember someone = member(random.nextInt(6), "d" + random.nextInt(6));
            timeMs += random.nextInt(100);
            apply(
                    switch (random.nextInt(5)) {
                        case 0 -> new Started(someone);
                        case 1 -> new Invite(token, timeMs + random.nextInt(1_000));
                        case 2 -> new InitCa(new byte[] {(byte) i});
                        case 3 -> new Leave(random.nextInt(6));
                        default -> new Join(token, someone);
                    });
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            machine.snapshot(
                    piece -> {
                        byte[] copy = new byte[piece.remaining()];
                        piece.get(copy);
                        bytes.writeBytes(copy);
                    });
            MembersMachine restored = new MembersMachine();
            restored.restore(machine.snapshotVersion(), ByteBuffer.wrap(bytes.toByteArray()));
            restored.publish(offset);
            assertThat(restored.digest()).isEqualTo(machine.digest());
            assertThat(restored.members().byNode()).isEqualTo(machine.members().byNode());
        }
        assertThat(machine.members().lastNode()).isGreaterThan(1);
    }

    @Test
    void drainedNodeLeadsNothingUntilRestart() {
        apply(new Started(member(1, "a")));
        apply(new Invite("t", 2_000));
        apply(new Join("t", member(0, "b")));
        ClusterMember second = machine.members().byNode().get(2);
        apply(new Started(second.withDrained(true)));
        ClusterMembers now = machine.members();
        assertThat(now.byNode().get(2).isDrained()).isTrue();
        assertThat(now.byNode().get(2).listeners()).isEqualTo(second.listeners());
        assertThat(VoterPlan.eligibleLeaders(now.byNode().values(), List.of(1, 2)))
                .containsExactly(1);
        assertThat(VoterPlan.eligibleLeaders(now.byNode().values(), List.of(2)))
                .as("nobody else can")
                .containsExactly(2);
        apply(new Started(member(2, "b")));
        assertThat(machine.members().byNode().get(2).isDrained()).isFalse();
    }

    @Test
    void updateFromAnOlderViewIsRejected() {
        ClusterMember before = member(1, "a");
        ClusterMember drained = before.withDrained(true);
        assertThat(apply(new UpdateIf(before, drained))).isEqualTo(new Done(drained));
        assertThat(apply(new UpdateIf(before, before.withHeapBytes(1))))
                .isEqualTo(Rejected.CONFLICT);
        assertThat(apply(new UpdateIf(member(2, "b"), member(2, "b"))))
                .isEqualTo(Rejected.CONFLICT);
        assertThat(machine.members().byNode()).isEqualTo(Map.of(1, drained));
    }

    @Test
    void restartDoesNotCancelAReplacement() {
        ClusterMember first =
                member(1, "a").withPreferredLeaderGroups(java.util.Set.of(12, 3)).withDrained(true);
        ClusterMember leaving = first.withLeaving(3, true);
        assertThat(leaving.isDrained()).isTrue();
        assertThat(leaving.requiredRemainingNodes()).isEqualTo(3);
        assertThat(leaving.allowsDataLoss()).isTrue();
        assertThat(leaving.withDrained(false)).isEqualTo(leaving);
        assertThat(leaving.preferredLeaderGroups()).containsExactly(3, 12);
        assertThat(leaving.listeners()).isEqualTo(member(1, "a").listeners());
        ClusterMember again =
                new ClusterMember(
                        1,
                        "one",
                        "a",
                        "",
                        leaving.clientsAfterRestart(leaving.listeners()),
                        "",
                        "",
                        1);
        assertThat(again.clients()).isEqualTo(leaving.clients());
        assertThat(first.clientsAfterRestart(first.listeners())).doesNotContainKey("drained");
        assertThat(leaving.withLeaving(0, false).isDrained()).isFalse();
    }

    @Test
    void nodeStaysWhileADataGroupNeedsIt() {
        DataGroupsMachine groups = new DataGroupsMachine(() -> 2);
        machine.setDataGroups(groups::applied);
        for (String name : List.of("b", "c", "d")) {
            apply(new Invite(name, Long.MAX_VALUE));
            apply(new Join(name, member(0, name)));
        }
        List.of(
                        new DataGroupCommand.Adopt(1, 0, List.of(1, 2, 3), 1),
                        new DataGroupCommand.Adopt(2, 0, List.of(1), 1),
                        new DataGroupCommand.Assign(2, 1, List.of(4), 4),
                        new DataGroupCommand.CaughtUp(2, 2, 4))
                .forEach(command -> groups.apply(0, 0, command));

        assertRejected(apply(new LeaveIfRedundant(4)), "group 2");
        assertThat(apply(new LeaveIfRedundant(3))).isInstanceOf(Done.class);
        assertRejected(apply(new LeaveIfRedundant(2)), "group 1");
        assertThat(apply(new Leave(4))).isInstanceOf(Done.class);
    }

    @Test
    void unnamedNodeIsNamedAfterItsNumberUnlessItWasNodeOne() {
        assertThat(List.of("", "node-1", "formerly-named"))
                .map(
                        name ->
                                ClusterMembers.NONE
                                        .with(
                                                new ClusterMember(
                                                        2,
                                                        name,
                                                        "d",
                                                        "",
                                                        new TreeMap<>(),
                                                        "",
                                                        "",
                                                        1))
                                        .defaultNameOf(2))
                .containsExactly("node-2", "node-1", "node-2");
    }
}
