package io.mainstay.kernel.group.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.group.LedgerWorkload;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.group.SimNode;
import io.mainstay.kernel.group.engine.InitialVoters.Voter;
import io.mainstay.kernel.group.log.EntrySerde;
import io.mainstay.kernel.group.log.JournalRaftLog;
import io.mainstay.kernel.group.log.JournalStateStore;
import io.mainstay.kernel.group.payload.PayloadCache;
import io.mainstay.kernel.group.segment.SegmentStores;
import io.mainstay.kernel.group.transport.PeerLink;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.SystemThreads;
import io.mainstay.platform.sim.SimClock;
import io.mainstay.platform.sim.SimDisk;

import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.raft.ElectionState;
import org.apache.kafka.raft.QuorumState;
import org.apache.kafka.raft.VoterSet;
import org.apache.kafka.raft.generated.QuorumStateData;
import org.apache.kafka.raft.internals.KRaftControlRecordStateMachine;
import org.apache.kafka.raft.internals.KafkaRaftMetrics;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/// Tests the workarounds for defects in Kafka's raft engine. Each test shows both the defect and
/// the workaround. When the first half fails, upstream has fixed the defect and the workaround can
/// be removed.
class UpstreamDefectsTest {

    private static final InitialVoters ALL = SimNode.voters(3);

    private Platform platform;
    private SegmentedJournal journal;

    @BeforeEach
    void open() throws IOException {
        platform =
                new Platform(
                        new SimClock(0),
                        new SplittableRandom(1),
                        new SimDisk(64 << 20),
                        new SystemThreads());
        new NodeIdentity(1, 0, "simulated", ALL.all().getFirst().directoryId())
                .write(platform.disk());
        journal = SegmentedJournal.open(new JournalConfig(64 << 10, 0), platform);
    }

    private static VoterSet voters(int... ids) {
        return new InitialVoters(
                        java.util.Arrays.stream(ids)
                                .mapToObj(id -> (Voter) ALL.all().get(id - 1))
                                .toList())
                .toVoterSet();
    }

    private static void append(JournalRaftLog log, VoterSet voters) {
        log.appendAsFollower(
                MemoryRecords.withVotersRecord(
                        log.endOffset().offset(),
                        0,
                        1,
                        ByteBuffer.allocate(1024),
                        voters.toVotersRecord((short) 0)),
                1);
    }

    private GroupStorage bootstrap() throws IOException {
        journal.replay((type, group, base, last, epoch, end, payload) -> {});
        GroupWiring wiring = new GroupWiring(PeerLink.NONE);
        GroupStorage parts =
                GroupStorage.open(
                        0,
                        1,
                        true,
                        platform,
                        journal,
                        new PayloadCache(MemoryPool.withLimit(0), 1),
                        new SegmentStores(platform.disk(), _ -> {}),
                        wiring);
        parts.bootstrapIfNew(new InitialVoters(List.of(ALL.all().getFirst())));
        return parts;
    }

    private static KRaftControlRecordStateMachine controlRecords(JournalRaftLog log) {
        return new KRaftControlRecordStateMachine(
                VoterSet.empty(),
                log,
                EntrySerde.INSTANCE,
                1 << 20,
                new LogContext(),
                new KafkaRaftMetrics(new Metrics(), "raft"),
                ignored -> {});
    }

    @Test
    void truncatedVotersRightBehindASnapshotLeaveNoVoters() throws IOException {
        GroupStorage storage = bootstrap();
        JournalRaftLog log = storage.log();
        KRaftControlRecordStateMachine records = controlRecords(log);
        append(log, voters(1, 2, 3));
        append(log, voters(1, 2));
        records.updateState();
        storage.writeInitialSnapshot(new OffsetAndEpoch(1, 1), ALL);
        // The engine's call when a snapshot is complete.
        records.truncateOldEntries(1);

        log.truncateTo(1);
        records.truncateNewEntries(1);
        assertThat(records.lastVoterSet().voterIds()).as("the defect").isEmpty();

        EngineAccess.restoreSnapshotVoters(records, log, 1);
        records.truncateNewEntries(1);
        assertThat(records.lastVoterSet().voterIds())
                .as("the workaround")
                .containsExactlyInAnyOrder(1, 2, 3);
    }

