package io.mainstay.transactions.api;

import io.mainstay.common.NumberedEnum;

/// The result of a call to a branch (one service's part of a global transaction).
///
/// @param problem an error message of at most [TransactionLimits#MAX_PROBLEM_LENGTH] characters;
///     empty if there is none
public record CallResult(Kind kind, String problem) {

    public static final CallResult SUCCESS = new CallResult(Kind.SUCCESS, "");

    /// The numbers are persisted and must never be reused.
    public enum Kind implements NumberedEnum {
        SUCCESS(1),
        /// The branch cannot perform the operation, and has not performed it.
        FAILURE(2),
        /// The operation is in progress; retry later.
        ONGOING(3),
        /// The result is unknown: the branch was unreachable, timed out, or sent an unrecognized
        /// response.
        UNKNOWN(4);

        private final int number;

        Kind(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }

    public CallResult {
        if (problem.length() > TransactionLimits.MAX_PROBLEM_LENGTH) {
            problem = problem.substring(0, TransactionLimits.MAX_PROBLEM_LENGTH - 1) + "…";
        }
    }

    public static CallResult unknown(String problem) {
        return new CallResult(Kind.UNKNOWN, problem);
    }
}
