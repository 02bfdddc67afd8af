package io.mainstay.topics.batch;

import io.mainstay.common.Result.Rejected;
import io.mainstay.topics.api.AppendError;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.InvalidRecords;
import io.mainstay.topics.api.InvalidRecords.RecordError;
import io.mainstay.topics.command.BatchHeader;
import io.mainstay.topics.rules.BatchRules;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Validates the records of a batch by the rules of Kafka's `LogValidator`, and produces the batch
/// to store.
///
/// An accepted batch has exactly as many well-formed records as its header declares, numbered from
/// 0. Its header has the max timestamp of its records, and it uses the topic's codec. A batch that
/// already conforms is returned without a copy.
///
/// Three checks are stricter than Kafka, which stores such batches and lets consumers fail or see
/// wrong offsets: record lengths are also checked in compressed batches, records of uncompressed
/// batches are also renumbered, and the decompressed size is bounded.
public final class BatchValidator {

    /// The maximum number of invalid records per batch that are reported individually.
    static final int MAX_RECORD_ERRORS = 4096;

    private static final long NO_TIMESTAMP = -1;

    private final BatchPolicy policy;
    private final long nowMs;
    private final List<RecordError> errors = new ArrayList<>(0);
    private int invalidRecords;
    private boolean hasInvalidTimestamp;
    private boolean misnumbered;
    private long maxTimestamp = NO_TIMESTAMP;

    public sealed interface Result {}

    /// @param batch the one that was validated, or a corrected copy
    public record Valid(ByteBuffer batch) implements Result {}

    public record Invalid(Rejected<AppendedBatch> rejection) implements Result {}

    private BatchValidator(BatchPolicy policy, long nowMs) {
        this.policy = policy;
        this.nowMs = nowMs;
    }

    /// Whether [#validate] runs a codec, so that its time is not bounded by the batch's size.
    public static boolean usesCodec(ByteBuffer batch, BatchPolicy policy) {
        Compression target = policy.compression();
        return BatchHeader.codec(batch) != BatchHeader.UNCOMPRESSED
                || (target != null && target.type() != CompressionType.NONE);
    }

    /// @param batch from its position to its limit, accepted by [BatchRules#validate]; not modified
    public static Result validate(ByteBuffer batch, BatchPolicy policy, long nowMs) {
        try {
            return new BatchValidator(policy, nowMs).validate(batch);
        } catch (IOException | RuntimeException e) {
            // Kafka's classes wrap the errors of their codecs.
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                if (cause instanceof Error error && isNodeFault(error)) {
                    throw error;
                }
            }
            return invalid(
                    AppendError.INVALID,
                    "Cannot parse the records of the batch: "
                            + (e.getMessage() == null ? e : e.getMessage()));
        }
    }

    /// Whether a codec's error, such as a native library that cannot be loaded, says nothing about its input.
    public static boolean isNodeFault(Error error) {
        return error instanceof LinkageError
                || error instanceof VirtualMachineError
                || String.valueOf(error.getMessage()).contains("FAILED_TO_LOAD_NATIVE_LIBRARY");
    }

    private static Invalid invalid(AppendError reason, String message) {
        return new Invalid(new Rejected<>(reason, message));
    }

    private Result validate(ByteBuffer batch) throws IOException {
        BatchHeader header = BatchHeader.read(batch);
        boolean claimsAppendTime = (header.attributes() & BatchHeader.LOG_APPEND_TIME) != 0;
        try (RecordCursor cursor = new RecordCursor(batch, policy.maxRecordBytes())) {
            for (int index = 0; index <= header.lastOffsetDelta(); index++) {
                cursor.readHead();
                boolean hasKey = cursor.skipBody();
                misnumbered |= cursor.offsetDelta() != index;
                maxTimestamp = Math.max(maxTimestamp, cursor.timestamp());
                if (!hasKey && policy.requiresKeys()) {
                    reject(index, "Compacted topic cannot accept message without key");
                } else if (claimsAppendTime
                        && (policy.logAppendTime() || header.maxTimestampMs() == NO_TIMESTAMP)) {
                    hasInvalidTimestamp = true;
                    reject(index, "Producer should not set timestamp type to LogAppendTime");
                } else if (!policy.logAppendTime()) {
                    checkTimestamp(index, cursor.timestamp());
                }
            }
            if (!cursor.isAtEnd()) {
                return invalid(AppendError.INVALID, "Batch has bytes after its last record");
            }
        }
        if (invalidRecords > 0) {
            return new Invalid(
                    new Rejected<>(
                            new InvalidRecords(
                                    hasInvalidTimestamp
                                            ? AppendError.INVALID_TIMESTAMP
                                            : AppendError.INVALID,
                                    errors),
                            "Batch rejected: %d invalid records. First error: %s"
                                    .formatted(invalidRecords, errors.getFirst().message())));
        }
        boolean wrongHeader =
                !policy.logAppendTime()
                        && (claimsAppendTime || header.maxTimestampMs() != maxTimestamp);
        return corrected(batch, wrongHeader);
    }

    private void checkTimestamp(int index, long timestamp) {
        if (timestamp != NO_TIMESTAMP && !policy.allows(timestamp, nowMs)) {
            hasInvalidTimestamp = true;
            reject(index, errors.size() < MAX_RECORD_ERRORS ? outOfRange(timestamp) : "");
        }
    }

    private String outOfRange(long timestamp) {
        return "Timestamp "
                + timestamp
                + " is out of range: the current time is "
                + nowMs
                + (timestamp > nowMs
                        ? ", message.timestamp.after.max.ms is " + policy.maxAfterMs()
                        : ", message.timestamp.before.max.ms is " + policy.maxBeforeMs());
    }

    private void reject(int index, String message) {
        invalidRecords++;
        if (errors.size() < MAX_RECORD_ERRORS) {
            errors.add(new RecordError(index, message));
        }
    }

    private Result corrected(ByteBuffer batch, boolean wrongHeader) throws IOException {
        int codec = BatchHeader.codec(batch);
        Compression target = policy.compression();
        ByteBuffer copy;
        if (misnumbered || (target != null && target.type().id != codec)) {
            copy =
                    BatchRewriter.rewrite(
                            batch,
                            target == null
                                    ? Compression.of(CompressionType.forId(codec)).build()
                                    : target,
                            policy.maxBatchBytes());
            if (copy == null) {
                return invalid(
                        AppendError.TOO_LARGE,
                        "Batch exceeds %d bytes after conversion to the topic's compression.type"
                                .formatted(policy.maxBatchBytes()));
            }
        } else if (wrongHeader) {
            copy = ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip();
        } else {
            return new Valid(batch);
        }
        copy.putShort(
                BatchHeader.ATTRIBUTES_AT,
                (short) (copy.getShort(BatchHeader.ATTRIBUTES_AT) & ~BatchHeader.LOG_APPEND_TIME));
        copy.putLong(BatchHeader.MAX_TIMESTAMP_AT, maxTimestamp);
        return new Valid(copy.putInt(BatchHeader.CRC_AT, BatchRules.crc(copy)));
    }
}
