package io.mainstay.kernel.group.engine;

import io.mainstay.common.memory.HeapLimit;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.ProposalOutcome.Reason;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.transport.HoldRules;
import io.mainstay.kernel.group.transport.RaftFrame;
import io.mainstay.kernel.group.transport.RaftOutbox;

import org.apache.kafka.raft.KafkaRaftClient;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Linearizable reads without a log entry: the leader notes its high watermark, has a majority of
/// the voters confirm that it still leads, and serves the read once that much is applied.
///
/// A round first asks only the majority that confirmed the previous one.
///
/// One round is in flight at a time and serves all reads that arrived before it started. The engine
/// has no high watermark until an entry of the leader's own term is committed; reads wait until
/// then.
final class ReadIndex {

    static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int MAX_WAITING = HeapLimit.PENDING_READS.intValue();
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /// The time after which the voters that the previous round did not need are asked too.
    private static final long HEDGE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final LocalGroup group;
    private final KafkaRaftClient<ByteBuffer> client;
    private final Supplier<List<Integer>> voters;
    private final RaftOutbox outbox;
    private final HoldRules rules;
    private final long incarnation;
    private final List<Read> waiting = new ArrayList<>();
    private final FollowerReadIndex followerReads;
    private @Nullable Round round;
    private int rounds;

    /// The voters that confirmed the previous round.
    private Set<Integer> responsive = Set.of();

    ReadIndex(
            LocalGroup group,
            KafkaRaftClient<ByteBuffer> client,
            Supplier<List<Integer>> voters,
            RaftOutbox outbox,
            HoldRules rules,
            long incarnation) {
        this.group = group;
        this.client = client;
        this.voters = voters;
        this.outbox = outbox;
        this.rules = rules;
        this.incarnation = incarnation;
        this.followerReads = new FollowerReadIndex(group, client, outbox, incarnation);
    }

    FollowerReadIndex followerReads() {
        return followerReads;
    }

    /// Any thread.
    int voterCount() {
        return voters.get().size();
    }

    /// Whether this replica is the only voter. Any thread.
    boolean isOnlyVoter() {
        List<Integer> all = voters.get();
        return all.size() == 1 && all.contains(group.nodeId);
    }

    /// Ids of the voters, sorted. Any thread.
    List<Integer> voters() {
        return voters.get();
    }

    /// Advances the pending reads; returns the nanoseconds until the next call is due. This and all
    /// following methods are confined to the driver thread.
    long tick() {
        if (group.readRequests.isEmpty()
                && waiting.isEmpty()
                && round == null
                && followerReads.isEmpty()) {
            // The common case for most groups.
            return Long.MAX_VALUE;
        }
        for (Read read = group.readRequests.poll();
                read != null;
                read = group.readRequests.poll()) {
            if (waiting.size() < MAX_WAITING) {
                waiting.add(read);
            } else {
                rejectOverload(read);
            }
        }
        int term = leaderTerm();
        if (round != null && round.term != term) {
            // Retry the reads with the next leader.
            waiting.addAll(round.reads);
            round = null;
        }
        failExpired();
        if (term < 0) {
            return followerReads.tick(waiting);
        }
        waiting.addAll(followerReads.removeAll());
        if (waiting.isEmpty() && round == null) {
            return Long.MAX_VALUE;
        }
        startRound(term);
        completeIfConfirmed();
        retryIfDue();
        if (round != null) {
            return Math.max(0, round.retryAt - group.clock.nanoTime());
        }
        return waiting.isEmpty() ? Long.MAX_VALUE : RETRY_NANOS;
    }

    private void rejectOverload(Read read) {
        var rejected =
                new ProposalOutcome.Rejected(
                        ProposalOutcome.Reason.OVERLOADED,
                        "too many reads wait for raft group " + group.name);
        group.runCallback("read callback", () -> read.failed.accept(rejected));
    }

    private int leaderTerm() {
        var leader = client.leaderAndEpoch();
        return leader.isLeader(group.nodeId) ? leader.epoch() : -1;
    }

    private void startRound(int term) {
        OptionalLong highWatermark = client.highWatermark();
        if (round != null || waiting.isEmpty() || highWatermark.isEmpty()) {
            return;
        }
        Round started =
                new Round(
                        ++rounds,
                        term,
                        highWatermark.getAsLong(),
                        List.copyOf(waiting),
                        new HashSet<>(Set.of(group.nodeId)));
        waiting.clear();
        round = started;
        requestConfirmations(
                started, responsive.size() > 1 ? responsive::contains : _ -> true, HEDGE_NANOS);
    }

    private void requestConfirmations(Round pending, IntPredicate isAsked, long retryNanos) {
        pending.retryAt = group.clock.nanoTime() + retryNanos;
        for (int voter : voters()) {
            if (isAsked.test(voter) && !pending.confirmedBy.contains(voter)) {
                // The request reveals nothing that a power failure could undo, so it need not wait
                // for a sync.
                outbox.sendRequest(
                        voter,
                        RaftFrame.leaderCheckRequest(
                                group.id, pending.id, incarnation, pending.term),
                        0,
                        () -> {});
            }
        }
    }

    private void retryIfDue() {
        if (round != null && group.clock.nanoTime() - round.retryAt >= 0) {
            requestConfirmations(round, _ -> true, RETRY_NANOS);
        }
    }

