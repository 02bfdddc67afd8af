package io.mainstay.head.gateway;

import io.mainstay.common.Result;
import io.mainstay.head.gateway.upstream.UpstreamLoadBalancer;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.api.ServiceRegistry;

import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/// Looks services up in this node's registry.
record NodeRegistryLookup(ServiceRegistry registry) implements UpstreamLoadBalancer.RegistryLookup {
    @Override
    public @Nullable ServiceInstancesView of(String namespace, String service) {
        return !registry.isComplete() && !registry.isKnown(ReadScope.ofService(namespace, service))
                ? null
                : registry.view(namespace).service(service);
    }

    @Override
    public boolean mayExist(String namespace, String service) {
        return registry.mayExist(new ServiceName(namespace, service));
    }

    @Override
    public @Nullable CompletableFuture<Result<Result.Empty>> load(
            String namespace, String service) {
        if (registry.isComplete()) {
            return null;
        }
        ReadScope scope = ReadScope.ofService(namespace, service.toUpperCase(Locale.ROOT));
        if (registry.isKnown(scope)) {
            return null;
        }
        CompletableFuture<Result<Result.Empty>> loaded = new CompletableFuture<>();
        registry.load(scope, loaded::complete);
        return loaded;
    }
}
