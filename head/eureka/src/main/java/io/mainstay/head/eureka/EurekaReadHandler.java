package io.mainstay.head.eureka;

import io.mainstay.head.eureka.EurekaDocumentWriter.EncodedApp;
import io.mainstay.head.eureka.EurekaDocumentWriter.EncodedInstance;
import io.mainstay.head.web.HttpResponses;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryView;
import io.mainstay.registry.api.RegistryView.Kind;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceRegistry;
import io.vertx.core.Vertx;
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

    /// A document is built in memory, at about 3 KB per instance. The minimum is the default of `registry.max-instances`.
    private static final long MAX_DOCUMENT_INSTANCES =
            Math.max(200_000, Runtime.getRuntime().maxMemory() / (8 << 10));

    private final Vertx vertx;
    private final ServiceRegistry registry;
    private final Clock clock;
    private final EurekaCacheManager caches;

    EurekaReadHandler(
            Vertx vertx, ServiceRegistry registry, Clock clock, EurekaCacheManager caches) {
        this.vertx = vertx;
        this.registry = registry;
        this.clock = clock;
        this.caches = caches;
    }

    void fetchAll(HttpServerRequest request, EurekaFormat format, String namespace) {
        RegistryView view = registry.view(namespace);
        if (rejectIfTooLarge(request, view)) {
            return;
        }
        EurekaResponseCache cache = caches.of(view, format);
        long now = clock.nanoTime();
        boolean gzip = EurekaResponses.acceptsGzip(request);
        EurekaResponseBody fresh = cache.freshFull(view, now);
        if (fresh != null && fresh.isReady(gzip)) {
            EurekaResponses.sendDocument(request, format, fresh);
        } else if (view.services().size() + view.recent().size() == 0) {
            EurekaResponses.sendDocument(request, format, cache.buildFull(view, now));
        } else {
            // Assemble and compress megabytes off the event loop. The tasks run in order, so a
            // second request finds the body already built.
            vertx.executeBlocking(() -> buildFullBody(cache, view, now, gzip), true)
                    .onSuccess(body -> EurekaResponses.sendDocument(request, format, body))
                    .onFailure(failure -> EurekaResponses.sendError(request, 500, ""));
        }
    }

    private static boolean rejectIfTooLarge(HttpServerRequest request, RegistryView view) {
        long instances = 0;
        for (int count : view.statusCounts().values()) {
            instances += count;
        }
        if (instances <= MAX_DOCUMENT_INSTANCES) {
            return false;
        }
        EurekaResponses.sendError(
                request,
                503,
                "Fetch rejected: the namespace has %d instances, and this heap allows %d in one response. Fetch single services, or use the streaming protocol."
                        .formatted(instances, MAX_DOCUMENT_INSTANCES));
        return true;
    }

    private static EurekaResponseBody buildFullBody(
            EurekaResponseCache cache, RegistryView view, long now, boolean gzip) {
        EurekaResponseBody cached = cache.freshFull(view, now);
        EurekaResponseBody body = cached != null ? cached : cache.buildFull(view, now);
        if (gzip) {
            body.gzipped();
        } else {
            body.plain();
        }
        return body;
    }

    void fetchDelta(HttpServerRequest request, EurekaFormat format, String namespace) {
        RegistryView view = registry.view(namespace);
        if (rejectIfTooLarge(request, view)) {
            return;
        }
        EurekaResponses.sendDocument(
                request, format, caches.of(view, format).delta(view, clock.nanoTime()));
    }

    void fetchApp(HttpServerRequest request, EurekaFormat format, String namespace, String app) {
        RegistryView view = registry.view(namespace);
        ServiceInstancesView service = view.service(app);
        if (service == null || service.instances().isEmpty()) {
            HttpResponses.empty(request, 404);
            return;
        }
        EncodedApp part = caches.of(view, format).encodeApp(service);
        EurekaResponses.sendDocument(
                request,
                format,
                new EurekaResponseBody(EurekaDocumentWriter.application(format, part)));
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
        Function<RegisteredInstance, String> vips =
                secure ? RegisteredInstance::secureVip : RegisteredInstance::vip;
        RegistryView view = registry.view(namespace);
        EurekaResponseCache cache = caches.of(view, format);
        Map<ServiceInstanceStatus, Integer> counts = new EnumMap<>(ServiceInstanceStatus.class);
        List<EncodedApp> apps = new ArrayList<>();
        for (ServiceInstancesView service : view.services().values()) {
            List<EncodedInstance> parts = new ArrayList<>();
            for (RegisteredInstance instance : service.instances()) {
                if (Arrays.asList(vips.apply(instance).split(",")).contains(address)) {
                    parts.add(cache.encodeInstance(instance, Kind.ADDED));
                    counts.merge(instance.status(), 1, Integer::sum);
                }
            }
            if (!parts.isEmpty()) {
                apps.add(new EncodedApp(service.service(), parts));
            }
        }
        byte[] bytes = EurekaDocumentWriter.applications(format, -1, AppsHash.of(counts), apps);
        EurekaResponses.sendDocument(request, format, new EurekaResponseBody(bytes));
    }

    private void sendInstance(
            HttpServerRequest request, EurekaFormat format, @Nullable RegisteredInstance instance) {
        if (instance == null) {
            HttpResponses.empty(request, 404);
            return;
        }
        RegistryView view = registry.view(instance.key().namespace());
        EncodedInstance part = caches.of(view, format).encodeInstance(instance, Kind.ADDED);
        EurekaResponses.sendDocument(
                request,
                format,
                new EurekaResponseBody(EurekaDocumentWriter.instance(format, part)));
    }
}
