package io.mainstay.head.amqp10.message;

import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.message.DeathHeaders;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldValue;

import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnsignedInteger;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Converts the `x-death` header of a dead-lettered message to RabbitMQ's `x-opt-deaths` annotation.
final class DeathAnnotation {

    static final String HEADER = "x-death";
    static final String NAME = "x-opt-deaths";

    private DeathAnnotation() {}

    static Map<?, ?>[] of(List<?> deaths) {
        return deaths.stream()
                .filter(FieldTable.class::isInstance)
                .map(death -> convert((FieldTable) death))
                .toArray(Map<?, ?>[]::new);
    }

    private static Map<Symbol, @Nullable Object> convert(FieldTable death) {
        Map<Symbol, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put(Symbol.valueOf("queue"), FieldValues.text(death.get("queue")));
        fields.put(Symbol.valueOf("reason"), Symbol.valueOf(String.valueOf(death.get("reason"))));
        if (death.get("time") instanceof FieldValue.Timestamp time) {
            fields.put(Symbol.valueOf("first-time"), FieldValues.fromField(time));
            FieldValue.Timestamp last =
                    death.get(DeathHeaders.LAST_TIME) instanceof FieldValue.Timestamp later
                            ? later
                            : time;
            fields.put(Symbol.valueOf("last-time"), FieldValues.fromField(last));
        }
        if (death.get("original-expiration") instanceof String ttl && ttl.matches("[0-9]{1,10}")) {
            fields.put(
                    Symbol.valueOf("ttl"),
                    UnsignedInteger.valueOf(
                            Math.min(Long.parseLong(ttl), ComposedMessage.MAX_TTL_MS)));
        }
        fields.put(Symbol.valueOf("exchange"), FieldValues.text(death.get("exchange")));
        if (death.get("count") instanceof Long count) {
            fields.put(Symbol.valueOf("count"), UnsignedLong.valueOf(count));
        }
        if (death.get("routing-keys") instanceof List<?> keys) {
            fields.put(
                    Symbol.valueOf("routing-keys"),
                    keys.stream().map(String::valueOf).toArray(String[]::new));
        }
        return fields;
    }
}
