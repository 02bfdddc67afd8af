package io.mainstay.client.balance;

import java.time.Duration;

/// Outlier ejection rules: when a failing instance stops receiving calls, and for how long. After
/// that time, one trial call decides whether the instance is readmitted.
///
/// @param responses the number of consecutive bad responses that eject an instance; at least 1
/// @param first the duration of the first ejection; it doubles with each further ejection until a
///     call succeeds
/// @param longest the max duration of an ejection
public record Ejection(int responses, Duration first, Duration longest) {

    public static final Ejection DEFAULT =
            new Ejection(5, Duration.ofSeconds(1), Duration.ofSeconds(30));

    public Ejection {
        if (responses < 1 || first.isNegative() || first.isZero() || longest.compareTo(first) < 0) {
            throw new IllegalArgumentException(
                    "Invalid ejection rules: 'responses' must be at least 1, 'first' must be positive, and 'longest' must not be shorter than 'first'.");
        }
    }

    /// @param ejections the number of ejections since the last success, starting at 1
    long durationNanos(int ejections) {
        int doublings = Math.min(ejections - 1, 20);
        return Math.min(longest.toNanos(), first.toNanos() << doublings);
    }
}
