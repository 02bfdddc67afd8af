package io.mainstay.kernel.group.sealing;

import io.mainstay.kernel.group.payload.JournalPayloadStore;
import io.mainstay.kernel.group.segment.SegmentStores;

import java.io.IOException;
import java.util.List;

/// Checks that the disk has room to seal a long journal that an earlier release has never sealed.
///
/// Payloads are sealed by address, but the journal is freed from its oldest position. So before any
/// space returns, each replica may copy one segment and all its relocated payloads. A conversion
/// that filled the disk halfway would block writes until an operator intervenes.
record ConversionGuard(JobSteps steps, SegmentStores stores) {

    /// @throws IOException with a user-facing message that names the amount
    void check(List<SealingSource> sources) throws IOException {
        // Covers the default watermark, and the freed files that the journal keeps for reuse.
        long margin = 2 * steps.policy.tailBytes();
        long end = steps.journal.end();
        List<JournalPayloadStore> payloads = sources.stream().map(SealingSource::payloads).toList();
        if (stores.hasManifests()
                || payloads.stream().allMatch(each -> end - each.oldestPosition(end) <= margin)) {
            return;
        }
        long needed = margin + payloads.stream().mapToLong(this::bytesCopiedFirst).sum();
        long free = steps.platform.disk().usableBytes();
        if (free < needed) {
            throw new IOException(
                    "Converting the journal of an earlier release needs %d MiB of disk free, but there are %d MiB: free some space, or enlarge the disk"
                            .formatted(Math.ceilDiv(needed, 1 << 20), free >> 20));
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
