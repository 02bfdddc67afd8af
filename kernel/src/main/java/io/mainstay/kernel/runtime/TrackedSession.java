package io.mainstay.kernel.runtime;

/// A session or a lease that a [SessionTracker] expires.
///
/// @param id never reused
/// @param generation a change counts as a heartbeat
public record TrackedSession(long id, long timeoutMs, int generation) {}
