package io.mainstay.kernel.group.engine;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.LargePayload;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.ProposalOutcome.Reason;
import io.mainstay.kernel.group.log.BatchMemoryPool;
import io.mainstay.kernel.group.log.JournalStateStore;
import io.mainstay.kernel.group.log.LargeCommandWriter;
import io.mainstay.kernel.group.proposal.ProposalAdmission;
import io.mainstay.kernel.group.snapshot.SnapshotStore;
import io.mainstay.kernel.group.transport.HeldFetch;
import io.mainstay.kernel.group.transport.RaftFrame;

import org.apache.kafka.raft.BatchReader;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.apache.kafka.raft.LogOffsetMetadata;
import org.apache.kafka.raft.RaftClient;
import org.apache.kafka.raft.errors.NotLeaderException;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.SnapshotReader;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Drives the raft engine (`KafkaRaftClient`) of one group: appends proposals and polls it.
/// Elections, votes and log replication are implemented in that Kafka class, not in Mainstay.
/// Confined to the driver thread.
public final class GroupEngine implements RaftClient.Listener<ByteBuffer> {

    /// Max entry bytes of one batch; its last entry may exceed this. Other groups wait meanwhile.
    private static final int MAX_BATCH_BYTES = 1 << 20;

    /// Max consecutive polls without work or a timeout before the group waits anyway. An engine
    /// that keeps requesting an immediate poll must not spin the CPU.
    private static final int MAX_IDLE_POLLS = 4;

    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long STATUS_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// Max time for which heartbeats postpone a poll. It bounds the delay of the engine's other
    /// timers, and the age of an observer's status.
    private static final long MAX_UNPOLLED_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// Interval at which throttled proposals check whether they may be appended.
    private static final long THROTTLED_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final LocalGroup group;
    private final EngineMessageQueue queue;
    private final KafkaRaftClient<ByteBuffer> client;
    private final BatchMemoryPool memoryPool;
    private final EngineClock time;
    private final RaftFrameDispatcher peers;
    private final LogRetention retention;
    private final WorkSignal applySignal;
    private final ProgressSampler progress = new ProgressSampler();
    private final LargeCommandWriter largeCommandWriter;
    private long nextPollAt;

    /// The time of the next refresh of the group's voter and leader status.
    private long nextStatusAt;

    /// Whether the engine has handled an event since that refresh.
    private boolean isStatusStale;

    /// The offset after the last entry that may be applied once it is written, without a sync.
    private long memoryOnlyEnd;

    /// The journal position after this group's last record that needs a prompt sync.
    private long syncPosition;

    GroupEngine(
            LocalGroup group,
            EngineMessageQueue queue,
            KafkaRaftClient<ByteBuffer> client,
            BatchMemoryPool memoryPool,
            EngineClock time,
            RaftFrameDispatcher peers,
            JournalStateStore store,
            SnapshotStore snapshots,
            WorkSignal applySignal) {
        this.group = group;
        this.queue = queue;
        this.client = client;
        this.memoryPool = memoryPool;
        this.time = time;
        this.peers = peers;
        this.retention = new LogRetention(group, client, store, snapshots);
        this.applySignal = applySignal;
        this.largeCommandWriter = new LargeCommandWriter(group.largeCommands().chunkBytes());
        this.nextPollAt = group.clock.nanoTime();
        this.nextStatusAt = nextPollAt;
    }

    public LocalGroup group() {
        return group;
    }

    /// Runs one iteration; returns the nanoseconds until the next one is due, apart from [#nextPollAt].
    ///
    /// @param throttled whether proposals must wait for the journal to catch up
    long tick(boolean throttled) {
        if (group.isFenced()) {
            // Proposals that were appended while another thread fenced the group still need an
            // outcome.
            group.proposals.failAll("raft group " + group.name + " is fenced");
            peers.forwardedProposals().expireUploads();
            peers.reads()
                    .failAll(
                            new ProposalOutcome.Rejected(
                                    Reason.UNAVAILABLE, "raft group " + group.name + " is fenced"));
            // Forwarded proposals may succeed at another leader, and complete when the group is
            // rebuilt.
            return group.proposals.forwarder().tick();
        }
        try {
            for (Runnable task = group.driverTasks.poll();
                    task != null;
                    task = group.driverTasks.poll()) {
                task.run();
            }
            long before = group.journal.endOf(group.id);
            long memoryBefore = memoryOnlyEnd;
            long forwarderWait = group.proposals.forwarder().tick();
            peers.forwardedProposals().expireUploads();
            resignIfOutdated();
            long failoverWait = peers.channel().failover.tick(client);
            long peersWait = Math.min(peers.channel().tick(), failoverWait);
            boolean paused = peers.membership().pausesAppends() || LogMarker.isPaused(group);
            boolean appended = !paused && !throttled && appendBatch();
            if (peers.channel().heldFetches.hasAbandonedFetch()) {
                peers.expirations().expireAll();
            }
            long expiry = peers.expirations().expire();
            if (appended
                    || paused
                    || failoverWait == 0
                    || queue.hasMessages()
                    || group.clock.nanoTime() - nextPollAt >= 0) {
                nextPollAt = poll();
                expiry = peers.expirations().expire();
            }
            peersWait = Math.min(peersWait, peers.channel().heldFetches.tick(client));
            if (group.journal.endOf(group.id) > before && memoryOnlyEnd == memoryBefore) {
                syncPosition = group.journal.endOf(group.id);
            }
            retention.tick();
            long wait = Math.min(Math.min(peers.reads().tick(), expiry), forwarderWait);
            wait = Math.min(wait, peersWait);
            if (paused || peers.membership().isPreparing()) {
                wait = Math.min(wait, IDLE_NANOS);
            }
            if (paused || group.proposals.isEmpty()) {
                return wait;
            }
            return throttled || largeCommandWriter.isThrottled(group.applied)
                    ? Math.min(wait, THROTTLED_NANOS)
                    : 0;
        } catch (IOException | RuntimeException | Error e) {
            group.fence("its raft engine", e);
            return Long.MAX_VALUE;
        }
    }

