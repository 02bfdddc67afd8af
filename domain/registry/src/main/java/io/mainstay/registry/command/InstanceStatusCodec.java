package io.mainstay.registry.command;

import io.mainstay.common.Check;
import io.mainstay.registry.api.ServiceInstanceStatus;

/// Maps instance statuses to the numbers stored on disk. A number must never be reused.
final class InstanceStatusCodec {
    private InstanceStatusCodec() {}

    static int numberOf(ServiceInstanceStatus status) {
        return switch (status) {
            case UP -> 1;
            case DOWN -> 2;
            case STARTING -> 3;
            case OUT_OF_SERVICE -> 4;
            case UNKNOWN -> 5;
        };
    }

    static ServiceInstanceStatus statusOf(long number) {
        for (ServiceInstanceStatus status : ServiceInstanceStatus.values()) {
            if (numberOf(status) == number) {
                return status;
            }
        }
        Check.that(false, "Unknown instance status number %d", number);
        throw new AssertionError();
    }
}
