package io.mainstay.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.CoordinationTrees;
import io.mainstay.coordination.api.CreateMode;
import io.mainstay.coordination.api.WriteOutcome;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.api.ZnodeChangeResult;
import io.mainstay.coordination.tree.ZnodeAcl;
import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.server.backup.NodeBackupWriter;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/// A node with a broken raft group starts and serves the other groups.
@Timeout(300)
class BrokenGroupTest {

    @TempDir Path directory;

    private static Coordination tree(NodeCore core, int number) {
        return Objects.requireNonNull(core.services().get(CoordinationTrees.class).tree(number));
    }

    private static boolean creates(NodeCore core, int tree, String path, int bytes)
            throws Exception {
        CompletableFuture<WriteOutcome> outcome = new CompletableFuture<>();
        ZnodeChange create =
                new ZnodeChange.Create(
                        path, new byte[bytes], ZnodeAcl.OPEN.entries(), CreateMode.PERSISTENT, 0);
        tree(core, tree).write(0, 0, List.of(), List.of(create), outcome::complete);
        return outcome.get().results().getFirst() instanceof ZnodeChangeResult.Created;
    }

    /// Commits a command of a type that the state machine does not know.
    private static void poison(NodeCore core, int group, MachineId machine) throws Exception {
        CompletableFuture<ProposalOutcome> outcome = new CompletableFuture<>();
        Proposal proposal = new Proposal(Durability.QUORUM_FSYNC, outcome::complete);
        proposal.add(machine, FormatLevel.FIRST, ByteBuffer.wrap(new byte[] {127}));
        core.groups().group(group).propose(proposal);
        assertThat(outcome.get()).isInstanceOf(ProposalOutcome.Unknown.class);
    }

    @Test
    void entriesThatCannotBeAppliedStopOnlyTheirGroups() throws Exception {
        try (InProcessCluster first = new InProcessCluster(directory, Map.of())) {
            NodeCore core = first.start("a");
            assertThat(creates(core, 2, "/before", 0)).isTrue();
            poison(core, GroupKind.SERVICES.id(1), MachineId.COORDINATION);
            poison(core, GroupKind.DATA.id(1), MachineId.QUEUES);
        }
        try (InProcessCluster second = new InProcessCluster(directory, Map.of())) {
            NodeCore core = second.start("a");
            assertThat(creates(core, 2, "/before/after", 0)).isTrue();
            assertThat(creates(core, 1, "/rejected", 0)).isFalse();
            assertThat(tree(core, 1).hasFailed()).isTrue();
            assertThat(core.groups().group(GroupKind.DATA.id(1)).isPermanentlyFenced()).isTrue();
            assertThat(core.isReady()).isFalse();
        }
    }

    @Test
    void aCorruptSnapshotStopsOnlyItsGroupAndNothingIsDeleted() throws Exception {
        int group = GroupKind.SERVICES.id(1);
        try (InProcessCluster first = new InProcessCluster(directory, Map.of())) {
            NodeCore core = first.start("a");
            for (int i = 0; i < 20; i++) {
                assertThat(creates(core, 1, "/n" + i, 900_000)).isTrue();
            }
            while (core.groups().group(group).status().snapshotOffset() == 0) {
                assertThat(Thread.interrupted()).as("timed out without a snapshot").isFalse();
                LockSupport.parkNanos(10_000_000);
            }
        }
        Path state;
        try (Stream<Path> files = Files.list(directory.resolve("a/snapshots/" + group))) {
            state =
                    files.filter(file -> file.toString().endsWith(".state"))
                            .max(Path::compareTo)
                            .orElseThrow();
        }
        byte[] intact = Files.readAllBytes(state);
        Files.write(state, new byte[100]);
        try (InProcessCluster second = new InProcessCluster(directory, Map.of())) {
            NodeCore core = second.start("a");
            assertThat(tree(core, 1).hasFailed()).isTrue();
            assertThat(creates(core, 2, "/served", 0)).isTrue();
            CompletableFuture<Void> backup = new CompletableFuture<>();
            new NodeBackupWriter(
                            directory.resolve("a"),
                            "a",
                            "0",
                            core.groups(),
                            core.journal(),
                            core.platform(),
                            core.services())
                    .write(
                            OutputStream.nullOutputStream(),
                            false,
                            failure -> {
                                if (failure == null) {
                                    backup.complete(null);
                                } else {
                                    backup.completeExceptionally(failure);
                                }
                            });
            assertThatThrownBy(backup::get)
                    .hasCauseInstanceOf(IOException.class)
                    .hasMessageContaining(state.getFileName().toString());
        }
        Files.write(state, intact);
        try (InProcessCluster third = new InProcessCluster(directory, Map.of())) {
            NodeCore core = third.start("a");
            assertThat(tree(core, 1).tree().dataBytes()).isEqualTo(20 * 900_000L);
            assertThat(tree(core, 2).tree().find("/served")).isNotNull();
        }
    }
}
