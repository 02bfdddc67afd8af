package io.mainstay.kernel.group.engine;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.log.EntrySerde;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.feature.SupportedVersionRange;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.message.BeginQuorumEpochResponseData;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.raft.Batch;
import org.apache.kafka.raft.BatchReader;
import org.apache.kafka.raft.Endpoints;
import org.apache.kafka.raft.ExpirationService;
import org.apache.kafka.raft.FollowerState;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.LeaderState;
import org.apache.kafka.raft.NetworkChannel;
import org.apache.kafka.raft.QuorumConfig;
import org.apache.kafka.raft.QuorumState;
import org.apache.kafka.raft.RaftClient;
import org.apache.kafka.raft.RaftLog;
import org.apache.kafka.raft.RaftMessage;
import org.apache.kafka.raft.RaftMessageQueue;
import org.apache.kafka.raft.RaftResponse;
import org.apache.kafka.raft.ReplicaKey;
import org.apache.kafka.raft.VoterSet;
import org.apache.kafka.raft.internals.KRaftControlRecordStateMachine;
import org.apache.kafka.server.common.serialization.RecordSerde;
import org.jspecify.annotations.Nullable;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.invoke.VarHandle;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// Accesses non-public members of Kafka's raft engine. The constructor that
/// takes a queue, a memory pool and a random source is package-private, and upstream defects
/// need workarounds, such as [#rewindControlRecords]. An incompatible Kafka upgrade fails here.
public final class EngineAccess {

    /// The KRaft protocol versions that a replica supports.
    public static final SupportedVersionRange KRAFT_VERSIONS =
            new SupportedVersionRange((short) 0, (short) 1);

    private static final MethodHandle CONSTRUCTOR = constructor();
    private static final MethodHandle QUORUM = quorum();
    private static final VarHandle CONTROL_RECORDS =
            field(KafkaRaftClient.class, "partitionState", KRaftControlRecordStateMachine.class);
    private static final VarHandle NEXT_OFFSET =
            field(KRaftControlRecordStateMachine.class, "nextOffset", long.class);

    private static final VarHandle HAS_FETCHED =
            field(FollowerState.class, "hasFetchedFromLeader", boolean.class);
    private static final VarHandle LISTENERS =
            field(KafkaRaftClient.class, "listenerContexts", Map.class);
    private static final VarHandle LAST_SENT =
            field(listenerContext(), "lastSent", BatchReader.class);
    private static final VarHandle LISTENER_NEXT_OFFSET =
            field(listenerContext(), "nextOffset", long.class);

    private static final VarHandle VOTER_STATES =
            field(LeaderState.class, "voterStates", Map.class);
    private static final VarHandle OBSERVER_STATES =
            field(LeaderState.class, "observerStates", Map.class);

    private EngineAccess() {}

