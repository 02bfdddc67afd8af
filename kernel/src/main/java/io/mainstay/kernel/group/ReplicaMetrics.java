package io.mainstay.kernel.group;

import io.mainstay.common.RunningSummary;

/// The measurements of one replica in this process. Thread-safe unless noted.
public final class ReplicaMetrics {

    public final RunningSummary commitNanos = new RunningSummary();
    public final RunningSummary proposalBytes = new RunningSummary();
    public final RunningSummary electionNanos = new RunningSummary();
    public final RunningSummary snapshotWriteNanos = new RunningSummary();
    public final RunningSummary startupLoadNanos = new RunningSummary();

    private final RaftLatencies node;

    // Confined to the driver thread.
    private int electedTerm = -1;
    private boolean isLeaderless;
    private long leaderlessSinceNanos;

    public ReplicaMetrics(RaftLatencies node) {
        this.node = node;
    }

    /// Records a proposal that this replica has committed and applied as the leader.
    public void onCommitted(Proposal proposal, long nanos) {
        node.commit().record(nanos);
        commitNanos.record(nanos);
        var large = proposal.payload();
        proposalBytes.record(proposal.bytes() + (large == null ? 0L : large.length()));
    }

    /// Times an election from the first term without a leader. Driver thread only.
    public void onLeaderChange(int term, boolean hasLeader, long nowNanos) {
        if (!isLeaderless) {
            leaderlessSinceNanos = nowNanos;
        }
        isLeaderless = !hasLeader;
        if (hasLeader && term != electedTerm) {
            electedTerm = term;
            electionNanos.record(nowNanos - leaderlessSinceNanos);
        }
    }
}
