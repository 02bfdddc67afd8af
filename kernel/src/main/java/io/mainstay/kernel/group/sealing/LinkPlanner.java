package io.mainstay.kernel.group.sealing;

import io.mainstay.kernel.group.payload.PayloadLocator;
import io.mainstay.kernel.group.segment.SegmentBatch;
import io.mainstay.kernel.group.segment.SegmentStores;
import io.mainstay.kernel.journal.JournalStats;

import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.DoubleSupplier;

/// Decides which payloads are sealed by a hard link to their journal segment instead of a copy.
///
/// A link keeps the whole file, so only a storage class that fills most of it is linked: other
/// classes could not be freed on their own. The share is known only
/// after every raft group has sealed its part, so the last released file predicts it. Compaction
/// corrects a wrong prediction. Used by one job at a time.
final class LinkPlanner {
    /// Parts below a full segment divided by this are copied, which bounds the number of files.
    private static final int MAX_PARTS = 32;

    /// Linked segments are smaller than copied ones, and each takes heap and a row of a manifest.
    private static final int MAX_LINKS = 1 << 16;

    /// The payloads that would form one linked segment.
    private record Part(long journalSegment, long storageClass) {}

    private static final class FileState {
        final Optional<Long> linkedClass;

        /// The size of the sealed parts that were large enough for a link, by storage class.
        final Map<Long, Long> linkableBytes = new TreeMap<>();

        FileState(Optional<Long> linkedClass) {
            this.linkedClass = linkedClass;
        }
    }

    private final JobSteps steps;
    private final SegmentStores stores;
    private final DoubleSupplier minLiveShare;
    private final TreeMap<Long, FileState> byJournalSegment = new TreeMap<>();

    /// @param minLiveShare the part of a file that must stay live for it to be linked now
    LinkPlanner(JobSteps steps, SegmentStores stores, DoubleSupplier minLiveShare) {
        this.steps = steps;
        this.stores = stores;
        this.minLiveShare = minLiveShare;
    }

    /// @param payloads in address order
    Plan plan(List<LivePayload> payloads, PayloadLocator locator) {
        JournalStats journal = steps.journal.stats();
        Plan plan = new Plan(locator, journal.segmentBytes());
        long lastReleased = journal.oldestSegment() - 1;
        byJournalSegment.headMap(lastReleased).clear();
        // On a full disk, the journal needs its files back.
        if (!payloads.isEmpty() && !steps.journal.isFull()) {
            double minBytes = minLiveShare.getAsDouble() * journal.segmentBytes();
            Map<Long, Long> expected =
                    byJournalSegment.get(lastReleased) instanceof FileState last
                            ? last.linkableBytes
                            : Map.of();
            Map.Entry<Long, Long> largest =
                    expected.entrySet().stream()
                            .max(Map.Entry.comparingByValue())
                            .orElse(Map.entry(payloads.getFirst().storageClass(), 0L));
            boolean links =
                    largest.getValue() >= minBytes && stores.links().linkCount() < MAX_LINKS;
            plan.select(payloads, links ? Optional.of(largest.getKey()) : Optional.empty());
        }
        return plan;
    }

    /// The links of one job.
    final class Plan {
        private final PayloadLocator locator;
        private final int fileBytes;
        private final Map<Part, Long> linkableBytes = new LinkedHashMap<>();
        private final Set<Part> linked = new HashSet<>();

        private Plan(PayloadLocator locator, int fileBytes) {
            this.locator = locator;
            this.fileBytes = fileBytes;
        }

        private void select(List<LivePayload> payloads, Optional<Long> expectedClass) {
            payloads.forEach(
                    each -> linkableBytes.merge(partOf(each), (long) each.bytes(), Long::sum));
            linkableBytes.keySet().removeIf(part -> part.journalSegment < 0);
            linkableBytes
                    .values()
                    .removeIf(bytes -> bytes < steps.policy.segmentBytes() / MAX_PARTS);
            for (Part part : linkableBytes.keySet()) {
                // The first group to reach a file decides for all.
                FileState file =
                        byJournalSegment.computeIfAbsent(
                                part.journalSegment,
                                sequence ->
                                        new FileState(
                                                stores.links()
                                                        .linkedClass(sequence)
                                                        .or(() -> expectedClass)));
                if (file.linkedClass.equals(Optional.of(part.storageClass))) {
                    linked.add(part);
                }
            }
        }

        private Part partOf(LivePayload payload) {
            return new Part(
                    Math.floorDiv(locator.recordPosition(payload.address()), fileBytes),
                    payload.storageClass());
        }

        /// Adds a payload to a linked segment of the batch. Returns false if it must be copied. May block.
        boolean tryAdd(LivePayload payload, SegmentBatch batch) throws IOException {
            if (linked.isEmpty()) {
                return false;
            }
            Part part = partOf(payload);
            if (!linked.contains(part)
                    || !(locator.read(payload.address(), payload.bytes())
                            instanceof PayloadLocator.Located found)) {
                return false;
            }
            if (!batch.link(part.storageClass, steps.journal, part.journalSegment)) {
                linked.remove(part);
                return false;
            }
            batch.addLinked(
                    part.storageClass,
                    payload.address(),
                    found.bytes(),
                    part.journalSegment,
                    (int) (found.position() % fileBytes));
            return true;
        }

        void onCommitted() {
            linkableBytes.forEach(
                    (part, bytes) ->
                            Objects.requireNonNull(byJournalSegment.get(part.journalSegment))
                                    .linkableBytes
                                    .merge(part.storageClass, bytes, Long::sum));
        }
    }
}
