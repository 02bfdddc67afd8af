package io.mainstay.kernel.group;

import io.mainstay.kernel.group.ProposalOutcome.Reason;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Proposals that were [submitted][RaftGroup#submit] at this member, until it has applied them itself.
///
/// ```
/// submit → (no leader: waits) → sent to the leader of a term → its entry is applied here: answered
///                                  ↑                          → an entry of a later term is applied here first: it did not happen
///                                  └──────────────────────────────┘
/// ```
/// A leader takes each only in the term that it was sent for, and once, so sending it again harms nobody. What became of one stays unknown only if this member
/// took over a snapshot meanwhile, which has no entries, or if it took too long.
///
/// Driver thread, but for what says otherwise.
final class ProposalForwarder {

    /// After which a client hears something, whatever it is.
    static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// A frame may be lost with its connection.
    private static final long RESEND_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /// A leader that applies the entries of earlier terms takes nothing yet.
    private static final long SHORT_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final LocalGroup group;
    private final RaftOutbox outbox;
    private final long maxBytes;
    private final long incarnation;

    /// Drawn at the start, so that an entry of an earlier life of this node is not taken for one of this life.
    private final AtomicLong numbers;

    private final ConcurrentSkipListMap<Long, Submission> pending = new ConcurrentSkipListMap<>();
    private final AtomicLong bytes = new AtomicLong();

    /// The highest term of which something is applied and shown here. Written by the apply thread.
    private volatile int publishedTerm;

    /// @param seed any number
    ProposalForwarder(LocalGroup group, RaftOutbox outbox, long maxBytes, long seed) {
        this.group = group;
        this.outbox = outbox;
        this.maxBytes = maxBytes;
        this.incarnation = seed;
        this.numbers = new AtomicLong(seed >>> 2);
    }

    /// Takes a proposal. Any thread.
    void add(Proposal proposal, boolean freeing) {
        if (!freeing && bytes.get() + proposal.bytes() > maxBytes) {
            reject(
                    proposal,
                    Reason.OVERLOADED,
                    "raft group %s has %d bytes of pending writes from this node (limit: %d bytes); retry later"
                            .formatted(group.name, bytes.get(), maxBytes));
            return;
        }
        bytes.addAndGet(proposal.bytes());
        long number = numbers.incrementAndGet();
        pending.put(number, new Submission(proposal, number, freeing, group.clock.nanoTime()));
    }

    private void reject(Proposal proposal, Reason reason, String message) {
        group.runCallback(
                "proposal callback",
                () -> proposal.completion().onComplete(new ProposalOutcome.Rejected(reason, message)));
    }

    /// Whether somebody waits until a command is applied here. Any thread.
    boolean hasPending() {
        return !pending.isEmpty();
    }

    /// Does what is due; returns the nanoseconds until there is more.
    long tick() {
        if (pending.isEmpty()) {
            return Long.MAX_VALUE;
        }
        long now = group.clock.nanoTime();
        long next = Long.MAX_VALUE;
        int published = publishedTerm;
        for (Submission submission : pending.values()) {
            if (submission.sentTerm >= 0 && group.rules.isTermOver(submission.sentTerm, published)) {
                // Whatever that term had is applied here, and this was not among it.
                submission.sentTerm = -1;
                submission.nextAt = now;
            }
            if (now - submission.startedAt >= TIMEOUT_NANOS) {
                expire(submission);
                continue;
            }
            if (now - submission.nextAt >= 0) {
                send(submission, now);
            }
            next = Math.min(next, submission.nextAt - now);
        }
        return Math.max(0, next);
    }

    private void expire(Submission submission) {
        if (submission.lastTerm >= publishedTerm) {
            complete(submission, new ProposalOutcome.Unknown("the leader of raft group " + group.name + " did not respond in time"));
        } else {
            ProposalOutcome.Rejected last = submission.rejection;
            String reason = last == null ? "it has no leader" : last.message();
            complete(
                    submission,
                    new ProposalOutcome.Rejected(
                            Reason.UNAVAILABLE,
                            "raft group %s accepted no write for %d s: %s"
                                    .formatted(
                                            group.name,
                                            TimeUnit.NANOSECONDS.toSeconds(TIMEOUT_NANOS),
                                            reason)));
        }
    }

    private void send(Submission submission, long now) {
        submission.nextAt = now + SHORT_RETRY_NANOS;
        int leader = group.leader;
        if (leader < 0 || submission.sentTerm >= 0 && submission.sentTerm != group.term) {
            // Nobody leads, or what was sent to an earlier leader may still come.
            return;
        }
        if (leader == group.nodeId) {
            appendLocally(submission, now);
            return;
        }
        submission.sentTerm = group.term;
        submission.lastTerm = group.term;
        submission.nextAt = now + RESEND_NANOS;
        long lowestPending = pending.firstKey();
        ByteBuffer frame =
                RaftFrame.proposal(
                        group.id,
                        incarnation,
                        group.term,
                        submission.number,
                        lowestPending,
                        submission.freeing,
                        submission.proposal);
        LargePayload payload = submission.proposal.payload();
        if (payload != null) {
            frame = RaftFrame.largeProposal(frame, chunk(payload, submission.payloadReceived));
        }
        outbox.sendRequest(leader, frame, 0, () -> submission.nextAt = group.clock.nanoTime() + SHORT_RETRY_NANOS);
    }

    private RaftFrame.PayloadChunk chunk(LargePayload payload, int position) {
        return new RaftFrame.PayloadChunk(
                payload.isStored(),
                payload.length(),
                position,
                payload.slice(position, group.largeCommands().chunkBytes()));
    }

    /// The leader of that term has so many bytes of a large proposal's payload. One chunk is in
    /// flight at a time, so that heartbeats on the same connection are not delayed. A new leader
    /// reports 0, and the payload starts over.
    void onPayloadReceived(long number, int term, int received) {
        Submission submission = pending.get(number);
        LargePayload payload = submission == null ? null : submission.proposal.payload();
        if (submission == null
                || payload == null
                || submission.sentTerm != term
                || received == submission.payloadReceived) {
            return;
        }
        long now = group.clock.nanoTime();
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

    /// This member leads and has appended a chunk of a large command. On a slow disk or link the
    /// timeout of that command, and of those behind it, counts from the last progress.
    void onChunkAppended(int term) {
        long now = group.clock.nanoTime();
        for (Submission submission : pending.values()) {
            if (submission.sentTerm == term) {
                submission.startedAt = now;
            }
        }
    }

    /// This member leads.
    private void appendLocally(Submission submission, long now) {
        int term = group.activeLeaderTerm();
        if (term < 0 || submission.sentTerm == term) {
            return;
        }
        Proposal local =
                submission.proposal.forwarded(
                        group.nodeId,
                        submission.number,
                        term,
                        outcome -> {
                            if (outcome instanceof ProposalOutcome.Rejected rejected) {
                                onLocalRejection(submission, rejected);
                            }
                        });
        ProposalOutcome.Rejected rejected = group.checkAdmission(local, submission.freeing);
        submission.sentTerm = term;
        submission.nextAt = now + RESEND_NANOS;
        if (rejected == null) {
            submission.lastTerm = term;
            group.enqueue(local);
        } else {
            onLocalRejection(submission, rejected);
        }
    }

    /// This member led, and did not append it.
    private void onLocalRejection(Submission submission, ProposalOutcome.Rejected rejection) {
        submission.sentTerm = -1;
        onRejected(submission, rejection);
    }

    /// The connection to `node` ended: what it was sent may be lost.
    void onDisconnected(int node) {
        if (node == group.leader) {
            long now = group.clock.nanoTime();
            pending.values().forEach(submission -> submission.nextAt = now);
        }
    }

    /// The leader of that term does not take it. That is no proof that an earlier frame of the same proposal was not taken: it is sent again in the same term, or
    /// when that one is over.
    void onRejected(long number, int term, ProposalOutcome.Rejected rejection) {
        Submission submission = pending.get(number);
        if (submission != null && submission.sentTerm == term) {
            onRejected(submission, rejection);
        }
    }

    private void onRejected(Submission submission, ProposalOutcome.Rejected rejection) {
        switch (rejection.reason()) {
            case OVERLOADED, DISK_FULL -> complete(submission, rejection);
            case NOT_LEADER, JOURNAL_FAILED, UNAVAILABLE -> {
                // Somebody else will lead.
                submission.rejection = rejection;
                submission.nextAt = group.clock.nanoTime() + SHORT_RETRY_NANOS;
            }
        }
    }

    private void complete(Submission submission, ProposalOutcome outcome) {
        if (pending.remove(submission.number) != null) {
            submission.onOutcome(outcome);
        }
    }

    /// An entry with that number of this node was applied: who waits for it, or null. Apply thread.
    LocalGroup.@Nullable OutcomeListener onApplied(long number) {
        return pending.remove(number);
    }

    /// Everything of terms before this one is applied and shown. Apply thread.
    void onPublished(int term) {
        if (term > publishedTerm) {
            publishedTerm = term;
            if (!pending.isEmpty()) {
                group.wakeDriver();
            }
        }
    }

    /// This member took over a snapshot: what was sent before may be in it, what is sent from now on is not.
    void onSnapshotInstalled() {
        failAll(
                "raft group " + group.name + " installed a snapshot on this node, so the outcome of the write is unknown",
                false);
    }

    /// The group is out of service here. Any thread.
    void failAll(String reason, boolean includeUnsent) {
        List<Submission> failed = new ArrayList<>();
        for (Submission submission : pending.values()) {
            if ((includeUnsent || submission.lastTerm >= 0) && pending.remove(submission.number) != null) {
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

    /// One that was not answered yet.
    private final class Submission implements LocalGroup.OutcomeListener {
        final Proposal proposal;
        final long number;
        final boolean freeing;
        long startedAt;

        /// Bytes of a large payload that the leader reported last, and at most. Driver thread.
        int payloadReceived;

        int maxPayloadReceived;

        /// The term whose leader has it, -1 if none.
        volatile int sentTerm = -1;

        /// The last term whose leader may have it.
        volatile int lastTerm = -1;

        volatile long nextAt;

        /// What the last leader said that did not take it. Driver thread.
        ProposalOutcome.@Nullable Rejected rejection;

        Submission(Proposal proposal, long number, boolean freeing, long now) {
            this.proposal = proposal;
            this.number = number;
            this.freeing = freeing;
            this.startedAt = now;
            this.nextAt = now;
        }

        @Override
        public void onOutcome(ProposalOutcome outcome) {
            bytes.addAndGet(-proposal.bytes());
            group.runCallback("proposal callback", () -> proposal.completion().onComplete(outcome));
        }
    }
}
