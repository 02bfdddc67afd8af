package io.mainstay.kernel.group;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.ProposalOutcome.Reason;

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

/// The driver's half of a group: proposals go into the engine, the engine is polled. Driver thread only.
final class GroupEngine implements RaftClient.Listener<ByteBuffer> {

    private static final Logger LOG = LoggerFactory.getLogger(GroupEngine.class);

    /// Entries of one batch; the engine takes at most 8 MiB.
    private static final int MAX_BATCH_BYTES = 4 << 20;

    /// Polls with nothing to do and no time to wait, before the group waits all the same: an engine that asks to be polled at once for ever must
    /// not take the processor.
    private static final int MAX_IDLE_POLLS = 4;

    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long STATUS_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// How often a large command checks whether its earlier chunks are applied.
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
    private final EarlyAckQueue earlyAcks;
    private final ProgressSampler progress = new ProgressSampler();
    private final LargeCommandWriter largeCommandWriter;
    private long nextPollAt;

    /// When the voters are counted next.
    private long nextStatusAt;

    private long releaseTo = -1;
    private long releaseWhenSynced;

    /// Snapshots whose state is written, and the position that each waits for, see
    /// [HoldRules#snapshotSyncPosition].
    private final Queue<PendingSnapshot> pendingSnapshots = new ArrayDeque<>();

    /// Behind the last entry that may be applied before it is synced, once it is written.
    private long memoryOnlyEnd;

    /// Behind the last record of this group that somebody wants synced soon.
    private long syncPosition;

