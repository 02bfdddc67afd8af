package io.mainstay.head.nacos.naming;

import io.mainstay.access.api.Action;
import io.mainstay.head.nacos.transport.NacosHttpCall;
import io.mainstay.head.nacos.transport.NacosRoutes;
import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.head.nacos.wire.NacosFields;
import io.mainstay.registry.service.RegistryService;
import io.vertx.core.http.HttpMethod;

import tools.jackson.core.JsonGenerator;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Handles the HTTP requests for services and their clusters.
record ServiceHttpHandler(RegistryService registry, NacosServiceCatalog catalog) {

    private static final int CATALOG_PAGE_SIZE = 100;

    void addTo(NacosRoutes routes) {
        for (String api : NacosNaming.HTTP_APIS) {
            routes.http(HttpMethod.POST, api + "/service", onService(Action.WRITE, this::create));
            routes.http(HttpMethod.PUT, api + "/service", onService(Action.WRITE, this::update));
            routes.http(HttpMethod.DELETE, api + "/service", onService(Action.WRITE, this::delete));
            routes.http(HttpMethod.GET, api + "/service", onService(Action.READ, this::describe));
            routes.http(
                    HttpMethod.PUT, api + "/cluster", onService(Action.WRITE, this::updateCluster));
        }
        routes.http(
                HttpMethod.GET,
                "/v1/ns/service/list",
                call -> catalog.listNames(call, "doms", names -> NamingCalls.respond(call, names)));
        routes.http(
                HttpMethod.GET,
                "/v2/ns/service/list",
                call ->
                        catalog.listNames(
                                call, "services", names -> NamingCalls.respond(call, names)));
        for (String path : List.of("/v1/ns/catalog/services", "/v3/admin/ns/service/list")) {
            routes.http(
                    HttpMethod.GET,
                    path,
                    call -> catalog.listServices(call, all -> search(call, all)));
        }
    }

    private Consumer<NacosHttpCall> onService(
            Action action, BiConsumer<NacosHttpCall, NacosServiceName> handler) {
        return call -> {
            NacosServiceName service = NamingCalls.service(call, action);
            catalog.whenCurrent(call, service, () -> handler.accept(call, service));
        };
    }

    private void create(NacosHttpCall call, NacosServiceName service) {
        if (catalog.exists(service)) {
            throw NacosException.invalid("Service %s already exists.".formatted(service.grouped()))
                    .withCode(NamingErrors.SERVICE_EXISTS);
        }
        store(call, service, call.fields().bool("ephemeral", false));
    }

    private void update(NacosHttpCall call, NacosServiceName service) {
        store(call, service, settingsOf(service).ephemeral());
    }

    private void store(NacosHttpCall call, NacosServiceName service, boolean ephemeral) {
        NamingCalls.rejectSelector(call);
        float threshold = (float) call.fields().decimal("protectThreshold", 0);
        if (threshold < 0 || threshold > 1) {
            throw NacosException.invalid("Parameter 'protectThreshold' must be between 0 and 1.");
        }
        put(
                call,
                service,
                Map.of(
                        NacosServiceSettings.key(service),
                        new NacosServiceSettings(
                                        threshold,
                                        ephemeral,
                                        NacosInstance.parseMetadata(call.fields()))
                                .encode()));
    }

    private void put(NacosHttpCall call, NacosServiceName service, Map<String, String> entries) {
        registry.putSettings(
                service.inRegistry(), new TreeMap<>(entries), NamingCalls.thenOk(call));
    }

    /// Returns the stored or default settings of a service that must exist.
    private NacosServiceSettings settingsOf(NacosServiceName service) {
        catalog.requireExists(service);
        return catalog.settings(service)
                .orElseGet(
                        () ->
                                new NacosServiceSettings(
                                        0,
                                        catalog.instances(service)
                                                .noneMatch(
                                                        instance ->
                                                                instance.lease().isPersistent()),
                                        Map.of()));
    }

    private void delete(NacosHttpCall call, NacosServiceName service) {
        catalog.requireExists(service);
        if (catalog.instances(service).findAny().isPresent()) {
            throw NacosException.invalid(
                            "Service %s has instances; deregister them first."
                                    .formatted(service.grouped()))
                    .withCode(NamingErrors.SERVICE_NOT_EMPTY);
        }
        Map<String, String> removed = new HashMap<>();
        removed.put(NacosServiceSettings.key(service), "");
        registry.settings(service.inRegistry()).keySet().stream()
                .filter(key -> NacosClusterSettings.isKeyOf(service, key))
                .forEach(key -> removed.put(key, ""));
        put(call, service, removed);
    }

    private void updateCluster(NacosHttpCall call, NacosServiceName service) {
        NacosFields form = call.fields();
        form.required("clusterName");
        String checker = NacosFields.parse(form.required("healthChecker")).string("type");
        if (!checker.equalsIgnoreCase("TCP") && !checker.equalsIgnoreCase("NONE")) {
            throw NacosException.invalid(
                    "Parameter 'healthChecker' must have the type TCP or NONE.");
        }
        int port = form.integer("checkPort", NacosClusterSettings.DEFAULT.checkPort());
        if (port < 0 || port > 65_535) {
            throw NacosException.invalid("Parameter 'checkPort' must be between 0 and 65535.");
        }
        Map<String, String> entries = new HashMap<>();
        entries.put(
                NacosClusterSettings.key(service, NacosInstanceAddress.parseCluster(form)),
                new NacosClusterSettings(
                                checker.equalsIgnoreCase("TCP"),
                                form.bool("useInstancePort4Check", true),
                                port,
                                NacosInstance.parseMetadata(form))
                        .encode());
        if (catalog.settings(service).isEmpty()) {
            // Keeps the service listed without instances, so that its settings can be deleted.
            entries.put(NacosServiceSettings.key(service), settingsOf(service).encode());
        }
        put(call, service, entries);
    }

