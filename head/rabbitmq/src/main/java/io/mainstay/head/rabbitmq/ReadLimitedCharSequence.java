package io.mainstay.head.rabbitmq;

/// A character sequence with a limited number of reads. Without the limit, a regular expression
/// from an untrusted client could backtrack indefinitely and block the event loop.
///
/// @param budget shared by all strings of one request
record ReadLimitedCharSequence(CharSequence text, Budget budget) implements CharSequence {

    /// Maximum number of character reads per request, about 50 ms of work.
    private static final int MAX_READS = 5_000_000;

    static final class Budget {
        private int remaining = MAX_READS;
    }

    static final class BudgetExceededException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        BudgetExceededException() {
            super("Character read limit exceeded", null, false, false);
        }
    }

    @Override
    public char charAt(int index) {
        if (--budget.remaining < 0) {
            throw new BudgetExceededException();
        }
        return text.charAt(index);
    }

    @Override
    public int length() {
        return text.length();
    }

    @Override
    public CharSequence subSequence(int start, int end) {
        return new ReadLimitedCharSequence(text.subSequence(start, end), budget);
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
