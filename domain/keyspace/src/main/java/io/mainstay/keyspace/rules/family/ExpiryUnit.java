package io.mainstay.keyspace.rules.family;

import io.mainstay.keyspace.rules.Arguments;
import io.mainstay.keyspace.rules.CommandException;

/// The ways to state a deadline, named after the options of SET.
enum ExpiryUnit {
    EX(1000, true),
    PX(1, true),
    EXAT(1000, false),
    PXAT(1, false);

    private final long unitMs;
    private final boolean isRelative;

    ExpiryUnit(long unitMs, boolean isRelative) {
        this.unitMs = unitMs;
        this.isRelative = isRelative;
    }

    /// Converts the argument at `at`, which must be at least `min`.
    long deadlineMs(Arguments args, int at, long min, long timeMs) {
        long amount = args.integer(at);
        long originMs = isRelative ? timeMs : 0;
        if (amount < Math.max(min, Long.MIN_VALUE / unitMs)
                || amount > (Long.MAX_VALUE - originMs) / unitMs) {
            throw CommandException.of("invalid expire time in '" + args.name() + "' command");
        }
        return originMs + amount * unitMs;
    }

    /// Converts a deadline to this unit, rounded to the nearest.
    long amount(long deadlineMs, long timeMs) {
        return Long.divideUnsigned(deadlineMs - (isRelative ? timeMs : 0) + unitMs / 2, unitMs);
    }
}
