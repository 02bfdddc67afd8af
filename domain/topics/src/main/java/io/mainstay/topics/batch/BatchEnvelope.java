package io.mainstay.topics.batch;

import io.mainstay.common.Result.Rejected;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.command.BatchHeader;
import io.mainstay.topics.rules.BatchRules;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/// The properties of a producer's batch that a protocol listener checks against the request that
/// carries the batch.
///
/// @param malformed the rejection if the bytes are not exactly one batch; the other fields are then
///     false
public record BatchEnvelope(
        @Nullable Rejected<AppendedBatch> malformed, boolean transactional, boolean zstd) {

    /// Returns the number of records that a well-formed batch declares.
    public static int recordCount(ByteBuffer batch) {
        return batch.getInt(batch.position() + BatchHeader.COUNT_AT);
    }

    /// @param batch from its position to its limit; any bytes
    public static BatchEnvelope of(ByteBuffer batch) {
        Rejected<AppendedBatch> malformed = BatchRules.validateFraming(batch);
        return new BatchEnvelope(
                malformed,
                malformed == null && BatchHeader.read(batch).isTransactional(),
                malformed == null && BatchHeader.codec(batch) == BatchHeader.ZSTD);
    }
}
