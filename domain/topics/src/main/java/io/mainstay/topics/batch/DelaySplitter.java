package io.mainstay.topics.batch;

import io.mainstay.common.Result.Rejected;
import io.mainstay.topics.api.AppendError;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.Hold;
import io.mainstay.topics.api.InvalidRecords;
import io.mainstay.topics.api.InvalidRecords.RecordError;
import io.mainstay.topics.command.BatchHeader;
import io.mainstay.topics.command.DeferredBatch;
import io.mainstay.topics.command.HeldCommandCodec;
import io.mainstay.topics.rules.BatchRules;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/// Divides a Kafka producer's batch by the delay headers of its records. Records with equal headers
/// stay together and in order.
public final class DelaySplitter {
    private static final String DELAY = "mainstay-delay-ms";
    private static final String DELIVER_AT = "mainstay-deliver-at";
    private static final Pattern MILLISECONDS = Pattern.compile("[0-9]{1,14}");

    /// Longer than both names and all valid values.
    private static final int PREFIX_BYTES = 24;

    private static final int MAX_DECOMPRESSED_BYTES = 8 << 20;
    private static final int MAX_PARTS = 10_000;
    private static final Hold IMMEDIATE = Hold.delay(0, Hold.ANY_TOKEN);

    public sealed interface Result {}

    /// No record is delayed.
    public record Undelayed() implements Result {}

    public record Delayed(DeferredBatch batch) implements Result {}

    public record Invalid(Rejected<AppendedBatch> rejection) implements Result {}

    private DelaySplitter() {}

    /// @param batch accepted by [BatchValidator]; not modified
    public static Result split(ByteBuffer batch, BatchPolicy policy, long nowMs) {
        Hold first = IMMEDIATE;
        boolean mixed = false;
        try (StoredBatchReader reader = new StoredBatchReader(batch)) {
            for (int index = 0; reader.next(); index++) {
                Hold hold = readHold(reader);
                if (hold == null) {
                    return invalid(
                            index,
                            "Headers %s and %s must be milliseconds as 1 to 14 decimal digits");
                }
                if (!hold.equals(IMMEDIATE) && BatchHeader.read(batch).isTransactional()) {
                    return invalid(index, "Headers %s and %s are not supported in transactions");
                }
                first = index == 0 ? hold : first;
                mixed |= !hold.equals(first);
            }
            if (mixed) {
                return divide(batch, policy, nowMs);
            }
        } catch (IOException | RuntimeException e) {
            return new Invalid(
                    new Rejected<>(
                            AppendError.INVALID,
                            "Cannot read the delay headers of the batch: " + e));
        }
        return first.equals(IMMEDIATE)
                ? new Undelayed()
                : new Delayed(DeferredBatch.whole(first.startingAt(nowMs), batch));
    }

    private static Invalid invalid(int index, String format) {
        String message = String.format(format, DELAY, DELIVER_AT);
        return new Invalid(
                new Rejected<>(
                        new InvalidRecords(
                                AppendError.INVALID, List.of(new RecordError(index, message))),
                        message));
    }

    /// Returns `null` if a value is malformed. The last header of a name counts.
    private static @Nullable Hold readHold(StoredBatchReader reader) {
        reader.readPrefix(reader.readLength(), 0);
        reader.readPrefix(reader.readLength(), 0);
        long delayMs = 0;
        long atMs = 0;
        for (int left = reader.readLength(); left > 0; left--) {
            String name = readText(reader);
            String value = readText(reader);
            if (name.equals(DELAY)) {
                delayMs = parse(value);
            } else if (name.equals(DELIVER_AT)) {
                atMs = parse(value);
            }
        }
        return delayMs < 0 || atMs < 0 ? null : new Hold(false, atMs, delayMs, Hold.ANY_TOKEN);
    }