    /// Frees what the engine of a removed replica holds of the node's shared resources.
    void close() {
        peers.forwardedProposals().expireUploads();
        peers.channel().abortSnapshotFetch();
    }

    /// Resigns if the log has a newer format than this release can apply, so that another voter can
    /// lead.
    private void resignIfOutdated() {
        if (group.newerFormat() != null && group.leaderTerm >= 0 && !group.soleVoter) {
            client.resign(group.leaderTerm);
        }
    }

    /// Allows entries to be applied if they need only the flush, not a sync.
    void onJournalFlushed() {
        if (group.isFenced()) {
            return;
        }
        if (memoryOnlyEnd > group.proposals.pending().memoryOnlyEnd()
                && group.log.endOffset().offset() >= memoryOnlyEnd) {
            group.proposals.pending().setMemoryOnlyEnd(memoryOnlyEnd);
            applySignal.markPending();
        }
    }

    /// Whether this engine has work that is blocked on a sync of the journal.
    boolean isWaitingForSync() {
        return retention.isWaitingForSync();
    }

    /// Whether this group's records should be synced promptly.
    boolean needsSync() {
        return syncPosition > group.journal.synced() || isWaitingForSync();
    }

    /// Handles a frame from `node`. An unreadable frame is dropped as if it were lost.
    public void onFrame(int node, RaftFrame frame) {
        group.scheduler.driverSignal.checkOwner();
        group.active = true;
        if (!group.isFenced()) {
            peers.dispatch(node, frame);
        }
    }

    /// Returns the time at which the engine's timers need an iteration.
    long nextPollAt() {
        return nextPollAt;
    }

    HeldFetchTracker.@Nullable Sent heldFetch() {
        return group.isFenced() ? null : peers.channel().heldFetches.sent();
    }

    /// Handles this group's part of a shared heartbeat, which needs no iteration.
    void onHeartbeat(int node, boolean isRequest, HeldFetch fetch, long intervalNanos) {
        if (group.isFenced()) {
            return;
        }
        HeldFetchTracker fetches = peers.channel().heldFetches;
        try {
            long committed = group.log.committedEnd();
            if (isRequest) {
                long sinceMs =
                        time.milliseconds() - TimeUnit.NANOSECONDS.toMillis(intervalNanos) * 3 / 2;
                if (fetches.onHeartbeat(client, node, fetch)
                        && !EngineRenewals.hasLateVoter(client, group.nodeId, sinceMs)) {
                    postponePoll(intervalNanos, isStatusStale);
                }
            } else if (fetches.onConfirmed(client, node, fetch)) {
                group.hasLiveLeader = true;
                signalCommitsFrom(committed);
                postponePoll(intervalNanos, isStatusStale && group.log.committedEnd() == committed);
            }
        } catch (RuntimeException | Error e) {
            group.fence("its raft engine", e);
        }
    }

    /// Leaves the engine alone until a heartbeat is missed.
    private void postponePoll(long intervalNanos, boolean needsStatus) {
        long now = group.clock.nanoTime();
        nextPollAt =
                needsStatus || now - nextStatusAt >= MAX_UNPOLLED_NANOS
                        ? now
                        : now + 2 * intervalNanos;
    }

    /// Handles the loss of the connection to `node`: in-flight requests will get no response.
    public void onDisconnected(int node) {
        if (!group.isFenced()) {
            peers.channel().onDisconnected(node);
            peers.forwarder().onDisconnected(node);
            peers.channel().failover.onDisconnected(node);
        }
    }