    private void describe(NacosHttpCall call, NacosServiceName service) {
        NacosServiceSettings settings = settingsOf(service);
        int version = call.version();
        NamingCalls.respond(
                call,
                json -> {
                    json.writeStringProperty(
                            version == 2 ? "namespace" : "namespaceId",
                            call.fields().string("namespaceId", "public"));
                    json.writeStringProperty("groupName", service.group());
                    json.writeStringProperty(version == 1 ? "name" : "serviceName", service.name());
                    json.writeNumberProperty("protectThreshold", settings.protectThreshold());
                    NacosInstance.writeMetadata(json, settings.metadata());
                    json.writeObjectPropertyStart("selector")
                            .writeStringProperty("type", "none")
                            .writeStringProperty("contextType", "NONE")
                            .writeEndObject();
                    if (version == 1) {
                        json.writeArrayPropertyStart("clusters");
                        clusters(service)
                                .forEach(cluster -> writeCluster(json, version, service, cluster));
                        json.writeEndArray();
                    } else {
                        json.writeBooleanProperty("ephemeral", settings.ephemeral());
                        json.writeObjectPropertyStart("clusterMap");
                        clusters(service)
                                .forEach(
                                        cluster ->
                                                writeCluster(
                                                        json.writeName(cluster),
                                                        version,
                                                        service,
                                                        cluster));
                        json.writeEndObject();
                    }
                });
    }

    private List<String> clusters(NacosServiceName service) {
        return catalog.instances(service)
                .map(instance -> NacosInstanceMapper.addressOf(instance).cluster())
                .distinct()
                .sorted()
                .toList();
    }

    private void writeCluster(
            JsonGenerator json, int version, NacosServiceName service, String cluster) {
        NacosClusterSettings settings = catalog.settings(service, cluster);
        json.writeStartObject();
        json.writeStringProperty(version == 1 ? "name" : "clusterName", cluster);
        json.writeObjectPropertyStart("healthChecker")
                .writeStringProperty("type", settings.isProbed() ? "TCP" : "NONE")
                .writeEndObject();
        NacosInstance.writeMetadata(json, settings.metadata());
        if (version == 3) {
            json.writeNumberProperty("healthyCheckPort", settings.checkPort());
            json.writeBooleanProperty("useInstancePortForCheck", settings.usesInstancePort());
        }
        json.writeEndObject();
    }

    private void search(NacosHttpCall call, List<NacosServiceName> all) {
        NacosFields form = call.fields();
        if (form.bool("withInstances", false)) {
            throw NacosException.invalid(
                    "Parameter 'withInstances' is not supported; list the instances of each service.");
        }
        boolean skipsEmpty = form.bool("ignoreEmptyService", form.bool("hasIpCount", false));
        List<NacosServiceName> found =
                all.stream()
                        .filter(
                                service ->
                                        service.name().contains(form.string("serviceNameParam"))
                                                && service.group()
                                                        .contains(form.string("groupNameParam")))
                        .filter(
                                service ->
                                        !skipsEmpty
                                                || catalog.instances(service).findAny().isPresent())
                        .toList();
        NamingCalls.respond(
                call,
                json -> {
                    json.writeNumberProperty(
                            call.version() == 1 ? "count" : "totalCount", found.size());
                    if (call.version() == 3) {
                        json.writeNumberProperty("pageNumber", form.integer("pageNo", 1));
                        json.writeNumberProperty(
                                "pagesAvailable",
                                Math.ceilDiv(
                                        found.size(),
                                        Math.max(1, form.integer("pageSize", CATALOG_PAGE_SIZE))));
                    }
                    json.writeArrayPropertyStart(call.version() == 1 ? "serviceList" : "pageItems");
                    NamingCalls.page(call, found, CATALOG_PAGE_SIZE)
                            .forEach(service -> writeSummary(json, service));
                    json.writeEndArray();
                });
    }

    private void writeSummary(JsonGenerator json, NacosServiceName service) {
        List<NacosInstance> instances =
                catalog.instances(service).map(NacosInstanceMapper::toNacos).toList();
        long healthy = instances.stream().filter(NacosInstance::healthy).count();
        float threshold =
                catalog.settings(service).map(NacosServiceSettings::protectThreshold).orElse(0f);
        json.writeStartObject();
        json.writeStringProperty("name", service.name());
        json.writeStringProperty("groupName", service.group());
        json.writeNumberProperty("clusterCount", clusters(service).size());
        json.writeNumberProperty("ipCount", instances.size());
        json.writeNumberProperty("healthyInstanceCount", healthy);
        json.writeStringProperty(
                "triggerFlag", Boolean.toString((float) healthy / instances.size() <= threshold));
        json.writeEndObject();
    }
}
