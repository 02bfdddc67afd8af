package io.mainstay.kernel.group.sealing;

import io.mainstay.kernel.group.payload.JournalPayloadStore;
import io.mainstay.kernel.group.segment.SealedSegment;
import io.mainstay.kernel.group.segment.SegmentIndex;
import io.mainstay.kernel.group.segment.SegmentStore;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;

/// Collects the live payloads of an address range, one window at a time, so that the apply thread
/// is never busy for long. Single use.
final class LivePayloadScan {
    /// @param payloads in address order
    /// @param end the address up to which the range was examined
    record Result(List<LivePayload> payloads, long end) {}

    private final JobSteps steps;
    private final SealingSource source;
    private final long to;
    private final LongUnaryOperator nextCandidate;
    private final Predicate<LivePayload> filter;
    private final boolean stopsWhenFull;
    private final List<LivePayload> found = new ArrayList<>();
    private final CompletableFuture<Result> result = new CompletableFuture<>();
    private long bytes;
    private long position;

    /// @param nextCandidate skips addresses that are of no interest; called on the apply thread
    /// @param filter may block
    private LivePayloadScan(
            JobSteps steps,
            SealingSource source,
            long to,
            LongUnaryOperator nextCandidate,
            Predicate<LivePayload> filter,
            boolean stopsWhenFull) {
        this.steps = steps;
        this.source = source;
        this.to = to;
        this.nextCandidate = nextCandidate;
        this.filter = filter;
        this.stopsWhenFull = stopsWhenFull;
    }

    /// Finds the journal's payloads from an address, up to the durable snapshot or a full segment.
    static CompletableFuture<Result> ofJournal(JobSteps steps, SealingSource source, long from) {
        JournalPayloadStore payloads = source.payloads();
        return new LivePayloadScan(
                        steps,
                        source,
                        Math.max(from, payloads.snapshotBytes()),
                        payloads::nextJournalAddress,
                        _ -> true,
                        true)
                .start(from);
    }

    /// Finds the live payloads of a segment. If its index is corrupt, these are all in its range
    /// that no other segment has.
    static CompletableFuture<List<LivePayload>> ofSegment(
            JobSteps steps, SealingSource source, SealedSegment segment) {
        return steps.onIoThread(
                () -> {
                    SegmentStore store = source.payloads().segments();
                    SegmentIndex index = store.intactIndex(segment);
                    LongUnaryOperator next =
                            index != null ? index::nextAddress : address -> address;
                    Predicate<LivePayload> filter =
                            index != null
                                    ? each -> index.find(each.address()) >= 0
                                    : each -> !isInOtherSegment(store, segment, each.address());
                    return new LivePayloadScan(steps, source, segment.end(), next, filter, false)
                            .start(segment.start())
                            .thenApply(Result::payloads);
                });
    }

    /// Ignores segments that were found corrupt, as this one was. Two of them that are replaced
    /// together must not rely on each other.
    private static boolean isInOtherSegment(
            SegmentStore store, SealedSegment segment, long address) {
        return store.manifest().covering(address).stream()
                .filter(other -> !other.equals(segment) && !store.isCorrupt(other))
                .map(store::intactIndex)
                .anyMatch(index -> index != null && index.find(address) >= 0);
    }

    private CompletableFuture<Result> start(long from) {
        position = from;
        scanNextWindow();
        return result;
    }

    private void scanNextWindow() {
        steps.onApplyThread(source, this::queryWindow)
                .thenCompose(
                        window ->
                                steps.onIoThread(
                                        () -> CompletableFuture.completedFuture(add(window))))
                .thenAccept(
                        hasMore -> {
                            if (hasMore) {
                                scanNextWindow();
                            } else {
                                result.complete(new Result(found, position));
                            }
                        })
                .exceptionally(
                        failure -> {
                            result.completeExceptionally(failure);
                            return null;
                        });
    }

    private List<LivePayload> queryWindow() {
        long from = Math.min(to, nextCandidate.applyAsLong(position));
        position = Math.min(to, from + steps.policy.windowBytes());
        return from < position ? source.localPayloads(from, position) : List.of();
    }

    /// Returns whether another window follows.
    private boolean add(List<LivePayload> window) {
        for (LivePayload payload : LivePayload.sorted(window)) {
            if (stopsWhenFull && steps.policy.isFull(bytes, found.size())) {
                position = payload.address();
                return false;
            }
            if (filter.test(payload)) {
                found.add(payload);
                bytes += payload.bytes();
            }
        }
        return position < to;
    }
}
