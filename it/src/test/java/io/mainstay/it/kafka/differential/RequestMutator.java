package io.mainstay.it.kafka.differential;

import org.apache.kafka.common.Uuid;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;

/// Makes a request slightly wrong by changing one of its values.
final class RequestMutator {

    /// Changing these would make the response depend on time or the client a broker, or store a
    /// negative offset.
    private static final Pattern FIXED =
            Pattern.compile(
                    ".*timeout_ms|max_wait_ms|min_bytes|replica_id|last_fetched_epoch|acks|retention_time_ms|start_offset");

    private final Random random;
    private final String unknownName;
    private int position;
    private int target;

    RequestMutator(Random random, String unknownName) {
        this.random = random;
        this.unknownName = unknownName;
    }

    KafkaMessage mutate(KafkaMessage request) {
        position = 0;
        target = -1;
        visit(request);
        if (position == 0) {
            return request;
        }
        target = random.nextInt(position);
        position = 0;
        return (KafkaMessage) visit(request);
    }

    private Object visit(Object value) {
        if (value instanceof KafkaMessage message) {
            Map<String, Object> fields = new LinkedHashMap<>(message.fields());
            fields.replaceAll(
                    (name, inner) -> FIXED.matcher(name).matches() ? inner : visit(inner));
            return new KafkaMessage(fields);
        }
        if (position++ == target) {
            return change(value);
        }
        return value instanceof List<?> list ? list.stream().map(this::visit).toList() : value;
    }

    private Object change(Object value) {
        return switch (value) {
            case Boolean flag -> !flag;
            case Long number ->
                    List.of(-2L, -1L, number + 1, number + 1, number + 20).get(random.nextInt(5));
            case Double number -> random.nextBoolean() ? -number : number + 0.5;
            case String _ -> random.nextInt(3) == 0 ? "" : unknownName;
            case Uuid _ -> random.nextBoolean() ? Uuid.ZERO_UUID : new Uuid(7, random.nextLong());
            case List<?> _ -> List.of();
            default -> value;
        };
    }
}
