package io.mainstay.kernel.group;

import io.mainstay.kernel.group.PendingProposals.Pending;
import io.mainstay.platform.Disk;
import io.mainstay.platform.Threads;

import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The apply half of a group: reads our own log up to what is committed *and* synced, applies it, publishes, answers. Apply thread only.
///
/// Leader, follower and restart run this same code on the same bytes, so nothing that anybody sees runs ahead of the disk, but for what its proposer wanted
/// kept in memory only ([Durability#LEADER_MEMORY]) and a lone voter meets with nothing unsynced in front of it.
final class GroupApplier {

    private static final Logger LOG = LoggerFactory.getLogger(GroupApplier.class);

    /// Batches applied before views are published and proposers answered.
    private static final int BATCHES_PER_ROUND = 64;

    private static final int MAX_CHEAP_BYTES = 16 << 10;

    private final LocalGroup group;
    private final JournalRaftLog log;
    private final StateMachineSet machines;
    private final SnapshotStore snapshots;
    private final JournalPayloadStore payloads;
    private final SnapshotScheduler snapshotScheduler;
    private final LargeCommandReader largeCommandReader;
    private long nextOffset;
    private int lastEpoch;

    private long lastTimeMs;

    /// An entry with a stamp was applied that the group's time has not heard of: what the engine writes for itself has none.
    private boolean hasNewTimestamp;

    /// Bytes of all entries that were applied: the address of the next one.
    private long entryBytes;

    /// The entry that is being applied.
    private long applyingOffset;

    /// It has seen that the group is fenced, and touches nothing of it any more.
    private volatile boolean stopped;

    GroupApplier(
            LocalGroup group,
            JournalRaftLog log,
            StateMachineSet machines,
            SnapshotStore snapshots,
            JournalPayloadStore payloads,
            RaftGroupsConfig config,
            SnapshotListener snapshotListener,
            Threads threads,
            Runnable wake) {
        this.group = group;
        this.log = log;
        this.machines = machines;
        this.snapshots = snapshots;
        this.payloads = payloads;
        this.largeCommandReader = new LargeCommandReader(log, group.journal, machines, group.largeCommands());
        this.snapshotScheduler =
                new SnapshotScheduler(
                        group,
                        log,
                        machines,
                        snapshots,
                        payloads,
                        config,
                        snapshotListener,
                        threads,
                        wake);
        machines.limitFormatLevel(() -> group.maxFormatLevel.getAsInt());
    }

    LocalGroup group() {
        return group;
    }

    boolean isStopped() {
        return stopped;
    }

    /// Before the engine starts (in a rebuild on a thread of its own), and when the log jumped to a snapshot that a leader sent: the state of the latest snapshot.
    void restore() throws IOException {
        OffsetAndEpoch id = snapshots.latestFor(log.startOffset());
        applyingOffset = -1;
        snapshots.installFiles(id, machines.filesDirectories());
        SnapshotStore.State state = snapshots.readState(id);
        long stateBytes = state.machines().remaining();
        machines.restore(state.machines());
        snapshotScheduler.onRestored(stateBytes);
        largeCommandReader.discard();
        lastTimeMs = state.timeMs();
        group.time.onEntryApplied(lastTimeMs, false);
        entryBytes = state.entryBytes();
        if (!log.coversSnapshot(id)) {
            payloads.discardReplayed();
        }
        payloads.onRestored(id.offset(), entryBytes);
        nextOffset = id.offset();
        lastEpoch = id.epoch();
        group.snapshotOffset = id.offset();
        group.applied = nextOffset - 1;
        publish();
    }

    /// Publishes what is applied. After a rebuild the views stay as they are until everything is applied again that they showed before:
    /// nobody sees the state go back.
    private void publish() {
        if (nextOffset - 1 >= group.publishedOffset) {
            machines.publish(nextOffset - 1);
            group.publishedOffset = nextOffset - 1;
        }
    }

    /// Applies what there is; returns true if there is more.
    boolean applyRound() {
        if (stopped) {
            return false;
        }
        if (group.isFenced()) {
            stop();
            return false;
        }
        return runGuarded(this::applyFullRound);
    }

    private boolean applyFullRound() throws IOException {
        if (group.newerFormat() != null) {
            group.runApplyTasks();
            return false;
        }
        if (nextOffset < log.startOffset()) {
            restore();
        }
        boolean more = applyBatches(Long.MAX_VALUE);
        if (payloads.isEvictionDue()) {
            payloads.evictBefore(machines.payloadsCachedFrom(entryBytes));
        }
        group.runApplyTasks();
        return more;
    }

