package io.mainstay.kernel.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.ProbeMachine;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.group.SteppedNode;
import io.mainstay.kernel.group.snapshot.SnapshotStore;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.RealPlatform;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Tests that stale journal records of a removed group are not restored when the group returns to
/// the node.
@Timeout(120)
class RemovedGroupTest {

    private static final int SINGLE = GroupKind.SINGLE.id(1);
    private static final int QUEUES = GroupKind.DATA.id(1);

    @TempDir Path directory;

    private ProbeMachine machine = new ProbeMachine();

    private record Node(RaftGroups groups, SegmentedJournal journal) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            groups.close();
            journal.close();
        }
    }

    private Node open() throws Exception {
        Node node = started();
        assertThat(node.groups.awaitReady(Duration.ofSeconds(60))).isTrue();
        return node;
    }

    private Node started() throws Exception {
        Platform platform = RealPlatform.at(directory);
        SegmentedJournal journal = SegmentedJournal.open(new JournalConfig(1 << 20, 0), platform);
        RaftGroups groups =
                RaftGroups.open(
                        new RaftGroupsConfig(1, 1, 0, true, 1_000, Duration.ofMillis(100), 1 << 20),
                        platform,
                        journal,
                        group -> {
                            ProbeMachine made = new ProbeMachine();
                            if (group.id() == SINGLE) {
                                machine = made;
                            }
                            return List.of(made);
                        });
        groups.start();
        return new Node(groups, journal);
    }

    /// Proposes commands until part of the log exists only in a snapshot.
    private static void fill(Node node, int group) {
        await().atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(20))
                .until(
                        () -> {
                            propose(node, group);
                            return node.groups.group(group).status().logStartOffset() > 0;
                        });
    }

    private static void propose(Node node, int group) throws Exception {
        CompletableFuture<ProposalOutcome> told = new CompletableFuture<>();
        node.groups
                .group(group)
                .propose(SteppedNode.proposal(Durability.QUORUM_FSYNC, told, 7, 500));
        assertThat(told.get(30, TimeUnit.SECONDS)).isInstanceOf(ProposalOutcome.Applied.class);
    }

    /// A node is downgraded to a release that does not know one of its groups, and is upgraded
    /// again.
    @Test
    void nodeLocalGroupIsResetAfterADowngrade() throws Exception {
        try (Node node = open()) {
            fill(node, SINGLE);
        }
        // Do what that release does with groups that it does not host.
        SnapshotStore.deleteAll(RealPlatform.at(directory).disk(), SINGLE);
        try (Node node = open()) {
            assertThat(machine.publishedCount).isZero();
            propose(node, SINGLE);
        }
        try (Node node = open()) {
            propose(node, SINGLE);
            assertThat(machine.publishedCount).isEqualTo(2);
        }
    }

    /// The data groups were moved away from the node that bootstrapped the cluster, and it later
    /// gets replicas of them again.
    @Test
    void readdedDataGroupStartsEmpty() throws Exception {
        try (Node node = open()) {
            fill(node, QUEUES);
        }
        NodeIdentity.read(RealPlatform.at(directory).disk())
                .withDataReplicas(1, new TreeMap<>())
                .write(RealPlatform.at(directory).disk());
        try (Node node = open()) {
            assertThat(node.groups.hosted(GroupKind.DATA)).isEmpty();
            assertThat(node.groups.removedGroupIds()).containsExactly(QUEUES);
            assertThat(node.groups.addReplicas(Set.of(QUEUES), 1).get()).isTrue();
        }
        for (int start = 0; start < 2; start++) {
            try (Node node = started()) {
                RaftGroup.GroupStatus now = node.groups.group(QUEUES).status();
                assertThat(now.endOffset()).isZero();
                assertThat(now.voters()).as("it waits for those of the others").isEmpty();
            }
        }
    }
}
