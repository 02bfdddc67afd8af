package io.mainstay.kernel.group.sealing;

import io.mainstay.kernel.group.payload.JournalPayloadStore;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;

/// Moves a replica's live payloads from the journal into sealed segments, in address order and only
/// below its durable snapshot. The journal's records are released after the manifest is durable, so
/// after a crash each payload is in the journal, in a segment, or in both. One job at a time.
final class SegmentSealer {
    final JobBackoff backoff;
    private final JobSteps steps;
    private final SealingSource source;
    private final JournalPayloadStore payloads;
    private final LinkPlanner links;
    private final LongAdder sealedBytes;

    SegmentSealer(JobSteps steps, SealingSource source, LinkPlanner links, LongAdder sealedBytes) {
        this.links = links;
        this.steps = steps;
        this.source = source;
        this.payloads = source.payloads();
        this.sealedBytes = sealedBytes;
        this.backoff =
                new JobBackoff(steps, source.owner(), "move old messages out of the journal");
    }

    /// Whether the replica retains the journal beyond its tail, or is about to fetch a snapshot.
    boolean isNeeded() {
        return payloads.hasSealablePayloads()
                && (payloads.isReceiving()
                        || steps.journal.end() - oldestPosition() > steps.policy.tailBytes());
    }

    long oldestPosition() {
        return payloads.oldestPosition(Long.MAX_VALUE);
    }

    CompletableFuture<?> seal() {
        long from = payloads.segments().sealedEnd();
        return backoff.track(
                LivePayloadScan.ofJournal(steps, source, from)
                        .thenCompose(scan -> steps.onIoThread(() -> copy(from, scan)))
                        .thenAccept(sealedBytes::add)
                        .thenCompose(_ -> steps.onApplyThread(source, this::releaseJournal)));
    }

    private CompletableFuture<Long> copy(long from, LivePayloadScan.Result scan) {
        LinkPlanner.Plan plan = links.plan(scan.payloads(), payloads.newLocator());
        SegmentCopy.Commit commit =
                batch -> {
                    payloads.segments().append(batch, from, scan.end());
                    plan.onCommitted();
                };
        return new SegmentCopy(steps, source, scan.payloads(), commit)
                .links(plan)
                // Only after two failures, so that a transient read error marks nothing.
                .keepsCorrupt(backoff.persistentError() != null)
                .start();
    }

    private boolean releaseJournal() {
        payloads.releaseSealed();
        source.owner().onPayloadsReleased();
        return true;
    }
}
