package io.mainstay.transactions.api;

/// What a branch answered.
///
/// @param problem for people, at most [TransactionLimits#MAX_PROBLEM_LENGTH] characters; empty:
///     none
public record CallResult(Kind kind, String problem) {

    public static final CallResult SUCCESS = new CallResult(Kind.SUCCESS, "");

    /// Numbers are on disk and are never used again.
    public enum Kind {
        SUCCESS(1),
        /// It cannot be done, and was not.
        FAILURE(2),
        /// It is being done: ask again.
        ONGOING(3),
        /// Nobody knows: not reached, no answer in time, or an answer without a meaning.
        UNKNOWN(4);

        private final int number;

        Kind(int number) {
            this.number = number;
        }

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
