package io.mainstay.kernel.group.sealing;

import io.mainstay.kernel.group.payload.PayloadRecord;
import io.mainstay.kernel.group.payload.PayloadReleasedException;
import io.mainstay.kernel.group.segment.SegmentBatch;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.JournalStats;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Copies payloads into new segments and commits them. A payload that is corrupt locally comes from
/// another replica; if none has it, the copy fails and changes nothing, unless it [#keepsCorrupt]. Single use.
final class SegmentCopy {
    private static final int MARGIN_DIVISOR = 32;

    interface Commit {
        void run(SegmentBatch batch) throws IOException;
    }

    private final JobSteps steps;
    private final SealingSource source;
    private final List<LivePayload> payloads;
    private final SegmentBatch batch;
    private final Commit commit;
    private LinkPlanner.@Nullable Plan links;
    private int next;
    private boolean keepsCorrupt;
    private boolean isCompaction;
    private boolean isRepair;
    private int repaired;
    private @Nullable IOException unrepaired;

    /// The last response of another replica.
    private PayloadRecord.@Nullable Content fetched;

    /// @param payloads in address order
    SegmentCopy(JobSteps steps, SealingSource source, List<LivePayload> payloads, Commit commit) {
        this.steps = steps;
        this.source = source;
        this.payloads = payloads;
        this.commit = commit;
        this.batch = source.payloads().segments().newBatch();
    }

    /// Leaves the payloads that a plan selects in their journal segments.
    SegmentCopy links(LinkPlanner.Plan plan) {
        links = plan;
        return this;
    }

    /// Copies the payloads of a corrupt journal record as they are, marked as corrupt.
    SegmentCopy keepsCorrupt(boolean keeps) {
        keepsCorrupt = keeps;
        return this;
    }

    /// Like [#keepsCorrupt], for a corrupt segment. It is replaced only if some payload is repaired.
    SegmentCopy repairsInPart(boolean inPart) {
        isRepair = inPart;
        return this;
    }

    /// Lets the copy take the space of the journal's spare files but one, because it frees more.
    SegmentCopy compacts(boolean compacts) {
        isCompaction = compacts;
        return this;
    }

    /// Whether the copy has failed because no reachable replica has any of the corrupt payloads.
    boolean isBeyondRepair() {
        return unrepaired != null && repaired == 0 && next == payloads.size();
    }

    /// Completes with the copied bytes once they are committed.
    CompletableFuture<Long> start() {
        return steps.onIoThread(
                        () -> {
                            requireSpace();
                            return copy();
                        })
                .whenComplete((_, _) -> batch.close());
    }

    /// A copy frees space only afterwards. It may use the reserve below the disk watermark, except
    /// for the journal's next segment.
    private void requireSpace() throws IOException {
        steps.journal.checkFreeSpace();
        if (!payloads.isEmpty() && steps.journal.isFull()) {
            JournalStats journal = steps.journal.stats();
            // With a spare file for the journal, the margin is only for the manifest and metadata.
            long needed =
                    LivePayload.storedBytes(payloads)
                            + journal.segmentBytes()
                                    / (isCompaction && journal.spareSegments() > 0
                                            ? MARGIN_DIVISOR
                                            : 1);
            while (steps.platform.disk().usableBytes() < needed) {
                if (!isCompaction || !steps.journal.deleteSpare()) {
                    throw new IOException("the disk has less than " + needed + " bytes free");
                }
            }
        }
    }

    private CompletableFuture<Long> copy() throws IOException {
        for (; next < payloads.size(); next++) {
            LivePayload payload = payloads.get(next);
            if (links != null && links.tryAdd(payload, batch)) {
                continue;
            }
            ByteBuffer bytes;
            try {
                bytes = read(payload);
            } catch (PayloadReleasedException releasedByLaterState) {
                continue;
            } catch (IOException e) {
                return source.payloads()
                        .fetchFromPeers(payload.address(), payload.bytes(), e)
                        .handle(
                                (content, _) ->
                                        steps.onIoThread(() -> onFetched(payload, content, e)))
                        .thenCompose(Function.identity());
            }
            batch.add(payload.storageClass(), payload.address(), bytes);
        }
        if (isRepair && repaired == 0 && unrepaired != null) {
            throw unrepaired;
        }
        // A sole voter applies some entries before their sync. A power cut could undo one that
        // released a payload which this batch omits.
        CompletableFuture<Boolean> synced = steps.whenSynced(steps.journal.end());
        batch.finish();
        steps.pollSync();
        return synced.isDone() ? commit() : synced.thenCompose(_ -> steps.onIoThread(this::commit));
    }

    /// @param content null if no other replica has the payload
    private CompletableFuture<Long> onFetched(
            LivePayload payload, PayloadRecord.@Nullable Content content, IOException cause)
            throws IOException {
        fetched = content;
        if (content == null) {
            if (!isRepair && !(keepsCorrupt && cause instanceof Journal.CorruptJournalException)) {
                throw cause;
            }
            unrepaired = cause;
            batch.addCorrupt(
                    payload.storageClass(),
                    payload.address(),
                    source.payloads().remainsOf(payload.address(), payload.bytes()));
            next++;
        } else {
            repaired++;
        }
        return copy();
    }

    private ByteBuffer read(LivePayload payload) throws IOException {
        if (fetched != null) {
            try {
                return fetched.slice(payload.address(), payload.bytes());
            } catch (PayloadReleasedException notInResponse) {
                fetched = null;
            }
        }
        return source.payloads().readLocal(payload.address(), payload.bytes());
    }

    private CompletableFuture<Long> commit() throws IOException {
        commit.run(batch);
        return CompletableFuture.completedFuture(batch.bytes());
    }
}
