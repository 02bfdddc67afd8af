package io.mainstay.head.nacos.naming;

import io.mainstay.access.api.Action;
import io.mainstay.head.nacos.transport.NacosHttpCall;
import io.mainstay.head.nacos.transport.NacosRoutes;
import io.mainstay.head.nacos.wire.NacosErrorCode;
import io.mainstay.head.nacos.wire.NacosFields;
import io.mainstay.head.nacos.wire.NacosJson;
import io.mainstay.registry.api.ClientOrigin;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceOverrides;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.service.RegistryService;
import io.vertx.core.http.HttpMethod;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Handles HTTP registrations, heartbeats and instance queries.
record InstanceHttpHandler(
        RegistryService registry,
        NacosServiceCatalog catalog,
        InstanceListCache lists,
        UnconnectedInstances unconnected) {

    private static final int HEARTBEAT_OK = 10200;
    private static final int HEARTBEAT_NOT_FOUND = 20404;

    void addTo(NacosRoutes routes) {
        for (String api : NacosNaming.HTTP_APIS) {
            routes.http(HttpMethod.POST, api + "/instance", this::register);
            routes.http(HttpMethod.DELETE, api + "/instance", this::deregister);
            routes.http(HttpMethod.GET, api + "/instance", this::describe);
        }
        for (String api : List.of("/v1/ns", "/v2/ns")) {
            routes.http(HttpMethod.PUT, api + "/instance/beat", this::heartbeat);
            routes.http(
                    HttpMethod.GET,
                    api + "/instance/list",
                    call ->
                            lists.read(
                                    call,
                                    query(call),
                                    list -> NamingCalls.respond(call, list::writeHttp)));
        }
        routes.http(HttpMethod.POST, "/v3/client/ns/instance", this::registerOrRenew);
        routes.http(HttpMethod.DELETE, "/v3/client/ns/instance", this::deregister);
        routes.http(
                HttpMethod.GET,
                "/v3/client/ns/instance/list",
                call ->
                        lists.read(
                                call,
                                query(call),
                                list -> call.result(json -> json.writeRawValue(list.hosts()))));
        routes.http(HttpMethod.GET, "/v3/admin/ns/instance/list", this::listIncludingDisabled);
    }

    private static ClientOrigin origin(NacosHttpCall call) {
        return ClientOrigin.of(
                call.request().remoteAddress().hostAddress(),
                call.request().localAddress().hostAddress());
    }

    private static InstanceQuery query(NacosHttpCall call) {
        return new InstanceQuery(
                NamingCalls.service(call, Action.READ),
                call.fields()
                        .string(
                                call.version() == 1 ? "clusters" : "clusterName",
                                call.version() == 3 ? NacosInstanceAddress.DEFAULT_CLUSTER : ""),
                call.fields().bool("healthyOnly", false));
    }

    private void register(NacosHttpCall call) {
        NacosServiceName service = NamingCalls.service(call, Action.WRITE);
        NacosInstance instance = NacosInstance.parseForm(call.fields());
        unconnected.register(
                call,
                service,
                instance,
                instance.lease(),
                origin(call),
                () -> NamingCalls.ok(call));
    }

    private void deregister(NacosHttpCall call) {
        unconnected.deregister(
                call,
                NamingCalls.service(call, Action.WRITE),
                NacosInstanceAddress.parse(call.fields()),
                !call.fields().bool("ephemeral", true),
                () -> NamingCalls.ok(call));
    }

    private void registerOrRenew(NacosHttpCall call) {
        if (!call.fields().bool("heartBeat", false)) {
            register(call);
            return;
        }
        renew(
                call,
                NamingCalls.service(call, Action.WRITE),
                NacosInstanceAddress.parse(call.fields()),
                NacosInstanceAddress.hasCluster(call.fields()),
                _ -> NamingCalls.ok(call),
                () -> call.result(NacosErrorCode.INSTANCE_NOT_FOUND));
    }

    /// A heartbeat with the parameter `beat` describes its instance, and registers it if needed. The
    /// other parameters supply what it omits.
    private void heartbeat(NacosHttpCall call) {
        NacosServiceName service = NamingCalls.service(call, Action.WRITE);
        Consumer<LeaseTerms> renewed =
                lease -> respondToHeartbeat(call, HEARTBEAT_OK, lease.intervalMs());
        NacosFields form = call.fields();
        boolean isLight = form.string("beat").isBlank() || form.is("beat", "null");
        NacosFields json = isLight ? NacosFields.EMPTY : NacosFields.parse(form.string("beat"));
        NacosFields beat =
                json.withDefaults(Map.of("ip", form.string("ip"), "port", form.string("port")));
        NacosFields clusterSource = json.string("cluster").isEmpty() ? form : json;
        var address =
                new NacosInstanceAddress(
                        beat.string("ip"),
                        beat.integer("port", 0),
                        NacosInstanceAddress.parseCluster(clusterSource));
        renew(
                call,
                service,
                address,
                NacosInstanceAddress.hasCluster(clusterSource),
                renewed,
                () -> {
                    // Registering from `{}` would lose the instance's weight and metadata.
                    if (json.string("ip").isEmpty()) {
                        respondToHeartbeat(
                                call, HEARTBEAT_NOT_FOUND, NacosInstance.DEFAULT_INTERVAL_MS);
                        return;
                    }
                    NacosInstance described = NacosInstance.parseJson(beat);
                    var instance =
                            new NacosInstance(
                                    address,
                                    "",
                                    described.weight(),
                                    true,
                                    true,
                                    true,
                                    described.metadata());
                    unconnected.register(
                            call,
                            service,
                            instance,
                            instance.lease(),
                            origin(call),
                            () -> renewed.accept(instance.lease()));
                });
    }

    /// An isolated node rejects the heartbeat, so that the client sends it to a node that can forward it.
    private void renew(
            NacosHttpCall call,
            NacosServiceName service,
            NacosInstanceAddress address,
            boolean hasCluster,
            Consumer<LeaseTerms> renewed,
            Runnable notFound) {
        Consumer<RegisteredInstance> onRenewed =
                instance -> {
                    if (instance.isAwaitingStatus()
                            || (instance.declared() == ServiceInstanceStatus.DOWN
                                    && instance.override() != ServiceInstanceStatus.DOWN)) {
                        // A heartbeat makes an instance healthy. The next one retries a failure.
                        registry.amend(
                                instance,
                                NacosInstanceMapper.declaredStatus(instance, true),
                                InstanceOverrides.of(instance),
                                _ -> {});
                    }
                    renewed.accept(instance.lease());
                };
        InstanceKey key = address.keyIn(service);
        Supplier<Optional<RegisteredInstance>> renew =
                () -> unconnected.renew(service, address, hasCluster, origin(call));
        (catalog.canMatch(key, !hasCluster) ? renew.get() : Optional.<RegisteredInstance>empty())
                .filter(_ -> catalog.isRecent(ReadScope.of(key)))
                .ifPresentOrElse(
                        onRenewed,
                        () ->
                                catalog.whenCurrent(
                                        call,
                                        key,
                                        !hasCluster,
                                        () -> renew.get().ifPresentOrElse(onRenewed, notFound)));
    }

    private static void respondToHeartbeat(NacosHttpCall call, int code, int intervalMs) {
        call.json(
                NacosJson.object(
                        json -> {
                            json.writeNumberProperty("clientBeatInterval", intervalMs);
                            json.writeNumberProperty("code", code);
                            json.writeBooleanProperty("lightBeatEnabled", true);
                        }));
    }

    private void describe(NacosHttpCall call) {
        NacosServiceName service = NamingCalls.service(call, Action.READ);
        NacosInstanceAddress address = NacosInstanceAddress.parse(call.fields());
        catalog.whenCurrent(
                call,
                service,
                () -> {
                    NacosInstance instance =
                            NacosInstanceMapper.toNacos(catalog.require(service, address));
                    if (call.version() == 3) {
                        call.result(json -> instance.write(json, service));
                        return;
                    }
                    NamingCalls.respond(
                            call,
                            json -> {
                                json.writeStringProperty(
                                        call.version() == 1 ? "service" : "serviceName",
                                        service.grouped());
                                instance.writeSummary(json, service);
                            });
                });
    }

    private void listIncludingDisabled(NacosHttpCall call) {
        InstanceQuery query = query(call);
        catalog.whenCurrent(
                call,
                query.service(),
                () -> {
                    if (!catalog.exists(query.service())) {
                        throw NamingErrors.notInCatalog("service", query.service().grouped());
                    }
                    List<NacosInstance> instances =
                            query.inClusters(catalog)
                                    .filter(instance -> instance.healthy() || !query.healthyOnly())
                                    .toList();
                    call.result(json -> NacosInstance.writeAll(json, query.service(), instances));
                });
    }
}
