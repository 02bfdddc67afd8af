package io.mainstay.spring.boot4;

import io.mainstay.client.InstanceStatus;
import io.mainstay.spring.ApplicationHealth;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.health.actuate.endpoint.HealthDescriptor;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;

/// Reads the application's health from the actuator's health endpoint, so the configured status
/// order and health groups apply.
final class EndpointHealth implements ApplicationHealth {
    private final HealthEndpoint endpoint;
    private final @Nullable String group;

    /// @param group the health group; `null` for the overall health
    EndpointHealth(HealthEndpoint endpoint, @Nullable String group) {
        this.endpoint = endpoint;
        this.group = group;
    }

    @Override
    public InstanceStatus look() {
        HealthDescriptor found = group == null ? endpoint.health() : endpoint.healthForPath(group);
        if (found == null) {
            throw new IllegalStateException(
                    "mainstay.discovery.health-check.group is '"
                            + group
                            + "', but no health group has that name");
        }
        return ApplicationHealth.of(found.getStatus().getCode());
    }
}
