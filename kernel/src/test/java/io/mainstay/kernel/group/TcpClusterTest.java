package io.mainstay.kernel.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.group.engine.GroupClock;
import io.mainstay.kernel.group.engine.GroupWiring;
import io.mainstay.kernel.group.engine.InitialVoters;
import io.mainstay.kernel.group.engine.LogMarker;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.kernel.peer.PeerThreads;
import io.mainstay.kernel.peer.TcpPeerLink;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.RealPlatform;
import io.mainstay.platform.sim.ForwardingDisk;

import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Tests three voters on real disks, threads and sockets: one real run of what the simulation does
/// in virtual time.
class TcpClusterTest {

    private static final Duration LONG = Duration.ofSeconds(60);
    private static final int VOTERS = 3;
    private static final long WATERMARK_BYTES = 64 << 20;

    @TempDir Path directory;

    private final List<ClusterNode> members = new ArrayList<>();
    private int snapshotEntries = 100_000;

    /// Passes for the clocks of the groups, but not for timeouts.
    private volatile Duration skippedTime = Duration.ZERO;

    private volatile CompletableFuture<Void> syncsAllowed = CompletableFuture.completedFuture(null);

    private final class ClusterNode implements AutoCloseable {
        final TcpPeerLink link;
        final InetSocketAddress address;
        final SegmentedJournal journal;
        final RaftGroups groups;
        final List<ProbeMachine> machines = new ArrayList<>();
        final PayloadMachine payloads = new PayloadMachine();
        volatile long freeBytes = Long.MAX_VALUE;
        boolean closed;

        /// @param bootstrappedTogether whether all nodes bootstrap the cluster together, or one
        ///     does and the others join
        ClusterNode(int id, boolean bootstrappedTogether) throws Exception {
            Platform real = RealPlatform.at(directory.resolve("node-" + id));
            Platform platform =
                    new Platform(
                            real.clock(),
                            real.random(),
                            new ForwardingDisk(real.disk()) {
                                @Override
                                public long usableBytes() {
                                    return freeBytes;
                                }
                            },
                            real.threads());
            new NodeIdentity(
                            NodeIdentity.FORMAT,
                            id,
                            1,
                            0,
                            "tcp",
                            new Uuid(77, id),
                            !bootstrappedTogether && id > 1)
                    .write(platform.disk());
            link = new TcpPeerLink(platform.threads(), PeerThreads.of(id, id));
            address = link.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            journal = SegmentedJournal.open(new JournalConfig(4 << 20, WATERMARK_BYTES), platform);
            groups =
                    RaftGroups.open(
                            new RaftGroupsConfig(
                                    id, 1, snapshotEntries, Duration.ofHours(1), 16L << 20),
                            platform,
                            new ForwardingJournal(journal) {
                                @Override
                                public long sync() throws IOException {
                                    syncsAllowed.join();
                                    return super.sync();
                                }
                            },
                            group -> {
                                machines.add(new ProbeMachine());
                                return group.id() == 1
                                        ? List.of(machines.getLast(), payloads)
                                        : List.of(machines.getLast());
                            },
                            new GroupWiring(link) {
                                @Override
                                public GroupClock newClock(int group, Clock clock) {
                                    return new GroupClock(withSkippedTime(clock));
                                }

                                @Override
                                public InitialVoters initialVoters(NodeIdentity identity) {
                                    return bootstrappedTogether
                                            ? SimNode.voters(VOTERS)
                                            : InitialVoters.soleVoter(identity);
                                }
                            });
        }

        @Override
        public void close() throws Exception {
            if (!closed) {
                closed = true;
                groups.close();
                journal.close();
                link.close();
            }
        }
    }

    @AfterEach
    void close() throws Exception {
        syncsAllowed.complete(null);
        for (ClusterNode member : members) {
            member.close();
        }
    }

    private Clock withSkippedTime(Clock clock) {
        return new Clock() {
            @Override
            public long wallMs() {
                return clock.wallMs() + skippedTime.toMillis();
            }

            @Override
            public long nanoTime() {
                return clock.nanoTime() + skippedTime.toNanos();
            }
        };
    }

