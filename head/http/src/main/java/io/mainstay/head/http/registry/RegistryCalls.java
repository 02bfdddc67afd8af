package io.mainstay.head.http.registry;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Decision;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.common.Result;
import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ChangedJson;
import io.mainstay.head.http.router.ListPager;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.head.web.SocketAddresses;
import io.mainstay.registry.api.ClientOrigin;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.LeaseView;
import io.mainstay.registry.api.ProtectionView;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.api.ServiceSummary;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// `/api/v1/registry/…`: shows registered services and instances, and applies operator changes.
final class RegistryCalls {

    private static final String ROOT = "/api/v1/registry";
    private static final String INSTANCE = ROOT + "/instances/{service}/{id}";

    private final ServiceRegistry registry;
    private final RegistryEventStreams events;

    RegistryCalls(ServiceRegistry registry, RegistryEventStreams events) {
        this.registry = registry;
        this.events = events;
    }

    List<AdminRoute> routes() {
        return List.of(
                new AdminRoute(
                        HttpMethod.GET,
                        ROOT + "/namespaces",
                        AdminPermission.MONITOR_CLUSTER,
                        ResponseType.pageOf(NamespaceJson.class),
                        reading(_ -> ReadScope.DIRECTORY, this::listNamespaces)),
                new AdminRoute(
                        HttpMethod.GET,
                        ROOT + "/services",
                        AdminPermission.onService(Action.INSPECT),
                        ResponseType.pageOf(ServiceJson.class),
                        reading(_ -> ReadScope.DIRECTORY, this::listServices)),
                new AdminRoute(
                        HttpMethod.GET,
                        ROOT + "/services/{service}",
                        AdminPermission.onService(Action.INSPECT),
                        ResponseType.pageOf(InstanceJson.class),
                        reading(
                                request ->
                                        ReadScope.ofService(
                                                request.registryNamespace(),
                                                normalizeService(request.pathParam(0))),
                                this::showService)),
                new AdminRoute(
                        HttpMethod.GET,
                        ROOT + "/events",
                        AdminPermission.onService(Action.INSPECT),
                        ResponseType.OTHER,
                        reading(
                                request -> ReadScope.ofNamespace(request.registryNamespace()),
                                this::streamEvents)),
                new AdminRoute(
                        HttpMethod.GET,
                        ROOT + "/protection",
                        AdminPermission.MONITOR_CLUSTER,
                        ResponseType.of(ProtectionJson.class),
                        this::showProtection),
                new AdminRoute(
                        HttpMethod.PUT,
                        ROOT + "/protection",
                        AdminPermission.acrossNamespaces(Action.OPERATE),
                        ResponseType.of(ChangedJson.class),
                        this::setProtection),
                new AdminRoute(
                        HttpMethod.GET,
                        INSTANCE,
                        AdminPermission.onService(Action.INSPECT),
                        ResponseType.of(InstanceDetailsJson.class),
                        reading(request -> ReadScope.of(key(request)), this::show)),
                new AdminRoute(
                        HttpMethod.PUT,
                        INSTANCE,
                        AdminPermission.onService(Action.OPERATE),
                        ResponseType.of(ChangedJson.class),
                        this::register),
                new AdminRoute(
                        HttpMethod.DELETE,
                        INSTANCE,
                        AdminPermission.onService(Action.OPERATE),
                        ResponseType.of(ChangedJson.class),
                        reading(request -> ReadScope.of(key(request)), this::cancel)),
                new AdminRoute(
                        HttpMethod.PUT,
                        INSTANCE + "/status",
                        AdminPermission.onService(Action.OPERATE),
                        ResponseType.of(ChangedJson.class),
                        this::override),
                new AdminRoute(
                        HttpMethod.DELETE,
                        INSTANCE + "/status",
                        AdminPermission.onService(Action.OPERATE),
                        ResponseType.of(ChangedJson.class),
                        this::clearOverride),
                new AdminRoute(
                        HttpMethod.PUT,
                        INSTANCE + "/weight",
                        AdminPermission.onService(Action.OPERATE),
                        ResponseType.of(ChangedJson.class),
                        this::setWeight),
                new AdminRoute(
                        HttpMethod.DELETE,
                        INSTANCE + "/weight",
                        AdminPermission.onService(Action.OPERATE),
                        ResponseType.of(ChangedJson.class),
                        this::clearWeight),
                new AdminRoute(
                        HttpMethod.POST,
                        ROOT + "/protection/release",
                        AdminPermission.onService(Action.OPERATE),
                        ResponseType.of(ChangedJson.class),
                        this::releaseProtection));
    }

    private interface ScopeParser {
        ReadScope parse(AdminRequest request) throws BadRequestException;
    }

