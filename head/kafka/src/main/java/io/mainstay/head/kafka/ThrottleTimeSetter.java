package io.mainstay.head.kafka;

import org.apache.kafka.common.protocol.ApiMessage;

import java.lang.reflect.Method;
import java.util.Optional;

/// Sets `throttleTimeMs`, which almost all responses have. Uses reflection, because Kafka's
/// generated classes have no common type for this field.
final class ThrottleTimeSetter {

    private static final ClassValue<Optional<Method>> SETTERS =
            new ClassValue<>() {
                @Override
                protected Optional<Method> computeValue(Class<?> type) {
                    try {
                        return Optional.of(type.getMethod("setThrottleTimeMs", int.class));
                    } catch (NoSuchMethodException e) {
                        return Optional.empty();
                    }
                }
            };

    private ThrottleTimeSetter() {}

    /// Does nothing if the response has no such field.
    static void set(ApiMessage response, int throttleMs) {
        SETTERS.get(response.getClass())
                .ifPresent(
                        setter -> {
                            try {
                                setter.invoke(response, throttleMs);
                            } catch (ReflectiveOperationException e) {
                                throw new IllegalStateException(
                                        "Cannot call setThrottleTimeMs on a Kafka response", e);
                            }
                        });
    }
}