    /// Handles a refused connection, which suggests that the process of `node` has died.
    public void onConnectionRefused(int node) {
        if (!group.isFenced()) {
            peers.channel().failover.onConnectionRefused(client, node);
        }
    }

    /// Returns the membership, and marks the group as active so that an iteration follows the
    /// caller's change.
    public QuorumMembership membership() {
        group.scheduler.driverSignal.checkOwner();
        group.active = true;
        return peers.membership();
    }

    public KafkaRaftClient<ByteBuffer> client() {
        return client;
    }

    /// Appends at most one batch per iteration: the engine must be polled between batches, and
    /// other groups must not starve. Entries that are applied before the sync get separate batches.
    private boolean appendBatch() {
        if (group.proposals.isEmpty()) {
            return false;
        }
        int term = group.activeLeaderTerm();
        Proposal first = group.proposals.peek();
        if (first != null
                && term >= 0
                && first.isAllowedInTerm(term)
                && largeCommandWriter.hasChunks(first, term)) {
            return !largeCommandWriter.isThrottled(group.applied) && appendChunk(first, term);
        }
        largeCommandWriter.reset();
        List<Proposal> accepted = new ArrayList<>();
        List<ByteBuffer> entries = new ArrayList<>();
        long timeMs = group.time.nextTimestamp(group.soleVoter);
        int bytes = 0;
        while (bytes < MAX_BATCH_BYTES) {
            Proposal proposal = group.proposals.peek();
            if (proposal == null
                    || proposal.payload() != null && proposal != first
                    || !accepted.isEmpty()
                            && proposal.durability().requiresSyncBeforeApply()
                                    != accepted.getFirst().durability().requiresSyncBeforeApply()) {
                break;
            }
            proposal = group.proposals.poll();
            if (proposal == null) {
                // The thread that is stopping the group took the proposal and completes it.
                break;
            }
            if (proposal.payload() != null && proposal != first) {
                // Another thread took the head of the queue to reject it. This proposal has no
                // chunks in the log yet.
                group.proposals.complete(
                        proposal,
                        new ProposalOutcome.Rejected(
                                Reason.UNAVAILABLE, "the raft group is stopping"));
                continue;
            }
            if (!proposal.isAllowedInTerm(term)) {
                group.proposals.complete(
                        proposal,
                        new ProposalOutcome.Rejected(
                                Reason.NOT_LEADER, "the leader's term has changed"));
                continue;
            }
            ByteBuffer entry = proposal.toEntry(timeMs);
            bytes += entry.remaining();
            accepted.add(proposal);
            entries.add(entry);
        }
        if (accepted.isEmpty()) {
            return false;
        }
        append(term, accepted, entries, bytes);
        return true;
    }

    private boolean appendChunk(Proposal proposal, int term) {
        LargePayload payload =
                Check.present(proposal.payload(), "the proposal has no large payload");
        ByteBuffer entry =
                largeCommandWriter.nextChunk(payload, group.time.nextTimestamp(group.soleVoter));
        try {
            memoryPool.sizeNextBatch(1, entry.remaining());
            largeCommandWriter.onAppended(client.prepareAppend(term, List.of(entry)));
            group.proposals.forwarder().onChunkAppended(term);
        } catch (NotLeaderException e) {
            largeCommandWriter.reset();
            if (group.proposals.remove(proposal)) {
                group.proposals.complete(
                        proposal,
                        new ProposalOutcome.Rejected(Reason.NOT_LEADER, "leadership was lost"));
            }
            return false;
        } finally {
            memoryPool.sizeNextControlBatch();
        }
        client.schedulePreparedAppend();
        return true;
    }

    private void append(int term, List<Proposal> accepted, List<ByteBuffer> entries, int bytes) {
        long last;
        try {
            if (term < 0) {
                throw new NotLeaderException("leadership was lost");
            }
            memoryPool.sizeNextBatch(entries.size(), bytes);
            last = client.prepareAppend(term, entries);
        } catch (NotLeaderException e) {
            String message = ProposalAdmission.notLeaderMessage(group);
            for (Proposal proposal : accepted) {
                group.proposals.complete(
                        proposal, new ProposalOutcome.Rejected(Reason.NOT_LEADER, message));
            }
            return;
        } catch (RuntimeException e) {
            for (Proposal proposal : accepted) {
                group.proposals.complete(
                        proposal, new ProposalOutcome.Unknown("the raft engine failed: " + e));
            }
            throw e;
        } finally {
            memoryPool.sizeNextControlBatch();
        }
        long offset = last - accepted.size() + 1;
        long appendedNanos = group.clock.nanoTime();
        group.replicationLatency.onAppend(term, last + 1, appendedNanos);
        for (Proposal proposal : accepted) {
            group.proposals.pending().add(offset, proposal, term, appendedNanos);
            offset++;
        }
        client.schedulePreparedAppend();
        if (!accepted.getFirst().durability().requiresSyncBeforeApply()
                && group.rules.mayApplyUnsynced(peers.reads().voterCount())) {
            memoryOnlyEnd = last + 1;
        }
    }

