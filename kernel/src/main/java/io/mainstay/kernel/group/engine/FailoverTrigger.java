package io.mainstay.kernel.group.engine;

import org.apache.kafka.common.message.VoteRequestData;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.QuorumState;
import org.apache.kafka.server.common.OffsetAndEpoch;

import java.util.List;
import java.util.concurrent.TimeUnit;

/// Starts an election when the leader's process appears to be gone, without waiting for the fetch timeout.
///
/// All followers notice that at the same moment. If they all became candidates, they would split the
/// vote and wait for an election timeout. So they take turns, in an order that differs by group:
///
/// | event | this follower |
/// |---|---|
/// | a connection to the leader is refused, or stays closed | grants pre-votes, and waits for its turn |
/// | a candidate with a log at least as new asks for its vote | skips its turn |
/// | a candidate with an older log does, and cannot get it | takes its turn early |
/// | the leader responds, or the term changes | stops |
///
/// Voters that still reach the leader reject the pre-vote. Confined to the driver thread.
final class FailoverTrigger {
    /// The time for the other followers to notice the failure too.
    private static final long FIRST_TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

    /// The time for a reconnect. A host that has vanished with its process refuses none.
    private static final long RECONNECT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private enum State {
        IDLE,
        RECONNECTING,
        AWAITING_TURN,
        ELECTING
    }

    private final LocalGroup group;
    private final EngineClock time;
    private State state = State.IDLE;
    private int term;
    private long dueAt;

    FailoverTrigger(LocalGroup group, EngineClock time) {
        this.group = group;
        this.time = time;
    }

    void onDisconnected(int node) {
        // On a starved machine, connections to a live node time out too.
        if (node == group.leader && state == State.IDLE && !time.isSlowed()) {
            schedule(State.RECONNECTING, RECONNECT_NANOS);
        }
    }

    void onConnectionRefused(KafkaRaftClient<?> client, int node) {
        if (node != group.leader || state == State.AWAITING_TURN) {
            return;
        }
        QuorumState quorum = EngineAccess.quorum(client);
        if (quorum.isFollower()) {
            EngineAccess.forgetLeader(quorum.followerStateOrThrow());
        }
        group.hasLiveLeader = false;
        schedule(
                State.AWAITING_TURN,
                (state == State.ELECTING ? TURN_NANOS : FIRST_TURN_NANOS) + rank() * TURN_NANOS);
    }

    void onVoteRequest(VoteRequestData request) {
        if (state != State.AWAITING_TURN && state != State.ELECTING) {
            return;
        }
        var candidate = request.topics().get(0).partitions().get(0);
        OffsetAndEpoch own =
                new OffsetAndEpoch(group.log.endOffset().offset(), group.log.lastFetchedEpoch());
        if (new OffsetAndEpoch(candidate.lastOffset(), candidate.lastOffsetEpoch()).compareTo(own)
                >= 0) {
            state = State.ELECTING;
        } else {
            schedule(State.AWAITING_TURN, rank() * FIRST_TURN_NANOS);
        }
    }

    private void schedule(State next, long nanos) {
        state = next;
        term = group.term;
        dueAt = group.clock.nanoTime() + nanos;
    }

    private int rank() {
        List<Integer> others =
                group.status().voters().stream().filter(node -> node != group.leader).toList();
        return Math.floorMod(others.indexOf(group.nodeId) + group.id, Math.max(1, others.size()));
    }

    /// Returns the nanoseconds until the next call is due; 0 if the engine must be polled first.
    long tick(KafkaRaftClient<?> client) {
        if (state != State.IDLE
                && (term != group.term || (state != State.RECONNECTING && group.hasLiveLeader))) {
            state = State.IDLE;
        }
        if (state == State.IDLE || state == State.ELECTING) {
            return Long.MAX_VALUE;
        }
        long wait = dueAt - group.clock.nanoTime();
        if (wait > 0) {
            return wait;
        }
        if (state == State.RECONNECTING) {
            state = State.IDLE;
            if (group.leader >= 0 && !group.scheduler.outbox().canReach(group.leader, group.id)) {
                onConnectionRefused(client, group.leader);
            }
        } else {
            takeTurn(EngineAccess.quorum(client));
        }
        return 0;
    }

    private void takeTurn(QuorumState quorum) {
        if (quorum.isProspective()
                && !quorum.prospectiveStateOrThrow().epochElection().rejectingVoters().isEmpty()) {
            // The engine asks no voter twice. After its timeout it is a follower, and can start
            // over.
            time.skip(
                    quorum.prospectiveStateOrThrow().remainingElectionTimeMs(time.milliseconds()));
            return;
        }
        state = State.ELECTING;
        if (quorum.isFollower() && quorum.isVoter()) {
            quorum.followerStateOrThrow().overrideFetchTimeout(time.milliseconds(), 0);
        }
    }
}
