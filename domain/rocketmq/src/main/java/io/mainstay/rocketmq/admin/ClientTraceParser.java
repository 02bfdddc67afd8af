package io.mainstay.rocketmq.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.rocketmq.api.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Parses the messages that clients write to the trace topic. `\2` ends a record, and `\1` a field.
///
/// ```
///                 1        2       3      4        5     6        7     8
/// Pub             time     region  group  topic    id    …   10: duration, 13: success
/// SubBefore       time     region  group  request  id    retries
/// SubAfter        request  id      duration success keys code     time  group
/// EndTransaction  time     region  group  topic    id    …   11: state, 12: after a check
/// Recall          time     region  group  topic    id    success
/// ```
final class ClientTraceParser {

    private static final int MAX_EVENTS = 100;
    private static final int FIELDS = 15;
    private static final Pattern RECORD_END = Pattern.compile("\u0002");

    private ClientTraceParser() {}

    /// Returns the events of one message, and skips malformed records.
    static List<MessageTrace.Event> parse(StoredMessage batch, String uniqueKey) {
        return RECORD_END
                .splitAsStream(new String(batch.message().body(), UTF_8))
                .filter(line -> line.contains(uniqueKey))
                .map(ClientTraceParser::fieldsOf)
                .filter(fields -> fields[fields[0].equals("SubAfter") ? 2 : 5].equals(uniqueKey))
                .flatMap(fields -> Stream.ofNullable(toEvent(fields, batch)))
                .limit(MAX_EVENTS)
                .toList();
    }

    /// Older clients write fewer fields.
    private static String[] fieldsOf(String line) {
        return (line + "\u0001".repeat(FIELDS)).split("\u0001", FIELDS);
    }

    private static MessageTrace.@Nullable Event toEvent(String[] fields, StoredMessage batch) {
        boolean isAfter = fields[0].equals("SubAfter");
        long timeMs = number(fields[isAfter ? 7 : 1], batch.storedMs());
        BiFunction<String, String, MessageTrace.Event> event =
                (type, detail) ->
                        new MessageTrace.Event(
                                timeMs,
                                type,
                                fields[isAfter ? 8 : 3],
                                batch.message().bornHost(),
                                detail);
        return switch (fields[0]) {
            case "Pub" ->
                    event.apply(
                            fields[13].equals("false") ? "send-failed" : "sent",
                            fields[10] + " ms");
            case "SubBefore" -> event.apply("delivered", "attempt " + (number(fields[6], 0) + 1));
            case "SubAfter" ->
                    event.apply(
                            fields[4].equals("true") ? "consumed" : "consume-failed",
                            fields[3] + " ms");
            case "EndTransaction" ->
                    event.apply(
                            fields[12].equals("true") ? "transaction-checked" : "transaction-ended",
                            fields[11]);
            case "Recall" ->
                    event.apply(fields[6].equals("true") ? "recalled" : "recall-failed", "");
            default -> null;
        };
    }

    private static long number(String text, long fallback) {
        return text.matches("\\d{1,15}") ? Long.parseLong(text) : fallback;
    }
}