    private ClusterNode leader() {
        await().atMost(LONG)
                .until(
                        () ->
                                members.stream()
                                        .anyMatch(
                                                member ->
                                                        !member.closed
                                                                && role(member)
                                                                        == RaftGroup.Role.LEADER));
        return members.stream()
                .filter(member -> !member.closed && role(member) == RaftGroup.Role.LEADER)
                .findFirst()
                .orElseThrow();
    }

    private static RaftGroup.Role role(ClusterNode member) {
        return member.groups.group(1).status().role();
    }

    private long apply(ClusterNode leader, int commands) throws Exception {
        List<CompletableFuture<ProposalOutcome>> all = new ArrayList<>();
        for (int i = 0; i < commands; i++) {
            CompletableFuture<ProposalOutcome> told = new CompletableFuture<>();
            Proposal proposal = new Proposal(Durability.QUORUM_FSYNC, told::complete);
            proposal.add(MachineId.PROBE, 1, ByteBuffer.allocate(100).putLong(0, i));
            leader.groups.group(1).submit(proposal, false);
            all.add(told);
        }
        long applied = 0;
        for (CompletableFuture<ProposalOutcome> one : all) {
            ProposalOutcome outcome = one.get(60, TimeUnit.SECONDS);
            assertThat(outcome).isInstanceOf(ProposalOutcome.Applied.class);
            applied++;
        }
        return applied;
    }

    private void start(boolean bootstrappedTogether) throws Exception {
        connect(bootstrappedTogether);
        members.forEach(member -> member.groups.start());
    }

    private void connect(boolean bootstrappedTogether) throws Exception {
        for (int id = 1; id <= VOTERS; id++) {
            members.add(new ClusterNode(id, bootstrappedTogether));
        }
        link();
    }

    private void link() {
        Map<Integer, InetSocketAddress> addresses = new HashMap<>();
        for (int id = 1; id <= VOTERS; id++) {
            addresses.put(id, members.get(id - 1).address);
        }
        for (int id = 1; id <= VOTERS; id++) {
            Map<Integer, InetSocketAddress> others = new HashMap<>(addresses);
            others.remove(id);
            members.get(id - 1).link.connect(others);
        }
    }

    /// Two nodes join a standalone node, which then transfers its leadership and leaves.
    @Test
    void standaloneNodeIsJoinedByTwoOthersAndLeaves() throws Exception {
        start(false);
        ClusterNode first = leader();
        long applied = apply(first, 500);
        for (int id = 2; id <= VOTERS; id++) {
            ClusterNode next = members.get(id - 1);
            String directory = next.groups.directoryId();
            int node = id;
            await().atMost(LONG)
                    .until(() -> first.groups.addVoter(1, node, directory).get().isEmpty());
            assertThat(first.groups.addVoter(0, node, directory).get()).isEmpty();
        }
        applied += apply(members.get(2), 500);
        assertThat(applied).isEqualTo(1000);
        assertThat(first.groups.resignAll(LONG)).isTrue();
        first.close();
        applied += apply(members.get(1), 500);
        assertThat(applied).isEqualTo(1500);
        assertThat(members.get(1).machines.get(1).publishedCount).isEqualTo(1500);
    }

    @Test
    void aFollowerForwardsACommandOf33MiB() throws Exception {
        start(true);
        ClusterNode leader = leader();
        ClusterNode follower = members.get((members.indexOf(leader) + 1) % VOTERS);
        byte[] command = new byte[33 << 20];
        new SplittableRandom(1).nextBytes(command);
        CommandBatcher<Object> batcher =
                new CommandBatcher<>(
                        follower.groups.group(1),
                        MachineId.PROBE,
                        1 << 20,
                        new PassThroughFailures());
        await().atMost(LONG)
                .until(
                        () -> {
                            CompletableFuture<Object> reply = new CompletableFuture<>();
                            batcher.submit(1, ByteBuffer.wrap(command), false, reply::complete);
                            return reply.get() instanceof Long;
                        });
        long name = CheckedMachine.idOf(ByteBuffer.wrap(command));
        for (ClusterNode member : members) {
            await().atMost(LONG).until(() -> member.machines.get(1).largeCommandChecksum == name);
            await().atMost(LONG)
                    .until(() -> member.groups.group(1).largeCommands().reservedBytes() == 0);
        }
    }

