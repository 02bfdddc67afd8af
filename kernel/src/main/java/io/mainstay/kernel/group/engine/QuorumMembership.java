package io.mainstay.kernel.group.engine;

import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.group.RaftGroup;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.LeaderState;
import org.apache.kafka.raft.LeaderState.ReplicaState;
import org.apache.kafka.raft.RaftRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Adds and removes the voters of one raft group, one at a time, and transfers its leadership. Runs
/// on the leader. Confined to the driver thread.
public final class QuorumMembership {

    private static final Logger LOG = LoggerFactory.getLogger(QuorumMembership.class);

    private static final int TIMEOUT_MS = (int) TimeUnit.SECONDS.toMillis(10);

    /// Max time that appends are paused while a successor catches up.
    private static final long CATCH_UP_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    /// A voter counts as replaced once another replica of its directory has fetched this much
    /// later. A delayed frame of an earlier replica is never that old.
    private static final long REPLACED_AFTER_MS = TimeUnit.SECONDS.toMillis(5);

    private final LocalGroup group;
    private final KafkaRaftClient<ByteBuffer> client;
    private final PeerChannel channel;
    private final String clusterId;
    private final EngineClock time;
    private @Nullable Preparation preparation;
    private @Nullable LeadershipTransfer transfer;

    /// The last term that this replica led, and its start on the engine's clock.
    private int ledTerm = -1;

    private long leaderSinceMs;

    QuorumMembership(
            LocalGroup group,
            KafkaRaftClient<ByteBuffer> client,
            PeerChannel channel,
            String clusterId,
            EngineClock time) {
        this.group = group;
        this.client = client;
        this.channel = channel;
        this.clusterId = clusterId;
        this.time = time;
    }

    /// Promotes an observer to a voter, once it has caught up.
    ///
    /// @param directory the id of the node's data directory; a wiped directory is a different
    ///     replica
    /// @return the name of the engine's error, or an empty string on success
    public CompletableFuture<String> addVoter(int node, Uuid directory) {
        return submit(
                new AddRaftVoterRequestData()
                        .setClusterId(clusterId)
                        .setTimeoutMs(TIMEOUT_MS)
                        .setVoterId(node)
                        .setVoterDirectoryId(
                                replicaId(EngineAccess::observerStates, node, directory))
                        .setListeners(InitialVoters.joinedEndpoints(node).toAddVoterRequest())
                        .setAckWhenCommitted(true));
    }

    /// Demotes a voter to an observer.
    public CompletableFuture<String> removeVoter(int node, Uuid directory) {
        return submit(
                new RemoveRaftVoterRequestData()
                        .setClusterId(clusterId)
                        .setVoterId(node)
                        .setVoterDirectoryId(
                                replicaId(EngineAccess::voterStates, node, directory)));
    }

    /// Returns the [id][NodeIdentity#replicaId] of the directory's replica that fetched last, or
    /// the directory's own id if none is among `replicas`.
    private Uuid replicaId(
            Function<LeaderState<?>, List<ReplicaState>> replicas, int node, Uuid directory) {
        return EngineAccess.quorum(client).maybeLeaderState().stream()
                .flatMap(leader -> replicas.apply(leader).stream())
                .filter(replica -> isReplicaOf(replica, node, directory))
                .max(Comparator.comparingLong(QuorumMembership::lastFetchMs))
                .map(QuorumMembership::replicaId)
                .orElse(directory);
    }

    private static Uuid replicaId(ReplicaState replica) {
        return replica.replicaKey().directoryId().orElse(Uuid.ZERO_UUID);
    }

    private static boolean isReplicaOf(ReplicaState replica, int node, Uuid directory) {
        return replica.replicaKey().id() == node
                && NodeIdentity.isReplicaOf(replicaId(replica), directory);
    }

    /// The engine's clock may be negative; exactly -1 stands for "never".
    private static long lastFetchMs(ReplicaState replica) {
        return replica.lastFetchTimestamp() == -1 ? Long.MIN_VALUE : replica.lastFetchTimestamp();
    }

    /// Completes what an interrupted voter change has left undone. Called periodically.
    void repair() {
        EngineAccess.quorum(client)
                .maybeLeaderState()
                .ifPresent(
                        leader -> {
                            resignIfRemoved(leader);
                            removeReplacedVoter(leader);
                        });
    }

    /// The engine resigns when the leader's own removal commits, but not if that request has timed
    /// out before.
    private void resignIfRemoved(LeaderState<?> leader) {
        if (!EngineAccess.voters(client).contains(group.nodeId) && isVoterSetCommitted()) {
            leader.requestResign();
        }
    }

    boolean isVoterSetCommitted() {
        return EngineAccess.lastVoterSetOffset(client) < group.log.committedEnd();
    }

