package io.mainstay.common;

import org.jspecify.annotations.Nullable;

/// Checks invariants that only a bug can break. Always enabled.
///
/// The surrounding code never catches a failed check; in a raft group it fences the group, which
/// takes it out of service on this node. Input from untrusted clients, and the behavior of disks
/// and peers, are not invariants. Handle those as errors instead.
public final class Check {

    private Check() {}

    public static void that(boolean condition, String message) {
        if (!condition) {
            throw new InvariantViolation(message);
        }
    }

    public static void that(boolean condition, String format, Object... values) {
        if (!condition) {
            throw new InvariantViolation(String.format(format, values));
        }
    }

    /// Returns `value`, which only a bug can make null.
    public static <T> T present(@Nullable T value, String format, Object... values) {
        if (value == null) {
            throw new InvariantViolation(String.format(format, values));
        }
        return value;
    }

    /// Signals a bug: an invariant does not hold.
    public static final class InvariantViolation extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public InvariantViolation(String message) {
            super(message);
        }
    }
}