    private static final class PassThroughFailures
            implements CommandBatcher.FailureReplyFactory<Object> {
        @Override
        public Object rejected(ProposalOutcome.Rejected refused) {
            return refused;
        }

        @Override
        public Object unknown(String message) {
            return message;
        }
    }

    @Test
    void replicaThatCatchesUpWithAnIdleGroupGetsThePresentTime() throws Exception {
        connect(true);
        members.subList(0, 2).forEach(member -> member.groups.start());
        apply(leader(), 1);
        skippedTime = Duration.ofHours(8);
        long presentMs = leader().groups.group(1).timeMs();

        ClusterNode late = members.getLast();
        late.groups.start();

        await().atMost(LONG)
                .until(
                        () ->
                                late.groups.group(1).status().appliedOffset()
                                        >= leader().groups.group(1).status().appliedOffset());
        await().atMost(LONG).until(() -> late.groups.group(1).timeMs() >= presentMs);
    }

    @Test
    void leaderFailoverLosesNothing() throws Exception {
        start(true);
        ClusterNode first = leader();
        long applied = apply(first, 500);
        assertThat(applied).isPositive();
        first.close();
        ClusterNode second = leader();
        assertThat(second).isNotSameAs(first);
        applied += apply(second, 500);
        long expected = applied;
        for (ClusterNode member : members) {
            if (!member.closed) {
                await().atMost(LONG).until(() -> member.machines.get(1).publishedCount >= expected);
            }
        }
        assertThat(members.stream().filter(m -> !m.closed).map(m -> m.machines.get(1).digest()))
                .hasSize(2);
    }

    @Test
    void replicaThatRetainsTheJournalFetchesItsSnapshotBelowTheWatermark() throws Exception {
        start(true);
        apply(leader(), 10);
        await().atMost(LONG).until(() -> members.getLast().machines.get(1).publishedCount == 10);
        members.getLast().close();
        int puts = 100;
        for (int i = 0; i < puts; i++) {
            CompletableFuture<ProposalOutcome> told = new CompletableFuture<>();
            Proposal proposal = new Proposal(Durability.QUORUM_FSYNC, told::complete);
            proposal.add(MachineId.QUEUES, 1, PayloadMachine.put(i, puts, new byte[20_000]));
            leader().groups.group(1).submit(proposal, false);
            assertThat(told.get()).isInstanceOf(ProposalOutcome.Applied.class);
        }

        ClusterNode late = new ClusterNode(VOTERS, true);
        members.set(VOTERS - 1, late);
        late.freeBytes = WATERMARK_BYTES - 100;
        late.journal.checkFreeSpace();
        link();
        late.groups.start();

        long end = leader().groups.group(1).status().appliedOffset();
        await().atMost(LONG).until(() -> late.groups.group(1).status().appliedOffset() >= end);
        assertThat(late.journal.isFull()).isTrue();
        assertThat(late.payloads.livePayloadBytes())
                .isGreaterThanOrEqualTo(puts * 20_000L)
                .isEqualTo(leader().payloads.livePayloadBytes());
    }

    @Test
    void logThatIsKeptForFollowersIsDeletedBelowTheWatermark() throws Exception {
        snapshotEntries = 2 << 20;
        start(true);
        ClusterNode leader = leader();
        RaftGroup group = leader.groups.group(1);
        for (int snapshots = 0; snapshots < 2; snapshots++) {
            long previous = group.status().snapshotOffset();
            for (int i = 0; i < 5; i++) {
                CompletableFuture<ProposalOutcome> done = new CompletableFuture<>();
                group.propose(SteppedNode.proposal(Durability.QUORUM_FSYNC, done, 1, 500_000));
                assertThat(done.get()).isInstanceOf(ProposalOutcome.Applied.class);
            }
            await().atMost(LONG).until(() -> group.status().snapshotOffset() > previous);
        }
        long snapshot = group.status().snapshotOffset();
        assertThat(group.status().logStartOffset()).isLessThan(snapshot);

        leader.freeBytes = WATERMARK_BYTES / 2;
        leader.journal.checkFreeSpace();

        await().atMost(LONG).until(() -> group.status().logStartOffset() >= snapshot);
    }

