package io.mainstay.kernel.group.proposal;

import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.transport.RaftOutbox;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.TimeUnit;

/// Decides when a waiting proposal must not be sent any more, because its client may have written
/// again at another node.
///
/// | since the proposal arrived | it is withdrawn |
/// |---|---|
/// | this node could reach neither the leader nor a majority | after one second, since the others may be accepting writes |
/// | the group had no leader, or changed it | once a client is gone |
///
/// Without either, the write of a client that has closed its connection is applied as usual.
/// Confined to the driver thread.
final class WithdrawalPolicy {

    /// Outlasts a reconnect.
    private static final long ISOLATED_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// Outlasts a leadership transfer, for clients that do not wait for a response.
    private static final long ABANDONED_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ProposalTarget group;
    private final RaftOutbox outbox;
    private int term;
    private long leaderlessAt;
    private long isolatedAt;

    WithdrawalPolicy(ProposalTarget group, RaftOutbox outbox) {
        this.group = group;
        this.outbox = outbox;
        this.leaderlessAt = group.clock().nanoTime() - 1;
        this.isolatedAt = leaderlessAt;
    }

    /// Records the state of the group. Called before each round of sends.
    void observe(long now) {
        int leader = group.leader();
        boolean hasLeader = leader >= 0 && canReach(leader);
        if (!hasLeader || term != group.term()) {
            term = group.term();
            leaderlessAt = now;
        }
        if (!hasLeader && !canReachMajority()) {
            isolatedAt = now;
        }
    }

    private boolean canReach(int node) {
        return node == group.nodeId() || outbox.canReach(node, group.id());
    }

    private boolean canReachMajority() {
        List<Integer> voters = group.voters();
        return voters.isEmpty()
                || voters.stream().filter(this::canReach).count() > voters.size() / 2;
    }

    /// Returns why the proposal is withdrawn, or null if it may be sent.
    @Nullable String reasonToWithdraw(Proposal proposal, long arrivedAt, long now) {
        long waited = now - arrivedAt;
        if (isolatedAt - arrivedAt >= 0 && waited >= ISOLATED_WAIT_NANOS) {
            return "this node could not reach a majority of raft group " + group.name();
        }
        if (leaderlessAt - arrivedAt >= 0
                && waited >= ABANDONED_WAIT_NANOS
                && proposal.isAbandoned()) {
            return "raft group " + group.name() + " had no leader; retry";
        }
        return null;
    }
}