    private long poll() {
        int idle = 0;
        long now = group.clock.nanoTime();
        if (now - nextStatusAt >= 0) {
            group.soleVoter = peers.reads().isOnlyVoter();
            group.hasLiveLeader = EngineAccess.hasLiveLeader(client, time.milliseconds());
            group.followers = progress.sample(client, group.nodeId, time.milliseconds());
            peers.membership().repair();
            nextStatusAt = now + STATUS_INTERVAL_NANOS;
            isStatusStale = false;
        }
        isStatusStale |= queue.hasMessages();
        long committed = group.log.committedEnd();
        do {
            queue.beginPoll();
            client.poll();
            idle = queue.hasMoreWork() ? 0 : idle + 1;
        } while (queue.hasMoreWork() || queue.timeoutMs() <= 0 && idle < MAX_IDLE_POLLS);
        if (!group.hasLiveLeader) {
            // Without a leader, reads may be served stale. That must end before this replica
            // acknowledges the new leader's writes, not with the next sample.
            group.hasLiveLeader = EngineAccess.hasLiveLeader(client, time.milliseconds());
        }
        signalCommitsFrom(committed);
        long wait = Math.min(queue.timeoutMs(), TimeUnit.HOURS.toMillis(1));
        return group.clock.nanoTime()
                + Math.max(IDLE_NANOS, TimeUnit.MILLISECONDS.toNanos(Math.max(0, wait)));
    }

    private void signalCommitsFrom(long offset) {
        if (group.log.committedEnd() > offset
                && group.log.positionAfter(offset) <= group.rules.visiblePosition(group.journal)) {
            // The sync thread signals entries that are committed but not synced yet.
            applySignal.markPending();
        }
    }

    /// Appends batches of the log archive to a replica that is no voter and has no leader. They are
    /// synced promptly, and applied once they are [committed][#commitArchived].
    public void appendArchived(List<ByteBuffer> batches) {
        batches.forEach(group.log::appendUncached);
        group.journal.flush();
        syncPosition = group.journal.endOf(group.id);
        EngineAccess.readControlRecords(client);
    }

    /// Commits the log of such a replica up to `end`, exclusive.
    public void commitArchived(long end) {
        group.log.updateHighWatermark(new LogOffsetMetadata(end));
        applySignal.markPending();
    }

    /// See [LogRetention#onSnapshotWritten].
    void onSnapshotWritten(OffsetAndEpoch id, long timeMs) {
        retention.onSnapshotWritten(id, timeMs);
    }

    @Override
    public void handleCommit(BatchReader<ByteBuffer> reader) {
        // The apply thread reads the log itself; the engine only requires the reader to be drained.
        try (reader) {
            while (reader.hasNext()) {
                reader.next();
            }
        }
    }

    @Override
    public void handleLoadSnapshot(SnapshotReader<ByteBuffer> reader) {
        // The apply thread restores the state machines when it sees that the log start has moved
        // past it.
        applySignal.markPending();
        reader.close();
    }

    @Override
    public void handleLoadBootstrap(SnapshotReader<ByteBuffer> reader) {
        reader.close();
    }

    @Override
    public void handleLeaderChange(LeaderAndEpoch change) {
        int previousTerm = group.leaderTerm;
        boolean isLeader = change.isLeader(group.nodeId);
        if (change.leaderId().isPresent()) {
            EngineAccess.pauseCommits(client, this);
        } else {
            EngineAccess.resumeCommits(client, this, group.log.committedEnd());
        }
        group.term = change.epoch();
        group.leader = change.leaderId().orElse(-1);
        group.metrics().onLeaderChange(group.term, group.leader >= 0, group.clock.nanoTime());
        if (previousTerm >= 0 && !(isLeader && change.epoch() == previousTerm)) {
            // This also applies if this replica immediately wins a later term.
            group.leaderTerm = -1;
            group.proposals
                    .pending()
                    .failAll("leadership of raft group " + group.name + " was lost");
            group.whenApplied(-1, () -> group.leadership.notifyLost(previousTerm), reason -> {});
        }
        if (isLeader && change.epoch() != previousTerm) {
            group.leaderTerm = change.epoch();
            // The engine reports leadership once all earlier terms are committed. Listeners are
            // notified once those are applied.
            int gainedTerm = change.epoch();
            // A new leader commits its whole log; its high watermark may still lag behind here.
            group.whenApplied(
                    group.log.endOffset().offset() - 1,
                    () -> group.leadership.notifyGained(gainedTerm),
                    reason -> {});
        }
    }
}