    @Test
    void pausedAppendsResumeByThemselves() throws Exception {
        start(true);
        ClusterNode leader = leader();
        apply(leader, 1);
        CompletableFuture<LogMarker.Mark> paused = new CompletableFuture<>();
        LogMarker.pause(leader.groups.group(1), 1_000, paused::complete);
        long end = paused.get().endOffset();

        apply(leader, 1);
        await().atMost(LONG).until(() -> leader.groups.group(1).status().appliedOffset() >= end);
    }

    @Test
    void laggingReplicaInstallsNoSnapshotWhileDeferred() throws Exception {
        snapshotEntries = 100;
        connect(true);
        members.get(0).groups.start();
        members.get(1).groups.start();
        ClusterNode leader = leader();
        long applied = apply(leader, 500);
        await().atMost(LONG)
                .until(() -> LogMarker.latestSnapshotOffset(leader.groups.group(1)) > 0);

        ClusterNode late = members.get(2);
        RaftGroup replica = late.groups.group(1);
        Runnable endDeferral = LogMarker.deferSnapshotInstall(replica);
        late.groups.start();
        await().atMost(LONG)
                .during(Duration.ofSeconds(1))
                .until(
                        () ->
                                role(late) == RaftGroup.Role.FOLLOWER
                                        && LogMarker.latestSnapshotOffset(replica) == 0);

        endDeferral.run();
        await().atMost(LONG).until(() -> late.machines.get(1).publishedCount == applied);
    }

    @Test
    void heartbeatsDoNotWaitForTheSyncOfAnotherGroup() throws Exception {
        // Otherwise the bulk write makes meta take a snapshot, whose record is its own to sync.
        snapshotEntries = 16 << 20;
        start(true);
        ClusterNode leader = leader();
        AtomicInteger fetches = new AtomicInteger();
        for (ClusterNode member : members) {
            assertThat(member.groups.awaitReady(LONG)).isTrue();
            member.groups.awaitCaughtUp(LONG);
            member.groups.meta().followerAcks().listen(fetches::incrementAndGet);
        }

        syncsAllowed = new CompletableFuture<>();
        CompletableFuture<ProposalOutcome> bulk = new CompletableFuture<>();
        leader.groups
                .group(1)
                .propose(SteppedNode.proposal(Durability.QUORUM_FSYNC, bulk, 1, 500_000));
        for (ClusterNode member : members) {
            await().atMost(LONG)
                    .until(() -> member.journal.end() - member.journal.synced() > 500_000);
        }
        fetches.set(0);
        await().atMost(LONG).until(() -> fetches.get() > VOTERS);
        assertThat(bulk.getNow(null) instanceof ProposalOutcome.Applied).isFalse();
    }

    @Test
    void transferProceedsWithoutAListenerThatNeverGetsReady() throws Exception {
        start(true);
        ClusterNode first = leader();
        CompletableFuture<Integer> gained = new CompletableFuture<>();
        CompletableFuture<Integer> lost = new CompletableFuture<>();
        first.groups
                .group(1)
                .addListener(
                        new RaftGroup.LeadershipListener() {
                            @Override
                            public void onLeadershipGained(int term) {
                                gained.complete(term);
                            }

                            @Override
                            public void onLeadershipLost(int term) {
                                lost.complete(term);
                            }

                            @Override
                            public CompletableFuture<?> prepareTransfer() {
                                return new CompletableFuture<>();
                            }
                        });
        int term = gained.get(1, TimeUnit.MINUTES);
        first.groups.resign(1, -1);
        assertThat(lost.get(1, TimeUnit.MINUTES)).isEqualTo(term);
    }
}
