package io.mainstay.topics.stream;

import io.mainstay.messaging.api.TopicRecordAccess.Entry;
import io.mainstay.messaging.api.TopicRecordAccess.Header;
import io.mainstay.topics.api.StoredRecords;
import io.mainstay.topics.share.DeadRecord;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Builds the records for a share group's dead letter topic. Their headers give the original
/// location and the reason for dead-lettering. The header names are from KIP-1191.
public final class DeadLetterRecords {

    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterRecords.class);

    private static final String PREFIX = "__dlq.errors.";

    /// The overhead of a record beyond its key, value and headers, and of a header beyond its name
    /// and value.
    private static final int RECORD_BYTES = 32;

    private static final int HEADER_BYTES = 10;

    private DeadLetterRecords() {}

    /// The share group and partition that the records came from.
    public record Origin(String group, String topic, int partition) {}

    /// @param count the number of requested records that the batch contains; at least one
    public record Batch(ByteBuffer bytes, int count) {}

    /// Builds a batch from as many leading records as fit.
    ///
    /// @param dead in offset order
    /// @param found the original records, starting at the first dead one; if empty, only headers
    ///     are written
    /// @param maxBytes the batch size limit; a larger record is written without its key and value
    public static Batch of(
            Origin origin, List<DeadRecord> dead, StoredRecords found, long timeMs, int maxBytes) {
        Map<Long, Entry> originals = new HashMap<>();
        long readEnd = found.bytes() == 0 ? Long.MAX_VALUE : found.nextOffset();
        try {
            if (found.bytes() > 0) {
                RecordBatchCodec.Decoded read =
                        RecordBatchCodec.decode(dead.getFirst().offset(), found.copy(), List.of());
                read.records().forEach(each -> originals.put(each.offset(), each));
                readEnd = Math.min(readEnd, read.next());
            }
        } catch (RecordBatchCodec.OversizedRecordException e) {
            // Written without its key and value, like any record above `maxBytes`.
            readEnd = dead.getFirst().offset() + 1;
        } catch (RuntimeException e) {
            LOG.warn(
                    "Cannot read the original records of {}; their dead letters contain only headers",
                    origin,
                    e);
        }
        List<Entry> letters = new ArrayList<>();
        int left = maxBytes;
        for (DeadRecord each : dead) {
            Entry letter = letter(origin, each, originals.get(each.offset()), timeMs);
            if (bytes(letter) > maxBytes) {
                letter = letter(origin, each, null, timeMs);
            }
            boolean fits = bytes(letter) <= left && each.offset() < readEnd;
            if (!fits && !letters.isEmpty()) {
                break;
            }
            left -= bytes(letter);
            letters.add(letter);
        }
        return new Batch(RecordBatchCodec.encode(letters), letters.size());
    }

    private static Entry letter(
            Origin origin, DeadRecord dead, @Nullable Entry original, long timeMs) {
        List<Header> headers = new ArrayList<>();
        if (original != null) {
            original.headers().stream()
                    .filter(each -> !each.name().startsWith(PREFIX))
                    .forEach(headers::add);
        }
        headers.add(header("topic", origin.topic()));
        headers.add(header("partition", Integer.toString(origin.partition())));
        headers.add(header("offset", Long.toString(dead.offset())));
        headers.add(header("group", origin.group()));
        headers.add(header("delivery.count", Integer.toString(dead.deliveryCount())));
        headers.add(
                header(
                        "message",
                        dead.rejected()
                                ? "Offset rejected by client."
                                : "Offset delivery count exceeded the threshold."));
        return new Entry(
                0,
                timeMs,
                original == null ? null : original.key(),
                original == null ? null : original.value(),
                headers);
    }

    private static Header header(String name, String value) {
        return new Header(PREFIX + name, value.getBytes(StandardCharsets.UTF_8));
    }

    private static int bytes(Entry letter) {
        int bytes = RECORD_BYTES + length(letter.key()) + length(letter.value());
        for (Header header : letter.headers()) {
            bytes +=
                    HEADER_BYTES
                            + header.name().getBytes(StandardCharsets.UTF_8).length
                            + length(header.value());
        }
        return bytes;
    }

    private static int length(byte @Nullable [] field) {
        return field == null ? 0 : field.length;
    }
}
