package io.mainstay.kernel.group.sealing;

import io.mainstay.kernel.group.segment.SealedSegment;
import io.mainstay.kernel.group.segment.SegmentStore;
import io.mainstay.kernel.group.segment.SegmentStores;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/// Reads and verifies all sealed segments of a node periodically, at a limited rate. The
/// [SegmentCleaner] repairs what it finds. A pass has a random order, so that a node that restarts
/// more often than a pass takes still covers every segment. One job at a time.
final class SegmentScrubber {
    /// The first pass waits this long, so that it does not compete with the start.
    private static final Duration START_DELAY = Duration.ofMinutes(5);

    private record Item(SegmentStore store, SealedSegment segment) {}

    private final JobSteps steps;
    private final SegmentStores stores;
    private final List<Item> remaining = new ArrayList<>();
    private final LongAdder scrubbedBytes = new LongAdder();
    private long bytesPerSecond;
    private Duration interval = Duration.ZERO;
    private long passStartedAt;
    private long stepAt;

    /// The next entry of the last remaining segment.
    private int entry;

    SegmentScrubber(JobSteps steps, SegmentStores stores) {
        this.steps = steps;
        this.stores = stores;
    }

    /// See [SegmentMaintenance#configureScrub].
    void configure(long rate, Duration passInterval) {
        bytesPerSecond = rate;
        interval = passInterval;
        stepAt = steps.now() + Math.min(START_DELAY.toNanos(), interval.toNanos());
    }

    long scrubbedBytes() {
        return scrubbedBytes.sum();
    }

    @Nullable CompletableFuture<?> startIfDue() {
        return bytesPerSecond > 0 && steps.now() - stepAt >= 0
                ? steps.onIoThread(this::scrubOneSecond)
                : null;
    }

    private CompletableFuture<Void> scrubOneSecond() {
        long now = steps.now();
        stepAt = now + TimeUnit.SECONDS.toNanos(1);
        if (remaining.isEmpty()) {
            passStartedAt = now;
            stores.all()
                    .forEach(
                            store ->
                                    store.segments()
                                            .forEach(
                                                    segment ->
                                                            remaining.add(
                                                                    new Item(store, segment))));
            Collections.shuffle(remaining, new SplittableRandom(steps.platform.clock().wallMs()));
        }
        long bytes = 0;
        while (bytes < bytesPerSecond && !remaining.isEmpty()) {
            bytes += scrub(remaining.getLast(), bytesPerSecond - bytes);
        }
        scrubbedBytes.add(bytes);
        long pause = (long) (1e9 * bytes / bytesPerSecond);
        stepAt =
                now
                        + (remaining.isEmpty()
                                ? Math.max(pause, passStartedAt + interval.toNanos() - now)
                                : pause);
        return CompletableFuture.allOf();
    }

    /// Returns the verified bytes, estimated from the number of payloads.
    private long scrub(Item item, long maxBytes) {
        SealedSegment segment = item.segment;
        long bytes = 0;
        if (item.store.has(segment)) {
            int first = entry;
            entry = item.store.scrub(segment, first, maxBytes);
            bytes = segment.bytes() * (entry - first) / segment.count();
        }
        if (entry == segment.count() || !item.store.has(segment)) {
            remaining.removeLast();
            entry = 0;
        }
        return bytes;
    }
}
