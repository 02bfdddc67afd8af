package io.mainstay.kernel.group.engine;

import io.mainstay.common.memory.HeapLimit;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.ProposalOutcome.Reason;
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
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Linearizable reads without a log entry: the leader notes its high watermark, has a majority of
/// the voters confirm that it still leads, and serves the read once that much is applied.
///
/// One round is in flight at a time and serves all reads that arrived before it started. The engine
/// has no high watermark until an entry of the leader's own term is committed; reads wait until
/// then.
final class ReadIndex {

    static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int MAX_WAITING = HeapLimit.PENDING_READS.intValue();
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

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
        this.followerReads = new FollowerReadIndex(group, outbox, incarnation);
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
        return waiting.isEmpty() && round == null ? Long.MAX_VALUE : RETRY_NANOS;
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
        requestConfirmations(started);
    }

    private void requestConfirmations(Round pending) {
        pending.requestedAt = group.clock.nanoTime();
        for (int voter : voters()) {
            if (!pending.confirmedBy.contains(voter)) {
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
        if (round != null && group.clock.nanoTime() - round.requestedAt >= RETRY_NANOS) {
            requestConfirmations(round);
        }
    }

    private void completeIfConfirmed() {
        Round confirmed = round;
        if (confirmed == null) {
            return;
        }
        List<Integer> current = voters.get();
        long count = confirmed.confirmedBy.stream().filter(current::contains).count();
        if (count >= rules.requiredConfirmations(current.size())) {
            round = null;
            for (Read read : confirmed.reads) {
                group.whenApplied(
                        confirmed.index - 1,
                        read.ready,
                        reason ->
                                read.failed.accept(
                                        new ProposalOutcome.Rejected(Reason.UNAVAILABLE, reason)));
            }
            startRound(confirmed.term);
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
        if (round != null && round.reads.stream().allMatch(read -> read.deadline - now <= 0)) {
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
    /// replica that confirms has not sent a vote for a later term.
    void onLeaderCheckRequest(int node, RaftFrame request) {
        var leader = client.leaderAndEpoch();
        boolean follows = leader.epoch() == request.body().getInt() && leader.isLeader(node);
        outbox.sendResponse(node, request.leaderCheckResponse(follows), 0);
    }

    void onLeaderCheckResponse(int node, RaftFrame response) {
        if (round != null
                && response.incarnation() == incarnation
                && response.correlationId() == round.id
                && response.api() == 1) {
            round.confirmedBy.add(node);
        }
    }

    record Read(long deadline, Runnable ready, Consumer<ProposalOutcome> failed) {}

    private static final class Round {
        final int id;
        final int term;
        final long index;
        final List<Read> reads;
        final Set<Integer> confirmedBy;
        long requestedAt;

        Round(int id, int term, long index, List<Read> reads, Set<Integer> confirmedBy) {
            this.id = id;
            this.term = term;
            this.index = index;
            this.reads = reads;
            this.confirmedBy = confirmedBy;
        }
    }
}
