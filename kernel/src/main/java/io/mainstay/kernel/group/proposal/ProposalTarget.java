package io.mainstay.kernel.group.proposal;

import io.mainstay.kernel.group.ReplicaMetrics;
import io.mainstay.kernel.group.log.JournalRaftLog;
import io.mainstay.kernel.group.replica.GroupContext;
import io.mainstay.kernel.group.replica.GroupExecutor;
import io.mainstay.kernel.group.replica.GroupFence;

import java.util.List;

/// The replica to which a [ProposalQueue] belongs, with its view of the leadership. Any thread.
public interface ProposalTarget extends GroupContext, GroupExecutor, GroupFence {

    /// Returns the latest term that this replica knows.
    int term();

    /// Returns the id of the leader's node, or -1 if this replica knows no leader.
    int leader();

    /// Returns the term that this replica leads, or -1.
    int leaderTerm();

    /// Returns the term in which this replica accepts proposals, or -1. A new leader accepts none
    /// until it has applied all earlier terms.
    int activeLeaderTerm();

    /// Returns the ids of the nodes with a vote, as far as this replica knows.
    List<Integer> voters();

    /// Returns the highest format level that all nodes of the cluster can read.
    int maxFormatLevel();

    /// Returns the replica's log. A rebuild replaces it.
    JournalRaftLog log();

    ReplicaMetrics metrics();
}