    @Test
    void votersRewrittenAfterATruncationAreNotSeen() throws IOException {
        JournalRaftLog log = bootstrap().log();
        KRaftControlRecordStateMachine records = controlRecords(log);
        append(log, voters(1, 2));
        records.updateState();
        assertThat(records.lastVoterSet().voterIds()).containsExactlyInAnyOrder(1, 2);
        log.truncateTo(0);
        records.truncateNewEntries(0);

        append(log, voters(1, 3));
        records.updateState();
        assertThat(records.lastVoterSet().voterIds()).as("the defect").containsExactly(1);

        EngineAccess.rewindControlRecords(records, 0);
        records.updateState();
        assertThat(records.lastVoterSet().voterIds())
                .as("the cure")
                .containsExactlyInAnyOrder(1, 3);
    }

    /// Returns the election state of a node that voted for itself in term 5, lost, and followed
    /// node 2 before a restart.
    private static ByteBuffer lostElection() {
        return MessageUtil.toVersionPrefixedByteBuffer(
                (short) 1,
                new QuorumStateData()
                        .setLeaderEpoch(5)
                        .setLeaderId(2)
                        .setVotedId(1)
                        .setVotedDirectoryId(ALL.all().getFirst().directoryId()));
    }

    private QuorumState start(boolean withWorkaround) throws IOException {
        GroupWiring wiring =
                new GroupWiring(PeerLink.NONE) {
                    @Override
                    public InitialVoters initialVoters(NodeIdentity identity) {
                        return ALL;
                    }

                    @Override
                    public JournalStateStore newStateStore(int group, int nodeId, Journal journal) {
                        JournalStateStore store =
                                withWorkaround
                                        ? storeWithWorkaround(nodeId)
                                        : storeWithoutWorkaround(nodeId);
                        store.onReplay(lostElection());
                        return store;
                    }
                };
        RaftGroupsConfig config =
                new RaftGroupsConfig(1, 0, 1 << 20, java.time.Duration.ofHours(1), 1 << 20);
        RaftGroups groups =
                RaftGroups.open(
                        config,
                        platform,
                        journal,
                        id -> List.of(new LedgerWorkload.Ledger()),
                        wiring);
        return EngineAccess.quorum(groups.engine(0).client());
    }

    private JournalStateStore storeWithWorkaround(int nodeId) {
        return new JournalStateStore(0, nodeId, journal);
    }

    private JournalStateStore storeWithoutWorkaround(int nodeId) {
        return new JournalStateStore(0, nodeId, journal) {
            @Override
            public Optional<ElectionState> readElectionState() {
                ByteBuffer bytes = lostElection();
                short version = bytes.getShort();
                return Optional.of(
                        ElectionState.fromQuorumStateData(
                                new QuorumStateData(new ByteBufferAccessor(bytes), version)));
            }
        };
    }

    @Test
    void losingCandidateRestartsAsCandidateOfTheSameTerm() throws IOException {
        QuorumState quorum = start(false);
        assertThat(quorum.isCandidate()).as("the defect").isTrue();
        assertThat(quorum.epoch()).isEqualTo(5);
    }

    @Test
    void withTheWorkaroundItRestartsWithoutALeaderInTheSameTerm() throws IOException {
        QuorumState quorum = start(true);
        assertThat(quorum.isUnattached()).isTrue();
        assertThat(quorum.epoch()).isEqualTo(5);
    }

    @Test
    void voteForAnotherReplicaIsKept() {
        JournalStateStore store = storeWithWorkaround(3);
        store.onReplay(lostElection());
        ElectionState state = store.readElectionState().orElseThrow();
        assertThat(state.hasLeader()).isFalse();
        assertThat(state.votedKey().id()).isEqualTo(1);
    }
}