    private interface Round {
        boolean run() throws IOException;
    }

    private boolean runGuarded(Round round) {
        try {
            return round.run();
        } catch (NewerFormatException e) {
            group.onNewerFormat(e, applyingOffset);
            return false;
        } catch (IOException | RuntimeException | Error e) {
            group.fence(
                    applyingOffset < 0 ? "restoring its snapshot" : "applying offset " + applyingOffset,
                    e,
                    applyingOffset);
            stop();
            return false;
        }
    }

    /// As much of a [#applyRound] as is [quick][StateMachine#isCheapToApply]; returns true if a
    /// whole one has to follow.
    boolean applyCheapRound() {
        if (stopped) {
            return false;
        }
        if (group.isFenced() || group.newerFormat() != null || nextOffset < log.startOffset()) {
            return true;
        }
        if (nextOffset >= log.committedEnd()) {
            return group.hasApplyTasks();
        }
        return runGuarded(
                () -> {
                    applyBatches(cheapBatchesEnd());
                    return applicableBatch(nextOffset) != null || group.hasApplyTasks();
                });
    }

    /// Behind the last of a few quick batches.
    private long cheapBatchesEnd() throws IOException {
        long end = nextOffset;
        int bytes = 0;
        for (BatchRef batch = applicableBatch(end); batch != null; batch = applicableBatch(end)) {
            bytes += batch.bytes;
            if (bytes > MAX_CHEAP_BYTES || !isCheapToApply(batch)) {
                break;
            }
            end = batch.lastOffset + 1;
        }
        return end;
    }

    private boolean isCheapToApply(BatchRef batch) throws IOException {
        if (batch.control || !batch.isInMemory()) {
            return false;
        }
        for (Record record : batch.records(group.journal).records()) {
            if (!machines.isCheapToApply(record.value())) {
                return false;
            }
        }
        return true;
    }

    private void stop() {
        snapshotScheduler.cancel();
        group.onApplierStopped();
        stopped = true;
    }

    /// @param end no batch from that offset on
    private boolean applyBatches(long end) throws IOException {
        if (nextOffset >= end || applicableBatch(nextOffset) == null) {
            // Most groups, most of the time.
            return false;
        }
        List<PendingReply> pendingReplies = new ArrayList<>();
        List<Runnable> effects = new ArrayList<>();
        long before = nextOffset;
        int batches;
        NewerFormatException newerFormat = null;
        try {
            batches = applyBatches(end, pendingReplies, effects);
        } catch (NewerFormatException e) {
            // What stands before that entry is applied and is shown.
            nextOffset = Math.max(nextOffset, applyingOffset);
            batches = 0;
            newerFormat = e;
        } catch (IOException | RuntimeException | Error e) {
            failAll(pendingReplies, e);
            throw e;
        }
        try {
            if (nextOffset > before) {
                publish();
            }
        } catch (RuntimeException | Error e) {
            failAll(pendingReplies, e);
            throw e;
        }
        if (nextOffset > before) {
            if (hasNewTimestamp) {
                hasNewTimestamp = false;
                group.time.onEntryApplied(lastTimeMs, group.leaderTerm < 0 && nextOffset > log.endAtStart());
            }
            group.applied = nextOffset - 1;
            effects.forEach(effect -> group.runCallback("effect", effect));
            pendingReplies.forEach(reply -> reply.complete(group, reply.outcome));
            group.forwarder.onPublished(lastEpoch);
        }
        if (newerFormat != null) {
            throw newerFormat;
        }
        return batches == BATCHES_PER_ROUND;
    }

    private void failAll(List<PendingReply> pendingReplies, Throwable cause) {
        for (PendingReply reply : pendingReplies) {
            reply.complete(group, new ProposalOutcome.Unknown("raft group " + group.name + ": " + cause));
        }
    }

    private int applyBatches(long end, List<PendingReply> pendingReplies, List<Runnable> effects)
            throws IOException {
        int batches = 0;
        for (BatchRef batch = applicableBatch(nextOffset);
                batch != null && nextOffset < end && batches < BATCHES_PER_ROUND;
                batch = applicableBatch(nextOffset)) {
            largeCommandReader.onBatch(batch.epoch);
            boolean wasIncomplete = largeCommandReader.isIncomplete();
            if (!batch.control) {
                applyBatch(batch, pendingReplies, effects);
            }
            nextOffset = batch.lastOffset + 1;
            lastEpoch = batch.epoch;
            snapshotScheduler.onApplied(batch.bytes);
            log.onApplied(batch);
            batches++;
            if (wasIncomplete && !largeCommandReader.isIncomplete()) {
                // Ends the round: between large commands is the only chance for a snapshot.
                return BATCHES_PER_ROUND;
            }
        }
        return batches;
    }

