package io.mainstay.registry.api;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.NumberedEnum;

import org.jspecify.annotations.Nullable;

/// The status of an instance, reported by the instance or set by an operator. The names are
/// Eureka's.
public enum ServiceInstanceStatus implements NumberedEnum {
    /// Ready for traffic.
    UP(1),
    /// Do not send traffic: a health check failed.
    DOWN(2),
    /// Not yet ready.
    STARTING(3),
    /// Deliberately removed from traffic.
    OUT_OF_SERVICE(4),
    UNKNOWN(5);

    private final int number;

    ServiceInstanceStatus(int number) {
        this.number = number;
    }

    @Override
    public int number() {
        return number;
    }

    /// Encodes an absent status as 0.
    public static final class OrZero {
        private OrZero() {}

        public static void write(FieldWriter out, @Nullable ServiceInstanceStatus status) {
            out.number(status == null ? 0 : status.number);
        }

        public static @Nullable ServiceInstanceStatus read(FieldReader in) {
            long number = in.number();
            return number == 0 ? null : NumberedEnum.of(ServiceInstanceStatus.class, number);
        }
    }
}
