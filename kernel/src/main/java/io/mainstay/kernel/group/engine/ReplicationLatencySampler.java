package io.mainstay.kernel.group.engine;

import io.mainstay.common.LatencyHistogram;

import java.util.HashMap;
import java.util.Map;

/// Times one append at a time for each follower, as TCP samples round trips. Confined to the driver
/// thread.
final class ReplicationLatencySampler {

    private static final class Probe {
        /// The term of the timed append; -1 if none is being timed.
        int term = -1;

        long endOffset;
        long appendedNanos;
    }

    private final Map<Integer, Probe> byFollower = new HashMap<>();
    private final LatencyHistogram histogram;

    ReplicationLatencySampler(LatencyHistogram histogram) {
        this.histogram = histogram;
    }

    void onAppend(int term, long endOffset, long nowNanos) {
        for (Probe probe : byFollower.values()) {
            if (probe.term != term) {
                probe.term = term;
                probe.endOffset = endOffset;
                probe.appendedNanos = nowNanos;
            }
        }
    }

    /// @param leaderTerm the term that this replica leads, or -1
    void onFetch(int node, int leaderTerm, long offset, long nowNanos) {
        Probe probe = byFollower.computeIfAbsent(node, _ -> new Probe());
        if (leaderTerm >= 0 && probe.term == leaderTerm && offset >= probe.endOffset) {
            histogram.record(nowNanos - probe.appendedNanos);
            probe.term = -1;
        }
    }
}