    /// No record of this group that it still needs lies before this position of the journal, as far as the journal was told.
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
        this.earlyAcks = new EarlyAckQueue(group);
        this.largeCommandWriter = new LargeCommandWriter(group.largeCommands().chunkBytes());
        this.nextPollAt = group.clock.nanoTime();
        this.nextStatusAt = nextPollAt;
    }

    LocalGroup group() {
        return group;
    }

    /// Does what is due; returns the nanoseconds until it wants to be called again.
    long tick() {
        if (group.isFenced()) {
            // What was appended while another thread fenced the group is still to be answered.
            group.failProposals("raft group " + group.name + " is fenced");
            peers.forwardedProposals().expireUploads();
            peers.reads()
                    .failAll(
                            new ProposalOutcome.Rejected(
                                    Reason.UNAVAILABLE, "raft group " + group.name + " is fenced"));
            // What was submitted here may be led elsewhere, and is answered when the group is back.
            return group.forwarder.tick();
        }
        try {
            for (Runnable task = group.driverTasks.poll();
                    task != null;
                    task = group.driverTasks.poll()) {
                task.run();
            }
            long before = group.journal.end();
            long memoryBefore = memoryOnlyEnd;
            long forwarderWait = group.forwarder.tick();
            peers.forwardedProposals().expireUploads();
            resignIfOutdated();
            long peersWait = peers.channel().tick();
            boolean paused = peers.membership().pausesAppends();
            boolean appended = !paused && appendBatch();
            long expiry = peers.expirations().expire();
            if (appended || paused || queue.hasMessages() || group.clock.nanoTime() - nextPollAt >= 0) {
                nextPollAt = poll();
            }
            if (group.journal.end() > before && memoryOnlyEnd == memoryBefore) {
                syncPosition = group.journal.end();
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
            return largeCommandWriter.isThrottled(group.applied) ? Math.min(wait, THROTTLED_NANOS) : 0;
        } catch (IOException | RuntimeException | Error e) {
            group.fence("its raft engine", e);
            return Long.MAX_VALUE;
        }
    }

    /// Who cannot apply the log must not lead while others can.
    private void resignIfOutdated() {
        if (group.newerFormat() != null && group.leaderTerm >= 0 && !group.soleVoter) {
            client.resign(group.leaderTerm);
        }
    }

    /// After the journal was flushed: answers who need not wait for more, and lets be applied what need not.
    void onJournalFlushed() {
        if (group.isFenced()) {
            return;
        }
        earlyAcks.acknowledge();
        if (memoryOnlyEnd > group.memoryOnlyEnd && group.log.endOffset().offset() >= memoryOnlyEnd) {
            group.memoryOnlyEnd = memoryOnlyEnd;
            applySignal.markPending();
        }
    }

    /// True if a sync of the journal gives this half something to do.
    boolean isWaitingForSync() {
        return releaseTo >= 0
                || !pendingSnapshots.isEmpty()
                || earlyAcks.isWaitingForSync()
                || peers.channel().isWaitingForSync();
    }

    /// True if somebody waits for a sync of what this group has written.
    boolean needsSync() {
        return syncPosition > group.journal.synced() || isWaitingForSync();
    }

    /// A frame of this group came from `node`; one that cannot be read is dropped like one that was lost.
    void onFrame(int node, RaftFrame frame) {
        group.active = true;
        if (!group.isFenced()) {
            peers.dispatch(node, frame);
        }
    }

    /// What was asked of `node` is not answered any more.
    void onDisconnected(int node) {
        if (!group.isFenced()) {
            peers.channel().onDisconnected(node);
            peers.forwarder().onDisconnected(node);
        }
    }

    /// The process of `node` seems to have ended. If it led the group, a follower asks the others at once for their votes; who still hears the leader keeps it.
    void onConnectionRefused(int node) {
        if (!group.isFenced() && node == group.leader) {
            time.skipFetchTimeout();
            nextPollAt = group.clock.nanoTime();
        }
    }

    /// Who changes something there is followed by a turn.
    QuorumMembership membership() {
        group.active = true;
        return peers.membership();
    }

    KafkaRaftClient<ByteBuffer> client() {
        return client;
    }

    /// One batch a turn: the engine must be polled between two of them, and the other groups have their turn. What is applied before it is synced has batches of
    /// its own.
    private boolean appendBatch() {
        if (group.proposals.isEmpty()) {
            return false;
        }
        int term = group.activeLeaderTerm();
        Proposal first = group.proposals.peek();
        if (first != null && term >= 0 && first.isAllowedInTerm(term) && largeCommandWriter.hasChunks(first, term)) {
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
                // Whoever stops the group answers it.
                break;
            }
            if (proposal.payload() != null && proposal != first) {
                // Another thread took the head of the queue to reject it; this one has no chunks
                // yet.
                group.complete(
                        proposal, new ProposalOutcome.Rejected(Reason.UNAVAILABLE, "the raft group is stopping"));
                continue;
            }
            if (!proposal.isAllowedInTerm(term)) {
                group.complete(
                        proposal, new ProposalOutcome.Rejected(Reason.NOT_LEADER, "the leader's term has changed"));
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
        LargePayload payload = Check.present(proposal.payload(), "the proposal has no large payload");
        ByteBuffer entry = largeCommandWriter.nextChunk(payload, group.time.nextTimestamp(group.soleVoter));
        try {
            memoryPool.sizeNextBatch(1, entry.remaining());
            largeCommandWriter.onAppended(client.prepareAppend(term, List.of(entry)));
            group.forwarder.onChunkAppended(term);
        } catch (NotLeaderException e) {
            largeCommandWriter.reset();
            if (group.proposals.remove(proposal)) {
                group.complete(
                        proposal, new ProposalOutcome.Rejected(Reason.NOT_LEADER, "leadership was lost"));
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
                group.complete(proposal, new ProposalOutcome.Rejected(Reason.NOT_LEADER, message));
            }
            return;
        } catch (RuntimeException e) {
            for (Proposal proposal : accepted) {
                group.complete(proposal, new ProposalOutcome.Unknown("the raft engine failed: " + e));
            }
            throw e;
        } finally {
            memoryPool.sizeNextControlBatch();
        }
        long offset = last - accepted.size() + 1;
        for (Proposal proposal : accepted) {
            group.pending.add(offset, proposal, term);
            earlyAcks.add(proposal.durability(), offset, term);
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
            nextStatusAt = now + STATUS_INTERVAL_NANOS;
        }
        long committed = group.log.committedEnd();
        do {
            queue.beginPoll();
            client.poll();
            idle = queue.hasMoreWork() ? 0 : idle + 1;
        } while (queue.hasMoreWork() || queue.timeoutMs() <= 0 && idle < MAX_IDLE_POLLS);
        if (group.log.committedEnd() > committed
                && group.log.positionAfter(committed) <= group.rules.visiblePosition(group.journal)) {
            // What is committed and not synced yet is the sync thread's to tell.
            applySignal.markPending();
        }
        long wait = Math.min(queue.timeoutMs(), TimeUnit.HOURS.toMillis(1));
        return group.clock.nanoTime()
                + Math.max(IDLE_NANOS, TimeUnit.MILLISECONDS.toNanos(Math.max(0, wait)));
    }

    /// The state of a snapshot is durable: the snapshot follows when its entries are.
    void onSnapshotWritten(OffsetAndEpoch id, long timeMs) {
        long position = group.log.positionAfter(id.offset() - 1);
        pendingSnapshots.add(new PendingSnapshot(id, timeMs, group.rules.snapshotSyncPosition(position)));
    }

    private void finishSnapshots() {
        for (PendingSnapshot first = pendingSnapshots.peek();
                first != null && first.requiredPosition <= group.journal.synced();
                first = pendingSnapshots.peek()) {
            pendingSnapshots.remove();
            finishSnapshot(first.id, first.timeMs);
        }
    }

    /// Makes a snapshot of state that is durable beside it known to the engine, and lets the journal forget what it holds.
    private void finishSnapshot(OffsetAndEpoch id, long timeMs) {
        if (group.isFenced() || id.offset() < group.log.startOffset()) {
            // In between a leader's snapshot was taken over that contains more.
            return;
        }
        try {
            if (!writeManifest(id, timeMs)) {
                return;
            }
            // A follower that is a little behind goes on with the log: it gets no answers from a
            // snapshot, and that is much more to send.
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

    /// False if the disk did not take it: the log is kept, and a later snapshot makes up for it.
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

    /// A group without new entries holds the segment with its own last start and vote, while its neighbours may fill the disk: it writes both again
    /// when they lie far back, and gives up what it keeps of the log for followers.
    private void rewriteIfIdle() throws IOException {
        long before = group.journal.end();
        if (before - retainedFrom <= group.snapshotLogBytes || releaseTo >= 0) {
            return;
        }
        if (group.log.startOffset() < group.snapshotOffset) {
            if (before - snapshotAt <= group.snapshotLogBytes) {
                return;
            }
            deleteLogBefore(snapshots.latestFor(group.snapshotOffset));
        } else if (group.log.isEmpty()) {
            group.log.writeStartRecord();
            store.rewrite();
            scheduleRelease(before);
        }
    }

    /// @param position what the log does not need lies before the oldest batch that it still needs,
    ///     or this
    private void scheduleRelease(long position) {
        // The group's own records were written again behind this; bodies may hold older segments,
        // and writing again would not free them.
        retainedFrom = group.log.oldestPosition(position);
        releaseTo = Math.min(retainedFrom, group.payloads.oldestPosition(position));
        releaseWhenSynced = group.journal.end();
    }

    /// Bodies were moved, which is durable, or are needed no more, by commands that may have been applied before they were synced.
    private void releasePayloadRecords() {
        if (releaseTo < 0 && group.payloadsReleased.getAndSet(false)) {
            releaseTo = Math.min(retainedFrom, group.payloads.oldestPosition(retainedFrom));
            releaseWhenSynced = group.journal.end();
        }
    }

    /// Only when the records that replace the old ones are durable may the old ones go.
    private void releaseIfSynced() {
        if (releaseTo >= 0 && group.journal.synced() >= releaseWhenSynced) {
            group.journal.release(group.id, releaseTo);
            releaseTo = -1;
        }
    }

    private record PendingSnapshot(OffsetAndEpoch id, long timeMs, long requiredPosition) {}

    @Override
    public void handleCommit(BatchReader<ByteBuffer> reader) {
        // The apply thread reads the log itself; the engine only wants to see its reader emptied.
        try (reader) {
            while (reader.hasNext()) {
                reader.next();
            }
        }
    }

    @Override
    public void handleLoadSnapshot(SnapshotReader<ByteBuffer> reader) {
        // The apply thread restores the machines when it sees that the log jumped.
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
        if (previousTerm >= 0 && !(isLeader && change.epoch() == previousTerm)) {
            // Also when a later term of our own follows at once.
            group.leaderTerm = -1;
            group.pending.failAll("leadership of raft group " + group.name + " was lost");
            group.whenApplied(-1, () -> group.notifyLeadershipLost(previousTerm), reason -> {});
        }
        if (isLeader && change.epoch() != previousTerm) {
            group.leaderTerm = change.epoch();
            // The engine tells it once everything of earlier terms is committed; listeners hear it
            // once that is applied.
            int gainedTerm = change.epoch();
            // A new leader commits its whole log; its high watermark may still lag behind here.
            group.whenApplied(
                    group.log.endOffset().offset() - 1,
                    () -> group.notifyLeadershipGained(gainedTerm),
                    reason -> {});
        }
    }
}
