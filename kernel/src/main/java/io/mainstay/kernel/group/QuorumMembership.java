package io.mainstay.kernel.group;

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

/// Who votes in one group, and who leads it: changed at the leader, one voter at a time. Driver thread only.
final class QuorumMembership {

    private static final int TIMEOUT_MS = (int) TimeUnit.SECONDS.toMillis(10);

    /// As long commands wait for a successor that lacks some entries.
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

    /// Makes an observer a voter, once it has caught up.
    ///
    /// @param directory of the node's data directory: an emptied one is somebody else
    /// @return why not, in the engine's word, or an empty text
    CompletableFuture<String> addVoter(int node, Uuid directory) {
        return submit(
                new AddRaftVoterRequestData()
                        .setClusterId(clusterId)
                        .setTimeoutMs(TIMEOUT_MS)
                        .setVoterId(node)
                        .setVoterDirectoryId(directory)
                        .setListeners(InitialVoters.joinedEndpoints(node).toAddVoterRequest())
                        .setAckWhenCommitted(true));
    }

    /// Lets a voter go on as an observer.
    CompletableFuture<String> removeVoter(int node, Uuid directory) {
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
                    default -> throw new IllegalStateException("unexpected response to a voter change: " + response);
                };
        return code == Errors.NONE.code() ? "" : Errors.forCode(code).name();
    }

    /// Leads no more, and says so: the others elect at once.
    ///
    /// @param successor who is to lead, or -1. Whoever has not all entries is not elected: nothing is appended until it has them, and if that takes too long this member
    ///     goes on
    /// @return false if this member does not lead
    boolean resign(int successor) {
        int term = group.leaderTerm;
        if (term < 0 || group.soleVoter) {
            return false;
        }
        if (successor < 0) {
            channel.setSuccessor(successor);
            client.resign(term);
        } else {
            transfer = new LeadershipTransfer(successor, term, group.clock.nanoTime() + CATCH_UP_NANOS);
        }
        return true;
    }

    /// With each turn, before entries are appended; true if none may be now.
    boolean pausesAppends() {
        LeadershipTransfer current = transfer;
        if (current == null) {
            return false;
        }
        if (group.leaderTerm != current.term || group.clock.nanoTime() - current.deadline >= 0) {
            transfer = null;
            return false;
        }
        if (!current.resigned && channel.fetchOffsetOf(current.successor) >= group.log.endOffset().offset()) {
            channel.setSuccessor(current.successor);
            client.resign(current.term);
            transfer = new LeadershipTransfer(current.successor, current.term, current.deadline, true);
        }
        return true;
    }

    /// @param resigned the engine knows it, and the successor has everything
    private record LeadershipTransfer(int successor, int term, long deadline, boolean resigned) {
        LeadershipTransfer(int successor, int term, long until) {
            this(successor, term, until, false);
        }
    }
}
