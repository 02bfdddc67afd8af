package io.mainstay.head.eureka;

import io.mainstay.common.memory.PoolKind;
import io.mainstay.common.memory.ReservationQueue;
import io.mainstay.head.eureka.EurekaDocument.App;
import io.mainstay.head.web.HttpResponses;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Platform;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryView;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceRegistry;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// Handles Eureka fetches. A single service, a single instance and the delta come from the current
/// view. The full fetch of a large registry, including its hash, may be up to 500 ms stale.
final class EurekaReadHandler {

    /// A document with more instances is encoded on a worker thread from the start.
    private static final int MAX_INLINE_INSTANCES = 64;

    /// A larger registry is searched on a worker thread.
    private static final int MAX_INLINE_SCAN_INSTANCES = 1_000;

    private final Vertx vertx;
    private final ReservationQueue streams;
    private final ServiceRegistry registry;
    private final Clock clock;
    private final EurekaCacheManager caches;

    EurekaReadHandler(
            Vertx vertx, ServiceRegistry registry, Platform platform, EurekaCacheManager caches) {
        this.vertx = vertx;
        this.registry = registry;
        this.clock = platform.clock();
        this.streams = new ReservationQueue(platform.memory().pool(PoolKind.EUREKA_STREAMS));
        this.caches = caches;
    }

    void fetchAll(HttpServerRequest request, EurekaFormat format, String namespace) {
        sendCached(request, format, namespace, false);
    }

    void fetchDelta(HttpServerRequest request, EurekaFormat format, String namespace) {
        sendCached(request, format, namespace, true);
    }

    private void sendCached(
            HttpServerRequest request, EurekaFormat format, String namespace, boolean isDelta) {
        RegistryView view = registry.view(namespace);
        EurekaResponseCache cache = caches.of(view, format);
        EurekaBodyCache bodies = cache.body(isDelta, EurekaResponses.acceptsGzip(request));
        long now = clock.nanoTime();
        EurekaResponseBody body = bodies.fresh(view, now);
        int instances = isDelta ? view.recent().size() : EurekaBodyCache.instanceCount(view);
        if (body == null && instances <= MAX_INLINE_INSTANCES) {
            body = encodeIfSmall(request, cache, bodies.documentOf(view));
            if (body != null) {
                bodies.put(view, now, body);
                cache.evictRemoved(view);
            }
        }
        if (body != null) {
            EurekaResponses.sendDocument(request, format, body);
            return;
        }
        // The tasks run in order, so a second request finds the body already built.
        vertx.executeBlocking(() -> Optional.ofNullable(freshOrBuilt(bodies, namespace, now)), true)
                .onSuccess(
                        built ->
                                built.ifPresentOrElse(
                                        whole ->
                                                EurekaResponses.sendDocument(
                                                        request, format, whole),
                                        () ->
                                                EurekaResponseStream.send(
                                                        request,
                                                        cache,
                                                        streams,
                                                        () ->
                                                                bodies.documentOf(
                                                                        registry.view(namespace)))))
                .onFailure(_ -> EurekaResponses.sendError(request, 500, ""));
    }

    /// @param requestedAtNanos a body that was fresh at that time is good enough
    private @Nullable EurekaResponseBody freshOrBuilt(
            EurekaBodyCache bodies, String namespace, long requestedAtNanos) {
        long now = clock.nanoTime();
        RegistryView view = registry.view(namespace);
        EurekaResponseBody cached = bodies.fresh(view, requestedAtNanos);
        return cached != null ? cached : bodies.build(view, now);
    }

    private void send(
            HttpServerRequest request, EurekaResponseCache cache, EurekaDocument document) {
        EurekaResponseBody body =
                document.instanceCount() <= MAX_INLINE_INSTANCES
                        ? encodeIfSmall(request, cache, document)
                        : null;
        if (body != null) {
            EurekaResponses.sendDocument(request, cache.format(), body);
        } else {
            EurekaResponseStream.send(request, cache, streams, () -> document);
        }
    }

    /// Returns `null` if the document has several chunks, which would stall the event loop.
    private static @Nullable EurekaResponseBody encodeIfSmall(
            HttpServerRequest request, EurekaResponseCache cache, EurekaDocument document) {
        try (var encoder =
                new EurekaChunkEncoder(document, cache, EurekaResponses.acceptsGzip(request))) {
            byte[] chunk = encoder.next();
            return encoder.isDone()
                    ? new EurekaResponseBody(Buffer.buffer(chunk), encoder.isGzipped())
                    : null;
        }
    }

    void fetchApp(HttpServerRequest request, EurekaFormat format, String namespace, String app) {
        RegistryView view = registry.view(namespace);
        ServiceInstancesView service = view.service(app);
        if (service == null || service.instances().isEmpty()) {
            HttpResponses.empty(request, 404);
            return;
        }
        send(request, caches.of(view, format), EurekaDocument.application(format, service));
    }

    void fetchInstance(HttpServerRequest request, EurekaFormat format, InstanceKey key) {
        sendInstance(request, format, registry.instance(key).orElse(null));
    }

    /// Finds an instance by id alone, in the first service (by name) that has it.
    void fetchInstanceById(
            HttpServerRequest request, EurekaFormat format, String namespace, String id) {
        for (String service : registry.view(namespace).services().keySet()) {
            Optional<RegisteredInstance> found =
                    registry.instance(new InstanceKey(namespace, service, id));
            if (found.isPresent()) {
                sendInstance(request, format, found.get());
                return;
            }
        }
        HttpResponses.empty(request, 404);
    }

    void fetchByVip(
            HttpServerRequest request,
            EurekaFormat format,
            String namespace,
            String address,
            boolean secure) {
        RegistryView view = registry.view(namespace);
        EurekaResponseCache cache = caches.of(view, format);
        if (EurekaBodyCache.instanceCount(view) <= MAX_INLINE_SCAN_INSTANCES) {
            send(request, cache, findByVip(view, format, address, secure));
            return;
        }
        vertx.executeBlocking(
                        () -> findByVip(registry.view(namespace), format, address, secure), true)
                .onSuccess(document -> send(request, cache, document))
                .onFailure(_ -> EurekaResponses.sendError(request, 500, ""));
    }

    private static EurekaDocument findByVip(
            RegistryView view, EurekaFormat format, String address, boolean secure) {
        Function<RegisteredInstance, String> vips =
                secure ? RegisteredInstance::secureVip : RegisteredInstance::vip;
        Map<ServiceInstanceStatus, Integer> counts = new EnumMap<>(ServiceInstanceStatus.class);
        List<App> apps = new ArrayList<>();
        for (ServiceInstancesView service : view.services().values()) {
            List<RegisteredInstance> parts = new ArrayList<>();
            for (RegisteredInstance instance : service.instances()) {
                if (Arrays.asList(vips.apply(instance).split(",")).contains(address)) {
                    parts.add(instance);
                    counts.merge(instance.status(), 1, Integer::sum);
                }
            }
            if (!parts.isEmpty()) {
                apps.add(App.of(service.service(), parts));
            }
        }
        return EurekaDocument.applications(format, -1, AppsHash.of(counts), apps);
    }

    private void sendInstance(
            HttpServerRequest request, EurekaFormat format, @Nullable RegisteredInstance instance) {
        if (instance == null) {
            HttpResponses.empty(request, 404);
            return;
        }
        RegistryView view = registry.view(instance.key().namespace());
        send(request, caches.of(view, format), EurekaDocument.instance(format, instance));
    }
}
