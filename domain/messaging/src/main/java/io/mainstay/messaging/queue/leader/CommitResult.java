package io.mainstay.messaging.queue.leader;

import io.mainstay.common.NumberedEnum;

/// The result of one step of committing a messaging transaction, in one of the raft groups that
/// store its queues.
public enum CommitResult implements NumberedEnum {
    DONE(0),
    /// A full queue rejected a message. Everything else was applied.
    REJECTED(1),
    /// Nothing was applied or, after a crash, possibly everything.
    FAILED(2),
    /// Like [#FAILED], because this node lost leadership or accepts no proposals at the moment. The
    /// step may be retried on the current leader with the same number.
    NOT_LEADER(3),
    /// Nothing was applied, because the state machine no longer knows the sender's earlier entries.
    UNKNOWN_SENDER(4);

    private final int number;

    CommitResult(int number) {
        this.number = number;
    }

    @Override
    public int number() {
        return number;
    }
}
