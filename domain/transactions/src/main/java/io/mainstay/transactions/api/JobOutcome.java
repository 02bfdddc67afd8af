package io.mainstay.transactions.api;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Tag;

/// The outcome of a change to a scheduled job.
@Encoded
public sealed interface JobOutcome {

    FieldCodec<JobOutcome> CODEC = FieldCodec.of(JobOutcome.class);

    /// The change is durable, and visible on this node.
    @Tag(1)
    record Done() implements JobOutcome {}

    @Tag(2)
    record NotFound() implements JobOutcome {}

    /// The change was not applied.
    ///
    /// @param retryable whether the same request may succeed later
    @Tag(3)
    record Rejected(boolean retryable, String message) implements JobOutcome {}

    /// The change may have been applied. A retry is safe.
    @Tag(4)
    record Unknown(String message) implements JobOutcome {}
}
