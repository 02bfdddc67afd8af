package io.mainstay.kernel.group.proposal;

import io.mainstay.kernel.group.LargePayload;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.ProposalOutcome.Reason;
import io.mainstay.kernel.group.transport.RaftFrame;
import io.mainstay.kernel.group.transport.RaftOutbox;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Forwards the proposals that are [submitted][io.mainstay.kernel.group.RaftGroup#submit] on this
/// replica to the leader, and tracks them until they are applied locally.
///
/// ```
/// submit → (no leader: wait) → sent to the leader of a term → its entry is applied here: completed
///                                  ↑                        → a later term is applied first: resend
///                                  └────────────────────────────┘
/// ```
/// The leader accepts a proposal once, and only in the term it was sent for, so a retry is safe.
/// The outcome is unknown only after a timeout or a [withdrawal][WithdrawalPolicy], or if this
/// replica installed a snapshot meanwhile, which contains no entries.
///
/// Confined to the driver thread unless noted.
public final class ProposalForwarder {

    /// Max time until the caller gets an outcome.
    public static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// Resend interval, since a frame may be lost with its connection.
    private static final long RESEND_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /// Retry interval while there is no leader, or the new leader is still applying earlier terms.
    private static final long SHORT_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /// A batcher submits its next proposal well within this time after an outcome.
    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final ProposalTarget group;
    private final ProposalQueue queue;
    private final RaftOutbox outbox;
    private final WithdrawalPolicy withdrawals;
    private final long maxBytes;
    private final long incarnation;

    /// The last proposal number. It starts at a random value, so that entries from an earlier
    /// incarnation of this node do not match.
    private final AtomicLong numbers;

    private final ConcurrentSkipListMap<Long, Submission> pending = new ConcurrentSkipListMap<>();
    private final AtomicLong bytes = new AtomicLong();

    /// The highest term with a locally applied and published entry. Written by the apply thread.
    private volatile int publishedTerm;

    private volatile long lastOutcomeAt;

    /// @param seed a random number, used as the incarnation and as the base of proposal numbers
    ProposalForwarder(
            ProposalTarget group,
            ProposalQueue queue,
            RaftOutbox outbox,
            long maxBytes,
            long seed) {
        this.group = group;
        this.queue = queue;
        this.outbox = outbox;
        this.withdrawals = new WithdrawalPolicy(group, outbox);
        this.maxBytes = maxBytes;
        this.incarnation = seed;
        this.lastOutcomeAt = group.clock().nanoTime() - IDLE_NANOS;
        this.numbers = new AtomicLong(seed >>> 2);
    }

    /// Adds a proposal. Any thread.
    void add(Proposal proposal, boolean freeing) {
        if (!freeing && bytes.get() + proposal.bytes() > maxBytes) {
            reject(
                    proposal,
                    Reason.OVERLOADED,
                    "raft group %s has %d bytes of pending writes from this node (limit: %d bytes); retry later"
                            .formatted(group.name(), bytes.get(), maxBytes));
            return;
        }
        bytes.addAndGet(proposal.bytes());
        long number = numbers.incrementAndGet();
        pending.put(number, new Submission(proposal, number, freeing, group.clock().nanoTime()));
    }

    private void reject(Proposal proposal, Reason reason, String message) {
        group.runCallback(
                "proposal callback",
                () ->
                        proposal.completion()
                                .onComplete(new ProposalOutcome.Rejected(reason, message)));
    }

    /// Whether a submitted proposal waits to be applied locally. Any thread.
    public boolean hasPending() {
        return !pending.isEmpty();
    }

    /// Whether no proposal is pending, and none is about to follow a recent one. Any thread.
    public boolean isIdle() {
        return bytes.get() == 0 && group.clock().nanoTime() - lastOutcomeAt >= IDLE_NANOS;
    }

    /// Sends, resends and expires proposals; returns the nanoseconds until the next call is due.
    public long tick() {
        if (pending.isEmpty()) {
            return Long.MAX_VALUE;
        }
        long now = group.clock().nanoTime();
        long next = Long.MAX_VALUE;
        int published = publishedTerm;
        withdrawals.observe(now);
        for (Submission submission : pending.values()) {
            if (submission.sentTerm >= 0
                    && group.rules().isTermOver(submission.sentTerm, published)) {
                // The whole term is applied locally and did not contain this proposal.
                submission.sentTerm = -1;
                submission.nextAt = now;
            }
            if (now - submission.startedAt >= TIMEOUT_NANOS) {
                expire(submission);
                continue;
            }
            if (now - submission.nextAt >= 0) {
                if (withdrawals.reasonToWithdraw(submission.proposal, submission.arrivedAt, now)
                        instanceof String reason) {
                    withdraw(submission, reason);
                    continue;
                }
                send(submission, now);
            }
            next = Math.min(next, submission.nextAt - now);
        }
        return Math.max(0, next);
    }

    private void withdraw(Submission submission, String reason) {
        complete(
                submission,
                submission.lastTerm >= publishedTerm
                        ? new ProposalOutcome.Unknown(reason)
                        : new ProposalOutcome.Rejected(Reason.UNAVAILABLE, reason));
    }

    private void expire(Submission submission) {
        if (submission.lastTerm >= publishedTerm) {
            complete(
                    submission,
                    new ProposalOutcome.Unknown(
                            "the leader of raft group "
                                    + group.name()
                                    + " did not respond in time"));
        } else {
            ProposalOutcome.Rejected last = submission.rejection;
            String reason = last == null ? "it has no leader" : last.message();
            complete(
                    submission,
                    new ProposalOutcome.Rejected(
                            Reason.UNAVAILABLE,
                            "raft group %s accepted no write for %d s: %s"
                                    .formatted(
                                            group.name(),
                                            TimeUnit.NANOSECONDS.toSeconds(TIMEOUT_NANOS),
                                            reason)));
        }
    }

    private void send(Submission submission, long now) {
        submission.nextAt = now + SHORT_RETRY_NANOS;
        int leader = group.leader();
        if (leader < 0 || submission.sentTerm >= 0 && submission.sentTerm != group.term()) {
            // There is no leader, or the proposal sent to an earlier leader may still be committed.
            return;
        }
        if (leader == group.nodeId()) {
            appendLocally(submission, now);
            return;
        }
        submission.sentTerm = group.term();
        submission.lastTerm = group.term();
        submission.nextAt = now + RESEND_NANOS;
        long lowestPending = pending.firstKey();
        ByteBuffer frame =
                RaftFrame.proposal(
                        group.id(),
                        incarnation,
                        group.term(),
                        submission.number,
                        lowestPending,
                        submission.freeing,
                        submission.proposal);
        LargePayload payload = submission.proposal.payload();
        if (payload != null) {
            frame = RaftFrame.largeProposal(frame, chunk(payload, submission.payloadReceived));
        }
        outbox.sendRequest(
                leader,
                frame,
                0,
                () -> submission.nextAt = group.clock().nanoTime() + SHORT_RETRY_NANOS);
    }

    private RaftFrame.PayloadChunk chunk(LargePayload payload, int position) {
        return new RaftFrame.PayloadChunk(
                payload.isStored(),
                payload.length(),
                position,
                payload.slice(position, group.largeCommands().chunkBytes()));
    }

    /// Handles the leader's report of how many bytes of a large payload it has. One chunk is in
    /// flight at a time, so that heartbeats on the same connection are not delayed. A new leader
    /// reports 0, and the payload starts over.
    public void onPayloadReceived(long number, int term, int received) {
        Submission submission = pending.get(number);
        LargePayload payload = submission == null ? null : submission.proposal.payload();
        if (submission == null
                || payload == null
                || submission.sentTerm != term
                || received == submission.payloadReceived) {
            return;
        }
        long now = group.clock().nanoTime();
        submission.payloadReceived = received;
        if (received > submission.maxPayloadReceived) {
            // On a slow link the timeout counts from the last progress.
            submission.maxPayloadReceived = received;
            submission.startedAt = now;
        }
        if (received < payload.length()) {
            submission.nextAt = now;
        }
    }

    /// Called when this replica, as the leader, has appended a chunk of a large command. On a slow
    /// disk or link the timeout of that command, and of those queued behind it, counts from the
    /// last progress.
    public void onChunkAppended(int term) {
        long now = group.clock().nanoTime();
        for (Submission submission : pending.values()) {
            if (submission.sentTerm == term) {
                submission.startedAt = now;
            }
        }
    }

    /// Appends the proposal directly, because this replica is the leader.
    private void appendLocally(Submission submission, long now) {
        int term = group.activeLeaderTerm();
        if (term < 0 || submission.sentTerm == term) {
            return;
        }
        Proposal local =
                submission.proposal.forwarded(
                        group.nodeId(),
                        submission.number,
                        term,
                        outcome -> {
                            if (outcome instanceof ProposalOutcome.Rejected rejected) {
                                onLocalRejection(submission, rejected);
                            }
                        });
        ProposalOutcome.Rejected rejected = queue.checkAdmission(local, submission.freeing);
        submission.sentTerm = term;
        submission.nextAt = now + RESEND_NANOS;
        if (rejected == null) {
            submission.lastTerm = term;
            queue.enqueue(local);
        } else {
            onLocalRejection(submission, rejected);
        }
    }

    /// Called when this replica, as the leader, rejected the proposal.
    private void onLocalRejection(Submission submission, ProposalOutcome.Rejected rejection) {
        submission.sentTerm = -1;
        onRejected(submission, rejection);
    }

    /// Resends all proposals if the connection to the leader has closed, since frames may be lost.
    public void onDisconnected(int node) {
        if (node == group.leader()) {
            long now = group.clock().nanoTime();
            pending.values().forEach(submission -> submission.nextAt = now);
        }
    }

    /// Handles a rejection by the leader of that term. It does not prove that an earlier frame of
    /// the same proposal was rejected too. So the proposal is resent only in the same term, or
    /// after that term is over.
    public void onRejected(long number, int term, ProposalOutcome.Rejected rejection) {
        Submission submission = pending.get(number);
        if (submission != null && submission.sentTerm == term) {
            onRejected(submission, rejection);
        }
    }

    private void onRejected(Submission submission, ProposalOutcome.Rejected rejection) {
        switch (rejection.reason()) {
            case OVERLOADED, DISK_FULL -> complete(submission, rejection);
            case NOT_LEADER, JOURNAL_FAILED, UNAVAILABLE -> {
                // Retry: another replica will become the leader.
                submission.rejection = rejection;
                submission.nextAt = group.clock().nanoTime() + SHORT_RETRY_NANOS;
            }
        }
    }

    private void complete(Submission submission, ProposalOutcome outcome) {
        if (pending.remove(submission.number) != null) {
            submission.onOutcome(outcome);
        }
    }

    /// Removes and returns the listener for an applied entry with this node's proposal number, or
    /// null. Apply thread only.
    public @Nullable OutcomeListener onApplied(long number) {
        return pending.remove(number);
    }

    /// Called when all terms before this one are applied and published. Apply thread only.
    public void onPublished(int term) {
        if (term > publishedTerm) {
            publishedTerm = term;
            if (!pending.isEmpty()) {
                group.wakeDriver();
            }
        }
    }

    /// Completes the sent proposals as unknown, because the installed snapshot may contain them. It
    /// cannot contain proposals sent later.
    public void onSnapshotInstalled() {
        failAll(
                "raft group "
                        + group.name()
                        + " installed a snapshot on this node, so the outcome of the write is unknown",
                false);
    }

    /// Fails the pending proposals: sent ones as unknown, unsent ones as rejected. Any thread.
    public void failAll(String reason, boolean includeUnsent) {
        List<Submission> failed = new ArrayList<>();
        for (Submission submission : pending.values()) {
            if ((includeUnsent || submission.lastTerm >= 0)
                    && pending.remove(submission.number) != null) {
                failed.add(submission);
            }
        }
        for (Submission submission : failed) {
            submission.onOutcome(
                    submission.lastTerm >= 0
                            ? new ProposalOutcome.Unknown(reason)
                            : new ProposalOutcome.Rejected(Reason.UNAVAILABLE, reason));
        }
    }

    /// A submitted proposal without an outcome yet.
    private final class Submission implements OutcomeListener {
        final Proposal proposal;
        final long number;
        final boolean freeing;
        final long arrivedAt;
        long startedAt;

        /// The last and the highest number of payload bytes that the leader reported. Driver thread
        /// only.
        int payloadReceived;

        int maxPayloadReceived;

        /// The term for which the proposal is currently in flight, or -1.
        volatile int sentTerm = -1;

        /// The last term whose leader may have appended it.
        volatile int lastTerm = -1;

        volatile long nextAt;

        /// The last rejection by a leader. Driver thread only.
        ProposalOutcome.@Nullable Rejected rejection;

        Submission(Proposal proposal, long number, boolean freeing, long now) {
            this.proposal = proposal;
            this.number = number;
            this.freeing = freeing;
            this.arrivedAt = proposal.arrivalOr(now);
            this.startedAt = now;
            this.nextAt = now;
        }

        @Override
        public void onOutcome(ProposalOutcome outcome) {
            lastOutcomeAt = group.clock().nanoTime();
            bytes.addAndGet(-proposal.bytes());
            group.runCallback("proposal callback", () -> proposal.completion().onComplete(outcome));
        }
    }
}
