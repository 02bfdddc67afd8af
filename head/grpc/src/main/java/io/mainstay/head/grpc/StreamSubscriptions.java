package io.mainstay.head.grpc;

import io.mainstay.registry.push.InstanceSelector;
import io.mainstay.registry.push.PushEngine;
import io.mainstay.registry.push.PushSubscription;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// The subscriptions of one [RegistryStream], by service name in upper case. Not thread-safe.
final class StreamSubscriptions {

    private final PushEngine push;
    private final Map<String, PushSubscription> byService = new ConcurrentHashMap<>();

    StreamSubscriptions(PushEngine push) {
        this.push = push;
    }

    /// Subscribes to the service, or replaces the selector of its subscription.
    ///
    /// @param usesReserve see [PushEngine#hasReserve]
    /// @param opener returns `null` if the service has too many selectors
    /// @return the reason for a rejection, which ends an earlier subscription too; or `null`
    @Nullable String put(
            String service,
            InstanceSelector selector,
            boolean usesReserve,
            Supplier<@Nullable PushSubscription> opener) {
        PushSubscription existing = byService.get(service);
        if (existing == null && byService.size() >= GrpcLimits.MAX_SUBSCRIPTIONS) {
            return "A stream can subscribe to at most %d services."
                    .formatted(GrpcLimits.MAX_SUBSCRIPTIONS);
        }
        if ((existing == null || !existing.selector().equals(selector))
                && !push.hasRoom(byService.size())
                && !(usesReserve && push.hasReserve())) {
            remove(service);
            return "Subscription rejected: the memory pool registry-subscriptions is full.";
        }
        if (existing != null && existing.select(selector)) {
            return null;
        }
        if (existing == null && opener.get() instanceof PushSubscription created) {
            byService.put(service, created);
            return null;
        }
        remove(service);
        return "Subscription rejected: service %s has reached the limit of %d different selectors per node."
                .formatted(service, PushEngine.MAX_SELECTORS);
    }

    void remove(String service) {
        if (byService.remove(service) instanceof PushSubscription removed) {
            removed.close();
        }
    }

    /// Any thread.
    int size() {
        return byService.size();
    }

    void onReady() {
        byService.values().forEach(PushSubscription::onReady);
    }

    void clear() {
        byService.values().forEach(PushSubscription::close);
        byService.clear();
    }
}
