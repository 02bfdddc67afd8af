package io.mainstay.head.dtm;

import io.mainstay.common.Result;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceRegistry;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// Resolves `lb://service/path` by round robin over the service's instances that are up.
/// Thread-safe.
final class BranchLoadBalancer {

    private final ServiceRegistry registry;
    private final AtomicInteger counter = new AtomicInteger();

    BranchLoadBalancer(ServiceRegistry registry) {
        this.registry = registry;
    }

    /// Calls `done`, on any thread, once [#next] knows the service's instances.
    void load(String namespace, String service, Consumer<Result<Result.Empty>> done) {
        registry.load(ReadScope.ofService(namespace, service.toUpperCase(Locale.ROOT)), done);
    }

    /// Returns `scheme://host:port` of the next instance; empty if none is up.
    Optional<String> next(String namespace, String service) {
        var view = registry.view(namespace);
        ServiceInstancesView found = view.service(service);
        // Eureka clients register names in upper case, but look them up in any case.
        found = found == null ? view.service(service.toUpperCase(Locale.ROOT)) : found;
        if (found == null) {
            return Optional.empty();
        }
        List<RegisteredInstance> up =
                found.instances().stream()
                        .filter(
                                each ->
                                        each.status() == ServiceInstanceStatus.UP
                                                && each.weight() > 0)
                        .toList();
        return up.isEmpty()
                ? Optional.empty()
                : Optional.of(address(up.get(Math.floorMod(counter.getAndIncrement(), up.size()))));
    }

    private static String address(RegisteredInstance instance) {
        boolean isPlainHttp = instance.port().enabled();
        String host = instance.ip().isEmpty() ? instance.host() : instance.ip();
        return "%s://%s:%d"
                .formatted(
                        isPlainHttp ? "http" : "https",
                        host.contains(":") ? "[" + host + "]" : host,
                        (isPlainHttp ? instance.port() : instance.securePort()).number());
    }
}
