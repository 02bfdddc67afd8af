package io.mainstay.messaging.queue.ingress;

import io.mainstay.kernel.group.GroupCommit;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.messaging.queue.command.QueueCommandCodec;

/// The raft log that [QueueIngress] proposes to: either the local replica's, or the leader's on
/// whichever node that is.
public interface QueueCommandLog {

    /// See [RaftGroup#propose]. A proposal without messages only settles them or completes a
    /// transaction, so it is accepted when the disk is full.
    void propose(Proposal proposal);

    /// Proposes a batch of messages.
    ///
    /// @param newestQueue the highest id among the target queues; the leader must know that queue
    default void propose(Proposal proposal, long newestQueue) {
        propose(proposal);
    }

    /// Returns how long proposals have been waiting for the group to have a leader; 0 if none is
    /// waiting.
    default long leaderlessMs() {
        return 0;
    }

    /// See [RaftGroup#groupCommit].
    default GroupCommit groupCommit() {
        return GroupCommit.IMMEDIATE;
    }

    /// See [RaftGroup#proposeFreeing].
    void proposeFreeing(Proposal proposal);

    /// Implements [#propose] on the group's leader.
    static void proposeTo(RaftGroup group, Proposal proposal) {
        if (proposal.anyCommand((_, command) -> QueueCommandCodec.hasMessage(command))) {
            group.propose(proposal);
        } else {
            group.proposeFreeing(proposal);
        }
    }

    static QueueCommandLog of(RaftGroup group) {
        return new QueueCommandLog() {
            @Override
            public void propose(Proposal proposal) {
                proposeTo(group, proposal);
            }

            @Override
            public GroupCommit groupCommit() {
                return group.groupCommit();
            }

            @Override
            public void proposeFreeing(Proposal proposal) {
                group.proposeFreeing(proposal);
            }
        };
    }
}
