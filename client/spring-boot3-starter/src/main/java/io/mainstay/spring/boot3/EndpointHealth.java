package io.mainstay.spring.boot3;

import io.mainstay.client.InstanceStatus;
import io.mainstay.spring.ApplicationHealth;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.health.HealthComponent;
import org.springframework.boot.actuate.health.HealthEndpoint;

/// The health endpoint decides, so the order of states and the groups that the application configured hold here, too.
final class EndpointHealth implements ApplicationHealth {
    private final HealthEndpoint endpoint;
    private final @Nullable String group;

    /// @param group `null`: everything
    EndpointHealth(HealthEndpoint endpoint, @Nullable String group) {
        this.endpoint = endpoint;
        this.group = group;
    }

    @Override
    public InstanceStatus look() {
        HealthComponent found = group == null ? endpoint.health() : endpoint.healthForPath(group);
        if (found == null) {
            throw new IllegalStateException(
                    "mainstay.discovery.health-check.group is '"
                            + group
                            + "', but no health group has that name");
        }
        return ApplicationHealth.of(found.getStatus().getCode());
    }
}
