package io.mainstay.coordination.api;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/// Generates Snowflake ids that increase with time and stay unique despite clock jumps and node
/// failures. Thread-safe; no call blocks.
public interface IdAllocator {

    int MAX_IDS_PER_CALL = 10_000;

    /// Starts the names of the counters in `default` that record the reserved ids.
    String COUNTER_PREFIX = "mainstay.ids.";

    /// Reserves a range from which the caller can generate ids locally.
    ///
    /// @param lengthMs the length of the range, at least 1; the result may be shorter right after a
    ///     restore
    /// @param done receives `null` if no range is available now
    void reserveSpan(int lengthMs, Consumer<@Nullable IdSpan> done);

    /// @param count 1 to [#MAX_IDS_PER_CALL]
    /// @param done receives increasing ids, or `null` if none are available now
    void next(int count, Consumer<@Nullable List<Long>> done);
}
