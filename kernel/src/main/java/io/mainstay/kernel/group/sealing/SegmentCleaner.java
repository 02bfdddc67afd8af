package io.mainstay.kernel.group.sealing;

import io.mainstay.kernel.group.segment.LinkedFileUsage;
import io.mainstay.kernel.group.segment.SealedSegment;
import io.mainstay.kernel.group.segment.SegmentIndex;
import io.mainstay.kernel.group.segment.SegmentStore;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Frees and repairs the sealed segments of one replica. One job at a time.
///
/// State machines do not report what they release, so a periodic check searches for it:
/// - segments below the oldest live payload are deleted unread;
/// - a segment at which retention or a consumer will arrive next is measured once its first payload
///   is released;
/// - one random segment is measured, which finds deleted topics and purged queues;
/// - the neighbours of a segment that has shrunk are measured next, without a pause.
///
/// The search only decides when space is freed. Each rewrite determines the live payloads anew.
final class SegmentCleaner {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentCleaner.class);
    private static final int MAX_MEASURED_PER_CHECK = 16;
    private static final int MAX_FRONTS = 8;

    /// An expensive check is followed by a pause of this many times its time on the apply thread.
    private static final int PAUSE_FACTOR = 100;

    /// A segment has shrunk if it lost its size divided by this.
    private static final int SHRINK_DIVISOR = 32;

    /// A segment is tiny if this many fit into one. They are merged once a class has as many.
    private static final int MERGED_SEGMENTS = 64;

    private record Measurement(long garbageBytes, long appliedOffset) {}

    private static final Measurement UNMEASURED = new Measurement(0, -1);

    final JobBackoff backoff;
    private final JobBackoff repairBackoff;
    private final JobBackoff checkBackoff;
    private final JobSteps steps;
    private final SealingSource source;
    private final SegmentStore store;
    private final LinkedFileUsage links;
    private final LongAdder rewrittenBytes;
    private final LongAdder repairs;
    private final SplittableRandom random;
    private final Map<SealedSegment, Measurement> measured = new LinkedHashMap<>();
    private final LinkedHashSet<SealedSegment> suspects = new LinkedHashSet<>();

    /// The successors of deleted segments.
    private final LinkedHashSet<SealedSegment> fronts = new LinkedHashSet<>();

    /// The segments below the snapshot at the last check, by class and in address order.
    private Map<Long, List<SealedSegment>> byClass = Map.of();

    private final Set<SealedSegment> repairAttempts = new HashSet<>();
    private long appliedOffset;
    private long checkAt;
    private volatile long garbageBytes;

    SegmentCleaner(
            JobSteps steps,
            SealingSource source,
            LinkedFileUsage links,
            LongAdder rewrittenBytes,
            LongAdder repairs) {
        this.links = links;
        this.steps = steps;
        this.source = source;
        this.store = source.payloads().segments();
        this.rewrittenBytes = rewrittenBytes;
        this.repairs = repairs;
        this.backoff = new JobBackoff(steps, source.owner(), "compact its sealed segments");
        this.repairBackoff = new JobBackoff(steps, source.owner(), "repair a sealed segment");
        this.checkBackoff = new JobBackoff(steps, source.owner(), "free its sealed segments");
        this.random = new SplittableRandom(steps.now());
        this.checkAt = steps.now() + steps.policy.checkInterval().toNanos();
    }

    /// Excludes linked segments, whose garbage counts for their shared file. Any thread.
    long garbageBytes() {
        return garbageBytes;
    }

    double garbageShare() {
        return (double) garbageBytes / Math.max(1, store.manifest().copiedBytes());
    }

    /// Returns why segments cannot be searched or deleted, or null. Any thread.
    @Nullable String checkError() {
        return hasFiles() ? checkBackoff.persistentError() : null;
    }

    private boolean hasFiles() {
        return !store.segments().isEmpty() || store.hasUnlisted();
    }

    /// Starts the check or a repair if one is due, else returns null.
    @Nullable CompletableFuture<?> startIfDue() {

        List<SealedSegment> corrupt =
                repairBackoff.isDue()
                        ? store.corruptSegments().keySet().stream()
                                .filter(this::isBelowSnapshot)
                                .toList()
                        : List.of();
        if (!corrupt.isEmpty()) {
            // At random, so that one beyond repair does not block the others.
            return repairBackoff.track(repair(pick(corrupt)));
        }
        boolean isDue = hasFiles() && steps.now() - checkAt >= 0 && checkBackoff.isDue();
        return isDue ? checkBackoff.track(steps.onIoThread(this::check)) : null;
    }

    private SealedSegment pick(List<SealedSegment> segments) {
        return segments.get(random.nextInt(segments.size()));
    }

    /// The local state knows nothing of payloads that were fetched for a later snapshot.
    private boolean isBelowSnapshot(SealedSegment segment) {
        return segment.end() <= source.payloads().snapshotBytes();
    }

    private CompletableFuture<Void> check() throws IOException {
        store.deleteUnlisted();
        long applyNanosBefore = steps.applyNanos();
        List<SealedSegment> all = store.segments().stream().filter(this::isBelowSnapshot).toList();
        byClass =
                all.stream()
                        .collect(
                                Collectors.groupingBy(
                                        SealedSegment::storageClass,
                                        TreeMap::new,
                                        Collectors.toList()));
        return steps.onApplyThread(source, this::probeFronts)
                .thenCompose(neededFrom -> steps.onIoThread(() -> free(all, neededFrom)))
                .thenRun(() -> scheduleCheck(steps.applyNanos() - applyNanosBefore));
    }

    private void scheduleCheck(long applyNanos) {
        long pause = Math.max(steps.policy.checkInterval().toNanos(), PAUSE_FACTOR * applyNanos);
        checkAt = steps.now() + (suspects.isEmpty() ? pause : 0);
    }

    /// Returns the address of the oldest live payload. Apply thread only.
    private long probeFronts() {
        appliedOffset = source.appliedOffset();
        if (suspects.isEmpty()) {
            Stream.concat(byClass.values().stream().map(List::getFirst), fronts.stream())
                    .distinct()
                    .filter(this::isStale)
                    .filter(
                            front ->
                                    source.localPayloads(front.start(), front.start() + 1)
                                            .isEmpty())
                    .forEach(suspects::add);
        }
        return source.payloadsNeededFrom();
    }

    private boolean isStale(SealedSegment segment) {
        return measured.getOrDefault(segment, UNMEASURED).appliedOffset != appliedOffset;
    }

    private CompletableFuture<Void> free(List<SealedSegment> all, long neededFrom) {
        Set<SealedSegment> empty = new LinkedHashSet<>();
        all.stream().filter(each -> each.end() <= neededFrom).forEach(empty::add);
        List<SealedSegment> stale = all.stream().filter(this::isStale).toList();
        if (!stale.isEmpty()) {
            suspects.add(pick(stale));
        }
        return measureSuspects(empty, MAX_MEASURED_PER_CHECK)
                .thenCompose(
                        _ ->
                                empty.isEmpty()
                                        ? mergeTiny()
                                        : replace(List.copyOf(empty), List.of()));
    }

    /// @param empty receives the segments without live payloads
    private CompletableFuture<Void> measureSuspects(Set<SealedSegment> empty, int max) {
        suspects.removeIf(each -> empty.contains(each) || !isStale(each) || !store.has(each));
        if (max == 0 || suspects.isEmpty()) {
            return CompletableFuture.allOf();
        }
        SealedSegment segment = suspects.removeFirst();
        return LivePayloadScan.ofSegment(steps, source, segment)
                .thenCompose(
                        live -> {
                            if (live.isEmpty()) {
                                empty.add(segment);
                            }
                            onMeasured(segment, live);
                            return measureSuspects(empty, max - 1);
                        });
    }

    private void onMeasured(SealedSegment segment, List<LivePayload> live) {
        long garbage =
                Math.max(
                        0,
                        segment.bytes()
                                - SegmentIndex.FOOTER_BYTES
                                - LivePayload.storedBytes(live));
        long lost = garbage - measured.getOrDefault(segment, UNMEASURED).garbageBytes;
        // An empty segment stays stale, in case its deletion fails.
        measured.put(segment, new Measurement(garbage, live.isEmpty() ? -1 : appliedOffset));
        if (segment.isLinked()) {
            links.onMeasured(store, segment, live.stream().mapToLong(LivePayload::bytes).sum());
        } else {
            garbageBytes = garbageBytes + lost;
        }
        if (live.isEmpty() || lost > segment.bytes() / SHRINK_DIVISOR) {
            List<SealedSegment> peers = byClass.getOrDefault(segment.storageClass(), List.of());
            int at = peers.indexOf(segment);
            suspects.addAll(peers.subList(Math.max(0, at - 1), Math.min(peers.size(), at + 2)));
            if (live.isEmpty() && at + 1 < peers.size()) {
                fronts.add(peers.get(at + 1));
                if (fronts.size() > MAX_FRONTS) {
                    fronts.removeFirst();
                }
            }
        }
    }

    /// A trickle beside heavy traffic would otherwise leave a file for each pass of the journal.
    private CompletableFuture<Void> mergeTiny() {
        for (List<SealedSegment> peers : byClass.values()) {
            List<SealedSegment> tiny =
                    peers.stream()
                            .filter(
                                    each ->
                                            !steps.policy.isFull(
                                                    each.bytes() * MERGED_SEGMENTS,
                                                    each.count() * MERGED_SEGMENTS))
                            .filter(each -> !store.isCorrupt(each))
                            .limit(MERGED_SEGMENTS)
                            .toList();
            if (tiny.size() == MERGED_SEGMENTS && !steps.journal.isLow()) {
                return rewrite(tiny);
            }
        }
        return CompletableFuture.allOf();
    }

    SegmentStore store() {
        return store;
    }

    boolean canCompact(SealedSegment segment) {
        return backoff.isDue() && isBelowSnapshot(segment) && !store.isCorrupt(segment);
    }

    CompletableFuture<?> compact(SealedSegment segment) {
        return backoff.track(steps.onIoThread(() -> rewrite(List.of(segment))));
    }

    /// Rewrites the copied segment with the largest share of garbage.
    CompletableFuture<?> compact() {
        return sparsest()
                .<CompletableFuture<?>>map(this::compact)
                .orElseGet(
                        () ->
                                backoff.track(
                                        CompletableFuture.failedFuture(
                                                new IOException("they are corrupt"))));
    }

    /// Returns the share of garbage in the segment that [#compact()] would rewrite.
    double maxGarbageShare() {
        return sparsest().map(this::garbageShareOf).orElse(0.0);
    }

    private Optional<SealedSegment> sparsest() {
        return measured.keySet().stream()
                .filter(
                        each ->
                                !each.isLinked()
                                        && garbageShareOf(each) > 0
                                        && !store.isCorrupt(each))
                .max(Comparator.comparingDouble(this::garbageShareOf));
    }

    private double garbageShareOf(SealedSegment segment) {
        return (double) measured.getOrDefault(segment, UNMEASURED).garbageBytes / segment.bytes();
    }

    private CompletableFuture<?> repair(SealedSegment segment) {
        // Only after a failure, so that a transient read error marks nothing.
        boolean inPart = !repairAttempts.add(segment);
        return LivePayloadScan.ofSegment(steps, source, segment)
                .thenCompose(live -> replace(List.of(segment), LivePayload.sorted(live), inPart))
                .thenRun(
                        () -> {
                            repairs.increment();
                            LOG.info(
                                    "Raft group {}: repaired sealed segment {}",
                                    source.owner().name(),
                                    segment.number());
                        });
    }

    private CompletableFuture<Void> rewrite(List<SealedSegment> segments) {
        List<LivePayload> live = new ArrayList<>();
        CompletableFuture<Void> scans = CompletableFuture.allOf();
        for (SealedSegment segment : segments) {
            scans =
                    scans.thenCompose(_ -> LivePayloadScan.ofSegment(steps, source, segment))
                            .thenAccept(live::addAll);
        }
        return scans.thenCompose(_ -> replace(segments, LivePayload.sorted(live)));
    }

    private CompletableFuture<Void> replace(List<SealedSegment> segments, List<LivePayload> live) {
        return replace(segments, live, false);
    }

    private CompletableFuture<Void> replace(
            List<SealedSegment> segments, List<LivePayload> live, boolean repairsInPart) {
        SegmentCopy copy =
                new SegmentCopy(steps, source, live, batch -> store.replace(segments, batch))
                        .compacts(segments.stream().noneMatch(store::isCorrupt))
                        .repairsInPart(repairsInPart);
        return copy.start()
                .whenComplete(
                        (_, _) -> {
                            if (copy.isBeyondRepair()) {
                                segments.forEach(store::onBeyondRepair);
                            }
                        })
                .thenAccept(rewrittenBytes::add)
                .whenComplete(
                        (_, _) ->
                                segments.stream()
                                        .filter(each -> !store.has(each))
                                        .forEach(this::forget));
    }

    private void forget(SealedSegment segment) {
        if (measured.remove(segment) instanceof Measurement last && !segment.isLinked()) {
            garbageBytes = garbageBytes - last.garbageBytes;
        }
        fronts.remove(segment);
        repairAttempts.remove(segment);
    }
}
