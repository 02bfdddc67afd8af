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
import io.mainstay.kernel.group.transport.RaftFrame;

import org.apache.kafka.raft.BatchReader;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.apache.kafka.raft.RaftClient;
import org.apache.kafka.raft.errors.NotLeaderException;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.SnapshotReader;
import org.apache.kafka.snapshot.SnapshotWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/// Drives the raft engine (`KafkaRaftClient`) of one group: appends proposals and polls it.
/// Elections, votes and log replication are implemented in that Kafka class, not in Mainstay.
/// Confined to the driver thread.
public final class GroupEngine implements RaftClient.Listener<ByteBuffer> {

    private static final Logger LOG = LoggerFactory.getLogger(GroupEngine.class);

    /// Max entry bytes of one batch; its last entry may exceed this. Other groups wait meanwhile.
    private static final int MAX_BATCH_BYTES = 1 << 20;

    /// Max consecutive polls without work or a timeout before the group waits anyway. An engine
    /// that keeps requesting an immediate poll must not spin the CPU.
    private static final int MAX_IDLE_POLLS = 4;

    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long STATUS_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// Interval at which throttled proposals check whether they may be appended.
    private static final long THROTTLED_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private final LocalGroup group;
    private final EngineMessageQueue queue;
    private final KafkaRaftClient<ByteBuffer> client;
    private final BatchMemoryPool memoryPool;
    private final EngineClock time;
    private final RaftFrameDispatcher peers;
    private final JournalStateStore store;
    private final SnapshotStore snapshots;
    private final WorkSignal applySignal;
    private final ProgressSampler progress = new ProgressSampler();
    private final LargeCommandWriter largeCommandWriter;
    private long nextPollAt;

    /// The time of the next refresh of the group's voter and leader status.
    private long nextStatusAt;

    private long releaseTo = -1;
    private long releaseWhenSynced;

    /// Snapshots whose state is written, each waiting for a journal position to be synced, see
    /// [io.mainstay.kernel.group.transport.HoldRules#snapshotSyncPosition].
    private final Queue<PendingSnapshot> pendingSnapshots = new ArrayDeque<>();

    /// The offset after the last entry that may be applied once it is written, without a sync.
    private long memoryOnlyEnd;

    /// The journal position after this group's last record that needs a prompt sync.
    private long syncPosition;

    /// The oldest journal position that this group's log needs, as last reported to the journal.
    private long retainedFrom;

