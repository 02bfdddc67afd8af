package io.mainstay.topics.api;

import io.mainstay.common.Result;

import java.util.List;

/// Rejects a batch because of some of its records.
public record InvalidRecords(AppendError error, List<RecordError> records)
        implements Result.Reason {

    /// @param index the record's index in its batch
    public record RecordError(int index, String message) {}

    /// Returns the records that caused a rejection; none if it concerns the whole batch.
    public static List<RecordError> in(Result.Rejected<?> rejected) {
        return rejected.reason() instanceof InvalidRecords invalid ? invalid.records : List.of();
    }

    @Override
    public Result.Kind kind() {
        return error.kind();
    }

    @Override
    public String code() {
        return error.code();
    }
}
