package io.mainstay.kernel.group;

import io.mainstay.common.Check;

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
import org.apache.kafka.raft.internals.KRaftControlRecordStateMachine;
import org.apache.kafka.server.common.serialization.RecordSerde;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.invoke.VarHandle;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.random.RandomGenerator;

/// The one place that reaches into the engine's package: its constructor with an injected queue,
/// memory pool and random source is package-private, and one upstream defect is cured from outside
/// ([#rewindControlRecords]). An upgrade of Kafka that changes what is used fails here.
final class EngineAccess {

    /// What a member may be asked to speak.
    static final SupportedVersionRange KRAFT_VERSIONS =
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
    private static final VarHandle LAST_SENT = field(listenerContext(), "lastSent", BatchReader.class);
    private static final VarHandle LISTENER_NEXT_OFFSET = field(listenerContext(), "nextOffset", long.class);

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

    private static VarHandle field(Class<?> owner, String name, Class<?> type) {
        try {
            return MethodHandles.privateLookupIn(owner, MethodHandles.lookup())
                    .findVarHandle(owner, name, type);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    /// What the member is at this moment: follower, candidate, leader, and of which term.
    static QuorumState quorum(KafkaRaftClient<?> client) {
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

    private static List<LeaderState.ReplicaState> replicaStates(Map<?, ?> states) {
        return states.values().stream().map(LeaderState.ReplicaState.class::cast).toList();
    }

    /// Ids of the voters of the latest voter set in the log.
    static Set<Integer> voters(KafkaRaftClient<?> client) {
        return controlRecords(client).lastVoterSet().voterIds();
    }

    /// A leader throws when somebody follows it who was a voter when it was asked and is none any more.
    static boolean isFromFormerVoter(RaftMessage message, KafkaRaftClient<?> client) {
        return message instanceof RaftResponse.Inbound response
                && response.data() instanceof BeginQuorumEpochResponseData
                && !voters(client).contains(response.source().id());
    }

    /// A follower that has ever heard its leader refuses who asks whether it would have its vote. One that does not know yet that it is a voter would go on so for
    /// ever, as only voters give a silent leader up: with its vote needed, nobody would lead again. So it forgets a leader that is silent, or that asks itself.
    ///
    /// @param candidate who asks
    /// @param nowMs of the engine's clock
    static void forgetUnreachableLeader(KafkaRaftClient<?> client, int candidate, long nowMs) {
        QuorumState quorum = quorum(client);
        if (quorum.isFollower()) {
            FollowerState follower = quorum.followerStateOrThrow();
            if (follower.leaderId() == candidate || follower.hasFetchTimeoutExpired(nowMs)) {
                HAS_FETCHED.setVolatile(follower, false);
            }
        }
    }

    /// Whether the member leads, or has heard its leader of late. One that asks for votes still names the last leader, and an observer does so for ever. Who got no
    /// votes follows the last leader again for a while, and hears nothing of it.
    ///
    /// @param nowMs of the engine's clock
    static boolean hasLiveLeader(KafkaRaftClient<?> client, long nowMs) {
        QuorumState quorum = quorum(client);
        if (!quorum.isFollower()) {
            return quorum.isLeader();
        }
        FollowerState follower = quorum.followerStateOrThrow();
        return (boolean) HAS_FETCHED.getVolatile(follower) && !follower.hasFetchTimeoutExpired(nowMs);
    }

    private static KRaftControlRecordStateMachine controlRecords(KafkaRaftClient<?> client) {
        return (KRaftControlRecordStateMachine) CONTROL_RECORDS.getVolatile(client);
    }

    /// The engine's reader of control records does not notice that the log was cut below what it has read: it would never see a voter set
    /// that is written again at those offsets.
    ///
    /// @param end the new end of the log, or -1 if the log begins anew at a snapshot, which must be read then
    static void rewindControlRecords(KafkaRaftClient<?> client, long end) {
        rewindControlRecords(controlRecords(client), end);
    }

    static void rewindControlRecords(KRaftControlRecordStateMachine records, long end) {
        NEXT_OFFSET.setVolatile(records, Math.min((long) NEXT_OFFSET.getVolatile(records), end));
    }

    /// Spares the engine's reader of control records to look for some where there are none: each time it would be given a batch that is made up for it.
    static void skipControlRecords(KafkaRaftClient<?> client, long from, long to) {
        KRaftControlRecordStateMachine records = controlRecords(client);
        if ((long) NEXT_OFFSET.getVolatile(records) == from) {
            NEXT_OFFSET.setVolatile(records, to);
        }
    }

    /// The engine hands over no more of what is committed: as long as a listener has a batch whose end is not known, it gets no other. That batch would be made for
    /// nobody, and the engine polled once more for it.
    static void pauseCommits(
            KafkaRaftClient<ByteBuffer> client, RaftClient.Listener<ByteBuffer> listener) {
        LAST_SENT.setVolatile(contextOf(client, listener), (BatchReader<?>) new UnboundedBatchReader());
    }

    /// The reverse of [#pauseCommits]: a member learns that it leads only when its listener has
    /// everything before.
    ///
    /// @param committedEnd what lies before counts as handed over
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
                ((Map<?, ?>) LISTENERS.get(client)).get(listener), "the listener is not registered with the raft engine");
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