    private void completeIfConfirmed() {
        Round confirmed = round;
        if (confirmed == null) {
            return;
        }
        if (isMajority(confirmed.confirmedBy)) {
            round = null;
            responsive = confirmed.confirmedBy;
            confirmed.reads.forEach(read -> read.serveAt(group, confirmed.index));
            startRound(confirmed.term);
        }
    }

    private boolean isMajority(Set<Integer> nodes) {
        List<Integer> current = voters.get();
        int count = 0;
        for (Integer voter : current) {
            count += nodes.contains(voter) ? 1 : 0;
        }
        return count >= rules.requiredConfirmations(current.size());
    }

    /// Handles a follower's request. It was sent after its reads began, so it confirms the term
    /// that it names. Up to three voters need no other confirmation.
    void onReadIndexRequest(int node, RaftFrame request) {
        int term = leaderTerm();
        if (term < 0 || group.leaderTerm < 0) {
            return;
        }
        int id = request.correlationId();
        long sender = request.incarnation();
        LongConsumer respond =
                index ->
                        outbox.sendResponse(
                                node, RaftFrame.readIndexResponse(group.id, id, sender, index), 0);
        RaftGroup.Handoff ready =
                () -> {
                    // A rebuild may lower the applied offset before the task runs.
                    long index = group.applied + 1;
                    group.runOnDriver(() -> respond.accept(index));
                };
        Read read = new Read(group.clock.nanoTime() + TIMEOUT_NANOS, ready, _ -> {});
        OptionalLong highWatermark = client.highWatermark();
        int followerTerm = request.body().hasRemaining() ? request.body().getInt() : -1;
        if (followerTerm != term
                || highWatermark.isEmpty()
                || !isMajority(Set.of(node, group.nodeId))) {
            group.readRequests.add(read);
        } else if (group.applied + 1 >= highWatermark.getAsLong()) {
            respond.accept(highWatermark.getAsLong());
        } else {
            read.serveAt(group, highWatermark.getAsLong());
        }
    }

    private void failExpired() {
        long now = group.clock.nanoTime();
        ProposalOutcome timedOut =
                new ProposalOutcome.Rejected(
                        Reason.UNAVAILABLE,
                        "a majority of raft group " + group.name + " did not respond in time");
        Predicate<Read> drop =
                read -> {
                    boolean isExpired = read.deadline - now <= 0;
                    if (isExpired) {
                        group.runCallback("read callback", () -> read.failed.accept(timedOut));
                    }
                    return isExpired;
                };
        waiting.removeIf(drop);
        followerReads.removeExpired(drop);
        if (round != null
                && round.reads.getLast().deadline - now <= 0
                && round.reads.stream().allMatch(read -> read.deadline - now <= 0)) {
            failEach(round.reads, timedOut);
            round = null;
        }
    }

    /// Fails all pending reads, because this replica cannot serve them.
    void failAll(ProposalOutcome outcome) {
        for (Read read = group.readRequests.poll();
                read != null;
                read = group.readRequests.poll()) {
            waiting.add(read);
        }
        List<Read> all = new ArrayList<>(waiting);
        all.addAll(followerReads.removeAll());
        if (round != null) {
            all.addAll(round.reads);
        }
        waiting.clear();
        round = null;
        failEach(all, outcome);
    }

    private void failEach(List<Read> reads, ProposalOutcome outcome) {
        reads.forEach(
                read -> group.runCallback("read callback", () -> read.failed.accept(outcome)));
    }

    /// Confirms another node's leadership if this replica follows it in exactly that term. A
    /// replica that confirms has not sent a vote for a later term. An observer confirms nothing: it
    /// may have replaced a voter of this node, whose votes it does not know.
    void onLeaderCheckRequest(int node, RaftFrame request) {
        var leader = client.leaderAndEpoch();
        boolean follows =
                leader.epoch() == request.body().getInt()
                        && leader.isLeader(node)
                        && EngineAccess.quorum(client).isVoter();
        outbox.sendResponse(node, request.leaderCheckResponse(follows), 0);
    }

    void onLeaderCheckResponse(int node, RaftFrame response) {
        if (round != null
                && response.incarnation() == incarnation
                && response.correlationId() == round.id
                && response.api() == 1
                && !isMajority(round.confirmedBy)) {
            round.confirmedBy.add(node);
        }
    }

    record Read(long deadline, Runnable ready, Consumer<ProposalOutcome> failed) {
        /// Serves the read once all offsets before `index` are applied.
        void serveAt(LocalGroup group, long index) {
            if (ready instanceof RaftGroup.Handoff && group.applied + 1 >= index) {
                group.runCallback("read callback", ready);
            } else {
                group.whenApplied(
                        index - 1,
                        ready,
                        reason ->
                                failed.accept(
                                        new ProposalOutcome.Rejected(Reason.UNAVAILABLE, reason)));
            }
        }
    }

    private static final class Round {
        final int id;
        final int term;
        final long index;
        final List<Read> reads;
        final Set<Integer> confirmedBy;
        long retryAt;

        Round(int id, int term, long index, List<Read> reads, Set<Integer> confirmedBy) {
            this.id = id;
            this.term = term;
            this.index = index;
            this.reads = reads;
            this.confirmedBy = confirmedBy;
        }
    }
}