    /// Removes a voter whose node has deleted that replica and now has another one, which can then
    /// be promoted. This happens if a replica is promoted while its node is deleting it.
    private void removeReplacedVoter(LeaderState<?> leader) {
        if (leader.epoch() != ledTerm) {
            ledTerm = leader.epoch();
            leaderSinceMs = time.milliseconds();
        }
        for (ReplicaState observer : EngineAccess.observerStates(leader)) {
            int node = observer.replicaKey().id();
            for (ReplicaState voter : EngineAccess.voterStates(leader)) {
                if (node != group.nodeId
                        && isReplicaOf(voter, node, replicaId(observer))
                        && lastFetchMs(observer)
                                > Math.max(lastFetchMs(voter), leaderSinceMs) + REPLACED_AFTER_MS) {
                    // After a failure the next call tries again.
                    var unused = removeVoter(node, replicaId(voter));
                    return;
                }
            }
        }
    }

    /// Whether this replica is in contact with another leader, and a committed voter set excludes it.
    boolean isSettledObserver() {
        return group.status().role() == RaftGroup.Role.OBSERVER
                && group.hasLiveLeader()
                && isVoterSetCommitted();
    }

    private CompletableFuture<String> submit(ApiMessage request) {
        return client.handle(
                        new RaftRequest.Inbound(
                                PeerChannel.LISTENER,
                                channel.newCorrelationId(),
                                request.highestSupportedVersion(),
                                request,
                                time.milliseconds()))
                .thenApply(response -> errorName(response.data()))
                .toCompletableFuture();
    }

    private static String errorName(ApiMessage response) {
        short code =
                switch (response) {
                    case AddRaftVoterResponseData added -> added.errorCode();
                    case RemoveRaftVoterResponseData removed -> removed.errorCode();
                    default ->
                            throw new IllegalStateException(
                                    "unexpected response to a voter change: " + response);
                };
        return code == Errors.NONE.code() ? "" : Errors.forCode(code).name();
    }

    /// Resigns the leadership once its listeners are prepared. The voters then start an election
    /// immediately.
    ///
    /// @param successor the preferred next leader, or -1. A voter needs all entries to be elected,
    ///     so appends are paused until the successor has them. If that times out, this replica
    ///     remains the leader
    /// @return false if this replica is not the leader
    public boolean resign(int successor) {
        int term = group.leaderTerm;
        if (term < 0 || group.soleVoter) {
            return false;
        }
        long deadline =
                preparation != null && preparation.term == term
                        ? preparation.deadline
                        : group.clock.nanoTime()
                                + TimeUnit.MILLISECONDS.toNanos(
                                        RaftGroup.LeadershipListener.TRANSFER_WAIT_MS);
        preparation =
                new Preparation(successor, term, deadline, group.leadership.prepareTransfer());
        var _ = preparation.ready.thenRun(() -> group.runOnDriver(this::resignIfPrepared));
        resignIfPrepared();
        return true;
    }

    /// Whether a resignation waits for its listeners, with a deadline that [#pausesAppends] checks.
    boolean isPreparing() {
        return preparation != null;
    }

    private record Preparation(
            int successor, int term, long deadline, CompletableFuture<?> ready) {}

    private void resignIfPrepared() {
        Preparation current = preparation;
        if (current != null
                && (current.ready.isDone() || group.clock.nanoTime() - current.deadline >= 0)) {
            preparation = null;
            if (current.term == group.leaderTerm && !group.soleVoter) {
                if (!current.ready.isDone()) {
                    LOG.warn(
                            "Transferring the leadership of raft group {} with work in flight after {} ms; the next leader repeats that work",
                            group.name(),
                            RaftGroup.LeadershipListener.TRANSFER_WAIT_MS);
                }
                resignNow(current.successor, current.term);
            }
        }
    }

    private void resignNow(int successor, int term) {
        if (successor < 0) {
            channel.setSuccessor(successor);
            client.resign(term);
        } else {
            transfer =
                    new LeadershipTransfer(
                            successor, term, group.clock.nanoTime() + CATCH_UP_NANOS);
        }
    }

    /// Advances a leadership transfer, and returns whether appends must pause. Called in each
    /// iteration before appending.
    boolean pausesAppends() {
        resignIfPrepared();
        LeadershipTransfer current = transfer;
        if (current == null) {
            return false;
        }
        if (group.leaderTerm != current.term || group.clock.nanoTime() - current.deadline >= 0) {
            transfer = null;
            return false;
        }
        if (!current.resigned
                && channel.fetchOffsetOf(current.successor) >= group.log.endOffset().offset()) {
            channel.setSuccessor(current.successor);
            client.resign(current.term);
            transfer =
                    new LeadershipTransfer(current.successor, current.term, current.deadline, true);
        }
        return true;
    }

    /// @param resigned whether the successor has caught up and the engine has resigned
    private record LeadershipTransfer(int successor, int term, long deadline, boolean resigned) {
        LeadershipTransfer(int successor, int term, long until) {
            this(successor, term, until, false);
        }
    }
}