    /// Returns a handler that first waits until this node has what the request reads.
    private AdminRoute.RouteHandler reading(ScopeParser parser, AdminRoute.RouteHandler handler) {
        return request -> {
            ReadScope scope = parser.parse(request);
            if (registry.isKnown(scope)) {
                handler.run(request);
                return;
            }
            Consumer<Result.Empty> onLoaded =
                    _ -> {
                        try {
                            if (!request.http().response().closed()) {
                                handler.run(request);
                            }
                        } catch (BadRequestException invalid) {
                            request.reject(invalid);
                        }
                    };
            registry.load(scope, request.onLoop(result -> request.respondTo(result, onLoaded)));
        };
    }

    private static InstanceKey key(AdminRequest request) throws BadRequestException {
        return new InstanceKey(
                request.registryNamespace(),
                normalizeService(request.pathParam(0)),
                request.pathParam(1));
    }

    /// Service names are stored in upper case, as in Eureka, but operators can type them in any
    /// case.
    private static String normalizeService(String service) {
        return service.toUpperCase(Locale.ROOT);
    }

    /// Lists the namespaces that the caller can read: those with services, plus `default` and the
    /// caller's own even if empty.
    private void listNamespaces(AdminRequest request) {
        Principal principal = request.principal();
        TreeSet<String> names = new TreeSet<>(registry.namespaces());
        names.add(InstanceKey.DEFAULT_NAMESPACE);
        names.add(principal.home());
        names.addAll(principal.namespaces());
        List<NamespaceJson> items =
                names.stream()
                        .filter(name -> RegistryRoutes.isVisible(principal, name))
                        .map(name -> NamespaceJson.of(registry.directory(name)))
                        .toList();
        ListPager.of(NamespaceJson.class, NamespaceJson::namespace).respond(request, items);
    }

    /// Lists on a worker thread, because finding the Nacos names scans all instances.
    private void listServices(AdminRequest request) throws BadRequestException {
        String namespace = request.registryNamespace();
        request.whenDone(
                Vertx.currentContext()
                        .executeBlocking(() -> servicesOf(namespace), false)
                        .toCompletionStage()
                        .toCompletableFuture(),
                items ->
                        ListPager.of(ServiceJson.class, ServiceJson::service)
                                .respond(request, items));
    }

    private List<ServiceJson> servicesOf(String namespace) {
        return registry.summaries(namespace).stream()
                .sorted(Comparator.comparing(ServiceSummary::name))
                .map(ServiceJson::of)
                .toList();
    }

    private void showService(AdminRequest request) throws BadRequestException {
        String name = normalizeService(request.pathParam(0));
        ServiceInstancesView service = registry.view(request.registryNamespace()).service(name);
        if (service == null) {
            request.respondError(404, "no-service", "service not found: " + name, "");
            return;
        }
        registry.leases(
                request.registryNamespace(),
                name,
                request.onLoop(
                        leases -> {
                            List<InstanceJson> items = new ArrayList<>();
                            for (RegisteredInstance instance : service.instances()) {
                                String id = instance.key().instanceId();
                                items.add(InstanceJson.of(instance, leases.get(id)));
                            }
                            ListPager.of(InstanceJson.class, InstanceJson::instanceId)
                                    .respond(request, items);
                        }));
    }

    private void streamEvents(AdminRequest request) throws BadRequestException {
        events.open(request, request.registryNamespace());
    }

    private void show(AdminRequest request) throws BadRequestException {
        InstanceKey key = key(request);
        Optional<RegisteredInstance> instance = registry.instance(key);
        if (instance.isPresent()) {
            request.setVersion(instance.get().revision());
            boolean showsSecrets =
                    Authorizer.authorize(
                                    request.principal(),
                                    Action.READ_SECRET,
                                    new Resource(
                                            ResourceType.SERVICE, key.namespace(), key.service()))
                            == Decision.ALLOWED;
            registry.leases(
                    key.namespace(),
                    key.service(),
                    request.onLoop(
                            leases ->
                                    request.respond(
                                            200,
                                            InstanceDetailsJson.of(
                                                    instance.get(),
                                                    leases.get(key.instanceId()),
                                                    showsSecrets))));
        } else {
            respond(request, ServiceRegistry.NOT_FOUND);
        }
    }

    private void register(AdminRequest request) throws BadRequestException {
        InstanceKey key = key(request);
        request.readBody(
                RegistrationBodyParser.MAX_BYTES,
                body -> {
                    InstanceRegistration registration = RegistrationBodyParser.parse(key, body);
                    registry.registerIf(
                            request.condition(),
                            registration,
                            origin(request),
                            responder(request, "registration of " + registration.key()));
                });
    }

    private static ClientOrigin origin(AdminRequest request) {
        return ClientOrigin.of(
                SocketAddresses.ip(request.http().remoteAddress()),
                SocketAddresses.ip(request.http().localAddress()));
    }

