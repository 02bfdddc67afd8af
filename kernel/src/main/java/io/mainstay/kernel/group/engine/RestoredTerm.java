package io.mainstay.kernel.group.engine;

import java.time.Instant;

/// The raft term with which a group continues after a restore or a recovery: the seconds since 2020.
///
/// Terms are Kafka's leader epochs. Its clients ignore a leader with a lower epoch than they know, and
/// detect truncation only if no epoch is used twice. A group has far fewer than one election per
/// second, so the clock is above all lost terms, also those of an earlier restore of the same backup.
public final class RestoredTerm {

    private static final long START_MS = Instant.parse("2020-01-01T00:00:00Z").toEpochMilli();

    /// Reached in 2023. No group gets there by elections.
    private static final int MIN = 100_000_000;

    /// Reached in 2083. Leaves room for elections if the clock is far ahead.
    private static final int MAX = 2_000_000_000;

    private RestoredTerm() {}

    public static int at(long wallMs) {
        return Math.clamp((wallMs - START_MS) / 1_000, MIN, MAX);
    }

    /// Whether a group with this term has been restored.
    static boolean isRestored(int term) {
        return term >= MIN;
    }
}
