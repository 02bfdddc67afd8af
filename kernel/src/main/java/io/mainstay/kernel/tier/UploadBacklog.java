package io.mainstay.kernel.tier;

import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.kernel.group.StateMachine;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Measures the payloads of one owner that are not uploaded, a bounded address range at a time, and
/// selects those of its next segment. Apply thread only.
final class UploadBacklog {

    private static final long SCAN_SPAN = 16 << 20;
    private static final long NONE = Long.MAX_VALUE;

    /// Limits a segment's index, which every read needs, to about 1 MiB.
    private static final int MAX_PAYLOADS = 64 << 10;

    private final TieredMachine source;
    private final long owner;

    /// The lowest address that was counted.
    private long first = NONE;

    private long scannedEnd;
    private long bytes;
    private long firstSeenMs;

    UploadBacklog(TieredMachine source, long owner) {
        this.source = source;
        this.owner = owner;
    }

    /// Counts more payloads, unless `maxBytes` are reached. Returns whether a further call would count more.
    ///
    /// @param from the address below which nothing needs an upload
    /// @param to the address below which the owner gains no payload
    boolean scan(long from, long to, long maxBytes, long nowMs) {
        if (from > first) {
            reset();
        }
        long start = Math.max(scannedEnd, from);
        if (start >= to || bytes >= maxBytes) {
            return false;
        }
        if (first == NONE) {
            firstSeenMs = nowMs;
        }
        long end = Math.min(to, start + SCAN_SPAN);
        source.forEachPayloadOf(
                owner,
                start,
                end,
                (address, length) -> {
                    // A large payload is reported again in each range that it reaches.
                    if (address >= start) {
                        first = Math.min(first, address);
                        bytes += length + StateMachine.PAYLOAD_OVERHEAD_BYTES;
                    }
                });
        scannedEnd = end;
        return scannedEnd < to && bytes < maxBytes;
    }

    boolean isDue(long maxBytes, long maxAgeMs, long nowMs) {
        return bytes >= maxBytes || (bytes > 0 && nowMs - firstSeenMs >= maxAgeMs);
    }

    /// Returns the oldest payloads in address order, until they reach `maxBytes`. A large payload is returned as all its chunks.
    List<PayloadStore.Chunk> select(long maxBytes, PayloadStore layout) {
        List<PayloadStore.Chunk> live = new ArrayList<>();
        source.forEachPayloadOf(
                owner,
                first,
                scannedEnd,
                (address, length) -> live.add(new PayloadStore.Chunk(address, length)));
        live.sort(Comparator.comparingLong(PayloadStore.Chunk::address));
        List<PayloadStore.Chunk> selected = new ArrayList<>();
        long next = first;
        long total = 0;
        for (PayloadStore.Chunk payload : live) {
            if (payload.address() >= next && total < maxBytes && selected.size() < MAX_PAYLOADS) {
                selected.addAll(layout.chunks(payload.address(), payload.bytes()));
                total += payload.bytes() + StateMachine.PAYLOAD_OVERHEAD_BYTES;
                next = payload.address() + 1;
            }
        }
        if (selected.isEmpty()) {
            reset();
        }
        return selected;
    }

    private void reset() {
        first = NONE;
        scannedEnd = 0;
        bytes = 0;
    }
}
