package io.mainstay.coordination.api;

/// A stretch of ids that belongs to whoever got it, and never to anybody else. Ids are positive and rise with time:
///
/// ```
/// 0 | milliseconds since 2026 (41 bits, 69 years) | worker (10 bits) | number (12 bits)
/// ```
///
/// @param worker 0 to 1,023
/// @param fromMs first millisecond, since [#EPOCH_MS]
/// @param untilMs behind the last one
public record IdSpan(int worker, long fromMs, long untilMs) {

    /// 2026-01-01T00:00:00Z in Unix time.
    public static final long EPOCH_MS = 1_767_225_600_000L;

    public static final int WORKERS = 1 << 10;

    /// In one millisecond.
    public static final int SEQUENCES_PER_MS = 1 << 12;

    /// @param index which of the ids of this worker: the millisecond times [#SEQUENCES_PER_MS], and
    ///     the number
    public long id(long index) {
        return index / SEQUENCES_PER_MS * WORKERS * SEQUENCES_PER_MS + (long) worker * SEQUENCES_PER_MS + index % SEQUENCES_PER_MS;
    }
}
