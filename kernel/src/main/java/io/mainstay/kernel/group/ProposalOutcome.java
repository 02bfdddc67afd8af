package io.mainstay.kernel.group;

import io.mainstay.common.NumberedEnum;
import io.mainstay.common.Result;

import java.util.List;

/// The result of a proposal.
public sealed interface ProposalOutcome {

    /// Committed and applied; one reply for each command in the order of [Proposal#add].
    ///
    /// @param offset the raft offset of the entry
    record Applied(long offset, List<Object> replies) implements ProposalOutcome {}

    /// Reserved: the peer format of 0.2.0 has this outcome, but no proposal completes with it.
    record Accepted(long offset) implements ProposalOutcome {}

    /// Definitely not in the log, and never will be; a retry is safe.
    record Rejected(Reason reason, String message) implements ProposalOutcome {}

    /// May or may not be applied: leadership was lost, or the group was fenced, after the append. A
    /// retry may apply it twice, so retry only idempotent commands.
    record Unknown(String message) implements ProposalOutcome {}

    enum Reason implements NumberedEnum, Result.Reason {
        /// Another replica is the leader; the message names it if it is known.
        NOT_LEADER(0),
        /// Too many bytes are pending; retry later.
        OVERLOADED(1),
        /// The disk is too full for this proposal. Commands that free space are still accepted.
        DISK_FULL(2),
        /// The journal of this process is closed after a failed sync; the node must be restarted.
        JOURNAL_FAILED(3),
        /// The group is fenced, being rebuilt, or the node is stopping.
        UNAVAILABLE(4);

        private final int number;

        Reason(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }

        @Override
        public Result.Kind kind() {
            return Result.Kind.UNAVAILABLE;
        }

        @Override
        public String code() {
            return kind().code();
        }
    }
}