    private static MethodHandle constructor() {
        try {
            return MethodHandles.privateLookupIn(KafkaRaftClient.class, MethodHandles.lookup())
                    .findConstructor(
                            KafkaRaftClient.class,
                            MethodType.methodType(
                                    void.class,
                                    OptionalInt.class,
                                    Uuid.class,
                                    RecordSerde.class,
                                    NetworkChannel.class,
                                    RaftMessageQueue.class,
                                    RaftLog.class,
                                    MemoryPool.class,
                                    Time.class,
                                    ExpirationService.class,
                                    int.class,
                                    boolean.class,
                                    String.class,
                                    Collection.class,
                                    Endpoints.class,
                                    SupportedVersionRange.class,
                                    LogContext.class,
                                    Random.class,
                                    QuorumConfig.class));
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private static MethodHandle quorum() {
        try {
            return MethodHandles.privateLookupIn(KafkaRaftClient.class, MethodHandles.lookup())
                    .findVirtual(
                            KafkaRaftClient.class,
                            "quorum",
                            MethodType.methodType(QuorumState.class));
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private static Class<?> listenerContext() {
        try {
            return Class.forName(KafkaRaftClient.class.getName() + "$ListenerContext");
        } catch (ClassNotFoundException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    static VarHandle field(Class<?> owner, String name, Class<?> type) {
        try {
            return MethodHandles.privateLookupIn(owner, MethodHandles.lookup())
                    .findVarHandle(owner, name, type);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    /// Returns the replica's current role (follower, candidate, leader) and term.
    public static QuorumState quorum(KafkaRaftClient<?> client) {
        try {
            return (QuorumState) QUORUM.invoke(client);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("cannot read the quorum state of the raft engine", e);
        }
    }

    /// The leader's record of each voter. Driver thread only.
    static List<LeaderState.ReplicaState> voterStates(LeaderState<?> leader) {
        return replicaStates((Map<?, ?>) VOTER_STATES.get(leader));
    }

    /// The leader's record of each observer. Driver thread only.
    static List<LeaderState.ReplicaState> observerStates(LeaderState<?> leader) {
        return replicaStates((Map<?, ?>) OBSERVER_STATES.get(leader));
    }

    /// The leader's record of a voter or observer, or null. Driver thread only.
    static LeaderState.@Nullable ReplicaState replicaState(LeaderState<?> leader, ReplicaKey key) {
        if (((Map<?, ?>) OBSERVER_STATES.get(leader)).get(key)
                instanceof LeaderState.ReplicaState observer) {
            return observer;
        }
        return ((Map<?, ?>) VOTER_STATES.get(leader)).get(key.id())
                                instanceof LeaderState.ReplicaState voter
                        && (voter.replicaKey().directoryId().isEmpty()
                                || voter.replicaKey().equals(key))
                ? voter
                : null;
    }

    @SuppressWarnings("unchecked") // both maps have such values
    private static List<LeaderState.ReplicaState> replicaStates(Map<?, ?> states) {
        return new ArrayList<>((Collection<LeaderState.ReplicaState>) states.values());
    }

    /// Ids of the voters of the latest voter set in the log.
    static Set<Integer> voters(KafkaRaftClient<?> client) {
        return controlRecords(client).lastVoterSet().voterIds();
    }

    /// Like [#voters(KafkaRaftClient)], but sorted and without an earlier replica of this node. Every
    /// status of a group has the list, so it is computed once per voter set.
    static Supplier<List<Integer>> sortedVoters(KafkaRaftClient<?> client, ReplicaKey self) {
        record Sorted(VoterSet source, List<Integer> ids) {}
        AtomicReference<Sorted> last = new AtomicReference<>();
        return () -> {
            VoterSet latest = controlRecords(client).lastVoterSet();
            Sorted sorted = last.get();
            if (sorted == null || !sorted.source.equals(latest)) {
                sorted =
                        new Sorted(
                                latest,
                                latest.voterIds().stream()
                                        .filter(id -> id != self.id() || latest.isVoter(self))
                                        .sorted()
                                        .toList());
                last.set(sorted);
            }
            return sorted.ids;
        };
    }

    /// Returns the offset of the latest voter set in the log, or -1 if it is the initial one.
    static long lastVoterSetOffset(KafkaRaftClient<?> client) {
        return controlRecords(client).lastVoterSetOffset().orElse(-1);
    }

    /// Whether the message is a BeginQuorumEpoch response from a node that has stopped being a
    /// voter since the request. Such a response makes the leader throw.
    static boolean isFromFormerVoter(RaftMessage message, KafkaRaftClient<?> client) {
        return message instanceof RaftResponse.Inbound response
                && response.data() instanceof BeginQuorumEpochResponseData
                && !voters(client).contains(response.source().id());
    }

    /// Makes a follower forget its leader if the fetch timeout has expired or the leader itself is
    /// the candidate.
    ///
    /// A follower that has ever fetched from its leader rejects pre-votes, and only voters time a
    /// leader out. A follower that does not yet know that it is a voter would reject them forever.
    /// If its vote were needed, no leader would ever be elected.
    ///
    /// @param candidate the node that requests the vote
    /// @param resignedTerm a term whose leader has resigned, and is forgotten too. With more than
    ///     three voters, its chosen successor needs the pre-vote of another follower
    /// @param nowMs the time on the engine's clock
    static void forgetUnreachableLeader(
            KafkaRaftClient<?> client, int candidate, int resignedTerm, long nowMs) {
        QuorumState quorum = quorum(client);
        if (quorum.isFollower()) {
            FollowerState follower = quorum.followerStateOrThrow();
            if (follower.leaderId() == candidate
                    || follower.epoch() == resignedTerm
                    || follower.hasFetchTimeoutExpired(nowMs)) {
                forgetLeader(follower);
            }
        }
    }

    /// Makes a follower grant pre-votes until its next successful fetch.
    static void forgetLeader(FollowerState follower) {
        HAS_FETCHED.setVolatile(follower, false);
    }

    /// Whether this replica is the leader or has recently fetched from it. The leader id alone does
    /// not show that: a prospective candidate still reports the last leader, and an observer does
    /// so forever. A replica that got no votes follows the last leader again for a while without
    /// reaching it.
    ///
    /// @param nowMs the time on the engine's clock
    static boolean hasLiveLeader(KafkaRaftClient<?> client, long nowMs) {
        QuorumState quorum = quorum(client);
        if (!quorum.isFollower()) {
            return quorum.isLeader();
        }
        FollowerState follower = quorum.followerStateOrThrow();
        return (boolean) HAS_FETCHED.getVolatile(follower)
                && !follower.hasFetchTimeoutExpired(nowMs);
    }

    private static KRaftControlRecordStateMachine controlRecords(KafkaRaftClient<?> client) {
        return (KRaftControlRecordStateMachine) CONTROL_RECORDS.getVolatile(client);
    }

    /// Makes the engine read the voter sets that were appended without it.
    static void readControlRecords(KafkaRaftClient<?> client) {
        controlRecords(client).updateState();
    }

    /// Rewinds the engine's control record reader after a truncation. The reader does not notice a
    /// truncation below its position, and would miss a voter set that is written at those offsets
    /// later.
    ///
    /// @param end the new end offset of the log, or -1 if the log was reset to a snapshot, which
    ///     the reader must then load
    static void rewindControlRecords(KafkaRaftClient<?> client, long end) {
        rewindControlRecords(controlRecords(client), end);
    }

    static void rewindControlRecords(KRaftControlRecordStateMachine records, long end) {
        NEXT_OFFSET.setVolatile(records, Math.min((long) NEXT_OFFSET.getVolatile(records), end));
    }

    /// Reads the voter set from the latest snapshot again, if the log was truncated to its end.
    ///
    /// When it takes a snapshot, the engine mistakes a voter set right behind it for the snapshot's
    /// own, and forgets the earlier one. The truncation would then leave it without any voters.
    ///
    /// @param end the new end offset of the log
    static void restoreSnapshotVoters(KafkaRaftClient<?> client, RaftLog log, long end) {
        restoreSnapshotVoters(controlRecords(client), log, end);
    }

    static void restoreSnapshotVoters(
            KRaftControlRecordStateMachine records, RaftLog log, long end) {
        if (end > 0 && log.latestSnapshotId().filter(id -> id.offset() == end).isPresent()) {
            rewindControlRecords(records, -1);
            records.updateState();
        }
    }

    /// Advances the engine's control record reader over a range without control records. Otherwise
    /// the log would have to build a placeholder batch for each of its reads.
    static void skipControlRecords(KafkaRaftClient<?> client, long from, long to) {
        KRaftControlRecordStateMachine records = controlRecords(client);
        if ((long) NEXT_OFFSET.getVolatile(records) == from) {
            NEXT_OFFSET.setVolatile(records, to);
        }
    }

    /// Stops the engine from delivering committed batches to the listener: a listener gets no
    /// further batch while it holds one whose end is unknown. Each delivery would cost an unused
    /// batch and an extra poll of the engine.
    static void pauseCommits(
            KafkaRaftClient<ByteBuffer> client, RaftClient.Listener<ByteBuffer> listener) {
        LAST_SENT.setVolatile(
                contextOf(client, listener), (BatchReader<?>) new UnboundedBatchReader());
    }

    /// Undoes [#pauseCommits]. The engine reports leadership only after the listener has received
    /// all earlier batches.
    ///
    /// @param committedEnd the offsets before this one count as delivered
    static void resumeCommits(
            KafkaRaftClient<ByteBuffer> client,
            RaftClient.Listener<ByteBuffer> listener,
            long committedEnd) {
        Object context = contextOf(client, listener);
        if (LAST_SENT.getVolatile(context) instanceof UnboundedBatchReader) {
            LISTENER_NEXT_OFFSET.setVolatile(context, committedEnd);
            LAST_SENT.setVolatile(context, (BatchReader<?>) null);
        }
    }

    private static Object contextOf(
            KafkaRaftClient<ByteBuffer> client, RaftClient.Listener<ByteBuffer> listener) {
        return Check.present(
                ((Map<?, ?>) LISTENERS.get(client)).get(listener),
                "the listener is not registered with the raft engine");
    }

    private static final class UnboundedBatchReader implements BatchReader<ByteBuffer> {

        @Override
        public long baseOffset() {
            return 0;
        }

        @Override
        public OptionalLong lastOffset() {
            return OptionalLong.empty();
        }

        @Override
        public boolean hasNext() {
            return false;
        }

        @Override
        public Batch<ByteBuffer> next() {
            throw new NoSuchElementException();
        }

        @Override
        public void close() {}
    }

    @SuppressWarnings("unchecked")
    static KafkaRaftClient<ByteBuffer> newClient(
            int nodeId,
            Uuid directoryId,
            NetworkChannel channel,
            RaftMessageQueue queue,
            RaftLog log,
            MemoryPool memoryPool,
            EngineClock time,
            ExpirationService expirations,
            EngineTimeouts timeouts,
            String clusterId,
            Endpoints endpoints,
            Collection<InetSocketAddress> bootstrap,
            String name,
            RandomGenerator random) {
        try {
            return (KafkaRaftClient<ByteBuffer>)
                    CONSTRUCTOR.invoke(
                            OptionalInt.of(nodeId),
                            directoryId,
                            (RecordSerde<ByteBuffer>) EntrySerde.INSTANCE,
                            channel,
                            queue,
                            log,
                            memoryPool,
                            (Time) time,
                            expirations,
                            timeouts.fetchMaxWaitMs(),
                            true,
                            clusterId,
                            bootstrap,
                            endpoints,
                            KRAFT_VERSIONS,
                            new LogContext("[" + name + "] "),
                            Random.from(random),
                            quorumConfig(timeouts));
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("cannot create the raft engine", e);
        }
    }

    private static QuorumConfig quorumConfig(EngineTimeouts timeouts) {
        return new QuorumConfig(
                new AbstractConfig(
                        QuorumConfig.CONFIG_DEF,
                        Map.of(
                                QuorumConfig.QUORUM_LINGER_MS_CONFIG,
                                0,
                                QuorumConfig.QUORUM_FETCH_TIMEOUT_MS_CONFIG,
                                timeouts.fetchMs(),
                                QuorumConfig.QUORUM_ELECTION_TIMEOUT_MS_CONFIG,
                                timeouts.electionMs(),
                                QuorumConfig.QUORUM_ELECTION_BACKOFF_MAX_MS_CONFIG,
                                timeouts.electionMs(),
                                QuorumConfig.QUORUM_REQUEST_TIMEOUT_MS_CONFIG,
                                timeouts.requestMs()),
                        false));
    }
}
