package io.mainstay.kernel.group.engine;

import io.mainstay.kernel.group.transport.HeldFetch;

import org.apache.kafka.common.Node;
import org.apache.kafka.raft.FollowerState;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.LeaderState;
import org.apache.kafka.raft.LeaderState.ReplicaState;
import org.apache.kafka.raft.QuorumState;
import org.apache.kafka.raft.ReplicaKey;
import org.apache.kafka.raft.RequestManager;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.invoke.VarHandle;
import java.util.OptionalLong;

/// Gives Kafka's raft engine the effects of an empty fetch without its messages, through non-public members like
/// [EngineAccess]. Times are those of the [EngineClock]. Driver thread only.
final class EngineRenewals {
    private static final VarHandle REQUESTS =
            EngineAccess.field(KafkaRaftClient.class, "requestManager", RequestManager.class);
    private static final VarHandle LAST_FETCH =
            EngineAccess.field(ReplicaState.class, "lastFetchTimestamp", long.class);
    private static final VarHandle LAST_CAUGHT_UP =
            EngineAccess.field(ReplicaState.class, "lastCaughtUpTimestamp", long.class);

    private static final MethodHandle UPDATE_HIGH_WATERMARK = updateHighWatermark();

    private EngineRenewals() {}

    private static MethodHandle updateHighWatermark() {
        try {
            return MethodHandles.privateLookupIn(KafkaRaftClient.class, MethodHandles.lookup())
                    .findVirtual(
                            KafkaRaftClient.class,
                            "updateFollowerHighWatermark",
                            MethodType.methodType(
                                    void.class, FollowerState.class, OptionalLong.class));
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    /// Restarts the fetch and request timeouts and raises the high watermark, if a follower of that term awaits the response.
    static boolean renewFetch(
            KafkaRaftClient<?> client, Node leader, int term, HeldFetch fetch, long nowMs) {
        int correlationId = fetch.correlationId();
        QuorumState quorum = EngineAccess.quorum(client);
        RequestManager requests = (RequestManager) REQUESTS.get(client);
        if (!quorum.isFollower()
                || quorum.epoch() != term
                || !requests.isResponseExpected(leader, correlationId)) {
            return false;
        }
        requests.onRequestSent(leader, correlationId, nowMs);
        FollowerState follower = quorum.followerStateOrThrow();
        follower.resetFetchTimeoutForSuccessfulFetch(nowMs);
        if (fetch.highWatermark() > client.highWatermark().orElse(-1)) {
            try {
                UPDATE_HIGH_WATERMARK.invoke(
                        client, follower, OptionalLong.of(fetch.highWatermark()));
            } catch (RuntimeException | Error e) {
                throw e;
            } catch (Throwable e) {
                throw new IllegalStateException(
                        "cannot raise the high watermark of the raft engine", e);
            }
        }
        return true;
    }

    /// Makes a leader note that a replica is alive and caught up.
    static void renewFollower(KafkaRaftClient<?> client, ReplicaKey replica, long nowMs) {
        LeaderState<?> leader = EngineAccess.quorum(client).leaderStateOrThrow();
        if (EngineAccess.replicaState(leader, replica) instanceof ReplicaState state) {
            LAST_FETCH.set(state, nowMs);
            LAST_CAUGHT_UP.set(state, nowMs);
            leader.updateCheckQuorumForFollowingVoter(replica, nowMs);
        }
    }

    /// Whether a leader has a voter that has not fetched since that time.
    static boolean hasLateVoter(KafkaRaftClient<?> client, int self, long sinceMs) {
        for (ReplicaState voter :
                EngineAccess.voterStates(EngineAccess.quorum(client).leaderStateOrThrow())) {
            // The engine's clock may be negative; exactly -1 stands for "never".
            long fetchMs = voter.lastFetchTimestamp();
            if (voter.replicaKey().id() != self && (fetchMs == -1 || fetchMs < sinceMs)) {
                return true;
            }
        }
        return false;
    }
}
