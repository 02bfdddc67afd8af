package io.mainstay.spring;

import io.mainstay.client.InstanceStatus;

/// The result of the application's own health checks. Spring Boot 3 and 4 each have their own
/// implementation.
@FunctionalInterface
public interface ApplicationHealth {

    /// Runs the health checks and blocks until they finish.
    InstanceStatus look();

    /// Maps an actuator status to an instance status.
    ///
    /// @param status `UP`, `DOWN`, `OUT_OF_SERVICE` or a custom status of the application
    static InstanceStatus of(String status) {
        return switch (status) {
            case "UP" -> InstanceStatus.UP;
            case "DOWN" -> InstanceStatus.DOWN;
            case "OUT_OF_SERVICE" -> InstanceStatus.OUT_OF_SERVICE;
            // No check has a definite result, so accept traffic as if there were no checks.
            case "UNKNOWN" -> InstanceStatus.UP;
            default -> InstanceStatus.DOWN;
        };
    }
}
