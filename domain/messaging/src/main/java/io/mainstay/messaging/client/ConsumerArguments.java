package io.mainstay.messaging.client;

import io.mainstay.messaging.api.QueueSession.StreamOffset;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTypeNames;
import io.mainstay.messaging.message.FieldValue;

import org.jspecify.annotations.Nullable;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses and validates the arguments of a consumer.
public final class ConsumerArguments<E extends Exception> {

    private static final String PRIORITY = "x-priority";
    private static final String FAILOVER = "x-cancel-on-ha-failover";
    private static final String OFFSET = "x-stream-offset";
    private static final Pattern INTERVAL = Pattern.compile("([0-9]{1,9})([YMDhms])");

    /// Larger than any real timestamp, yet far from overflowing when converted to milliseconds.
    private static final long MAX_SECONDS = Long.MAX_VALUE / 1_000_000;

    private final ClientErrors<E> errors;

    public ConsumerArguments(ClientErrors<E> errors) {
        this.errors = errors;
    }

    public int priority(QueueView queue, FieldTable arguments) throws E {
        Object value = arguments.get(PRIORITY);
        if (value == null) {
            return 0;
        }
        Long number = toLong(value);
        if (number == null) {
            throw errors.create(
                    ClientErrors.Kind.INVALID,
                    "invalid arg '%s' for queue '%s' in vhost '%s': \"expected integer, got %s\""
                            .formatted(
                                    PRIORITY,
                                    queue.name(),
                                    queue.vhost(),
                                    FieldTypeNames.name(value)));
        }
        return Math.clamp(number, Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    /// Validates `x-cancel-on-ha-failover`. The argument has no effect, because leader changes are
    /// transparent to consumers.
    public void checkFailover(QueueView queue, FieldTable arguments) throws E {
        Object value = arguments.get(FAILOVER);
        if (value != null && !(value instanceof Boolean)) {
            throw errors.create(
                    ClientErrors.Kind.INVALID,
                    "invalid arg '%s' for %s: {unacceptable_type,%s}"
                            .formatted(
                                    FAILOVER,
                                    ClientErrors.describe(queue),
                                    FieldTypeNames.name(value)));
        }
    }

    /// Enforces RabbitMQ's rules for stream consumers, with its error messages.
    public void checkStream(QueueView queue, boolean autoAck, int prefetch, FieldTable arguments)
            throws E {
        if (queue.type() != QueueView.Type.STREAM) {
            return;
        }
        String description = ClientErrors.describe(queue);
        if (arguments.get(PRIORITY) != null) {
            throw errors.create(
                    ClientErrors.Kind.INVALID,
                    "invalid arg '%s' for %s of queue type rabbit_stream_queue"
                            .formatted(PRIORITY, description));
        }
        if (prefetch == 0) {
            throw errors.create(
                    ClientErrors.Kind.INVALID,
                    "consumer prefetch count is not set for '%s'".formatted(description));
        }
        if (autoAck) {
            throw errors.unsupportedByStreams("automatic acknowledgement", queue);
        }
    }

    /// Returns the consumer's start offset. It applies to streams only.
    ///
    /// @param nowMs the Unix time that intervals are subtracted from
    public StreamOffset offset(QueueView queue, FieldTable arguments, long nowMs) throws E {
        Object value = arguments.get(OFFSET);
        if (value == null || queue.type() != QueueView.Type.STREAM) {
            return new StreamOffset.Next();
        }
        StreamOffset offset =
                switch (value) {
                    case String text -> offset(text, nowMs);
                    case FieldValue.Timestamp(long seconds) ->
                            new StreamOffset.Since(Math.clamp(seconds, 0, MAX_SECONDS) * 1_000);
                    default -> {
                        Long number = toLong(value);
                        yield number == null ? null : new StreamOffset.At(number);
                    }
                };
        if (offset == null) {
            String problem =
                    value instanceof String text
                            ? "{invalid_stream_offset_arg,{longstr,<<\"%s\">>}}".formatted(text)
                            : "expected first, last, next, an offset, a timestamp, or an interval such as 2h";
            throw errors.create(
                    ClientErrors.Kind.INVALID,
                    "invalid arg '%s' for %s: %s"
                            .formatted(OFFSET, ClientErrors.describe(queue), problem));
        }
        return offset;
    }

    private static @Nullable StreamOffset offset(String text, long nowMs) {
        return switch (text) {
            case "first" -> new StreamOffset.First();
            case "last" -> new StreamOffset.Last();
            case "next" -> new StreamOffset.Next();
            default -> {
                Matcher interval = INTERVAL.matcher(text);
                if (!interval.matches()) {
                    yield null;
                }
                long seconds = Long.parseLong(interval.group(1)) * unitSeconds(interval.group(2));
                long ms = Math.min(seconds, MAX_SECONDS) * 1000;
                yield new StreamOffset.Since(Math.max(0, nowMs - ms));
            }
        };
    }

    private static long unitSeconds(String unit) {
        return switch (unit) {
            case "Y" -> 365L * 86_400;
            case "M" -> 30L * 86_400;
            case "D" -> 86_400;
            case "h" -> 3600;
            case "m" -> 60;
            default -> 1;
        };
    }

    private static @Nullable Long toLong(Object value) {
        return switch (value) {
            case Byte n -> n.longValue();
            case Short n -> n.longValue();
            case Integer n -> n.longValue();
            case Long n -> n;
            case FieldValue.UnsignedByte(int n) -> (long) n;
            case FieldValue.UnsignedShort(int n) -> (long) n;
            case FieldValue.UnsignedInt(long n) -> n;
            default -> null;
        };
    }
}