    /// The batch at that offset, if it may be applied.
    private @Nullable BatchRef applicableBatch(long offset) {
        BatchRef batch = offset < log.committedEnd() ? log.batchContaining(offset) : null;
        return batch == null
                        || batch.lastOffset >= log.committedEnd()
                        || batch.recordEnd > group.rules.visiblePosition(group.journal)
                                && !group.pending.isMemoryOnly(batch)
                ? null
                : batch;
    }

    private void applyBatch(BatchRef ref, List<PendingReply> pendingReplies, List<Runnable> effects)
            throws IOException {
        MemoryRecords bytes = ref.records(group.journal);
        long start = entryBytes;
        boolean retainsPayloads = false;
        for (RecordBatch batch : bytes.batches()) {
            for (Record record : batch) {
                ByteBuffer entry = record.value();
                applyingOffset = record.offset();
                lastTimeMs = LogEntryCodec.timeMs(entry);
                hasNewTimestamp = true;
                List<Object> replies = new ArrayList<>();
                List<Runnable> entryEffects = new ArrayList<>();
                int length = entry.remaining();
                boolean submittedHere = LogEntryCodec.origin(entry) == group.nodeId;
                long number = submittedHere ? LogEntryCodec.proposalNumber(entry) : 0;
                retainsPayloads |= applyEntry(entry, replies, entryEffects);
                entryBytes += length;
                // Only of the term that is led here: entries of earlier terms are applied again at
                // every start.
                if (ref.epoch == group.leaderTerm) {
                    effects.addAll(entryEffects);
                }
                Pending pending = group.pending.remove(record.offset());
                if (pending != null) {
                    pendingReplies.add(
                            new PendingReply(
                                    pending,
                                    null,
                                    outcome(pending, ref, record.offset(), replies)));
                }
                LocalGroup.OutcomeListener waiting =
                        submittedHere ? group.forwarder.onApplied(number) : null;
                if (waiting != null) {
                    pendingReplies.add(
                            new PendingReply(
                                    null, waiting, new ProposalOutcome.Applied(record.offset(), replies)));
                }
            }
        }
        if (retainsPayloads) {
            payloads.onApplied(start, ref, bytes);
        }
    }

    /// Returns whether the entry holds a body.
    private boolean applyEntry(ByteBuffer entry, List<Object> replies, List<Runnable> effects)
            throws IOException {
        if (LogEntryCodec.isLarge(entry)) {
            return largeCommandReader.apply(applyingOffset, entryBytes, entry, replies, effects);
        }
        largeCommandReader.discard();
        return machines.apply(applyingOffset, entryBytes, entry, replies, effects);
    }

    private ProposalOutcome outcome(Pending pending, BatchRef ref, long offset, List<Object> replies) {
        if (pending.term() != ref.epoch) {
            return new ProposalOutcome.Rejected(
                    ProposalOutcome.Reason.NOT_LEADER,
                    "raft group "
                            + group.name
                            + " committed another leader's entry at offset "
                            + offset);
        }
        return switch (pending.proposal().durability()) {
            case QUORUM_FSYNC, LEADER_MEMORY -> new ProposalOutcome.Applied(offset, replies);
            case LEADER_FSYNC, QUORUM_MEMORY -> new ProposalOutcome.Accepted(offset);
        };
    }

    /// Takes a snapshot if one is due; returns true if it took one.
    boolean snapshotIfDue() {
        return snapshotScheduler.snapshotIfDue(stopped, largeCommandReader.isIncomplete(), nextOffset, lastEpoch, lastTimeMs, entryBytes);
    }

    /// The node stops. Any thread, after the apply thread.
    void close() {
        snapshotScheduler.close();
    }

    /// The journal position from which on this group's bodies need it; `fallback` if they do not,
    /// or the group is out of service.
    long oldestPayloadPosition(long fallback) {
        return stopped || group.isFenced() ? fallback : payloads.oldestPosition(fallback);
    }

    /// See [StateMachine#livePayloadBytes()].
    long livePayloadBytes() {
        return stopped || group.isFenced() ? 0 : machines.livePayloadBytes();
    }