    /// The end of the journal when the last snapshot was taken.
    private long snapshotAt;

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
        this.store = store;
        this.snapshots = snapshots;
        this.applySignal = applySignal;
        this.largeCommandWriter = new LargeCommandWriter(group.largeCommands().chunkBytes());
        this.nextPollAt = group.clock.nanoTime();
        this.nextStatusAt = nextPollAt;
    }

    public LocalGroup group() {
        return group;
    }

    /// Runs one iteration; returns the nanoseconds until the next one is due.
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
            long peersWait = peers.channel().tick();
            boolean paused = peers.membership().pausesAppends() || LogMarker.isPaused(group);
            boolean appended = !paused && !throttled && appendBatch();
            long expiry = peers.expirations().expire();
            if (appended
                    || paused
                    || queue.hasMessages()
                    || group.clock.nanoTime() - nextPollAt >= 0) {
                nextPollAt = poll();
            }
            if (group.journal.endOf(group.id) > before && memoryOnlyEnd == memoryBefore) {
                syncPosition = group.journal.endOf(group.id);
            }
            finishSnapshots();
            rewriteIfIdle();
            releasePayloadRecords();
            releaseIfSynced();
            long wait = Math.min(Math.min(peers.reads().tick(), expiry), forwarderWait);
            wait = Math.min(wait, peersWait);
            wait = Math.min(wait, Math.max(0, nextPollAt - group.clock.nanoTime()));
            if (paused) {
                return Math.min(wait, IDLE_NANOS);
            }
            if (group.proposals.isEmpty()) {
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
        return releaseTo >= 0 || !pendingSnapshots.isEmpty() || peers.channel().isWaitingForSync();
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

    /// Handles the loss of the connection to `node`: in-flight requests will get no response.
    public void onDisconnected(int node) {
        if (!group.isFenced()) {
            peers.channel().onDisconnected(node);
            peers.forwarder().onDisconnected(node);
        }
    }

    /// Handles a refused connection, which suggests that the process of `node` has died. If it was
    /// the leader, this follower starts an election immediately. Voters that still reach the leader
    /// reject the pre-vote.
    public void onConnectionRefused(int node) {
        if (!group.isFenced() && node == group.leader) {
            time.skipFetchTimeout();
            nextPollAt = group.clock.nanoTime();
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
        }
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
        if (group.log.committedEnd() > committed
                && group.log.positionAfter(committed)
                        <= group.rules.visiblePosition(group.journal)) {
            // The sync thread signals entries that are committed but not synced yet.
            applySignal.markPending();
        }
        long wait = Math.min(queue.timeoutMs(), TimeUnit.HOURS.toMillis(1));
        return group.clock.nanoTime()
                + Math.max(IDLE_NANOS, TimeUnit.MILLISECONDS.toNanos(Math.max(0, wait)));
    }

    /// Called when a snapshot's state is durable. The snapshot is completed once its entries are
    /// synced too.
    void onSnapshotWritten(OffsetAndEpoch id, long timeMs) {
        long position = group.log.positionAfter(id.offset() - 1);
        pendingSnapshots.add(
                new PendingSnapshot(id, timeMs, group.rules.snapshotSyncPosition(position)));
    }

    private void finishSnapshots() {
        for (PendingSnapshot first = pendingSnapshots.peek();
                first != null && first.requiredPosition <= group.journal.synced();
                first = pendingSnapshots.peek()) {
            pendingSnapshots.remove();
            finishSnapshot(first.id, first.timeMs);
        }
    }

    /// Registers a snapshot whose state is durable with the engine, and releases the journal
    /// records that it covers.
    private void finishSnapshot(OffsetAndEpoch id, long timeMs) {
        if (group.isFenced() || id.offset() < group.log.startOffset()) {
            // A newer snapshot from the leader was installed meanwhile.
            return;
        }
        try {
            if (!writeManifest(id, timeMs)) {
                return;
            }
            // Keep the log back to the previous snapshot for slightly lagging followers. A snapshot
            // is much larger, and yields no replies for their forwarded proposals.
            OffsetAndEpoch from = group.soleVoter ? id : snapshots.previous(id);
            group.snapshotOffset = id.offset();
            snapshotAt = group.journal.end();
            deleteLogBefore(from);
        } catch (IOException e) {
            LOG.warn("Raft group {}: failed to delete an old snapshot", group.name, e);
        } catch (RuntimeException | Error e) {
            group.fence("completing a snapshot", e);
        }
    }

    private void deleteLogBefore(OffsetAndEpoch snapshot) throws IOException {
        long before = group.journal.end();
        group.log.deleteBeforeSnapshot(snapshot);
        store.rewrite();
        scheduleRelease(before);
        snapshots.deleteBefore(snapshot);
    }

    /// Returns false if the write failed. The log is then kept until a later snapshot succeeds.
    private boolean writeManifest(OffsetAndEpoch id, long timeMs) {
        var writer = client.createSnapshot(id, timeMs);
        if (writer.isPresent()) {
            try (SnapshotWriter<ByteBuffer> manifest = writer.get()) {
                manifest.freeze();
            } catch (UncheckedIOException e) {
                LOG.warn(
                        "Raft group {}: failed to write a snapshot manifest; keeping the log until the next snapshot: {}",
                        group.name,
                        e.toString());
                return false;
            }
        }
        return true;
    }

    /// Keeps an idle group from retaining old segments while other groups fill the disk. If its log
    /// start and election state records are far behind the journal's end, it rewrites them. It also
    /// deletes the log prefix that it keeps for followers: once the journal has grown further, or at
    /// once below the disk watermark, where the journal may never grow.
    private void rewriteIfIdle() throws IOException {
        long before = group.journal.end();
        if (before - retainedFrom <= group.snapshotLogBytes || releaseTo >= 0) {
            return;
        }
        if (group.log.startOffset() < group.snapshotOffset) {
            if (before - snapshotAt <= group.snapshotLogBytes && !group.journal.isFull()) {
                return;
            }
            deleteLogBefore(snapshots.latestFor(group.snapshotOffset));
        } else if (group.log.isEmpty()
                || retainedFrom == 0
                || group.log.oldestPosition(before) - retainedFrom > group.snapshotLogBytes) {
            // After a start, or after a leader's snapshot has replaced the log, nothing can be
            // released until these records are rewritten.
            group.log.writeStartRecord();
            store.rewrite();
            scheduleRelease(before);
        }
    }

    /// @param position the journal position to release up to if the log has no batch
    private void scheduleRelease(long position) {
        // The group's start and election records were rewritten after this position. Payloads may
        // retain older segments, which another rewrite would not free.
        retainedFrom = group.log.oldestPosition(position);
        releaseTo = Math.min(retainedFrom, group.payloads.oldestPosition(position));
        releaseWhenSynced = group.journal.end();
    }

    /// Schedules a journal release after payloads were durably relocated or released. The commands
    /// that released them may have been applied before they were synced.
    private void releasePayloadRecords() {
        if (releaseTo < 0 && group.payloadsReleased.getAndSet(false)) {
            releaseTo = Math.min(retainedFrom, group.payloads.oldestPosition(retainedFrom));
            releaseWhenSynced = group.journal.end();
        }
    }

    /// Releases old records only once the records that replace them are durable.
    private void releaseIfSynced() {
        if (releaseTo >= 0 && group.journal.synced() >= releaseWhenSynced) {
            group.journal.release(group.id, releaseTo);
            releaseTo = -1;
        }
    }

    private record PendingSnapshot(OffsetAndEpoch id, long timeMs, long requiredPosition) {}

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
