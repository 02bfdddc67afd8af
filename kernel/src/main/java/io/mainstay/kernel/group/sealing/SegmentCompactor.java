package io.mainstay.kernel.group.sealing;

import io.mainstay.kernel.group.segment.LinkedFileUsage;
import io.mainstay.kernel.group.segment.SegmentStore;
import io.mainstay.kernel.group.segment.SegmentStores;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Bounds the garbage in a node's sealed segments, by choosing the files to rewrite. Thread-safe,
/// except that [#startIfDue] must not run beside a job of a [SegmentCleaner].
final class SegmentCompactor {
    /// Segments are compacted while garbage exceeds this share of their size, plus
    /// [SegmentPolicy#tailBytes]. Payloads that expire in order never get that far.
    private static final double MAX_GARBAGE_SHARE = 1.0 / 7;

    /// The garbage from which a linked file is compacted while the disk is low. A small topic may be
    /// spread over all files, although its raft group has nothing else.
    private static final double LOW_DISK_GARBAGE_SHARE = 1.0 / 32;

    private final JobSteps steps;
    private final SegmentStores stores;
    private final Supplier<Stream<SegmentCleaner>> cleaners;

    SegmentCompactor(
            JobSteps steps, SegmentStores stores, Supplier<Stream<SegmentCleaner>> cleaners) {
        this.steps = steps;
        this.stores = stores;
        this.cleaners = cleaners;
    }

    /// Returns the size of all files.
    long bytes() {
        return stores.all().stream().mapToLong(store -> store.manifest().bytes()).sum()
                + stores.links().unlistedBytes(steps.journal.stats());
    }

    long garbageBytes() {
        return cleaners.get().mapToLong(SegmentCleaner::garbageBytes).sum()
                + stores.links().garbageBytes(steps.journal.stats());
    }

    /// Returns the part of a journal segment that must stay live for a link not to cause a compaction.
    double minLinkedShare() {
        return garbageBytes() <= bytes() * MAX_GARBAGE_SHARE
                ? steps.policy.minLinkedShare()
                : 1 - MAX_GARBAGE_SHARE;
    }

    private boolean isNeeded() {
        return garbageBytes()
                > (steps.journal.isLow()
                        ? 0
                        : bytes() * MAX_GARBAGE_SHARE + steps.policy.tailBytes());
    }

    @Nullable CompletableFuture<?> startIfDue() {
        if (!isNeeded()) {
            return null;
        }
        Optional<SegmentCleaner> ofCopies =
                cleaners.get()
                        .filter(
                                each ->
                                        each.garbageShare() > MAX_GARBAGE_SHARE
                                                && each.backoff.isDue())
                        .max(Comparator.comparingDouble(SegmentCleaner::garbageShare));
        Map<SegmentStore, SegmentCleaner> byStore =
                cleaners.get().collect(Collectors.toMap(SegmentCleaner::store, each -> each));
        // A shared file is freed only with its last link. Each rewrite makes it sparser, so it is
        // chosen again.
        List<LinkedFileUsage.Link> links =
                sparsestLinks(
                        ofCopies.map(SegmentCleaner::maxGarbageShare).orElse(0.0),
                        link ->
                                byStore.get(link.store()) instanceof SegmentCleaner cleaner
                                        && cleaner.canCompact(link.segment()));
        if (links.isEmpty()) {
            return ofCopies.map(SegmentCleaner::compact).orElse(null);
        }
        return Objects.requireNonNull(byStore.get(links.getFirst().store()))
                .compact(links.getFirst().segment());
    }

    /// Returns the links to the sparsest shared file, if it is worth compacting and has more garbage than `share`.
    private List<LinkedFileUsage.Link> sparsestLinks(
            double share, Predicate<LinkedFileUsage.Link> filter) {
        LinkedFileUsage.SparseFile file = stores.links().sparsest(steps.journal.stats(), filter);
        double minShare = steps.journal.isLow() ? LOW_DISK_GARBAGE_SHARE : MAX_GARBAGE_SHARE;
        return file != null && file.garbageShare() > Math.max(share, minShare)
                ? file.links()
                : List.of();
    }

    /// Returns the errors of the compactions that are needed and keep failing.
    Stream<String> errors() {
        if (!isNeeded()) {
            return Stream.empty();
        }
        List<SegmentStore> linking =
                sparsestLinks(0, _ -> true).stream().map(LinkedFileUsage.Link::store).toList();
        return cleaners.get()
                .filter(
                        each ->
                                each.garbageShare() > MAX_GARBAGE_SHARE
                                        || linking.contains(each.store()))
                .flatMap(each -> Stream.ofNullable(each.backoff.persistentError()));
    }
}