    /// Finds out what of the oldest records with bodies is needed, and gives them up if that is
    /// nothing.
    ///
    /// @param max bytes of records, but for the first
    RelocationStep planRelocation(long max) {
        try {
            List<PayloadRecord> records = payloads.oldestRecords(nextOffset - 1, max);
            if (records.isEmpty()) {
                return RelocationStep.NOT_NOW;
            }
            LivePayloads live = livePayloadsIn(records.getFirst().start(), records.getLast().end());
            if (live.count() > 0) {
                PayloadRelocation relocation = new PayloadRelocation(group, payloads, records, live, nextOffset - 1);
                payloads.onRelocationStarted(relocation);
                return new RelocationStep.Copy(relocation);
            }
            payloads.release(records);
            group.onPayloadsReleased();
            return RelocationStep.RELEASED;
        } catch (RuntimeException | Error e) {
            group.fence("planning a payload relocation", e);
            return RelocationStep.NOT_NOW;
        }
    }

    private LivePayloads livePayloadsIn(long from, long to) {
        return LivePayloads.of(from, to, machines, group.largeCommands());
    }

    /// What is to be done with the oldest records that hold bodies.
    sealed interface RelocationStep {
        RelocationStep NOT_NOW = new NotNow();
        RelocationStep RELEASED = new Released();

        /// Nothing now.
        record NotNow() implements RelocationStep {}

        /// Nothing of them was needed: they are given up.
        record Released() implements RelocationStep {}

        record Copy(PayloadRelocation relocation) implements RelocationStep {}
    }

    /// Bytes of all entries in a snapshot that is durable here; -1 if there is no such one. Any thread.
    long entryBytesOf(OffsetAndEpoch snapshot) throws IOException {
        return snapshots.has(snapshot) ? snapshots.entryBytes(snapshot) : -1;
    }

    /// What of the bodies in a range is needed by what is applied here, as far as `span` bytes of it: that bounds the work and what is gathered. What lies before the oldest body that
    /// is needed goes at once.
    ///
    /// @return null if a power cut could still take something that was applied, and with it what let a body go
    @Nullable PayloadTransferRange selectForTransfer(long from, long to, long span) {
        if (log.positionAfter(nextOffset - 1) > group.journal.synced()) {
            return null;
        }
        long end = Math.min(to, from + span);
        LivePayloads range = livePayloadsIn(from, end);
        if (range.count() == 0) {
            end = Math.max(end, Math.min(to, machines.payloadsNeededFrom()));
        }
        // Who does not lead yet has applied less than it had before a restart, which let bodies go.
        // Its whole log is committed before it leads.
        long releaseOffset = group.isActiveLeader() ? -1 : log.endOffset().offset() - 1;
        return new PayloadTransferRange(range, end, nextOffset - 1, releaseOffset, payloads);
    }

    /// See [SnapshotScheduler#pinFiles(OffsetAndEpoch)].
    @Nullable Map<String, Long> pinFiles(OffsetAndEpoch snapshot) throws IOException {
        return snapshotScheduler.pinFiles(snapshot);
    }

    /// Somebody still reads them. Any thread.
    void pinFiles() {
        snapshotScheduler.pinFiles();
    }

    /// Opens one of them, by its name.
    Disk.File openFile(String name) throws IOException {
        return snapshots.openFile(name, machines.filesDirectories());
    }

    /// Says how many bodies that are still needed lie where a start found damage.
    void logCorruptPayloads() {
        if (group.isFenced()) {
            return;
        }
        List<Long> ranges = payloads.corruptRanges();
        for (int i = 0; i < ranges.size(); i += 2) {
            int lost = livePayloadsIn(ranges.get(i), ranges.get(i + 1)).count();
            if (lost > 0) {
                LOG.error(
                        "Raft group {}: a journal record with {} live payloads is corrupt; all other payloads are intact. They will be read from other replicas."
                                + " Reading one that has no other replica fails with an error that identifies it: purge or delete it, or restore the data directory from a backup",
                        group.name,
                        lost);
            } else {
                LOG.warn(
                        "Raft group {}: a journal record is corrupt, but none of its data is still needed",
                        group.name);
            }
        }
    }

    List<Long> digests() {
        return machines.digests();
    }

    /// One of the two waits.
    private record PendingReply(
            @Nullable Pending pending, LocalGroup.@Nullable OutcomeListener submission, ProposalOutcome outcome) {

        void complete(LocalGroup group, ProposalOutcome result) {
            if (pending != null) {
                group.pending.complete(pending, result);
            } else if (submission != null) {
                submission.onOutcome(result);
            }
        }
    }

    /// Hands a durable state over to the driver, which tells the engine.
    interface SnapshotListener {
        void onSnapshotWritten(OffsetAndEpoch id, long timeMs);
    }
}
