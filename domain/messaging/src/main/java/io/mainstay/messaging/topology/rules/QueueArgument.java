package io.mainstay.messaging.topology.rules;

import io.mainstay.messaging.api.QueueView.Type;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// A `queue.declare` argument that RabbitMQ supports, with its queue types and valid values. An
/// argument that only other queue types support is rejected. An argument that no type supports is
/// stored and ignored.
///
/// @param types the queue types that support the argument
/// @param validator validates the value
public record QueueArgument(String name, Set<Type> types, Validator validator) {

    public static final String TYPE = "x-queue-type";

    private static final long MAX_STREAM_SEGMENT_BYTES = 3_000_000_000L;
    private static final Set<Type> ALL = EnumSet.allOf(Type.class);
    private static final Set<Type> NO_STREAM = EnumSet.of(Type.CLASSIC, Type.QUORUM);
    private static final Set<Type> CLASSIC = EnumSet.of(Type.CLASSIC);
    private static final Set<Type> QUORUM = EnumSet.of(Type.QUORUM);
    private static final Set<Type> STREAM = EnumSet.of(Type.STREAM);

    /// RabbitMQ has one argument list per queue type. The list for quorum queues starts with these,
    /// in this order.
    private static final List<String> QUORUM_ORDER =
            List.of(
                    "x-dead-letter-exchange",
                    "x-dead-letter-routing-key",
                    "x-dead-letter-strategy",
                    "x-expires",
                    "x-max-length",
                    "x-max-length-bytes",
                    "x-max-in-memory-length",
                    "x-max-in-memory-bytes",
                    "x-overflow",
                    "x-single-active-consumer",
                    TYPE,
                    "x-quorum-initial-group-size",
                    "x-delivery-limit",
                    "x-message-ttl",
                    "x-queue-leader-locator");

    private static final Map<String, QueueArgument> BY_NAME = new LinkedHashMap<>();
    private static final Map<Type, List<String>> SUPPORTED_BY_TYPE = new EnumMap<>(Type.class);

    static {
        register("x-expires", NO_STREAM, ArgumentValidators::expiry);
        register("x-message-ttl", NO_STREAM, ArgumentValidators::ttl);
        register("x-dead-letter-exchange", NO_STREAM, ArgumentValidators::string);
        register("x-dead-letter-routing-key", NO_STREAM, ArgumentValidators::deadLetterRoutingKey);
        register(
                "x-dead-letter-strategy",
                QUORUM,
                ArgumentValidators.oneOf("invalid_dlx_strategy", "at-most-once", "at-least-once"));
        register("x-max-length", NO_STREAM, ArgumentValidators::notNegative);
        register("x-max-length-bytes", ALL, ArgumentValidators::notNegative);
        register("x-max-in-memory-length", QUORUM, ArgumentValidators::notNegative);
        register("x-max-in-memory-bytes", QUORUM, ArgumentValidators::notNegative);
        register("x-max-priority", CLASSIC, ArgumentValidators::priority);
        register(
                "x-overflow",
                NO_STREAM,
                ArgumentValidators.oneOf(
                        "invalid_overflow", "drop-head", "reject-publish", "reject-publish-dlx"));
        // Streams accept this argument but ignore it.
        register("x-queue-mode", EnumSet.of(Type.CLASSIC, Type.STREAM), ArgumentValidators::mode);
        register("x-queue-version", CLASSIC, ArgumentValidators::version);
        register("x-single-active-consumer", NO_STREAM, ArgumentValidators::bool);
        register(TYPE, ALL, ArgumentValidators::acceptAny);
        register("x-queue-master-locator", CLASSIC, ArgumentValidators::acceptAny);
        // RabbitMQ limits this to quorum queues since 4.3; earlier versions accept it for all
        // types. Stream consumers never time out.
        register("x-consumer-timeout", ALL, ArgumentValidators::notNegative);
        register("x-consumer-disconnected-timeout", QUORUM, ArgumentValidators::unsupported);
        register("x-quorum-initial-group-size", QUORUM, ArgumentValidators::positive);
        register("x-member-placement-tag", QUORUM, ArgumentValidators::unsupported);
        register("x-delivery-limit", QUORUM, ArgumentValidators::integer);
        register("x-delayed-retry-type", QUORUM, ArgumentValidators::unsupported);
        register("x-delayed-retry-min", QUORUM, ArgumentValidators::unsupported);
        register("x-delayed-retry-max", QUORUM, ArgumentValidators::unsupported);
        register("x-max-age", STREAM, ArgumentValidators::maxAge);
        register("x-stream-max-segment-size-bytes", STREAM, ArgumentValidators::notNegative);
        register("x-stream-filter-size-bytes", STREAM, ArgumentValidators::notNegative);
        register("x-initial-cluster-size", STREAM, ArgumentValidators::positive);
        // Mainstay extensions. RabbitMQ stores these arguments and ignores them.
        register(TopicArgument.NAME, STREAM, ArgumentValidators::string);
        register(ReplicaCountRules.ARGUMENT, ALL, ArgumentValidators::positive);
        register(
                "x-queue-leader-locator",
                ALL,
                ArgumentValidators.oneOf(
                        "invalid_queue_locator_arg",
                        "client-local",
                        "balanced",
                        "random",
                        "least-leaders"));
        for (Type type : Type.values()) {
            SUPPORTED_BY_TYPE.put(type, namesInComparisonOrder(type));
        }
    }

