package io.mainstay.coordination.api;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/// Ids that rise with time and never come twice, whatever clocks do and whoever dies. Thread-safe; no call blocks.
public interface IdAllocator {

    /// Of one call.
    int MAX_IDS_PER_CALL = 10_000;

    /// A stretch to make ids of without asking again.
    ///
    /// @param lengthMs milliseconds that it lasts, 1 and up; it may be shorter right after a
    ///     restore
    /// @param done `null`: not now
    void reserveSpan(int lengthMs, Consumer<@Nullable IdSpan> done);

    /// @param count 1 to [#MAX_IDS_PER_CALL]
    /// @param done rising ones; `null`: not now
    void next(int count, Consumer<@Nullable List<Long>> done);
}
