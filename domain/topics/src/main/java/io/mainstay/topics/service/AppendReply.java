package io.mainstay.topics.service;

import io.mainstay.common.Result;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Tag;
import io.mainstay.topics.api.AppendError;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.InvalidRecords;
import io.mainstay.topics.api.InvalidRecords.RecordError;

import java.util.List;

/// The result of an append, as it is sent to other nodes.
@Encoded
sealed interface AppendReply {
    FieldCodec<AppendReply> CODEC = FieldCodec.of(AppendReply.class);

    FieldCodec<Result<AppendedBatch>> RESULT_CODEC =
            FieldCodec.ofFields(
                    (out, result) -> CODEC.write(out, of(result)), in -> CODEC.read(in).toResult());

    @Tag(1)
    record Stored(long baseOffset, long startOffset) implements AppendReply {}

    @Tag(2)
    record Duplicate(long baseOffset, long startOffset) implements AppendReply {}

    @Tag(3)
    record Rejected(AppendError reason, String message, List<RecordError> records)
            implements AppendReply {}

    @Tag(4)
    record Unknown(String message) implements AppendReply {}

    static AppendReply of(Result<AppendedBatch> result) {
        return switch (result) {
            case Result.Applied(AppendedBatch.Stored(long base, long start)) ->
                    new Stored(base, start);
            case Result.Applied(AppendedBatch.Duplicate(long base, long start)) ->
                    new Duplicate(base, start);
            case Result.Rejected<AppendedBatch> rejected ->
                    new Rejected(
                            AppendError.of(rejected.reason()),
                            rejected.message(),
                            InvalidRecords.in(rejected));
            case Result.Unknown(String message) -> new Unknown(message);
        };
    }

    default Result<AppendedBatch> toResult() {
        return switch (this) {
            case Stored(long base, long start) ->
                    new Result.Applied<>(new AppendedBatch.Stored(base, start));
            case Duplicate(long base, long start) ->
                    new Result.Applied<>(new AppendedBatch.Duplicate(base, start));
            case Rejected(var error, String message, var records) ->
                    new Result.Rejected<>(
                            records.isEmpty() ? error : new InvalidRecords(error, records),
                            message);
            case Unknown(String message) -> new Result.Unknown<>(message);
        };
    }
}
