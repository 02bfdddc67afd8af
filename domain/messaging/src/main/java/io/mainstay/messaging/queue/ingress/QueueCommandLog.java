package io.mainstay.messaging.queue.ingress;

import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.RaftGroup;

/// The log of a raft group with queues, as [QueueIngress] writes to it: that of this node, or the
/// leader's, wherever it is.
public interface QueueCommandLog {

    /// See [RaftGroup#propose].
    void propose(Proposal proposal);

    /// As above, of messages.
    ///
    /// @param newestQueue the highest id among the queues that they go to: a leader must know it
    default void propose(Proposal proposal, long newestQueue) {
        propose(proposal);
    }

    /// For how long proposals have waited since nobody leads the group; 0: none does.
    default long leaderlessMs() {
        return 0;
    }

    /// See [RaftGroup#proposeFreeing].
    void proposeFreeing(Proposal proposal);

    static QueueCommandLog of(RaftGroup group) {
        return new QueueCommandLog() {
            @Override
            public void propose(Proposal proposal) {
                group.propose(proposal);
            }

            @Override
            public void proposeFreeing(Proposal proposal) {
                group.proposeFreeing(proposal);
            }
        };
    }
}
