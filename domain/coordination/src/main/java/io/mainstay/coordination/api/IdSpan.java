package io.mainstay.coordination.api;

/// A range of Snowflake ids reserved exclusively for one caller. Ids are positive and increase with
/// time:
///
/// ```
/// 0 | milliseconds since 2026 (41 bits, 69 years) | worker (10 bits) | sequence (12 bits)
/// ```
///
/// @param worker 0 to 1,023
/// @param fromMs the first millisecond, counted from [#EPOCH_MS]
/// @param untilMs the end of the range, exclusive
public record IdSpan(int worker, long fromMs, long untilMs) {

    /// 2026-01-01T00:00:00Z in Unix time.
    public static final long EPOCH_MS = 1_767_225_600_000L;

    public static final int WORKERS = 1 << 10;

    public static final int SEQUENCES_PER_MS = 1 << 12;

    /// @param index the index among this worker's ids: millisecond * [#SEQUENCES_PER_MS] + sequence
    public long id(long index) {
        return index / SEQUENCES_PER_MS * WORKERS * SEQUENCES_PER_MS
                + (long) worker * SEQUENCES_PER_MS
                + index % SEQUENCES_PER_MS;
    }
}
