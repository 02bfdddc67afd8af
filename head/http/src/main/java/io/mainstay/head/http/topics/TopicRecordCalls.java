package io.mainstay.head.http.topics;

import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.PayloadText;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.RecordSearch;
import io.mainstay.topics.api.RecordSearch.RecordPreview;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Lets operators browse a topic partition's records from an offset or a time, optionally filtered
/// by key. No consumer offset changes.
final class TopicRecordCalls {

    private static final int DEFAULT_COUNT = 20;
    private static final int MAX_COUNT = 100;
    private static final int DEFAULT_BODY_BYTES = 1_024;
    private static final int MAX_BODY_BYTES = 64 << 10;

    private TopicRecordCalls() {}

    private record Selection(String from, long sinceMs, String key, int count, int bodyBytes) {}

    static void browse(AdminRequest request, TopicStore logs) throws BadRequestException {
        String from = request.query("from", "latest");
        Selection selection =
                new Selection(
                        from,
                        parseSinceMs(from),
                        request.query("key", ""),
                        request.query("count", DEFAULT_COUNT, MAX_COUNT),
                        request.query("bodyBytes", DEFAULT_BODY_BYTES, MAX_BODY_BYTES));
        TopicAdminCalls.findTopic(
                request, logs, topic -> findPartition(request, logs, topic, selection));
    }

    private static void findPartition(
            AdminRequest request, TopicStore logs, @Nullable TopicView topic, Selection selection) {
        String partition = request.pathParam(1);
        int index = partition.matches("\\d{1,9}") ? Integer.parseInt(partition) : -1;
        String subject = "partition %s of topic '%s'".formatted(partition, request.pathParam(0));
        if (topic == null || !topic.hasPartition(index)) {
            request.respondError(404, "no-partition", subject + " does not exist", "");
            return;
        }
        Consumer<Map<Long, PartitionOffsets>> onOffsets =
                offsets -> {
                    PartitionOffsets position = offsets.get(topic.partitionId(index));
                    if (position == null) {
                        request.respondError(
                                503, "no-partition", subject + " has no reachable leader", "");
                    } else {
                        search(request, logs, topic, index, position, selection);
                    }
                };
        logs.currentOffsets(List.of(topic.partitionId(index)))
                .thenAccept(request.onLoop(onOffsets));
    }

    private static void search(
            AdminRequest request,
            TopicStore logs,
            TopicView topic,
            int index,
            PartitionOffsets position,
            Selection selection) {
        RecordSearch search =
                new RecordSearch(
                        topic,
                        index,
                        startOffset(selection.from, position, selection.count),
                        selection.sinceMs,
                        selection.key.isEmpty()
                                ? null
                                : selection.key.getBytes(StandardCharsets.UTF_8),
                        selection.count,
                        selection.bodyBytes);
        AdminAuditLog.log(
                request.principal(),
                "browsing records of topic "
                        + topic.name()
                        + TopicRouteFactory.inNamespace(topic.namespace()),
                "started");
        Consumer<RecordSearch.Result> response = request.onLoop(result -> respond(request, result));
        logs.search(search).thenAccept(response);
    }

    /// `latest` starts `count` records before the end, so the oldest record still comes first.
    private static long startOffset(String from, PartitionOffsets position, int count) {
        return switch (from) {
            case "earliest" -> position.start();
            case "latest" -> Math.max(position.start(), position.end() - count);
            default -> from.matches("\\d{1,18}") ? Long.parseLong(from) : position.start();
        };
    }

    /// Returns -1 if `from` is not a time.
    static long parseSinceMs(String from) throws BadRequestException {
        if (from.equals("earliest") || from.equals("latest") || from.matches("\\d{1,18}")) {
            return -1;
        }
        try {
            return Math.max(0, OffsetDateTime.parse(from).toInstant().toEpochMilli());
        } catch (DateTimeParseException | ArithmeticException e) {
            throw new BadRequestException(
                    "from",
                    "from has an invalid value: '%s'".formatted(from),
                    "earliest, latest, an offset, or a time such as 2026-12-24T18:00:00Z");
        }
    }

    private static void respond(AdminRequest request, RecordSearch.Result result) {
        if (!result.error().isEmpty()) {
            request.respondError(409, "not-read", result.error(), "");
            return;
        }
        request.respond(
                200,
                new TopicRecordsJson(
                        result.records().stream().map(TopicRecordCalls::toJson).toList(),
                        result.next()));
    }

    private static TopicRecordJson toJson(RecordPreview record) {
        byte[] key = record.key();
        byte[] value = record.value();
        boolean truncated = value != null && value.length < record.bytes();
        RecordField payload = RecordField.of(value, truncated);
        Map<String, @Nullable String> headers = new LinkedHashMap<>();
        for (RecordSearch.Header header : record.headers()) {
            byte[] headerValue = header.value();
            headers.put(header.name(), headerValue == null ? null : textOrHex(headerValue));
        }
        return new TopicRecordJson(
                record.offset(),
                record.timeMs(),
                key == null ? null : textOrHex(key),
                record.bytes(),
                payload.value(),
                payload.encoding(),
                truncated,
                headers);
    }

    /// Returns the bytes as UTF-8 text, or as hex if they are not valid UTF-8.
    private static String textOrHex(byte[] bytes) {
        String text = PayloadText.decodeUtf8(ByteBuffer.wrap(bytes), true);
        return text == null ? "0x" + HexFormat.of().formatHex(bytes) : text;
    }
}
