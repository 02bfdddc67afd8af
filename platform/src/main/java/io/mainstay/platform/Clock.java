package io.mainstay.platform;

/// Provides wall-clock time and monotonic time.
///
/// Deadlines, leases and delays use only [#nanoTime()], so that a manual or NTP clock adjustment
/// expires nothing. [#wallMs()] is for display and for timestamps that leave the process.
public interface Clock {

    /// Unix time in milliseconds. May jump in either direction.
    long wallMs();

    /// Monotonic time in nanoseconds from an arbitrary origin; compare by difference only.
    long nanoTime();
}
