package io.mainstay.head.amqp10.message;

import io.mainstay.common.selector.Selector;
import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.messaging.message.StoredMessage;

import org.apache.qpid.protonj2.types.UnsignedLong;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// RabbitMQ's filters for the consumer of a stream: filter values, property filters and an SQL filter.
/// A message must match all of them. Confined to the event loop.
public final class StreamFilter {
    private static final String VALUE_HEADER = "x-stream-filter-value";

    private static final Map<Object, String> NAMES_BY_CODE =
            Map.of(
                    UnsignedLong.valueOf(0x120),
                    "amqp:sql-filter",
                    UnsignedLong.valueOf(0x173),
                    "amqp:properties-filter",
                    UnsignedLong.valueOf(0x174),
                    "amqp:application-properties-filter");

    private final LongSupplier nowMs;
    private final Set<String> values = new HashSet<>();
    private final List<Predicate<MessageFields>> expressions = new ArrayList<>();
    private boolean matchesUnfiltered;
    private int conditions;

    public StreamFilter(LongSupplier nowMs) {
        this.nowMs = nowMs;
    }

    /// Adds a filter of a source. Returns false if the descriptor is not that of a stream filter.
    public boolean add(Object descriptor, @Nullable Object value) throws Amqp10Exception {
        String name = NAMES_BY_CODE.getOrDefault(descriptor, descriptor.toString());
        switch (name) {
            case "rabbitmq:stream-filter" -> {
                for (Object each :
                        value instanceof List<?> list ? list : Collections.singletonList(value)) {
                    values.add(require(String.class, each, name));
                }
            }
            case "rabbitmq:stream-match-unfiltered" ->
                    matchesUnfiltered = require(Boolean.class, value, name);
            case "amqp:sql-filter" -> addSql(require(String.class, value, name));
            case "amqp:properties-filter", "amqp:application-properties-filter" -> {
                Map<?, ?> fields = require(Map.class, value, name);
                for (Map.Entry<?, ?> entry : fields.entrySet()) {
                    String field = String.valueOf(entry.getKey());
                    addProperty(
                            name.equals("amqp:properties-filter")
                                    ? MessageFields.property(field)
                                    : MessageFields.applicationProperty(field),
                            entry.getValue());
                }
            }
            default -> {
                return false;
            }
        }
        if (conditions > Selector.MAX_PREDICATES) {
            throw Amqp10Exception.invalidField(
                    "The filters have more than %d conditions".formatted(Selector.MAX_PREDICATES));
        }
        return true;
    }

    private static <T> T require(Class<T> type, @Nullable Object value, String filter)
            throws Amqp10Exception {
        if (value == null || !type.isInstance(value)) {
            throw Amqp10Exception.invalidField(
                    "The filter %s needs a value of the type %s"
                            .formatted(filter, type.getSimpleName()));
        }
        return type.cast(value);
    }

    /// A reference of `null` matches any value.
    private void addProperty(MessageFields.Getter field, @Nullable Object reference)
            throws Amqp10Exception {
        if (reference instanceof List
                || reference instanceof Map
                || (reference != null && reference.getClass().isArray())) {
            throw Amqp10Exception.invalidField(
                    "A property filter cannot compare a list, a map or an array");
        }
        if (MessageFields.comparable(reference) instanceof Object wanted) {
            conditions++;
            expressions.add(
                    message ->
                            matchesReference(wanted, MessageFields.comparable(field.get(message))));
        }
    }

    private static boolean matchesReference(Object reference, @Nullable Object value) {
        if (reference instanceof String pattern && value instanceof String text) {
            if (pattern.startsWith("&p:")) {
                return text.startsWith(pattern.substring(3));
            }
            if (pattern.startsWith("&s:")) {
                return text.endsWith(pattern.substring(3));
            }
            return text.equals(pattern.startsWith("&&") ? pattern.substring(1) : pattern);
        }
        return reference.equals(value);
    }

    private void addSql(String text) throws Amqp10Exception {
        Selector selector;
        try {
            selector = Selector.parseAmqp(text);
        } catch (IllegalArgumentException invalid) {
            throw Amqp10Exception.invalidField("Invalid SQL filter: " + invalid.getMessage());
        }
        Map<String, MessageFields.Getter> getters = new HashMap<>();
        for (String name : selector.names()) {
            getters.put(name, getterOf(name));
        }
        conditions += selector.predicates();
        expressions.add(
                message ->
                        selector.matches(
                                name ->
                                        MessageFields.comparable(
                                                Objects.requireNonNull(getters.get(name))
                                                        .get(message))));
    }

    private MessageFields.Getter getterOf(String name) throws Amqp10Exception {
        if (name.equals("UTC()")) {
            return _ -> nowMs.getAsLong();
        }
        int dot = name.startsWith("[") ? -1 : name.indexOf('.');
        String field = name.substring(dot + 1);
        if (field.startsWith("[")) {
            field = field.substring(1, field.length() - 1).replace("[[", "[").replace("]]", "]");
        }
        String section = name.substring(0, Math.max(0, dot));
        if ((section.equals("h") || section.equals("header")) && field.equals("priority")) {
            return MessageFields::priority;
        }
        return switch (section) {
            case "", "a", "application_properties" -> MessageFields.applicationProperty(field);
            case "p", "properties" -> MessageFields.property(field.replace('_', '-'));
            default ->
                    throw Amqp10Exception.invalidField(
                            "An SQL filter cannot read '%s' (allowed: header.priority, properties, application properties)"
                                    .formatted(name));
        };
    }

    public boolean isEmpty() {
        return values.isEmpty() && expressions.isEmpty();
    }

    public boolean matches(StoredMessage message, boolean forJms) {
        if (!values.isEmpty()
                && !(message.decodeProperties().headers().get(VALUE_HEADER) instanceof String value
                                && !value.isEmpty()
                        ? values.contains(value)
                        : matchesUnfiltered)) {
            return false;
        }
        if (expressions.isEmpty()) {
            return true;
        }
        MessageFields fields = MessageExporter.fieldsOf(message, forJms);
        return expressions.stream().allMatch(expression -> expression.test(fields));
    }
}
