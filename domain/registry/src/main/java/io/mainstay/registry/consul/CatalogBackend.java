package io.mainstay.registry.consul;

import io.mainstay.common.Result;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.api.ServiceRegistry;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;

/// The registry as the catalog needs it. Thread-safe; callbacks run on any thread.
public interface CatalogBackend {
    ServiceRegistry registry();

    /// Waits until a scope has every change that was acknowledged more than `maxAge` ago.
    void awaitCurrent(ReadScope scope, Duration maxAge, Consumer<Result<Result.Empty>> done);

    /// Returns a service; one that does not exist is empty, at a revision after its removal.
    ServiceInstancesView service(ServiceName name);

    /// Returns a number that grows with every change of the registry.
    long watermark();

    /// Sets the listener that runs after a service has changed in this node's views.
    void onChange(Consumer<ServiceName> listener);

    Set<InstanceKey> persistentInstances();

    boolean isLeader(ServiceName name);

    /// Returns -1 if no leader is known.
    int leaderOf(ServiceName name);

    /// Replaces or removes an instance, unless it has changed since `seen`.
    ///
    /// @param next null to remove it
    /// @param asLeader whether the write must fail unless this node still leads the service
    void replace(
            RegisteredInstance seen,
            @Nullable InstanceRegistration next,
            boolean asLeader,
            Consumer<Result<Long>> done);
}
