package io.mainstay.kernel.group.engine;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.RaftRequest;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Adds and removes the voters of one raft group, one at a time, and transfers its leadership. Runs
/// on the leader. Confined to the driver thread.
public final class QuorumMembership {

    private static final int TIMEOUT_MS = (int) TimeUnit.SECONDS.toMillis(10);

    /// Max time that appends are paused while a successor catches up.
    private static final long CATCH_UP_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private final LocalGroup group;
    private final KafkaRaftClient<ByteBuffer> client;
    private final PeerChannel channel;
    private final String clusterId;
    private final EngineClock time;
    private @Nullable LeadershipTransfer transfer;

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
                        .setVoterDirectoryId(directory)
                        .setListeners(InitialVoters.joinedEndpoints(node).toAddVoterRequest())
                        .setAckWhenCommitted(true));
    }

    /// Demotes a voter to an observer.
    public CompletableFuture<String> removeVoter(int node, Uuid directory) {
        return submit(
                new RemoveRaftVoterRequestData()
                        .setClusterId(clusterId)
                        .setVoterId(node)
                        .setVoterDirectoryId(directory));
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

    /// Resigns the leadership and notifies the voters, which start an election immediately.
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
        if (successor < 0) {
            channel.setSuccessor(successor);
            client.resign(term);
        } else {
            transfer =
                    new LeadershipTransfer(
                            successor, term, group.clock.nanoTime() + CATCH_UP_NANOS);
        }
        return true;
    }

    /// Advances a leadership transfer, and returns whether appends must pause. Called in each
    /// iteration before appending.
    boolean pausesAppends() {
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
