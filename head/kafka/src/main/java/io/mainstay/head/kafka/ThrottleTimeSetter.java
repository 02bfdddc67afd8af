package io.mainstay.head.kafka;

import org.apache.kafka.common.protocol.ApiMessage;

import java.lang.reflect.Method;
import java.util.Optional;

/// The field of almost all answers that says how long a client has to wait. The generated classes have it each for itself, without a type in common.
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

    /// Does nothing where an answer has no such field.
    static void set(ApiMessage response, int throttleMs) {
        SETTERS.get(response.getClass())
                .ifPresent(
                        setter -> {
                            try {
                                setter.invoke(response, throttleMs);
                            } catch (ReflectiveOperationException e) {
                                throw new IllegalStateException("Cannot call setThrottleTimeMs on a Kafka response", e);
                            }
                        });
    }
}
