package io.mainstay.kernel.group.sealing;

import io.mainstay.kernel.group.payload.JournalPayloadStore;
import io.mainstay.kernel.group.segment.SegmentStores;
import io.mainstay.kernel.journal.JournalStats;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// Defers the first sealing of a long journal until the disk has room to finish it. Meanwhile the
/// node keeps relocating payloads, as it does below format level 5.
///
/// Payloads are sealed by address, but the journal is freed from its oldest position. So before any
/// space returns, each replica may copy one segment and all its relocated payloads. A conversion
/// that filled the disk halfway would block writes until an operator intervenes.
///
/// The caller serializes [#poll].
final class ConversionGuard {

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(30);

    private final JobSteps steps;
    private final SegmentStores stores;
    private long checkAt;
    private volatile @Nullable String error;

    ConversionGuard(JobSteps steps, SegmentStores stores) {
        this.steps = steps;
        this.stores = stores;
        this.checkAt = steps.now();
    }

    /// Also decides before sealing is allowed, so that no job starts ahead of the decision.
    void poll(List<SealingSource> sources) {
        if (steps.now() - checkAt >= 0) {
            checkAt = steps.now() + CHECK_INTERVAL.toNanos();
            error = stores.hasManifests() ? null : findShortage(sources);
            stores.setDeferred(error != null);
        }
    }

    /// Returns the reason why an allowed conversion has not started. Any thread.
    @Nullable String error() {
        return stores.isAllowed() ? error : null;
    }

    private @Nullable String findShortage(List<SealingSource> sources) {
        JournalStats journal = steps.journal.stats();
        long journalBytes = (long) journal.segments() * journal.segmentBytes();
        // Covers the default watermark, and the freed files that the journal keeps for reuse.
        long margin = 2 * steps.policy.tailBytes();
        if (journalBytes <= margin) {
            return null;
        }
        try {
            long free = steps.platform.disk().usableBytes();
            if (free >= journalBytes + margin) {
                return null;
            }
            long needed =
                    margin
                            + sources.stream()
                                    .map(SealingSource::payloads)
                                    .mapToLong(this::bytesCopiedFirst)
                                    .sum();
            return free >= needed
                    ? null
                    : "The conversion to sealed segments is deferred: it needs %d MiB of disk free, but there are %d MiB"
                            .formatted(needed >> 20, free >> 20);
        } catch (IOException e) {
            return "The conversion to sealed segments is deferred: " + e;
        }
    }

    private long bytesCopiedFirst(JournalPayloadStore payloads) {
        return payloads.oldestPosition(-1) < 0
                ? 0
                : Math.min(
                        payloads.snapshotBytes(),
                        payloads.blockBytes() + steps.policy.segmentBytes());
    }
}