    private static String readText(StoredBatchReader reader) {
        byte[] bytes = reader.readPrefix(reader.readLength(), PREFIX_BYTES);
        return bytes == null ? "" : new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private static long parse(String value) {
        return MILLISECONDS.matcher(value).matches() ? Long.parseLong(value) : -1;
    }

    private static Result divide(ByteBuffer batch, BatchPolicy policy, long nowMs)
            throws IOException {
        Map<Hold, PartBuilder> builders = new LinkedHashMap<>();
        try (StoredBatchReader headers = new StoredBatchReader(batch);
                RecordCursor records = new RecordCursor(batch, Integer.MAX_VALUE)) {
            for (long bytes = 0; headers.next(); ) {
                bytes += headers.remaining() + BatchRewriter.MAX_HEAD_BYTES;
                if (bytes > MAX_DECOMPRESSED_BYTES || builders.size() > MAX_PARTS) {
                    return tooLarge();
                }
                records.readHead();
                builders.computeIfAbsent(
                                Objects.requireNonNull(readHold(headers)), _ -> new PartBuilder())
                        .add(records);
            }
        }
        Compression codec =
                Objects.requireNonNullElse(
                        policy.compression(),
                        Compression.of(CompressionType.forId(BatchHeader.codec(batch))).build());
        ByteBuffer immediate = null;
        List<DeferredBatch.Part> parts = new ArrayList<>();
        for (Map.Entry<Hold, PartBuilder> each : builders.entrySet()) {
            ByteBuffer part = each.getValue().build(batch, codec);
            if (part == null) {
                return tooLarge();
            } else if (each.getKey().equals(IMMEDIATE)) {
                immediate = part;
            } else {
                parts.add(new DeferredBatch.Part(each.getKey().startingAt(nowMs), part));
            }
        }
        if (immediate != null && policy.logAppendTime()) {
            BatchRules.setLogAppendTime(immediate, nowMs);
        }
        DeferredBatch deferred = new DeferredBatch(immediate, parts);
        return HeldCommandCodec.deferBytes(deferred) > BatchRules.MAX_SMALL_BYTES
                ? tooLarge()
                : new Delayed(deferred);
    }

    private static Invalid tooLarge() {
        return new Invalid(
                new Rejected<>(
                        AppendError.TOO_LARGE,
                        "Batch with different delays exceeds 1 MiB when divided, or 8 MiB decompressed; lower the producer's batch.size"));
    }

    private static final class PartBuilder {
        private final ByteArrayOutputStream records = new ByteArrayOutputStream();
        private final ByteBuffer scratch = ByteBuffer.allocate(BatchRewriter.MAX_HEAD_BYTES);
        private int count;
        private long maxTimestamp = -1;

        void add(RecordCursor cursor) throws IOException {
            maxTimestamp = Math.max(maxTimestamp, cursor.timestamp());
            BatchRewriter.copyRecord(cursor, count++, scratch, records);
        }

        /// Returns `null` if it is too large.
        @Nullable ByteBuffer build(ByteBuffer original, Compression codec) throws IOException {
            ByteBuffer plain = ByteBuffer.allocate(BatchHeader.BYTES + records.size());
            plain.put(original.slice(original.position(), BatchHeader.BYTES))
                    .put(records.toByteArray())
                    .flip();
            plain.putShort(BatchHeader.ATTRIBUTES_AT, (short) BatchHeader.UNCOMPRESSED)
                    .putInt(BatchHeader.LAST_OFFSET_DELTA_AT, count - 1)
                    .putLong(BatchHeader.MAX_TIMESTAMP_AT, maxTimestamp)
                    .putInt(BatchHeader.COUNT_AT, count);
            BatchHeader.clearProducer(plain);
            ByteBuffer part = BatchRewriter.rewrite(plain, codec, BatchRules.MAX_SMALL_BYTES);
            return part == null ? null : part.putInt(BatchHeader.CRC_AT, BatchRules.crc(part));
        }
    }
}
