package io.mainstay.kernel.group;

import io.mainstay.common.LatencyHistogram;

/// The latencies of the raft groups that a node leads, measured from the leader's append.
///
/// @param commit until the entry is committed and applied
/// @param replication until a follower has synced and acknowledged it
public record RaftLatencies(LatencyHistogram commit, LatencyHistogram replication) {

    public RaftLatencies() {
        this(new LatencyHistogram(), new LatencyHistogram());
    }
}
