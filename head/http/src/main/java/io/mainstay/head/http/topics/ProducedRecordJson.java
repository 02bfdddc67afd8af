package io.mainstay.head.http.topics;

import io.mainstay.common.Result;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.InvalidRecords;
import io.mainstay.topics.api.InvalidRecords.RecordError;
import io.mainstay.topics.api.NewRecord;

import org.jspecify.annotations.Nullable;

/// The outcome of producing one record.
record ProducedRecordJson(
        int partition, String outcome, @Nullable Long offset, @Nullable String error) {

    static ProducedRecordJson of(NewRecord.Produced result) {
        int partition = result.partition();
        return switch (result.outcome()) {
            case Result.Applied(var stored) ->
                    new ProducedRecordJson(partition, "stored", stored.baseOffset(), null);
            case Result.Rejected<AppendedBatch> rejected ->
                    new ProducedRecordJson(
                            partition,
                            "rejected",
                            null,
                            InvalidRecords.in(rejected).stream()
                                    .map(RecordError::message)
                                    .findFirst()
                                    .orElse(rejected.message()));
            case Result.Unknown<AppendedBatch> unknown ->
                    new ProducedRecordJson(partition, "unknown", null, unknown.message());
        };
    }
}