    private static void register(String name, Set<Type> types, Validator validator) {
        BY_NAME.put(name, new QueueArgument(name, types, validator));
    }

    /// Validates an argument's value. Returns the error in RabbitMQ's wording, or `null` if the
    /// value is valid.
    @FunctionalInterface
    public interface Validator {
        @Nullable String validate(Object value, FieldTable arguments);
    }

    static @Nullable QueueArgument find(String name) {
        return BY_NAME.get(name);
    }

    /// Returns the names of the arguments that a queue type supports, in the order in which
    /// RabbitMQ compares them.
    static List<String> supportedNames(Type type) {
        return SUPPORTED_BY_TYPE.getOrDefault(type, List.of());
    }

    private static List<String> namesInComparisonOrder(Type type) {
        List<String> first = type == Type.QUORUM ? QUORUM_ORDER : List.of();
        Stream<String> others =
                BY_NAME.values().stream()
                        .filter(argument -> argument.types.contains(type))
                        .map(QueueArgument::name)
                        .filter(name -> !first.contains(name));
        return Stream.concat(first.stream(), others).toList();
    }

    /// Returns the declared type name, or `classic` if none is given.
    static Object typeName(FieldTable arguments) {
        Object name = arguments.get(TYPE);
        return name == null || name.equals("") || name.equals("undefined") ? "classic" : name;
    }

    /// Returns the declared type, or `null` if the type is unknown.
    public static @Nullable Type type(FieldTable arguments) {
        return switch (String.valueOf(typeName(arguments))) {
            case "classic" -> Type.CLASSIC;
            case "quorum" -> Type.QUORUM;
            case "stream" -> Type.STREAM;
            default -> null;
        };
    }

    /// Validates the stream sizes for which RabbitMQ has dedicated error messages.
    static @Nullable String validateStreamSizes(FieldTable arguments) {
        Long segment = FieldNumbers.integer(arguments.get("x-stream-max-segment-size-bytes"));
        if (segment != null && segment > MAX_STREAM_SEGMENT_BYTES) {
            return "Exceeded max value for x-stream-max-segment-size-bytes";
        }
        Long filter = FieldNumbers.integer(arguments.get("x-stream-filter-size-bytes"));
        return filter != null && (filter < 16 || filter > 255)
                ? "Invalid value for x-stream-filter-size-bytes"
                : null;
    }
}
