package io.mainstay.messaging.queue.leader;

import io.mainstay.common.NumberedEnum;

/// What became of a transaction's step in one raft group.
public enum CommitResult implements NumberedEnum {
    DONE(0),
    /// A full queue did not take a message; all the rest is done.
    REJECTED(1),
    /// Nothing of it is done, or (a crash) perhaps all of it.
    FAILED(2),
    /// Likewise, since this node leads the group no more, or takes nothing at the moment: whoever leads it may be asked for it again, under the same number.
    NOT_LEADER(3),
    /// Nothing of it is done, since the log does not know any more what its sender sent before.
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