    private void cancel(AdminRequest request) throws BadRequestException {
        InstanceKey key = key(request);
        registry.cancel(key, responder(request, "cancel " + key));
    }

    private void override(AdminRequest request) throws BadRequestException {
        InstanceKey key = key(request);
        ServiceInstanceStatus status =
                RegistrationBodyParser.parseStatus(request.query("value", ""));
        registry.override(key, status, responder(request, "status of " + key + " = " + status));
    }

    private void clearOverride(AdminRequest request) throws BadRequestException {
        InstanceKey key = key(request);
        String value = request.query("value", "");
        Consumer<Result<Long>> done = responder(request, "status of " + key + " cleared");
        if (value.isEmpty()) {
            statusAfterOverride(key, fallback -> registry.restoreStatus(key, fallback, done));
        } else {
            registry.clearOverride(key, RegistrationBodyParser.parseStatus(value), done);
        }
    }

    private void setWeight(AdminRequest request) throws BadRequestException {
        InstanceKey key = key(request);
        int weight = RegistrationBodyParser.parseWeight(request.query("value", ""));
        registry.overrideWeight(
                key, weight, responder(request, "weight of " + key + " = " + weight));
    }

    private void clearWeight(AdminRequest request) throws BadRequestException {
        InstanceKey key = key(request);
        registry.overrideWeight(
                key,
                ServiceRegistry.OWNER_WEIGHT,
                responder(request, "weight of " + key + " cleared"));
    }

    /// Releases eviction protection for one service, or for all services in the namespace.
    private void releaseProtection(AdminRequest request) throws BadRequestException {
        String namespace = request.registryNamespace();
        String requested = normalizeService(request.query("service", ""));
        List<String> services =
                requested.isEmpty()
                        ? List.copyOf(registry.directory(namespace).services().keySet())
                        : List.of(requested);
        String description =
                "release of eviction protection for "
                        + namespace
                        + "/"
                        + (requested.isEmpty() ? "*" : requested);
        Consumer<Result<Long>> response = responder(request, description);
        if (services.isEmpty()) {
            response.accept(new Result.Applied<>(0L));
            return;
        }
        AtomicInteger remaining = new AtomicInteger(services.size());
        for (String service : services) {
            registry.releaseProtection(
                    namespace,
                    service,
                    outcome -> {
                        // A service that has disappeared in the meantime has nothing to release.
                        if (remaining.decrementAndGet() == 0) {
                            response.accept(
                                    requested.isEmpty() ? new Result.Applied<>(0L) : outcome);
                        }
                    });
        }
    }

    /// Chooses the status to set when an override is removed, in case the registry does not know
    /// the owner's status. An instance that sends heartbeats becomes UNKNOWN, so that its next
    /// heartbeat is rejected, as in Eureka, and it re-registers. Any other instance cannot report
    /// its status and becomes UP.
    private void statusAfterOverride(InstanceKey key, Consumer<ServiceInstanceStatus> callback) {
        registry.leases(
                key.namespace(),
                key.service(),
                leases -> {
                    LeaseView lease = leases.get(key.instanceId());
                    callback.accept(
                            lease != null && lease.heartbeats() > 0
                                    ? ServiceInstanceStatus.UNKNOWN
                                    : ServiceInstanceStatus.UP);
                });
    }

    private void showProtection(AdminRequest request) {
        Principal principal = request.principal();
        ProtectionView all = registry.protection();
        List<ProtectionScopeJson> visible =
                all.services().stream()
                        .filter(scope -> RegistryRoutes.isVisible(principal, scope.namespace()))
                        .map(ProtectionScopeJson::of)
                        .toList();
        request.respond(
                200,
                new ProtectionJson(all.enabled(), ProtectionScopeJson.of(all.global()), visible));
    }

    private void setProtection(AdminRequest request) throws BadRequestException {
        String enabled = request.query("enabled", "");
        if (!enabled.equals("true") && !enabled.equals("false")) {
            throw new BadRequestException(
                    "enabled", "enabled has an invalid value: '" + enabled + "'", "true or false");
        }
        registry.enableProtection(
                enabled.equals("true"), responder(request, "protection enabled = " + enabled));
    }

    /// Returns a callback that writes the outcome to the audit log and responds on the request's
    /// event loop.
    private static Consumer<Result<Long>> responder(AdminRequest request, String description) {
        Consumer<Result<Long>> response = request.onLoop(outcome -> respond(request, outcome));
        return outcome -> {
            AdminAuditLog.log(request.principal(), description, outcome);
            response.accept(outcome);
        };
    }

    private static void respond(AdminRequest request, Result<Long> outcome) {
        request.respondTo(
                outcome,
                "no-instance",
                revision -> request.respond(200, new ChangedJson(revision)));
    }
}
