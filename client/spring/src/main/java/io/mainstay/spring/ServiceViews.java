package io.mainstay.spring;

import io.mainstay.client.MainstayClient;
import io.mainstay.client.ServiceView;
import io.mainstay.client.Subscription;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.ServiceInstance;

import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Keeps one subscription for each service that the application has looked up, for the
/// application's lifetime. Every lookup after the first is a memory read, which the node's pushes
/// keep up to date. Thread-safe.
public final class ServiceViews implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceViews.class);

    /// The max subscriptions that a node accepts from one client.
    private static final int MAX_SERVICES = 1_000;

    private final MainstayClient client;
    private final Duration firstViewTimeout;
    private final Runnable onChange;
    private final Map<String, CachedService> services = new ConcurrentHashMap<>();

    /// One service: its subscription, and its instances converted to Spring's types once per
    /// change.
    private record CachedService(
            Subscription subscription, Sinks.Many<List<ServiceInstance>> instances) {}

    /// @param onChange runs on the client's callback thread after each change of any view
    ServiceViews(MainstayClient client, Duration firstViewTimeout, Runnable onChange) {
        this.client = client;
        this.firstViewTimeout = firstViewTimeout;
        this.onChange = onChange;
    }

    /// Returns the instances that are UP. The first lookup of a service waits for its first view.
    List<ServiceInstance> instances(String service) {
        Subscription subscription = cachedService(service).subscription();
        ServiceView view = subscription.view();
        if (!view.known()) {
            view = awaitKnown(subscription);
        }
        return convert(view);
    }

    /// Emits the current list immediately, then every change. For a new service, the first list is
    /// emitted when its first view arrives, or is empty after the timeout. Never blocks or
    /// completes.
    Flux<List<ServiceInstance>> changes(String service) {
        CachedService cached = cachedService(service);
        Flux<List<ServiceInstance>> all = cached.instances().asFlux();
        if (cached.subscription().view().known()) {
            return all;
        }
        return Flux.merge(
                all,
                Mono.fromCallable(() -> warnNoView(service))
                        .delaySubscription(firstViewTimeout)
                        .takeUntilOther(all.next()));
    }

    /// Completes when the service's first view has arrived, or after the first-view timeout.
    Mono<Void> whenKnown(String service) {
        return cachedService(service).subscription().view().known()
                ? Mono.empty()
                : changes(service).next().then();
    }

    /// Returns the client's current view.
    ServiceView view(String service) {
        return cachedService(service).subscription().view();
    }

    @Override
    public void close() {
        services.values().forEach(cached -> cached.subscription().close());
        services.clear();
    }

    private CachedService cachedService(String service) {
        String name = service.toLowerCase(Locale.ROOT);
        CachedService existing = services.get(name);
        if (existing == null && services.size() >= MAX_SERVICES) {
            throw new IllegalStateException(
                    "Cannot look up service '%s': an application can look up at most %d service names."
                            .formatted(service, MAX_SERVICES));
        }
        return existing != null ? existing : services.computeIfAbsent(name, this::subscribe);
    }

    private CachedService subscribe(String service) {
        Sinks.Many<List<ServiceInstance>> sink = Sinks.many().replay().latest();
        Subscription subscription = client.subscribe(service);
        subscription.onChange(
                view -> {
                    if (view.known()) {
                        sink.tryEmitNext(convert(view));
                        onChange.run();
                    }
                });
        return new CachedService(subscription, sink);
    }

    private ServiceView awaitKnown(Subscription subscription) {
        try {
            ServiceView view = subscription.awaitKnown(firstViewTimeout);
            if (!view.known()) {
                warnNoView(subscription.service());
            }
            return view;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return subscription.view();
        }
    }

    private List<ServiceInstance> warnNoView(String service) {
        LOG.warn(
                "No view of service '{}' after {} ms: {}.",
                service,
                firstViewTimeout.toMillis(),
                client.state().connected()
                        ? "the node has not responded yet"
                        : "no node is connected (" + client.state().problem() + ")");
        return List.of();
    }

    private static List<ServiceInstance> convert(ServiceView view) {
        return view.up().stream().<ServiceInstance>map(MainstayServiceInstance::new).toList();
    }
}
