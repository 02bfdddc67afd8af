package io.mainstay.kernel.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.StoredInput;
import io.mainstay.kernel.group.replica.StateMachineSet;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Tests data written by later and by earlier releases.
class FormatLevelTest {

    private static final int LATER = FormatLevel.NEWEST + 1;

    private static CompletableFuture<ProposalOutcome> propose(SteppedNode node, int level) {
        CompletableFuture<ProposalOutcome> told = new CompletableFuture<>();
        Proposal proposal = new Proposal(Durability.QUORUM_FSYNC, told::complete);
        proposal.add(MachineId.PROBE, level, ByteBuffer.allocate(8).putLong(0, 7));
        node.groups.group(1).propose(proposal);
        node.settle();
        return told;
    }

    @Test
    void writesAboveTheClusterLevelAreRejected() throws IOException {
        SteppedNode node = new SteppedNode();
        assertThat(propose(node, LATER).join())
                .isInstanceOfSatisfying(
                        ProposalOutcome.Rejected.class,
                        refused ->
                                assertThat(refused.message())
                                        .contains("needs format level " + LATER));
        node.groups.limitFormatLevel(() -> FormatLevel.FIRST);
        assertThat(propose(node, FormatLevel.NEWEST).join())
                .isInstanceOf(ProposalOutcome.Rejected.class);
        assertThat(propose(node, FormatLevel.FIRST).join())
                .isInstanceOf(ProposalOutcome.Applied.class);
    }

    @Test
    void commandOfALaterReleaseBlocksTheGroupWithoutDataLoss() throws IOException {
        SteppedNode node = new SteppedNode();
        assertThat(propose(node, 1).join()).isInstanceOf(ProposalOutcome.Applied.class);
        node.groups.limitFormatLevel(() -> LATER);
        assertThat(propose(node, LATER).join()).isInstanceOf(ProposalOutcome.Unknown.class);
        assertThat(node.role(1)).isEqualTo(RaftGroup.Role.FENCED);
        assertThat(node.groups.group(1).isPermanentlyFenced()).isTrue();
        assertThat(propose(node, 1).join())
                .isInstanceOfSatisfying(
                        ProposalOutcome.Rejected.class,
                        refused ->
                                assertThat(refused.message()).contains("requires a later release"));
        assertThat(node.propose(2, 1)).isNotDone();
        node.settle();
        assertThat(node.role(2)).isEqualTo(RaftGroup.Role.LEADER);

        node.kill();
        assertThat(node.groups.newerFormatError())
                .isEqualTo(
                        "raft group 1: the data has format level %d, but this release supports levels up to %d"
                                .formatted(LATER, FormatLevel.NEWEST));
        assertThat(node.groups.group(1).status().rebuilds()).isZero();
        assertThat(node.machines.get(1).publishedCount).isEqualTo(1);

        node.supportedLevel = LATER;
        node.kill();
        assertThat(node.role(1)).isEqualTo(RaftGroup.Role.LEADER);
        assertThat(node.machines.get(1).publishedCount).isEqualTo(2);
    }

    @Test
    void snapshotKeepsUsedStateMachines() {
        StateMachineSet machines = new StateMachineSet(List.of(new NewestLevelMachine()));
        Proposal command = new Proposal(Durability.QUORUM_FSYNC, _ -> {});
        command.add(MachineId.JOBS, 1, ByteBuffer.allocate(8).putLong(0, 7));
        machines.apply(0, 0, command.toEntry(0), new ArrayList<>(), new ArrayList<>());
        List<Long> applied = machines.digests();
        for (int restart = 0; restart < 2; restart++) {
            ByteBuffer snapshot = ByteBuffer.allocate(1 << 10);
            machines.snapshot(snapshot::put);
            machines.clear();
            machines.restore(StoredInput.of(snapshot.flip()));
            assertThat(machines.digests()).isEqualTo(applied);
        }
    }

    private static byte[] bytes(ByteBuffer piece) {
        byte[] copy = new byte[piece.remaining()];
        piece.get(copy);
        return copy;
    }

    /// A state machine that was introduced with the newest level.
    private static final class NewestLevelMachine extends ForwardingMachine<Long, Long> {
        NewestLevelMachine() {
            super(new ProbeMachine());
        }

        @Override
        public MachineId id() {
            return MachineId.JOBS;
        }
    }

    /// The header of the first release: an eight-byte time and the number of commands.
    @Test
    void entriesOfTheFirstReleaseAreRead() {
        ByteBuffer entry = ByteBuffer.allocate(13).putLong(1_700_000_000_123L).putInt(3);
        entry.put((byte) 9).flip();
        assertThat(LogEntryCodec.timeMs(entry)).isEqualTo(1_700_000_000_123L);
        assertThat(LogEntryCodec.seekFirstCommand(entry)).isEqualTo(3);
        assertThat(entry.get()).isEqualTo((byte) 9);

        ByteBuffer present = ByteBuffer.allocate(LogEntryCodec.HEADER_BYTES + 1);
        LogEntryCodec.writeHeader(present, 1_700_000_000_124L, 4, 2, 77);
        present.put(LogEntryCodec.HEADER_BYTES, (byte) 8);
        assertThat(LogEntryCodec.timeMs(present)).isEqualTo(1_700_000_000_124L);
        assertThat(LogEntryCodec.seekFirstCommand(present)).isEqualTo(4);
        assertThat(present.get()).isEqualTo((byte) 8);
    }
}
