package io.mainstay.head.http.topics;

import io.mainstay.topics.api.AppendOutcome;
import io.mainstay.topics.api.NewRecord;

import org.jspecify.annotations.Nullable;

/// The outcome of producing one record.
record ProducedRecordJson(
        int partition, String outcome, @Nullable Long offset, @Nullable String error) {

    static ProducedRecordJson of(NewRecord.Result result) {
        int partition = result.partition();
        return switch (result.outcome()) {
            case AppendOutcome.Stored stored ->
                    new ProducedRecordJson(partition, "stored", stored.baseOffset(), null);
            case AppendOutcome.Duplicate stored ->
                    new ProducedRecordJson(partition, "stored", stored.baseOffset(), null);
            case AppendOutcome.Rejected rejected ->
                    new ProducedRecordJson(
                            partition,
                            "rejected",
                            null,
                            rejected.records().isEmpty()
                                    ? rejected.message()
                                    : rejected.records().getFirst().message());
            case AppendOutcome.Unknown unknown ->
                    new ProducedRecordJson(partition, "unknown", null, unknown.message());
        };
    }
}
