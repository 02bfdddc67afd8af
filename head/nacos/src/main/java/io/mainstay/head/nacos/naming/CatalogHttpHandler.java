package io.mainstay.head.nacos.naming;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.head.nacos.transport.NacosHttpCall;
import io.mainstay.head.nacos.transport.NacosRoutes;
import io.mainstay.head.nacos.wire.NacosFields;
import io.mainstay.head.nacos.wire.NacosJson;
import io.mainstay.registry.api.ReadScope;
import io.vertx.core.http.HttpMethod;

import tools.jackson.core.JsonGenerator;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Handles the listings for operators' tools, which include disabled instances.
record CatalogHttpHandler(NacosServiceCatalog catalog) {
    private static final int CATALOG_PAGE_SIZE = 100;

    void addTo(NacosRoutes routes) {
        for (String path : List.of("/v1/ns/catalog/services", "/v3/admin/ns/service/list")) {
            routes.http(
                    HttpMethod.GET,
                    path,
                    call -> catalog.listServices(call, all -> search(call, all)));
        }
        routes.http(HttpMethod.GET, "/v1/ns/catalog/service", onService(this::describe));
        routes.http(HttpMethod.GET, "/v1/ns/catalog/instances", onService(this::listCluster));
        routes.http(HttpMethod.GET, "/v2/ns/catalog/instances", onService(this::listByState));
        routes.http(HttpMethod.GET, "/v1/ns/instance/statuses", this::listHealth);
    }

    private Consumer<NacosHttpCall> onService(BiConsumer<NacosHttpCall, NacosServiceName> handler) {
        return call -> {
            NacosServiceName service = NamingCalls.service(call, Action.READ);
            catalog.whenCurrent(
                    call,
                    service,
                    () -> {
                        if (call.version() == 1 && !catalog.exists(service)) {
                            throw NamingErrors.notInCatalog("service", service.grouped());
                        }
                        handler.accept(call, service);
                    });
        };
    }

    /// @param cluster empty for all
    private List<NacosInstance> instances(NacosServiceName service, String cluster) {
        return new InstanceQuery(service, cluster, false).inClusters(catalog).toList();
    }

    private void describe(NacosHttpCall call, NacosServiceName service) {
        NamingCalls.respond(
                call,
                json -> {
                    json.writeObjectPropertyStart("service")
                            .writeStringProperty("name", service.name())
                            .writeStringProperty("groupName", service.group());
                    catalog.effectiveSettings(service).write(json);
                    json.writeEndObject();
                    NacosJson.arrayOf(
                                    catalog.clusters(service),
                                    (item, cluster) -> writeCluster(item, service, cluster))
                            .write(json.writeName("clusters"));
                });
    }

    private void writeCluster(JsonGenerator json, NacosServiceName service, String cluster) {
        NacosClusterSettings settings = catalog.settings(service, cluster);
        json.writeStringProperty("serviceName", service.grouped());
        json.writeStringProperty("name", cluster);
        json.writeNumberProperty("defaultPort", NacosClusterSettings.DEFAULT.checkPort());
        json.writeNumberProperty("defaultCheckPort", settings.checkPort());
        json.writeBooleanProperty("useIpPort4Check", settings.usesInstancePort());
        settings.write(json);
    }

    private void listCluster(NacosHttpCall call, NacosServiceName service) {
        String cluster = call.fields().string("clusterName");
        List<NacosInstance> found = instances(service, cluster);
        if (found.isEmpty() && !cluster.isEmpty()) {
            throw NamingErrors.notInCatalog("cluster", cluster);
        }
        respondWithPage(call, service, "list", found);
    }

    /// As in Nacos, `false` selects the unhealthy or the disabled instances.
    private void listByState(NacosHttpCall call, NacosServiceName service) {
        NacosFields form = call.fields();
        respondWithPage(
                call,
                service,
                "instances",
                instances(service, "").stream()
                        .filter(each -> each.healthy() == form.bool("healthyOnly", each.healthy()))
                        .filter(each -> each.enabled() == form.bool("enabledOnly", each.enabled()))
                        .toList());
    }

    private static void respondWithPage(
            NacosHttpCall call, NacosServiceName service, String field, List<NacosInstance> all) {
        List<NacosInstance> page = NamingCalls.page(call, all, CATALOG_PAGE_SIZE);
        NamingCalls.respond(
                call,
                json -> {
                    NacosInstance.writeAll(json.writeName(field), service, page);
                    json.writeNumberProperty("count", all.size());
                });
    }

    /// The parameter `key` is `[namespace##]group@@name`.
    private void listHealth(NacosHttpCall call) {
        String[] key = call.fields().required("key").split("##", 2);
        String namespace = call.namespace(key.length == 2 ? key[0] : "");
        call.authorize(Action.READ, new Resource(ResourceType.SERVICE, namespace, ""));
        NacosServiceName service =
                NacosServiceName.of(namespace, NacosServiceName.DEFAULT_GROUP, key[key.length - 1])
                        .validated();
        catalog.whenCurrent(
                call, service, () -> NamingCalls.respond(call, json -> writeHealth(json, service)));
    }

    private void writeHealth(JsonGenerator json, NacosServiceName service) {
        json.writeArrayPropertyStart("ips");
        for (NacosInstance instance : instances(service, "")) {
            json.writeString(
                    instance.address().ip()
                            + ":"
                            + instance.address().port()
                            + "_"
                            + instance.healthy());
        }
        json.writeEndArray();
    }

    private void search(NacosHttpCall call, List<NacosServiceName> all) {
        NacosFields form = call.fields();

        boolean skipsEmpty = form.bool("ignoreEmptyService", form.bool("hasIpCount", false));
        List<NacosServiceName> found =
                all.stream()
                        .filter(
                                service ->
                                        service.name().contains(form.string("serviceNameParam"))
                                                && service.group()
                                                        .contains(form.string("groupNameParam")))
                        .filter(
                                skipsEmpty && !all.isEmpty()
                                        ? catalog.hasInstances(all.getFirst().namespace())
                                        : _ -> true)
                        .toList();
        catalog.whenKnown(
                call,
                NamingCalls.page(call, found, CATALOG_PAGE_SIZE).stream()
                        .map(service -> ReadScope.of(service.inRegistry()))
                        .toList(),
                () -> respondWithServices(call, found));
    }

    private void respondWithServices(NacosHttpCall call, List<NacosServiceName> found) {
        NacosFields form = call.fields();
        boolean hasInstances = form.bool("withInstances", false);
        NacosJson.Writer page =
                NacosJson.arrayOf(
                        NamingCalls.page(call, found, CATALOG_PAGE_SIZE),
                        hasInstances
                                ? (json, service) -> writeWithInstances(json, call, service)
                                : this::writeSummary);
        if (hasInstances && call.version() == 1) {
            call.value(page);
            return;
        }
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
                    page.write(json.writeName(call.version() == 1 ? "serviceList" : "pageItems"));
                });
    }

    private void writeSummary(JsonGenerator json, NacosServiceName service) {
        List<NacosInstance> instances =
                catalog.instances(service).map(NacosInstanceMapper::toNacos).toList();
        long healthy = instances.stream().filter(NacosInstance::healthy).count();
        float threshold =
                catalog.settings(service).map(NacosServiceSettings::protectThreshold).orElse(0f);

        json.writeStringProperty("name", service.name());
        json.writeStringProperty("groupName", service.group());
        json.writeNumberProperty("clusterCount", catalog.clusters(service).size());
        json.writeNumberProperty("ipCount", instances.size());
        json.writeNumberProperty("healthyInstanceCount", healthy);
        json.writeStringProperty(
                "triggerFlag", Boolean.toString((float) healthy / instances.size() <= threshold));
    }

    private void writeWithInstances(
            JsonGenerator json, NacosHttpCall call, NacosServiceName service) {
        NacosServiceSettings settings = catalog.effectiveSettings(service);
        json.writeStringProperty("namespaceId", NamingCalls.namespaceId(call));
        json.writeStringProperty("serviceName", service.name());
        json.writeStringProperty("groupName", service.group());
        json.writeBooleanProperty("ephemeral", settings.ephemeral());
        settings.write(json);
        json.writeObjectPropertyStart("clusterMap");
        instances(service, "").stream()
                .collect(Collectors.groupingBy(each -> each.address().cluster()))
                .forEach(
                        (cluster, hosts) -> {
                            json.writeObjectPropertyStart(cluster)
                                    .writeStringProperty("clusterName", cluster);
                            NacosClusterSettings ofCluster = catalog.settings(service, cluster);
                            ofCluster.write(json);
                            ofCluster.writePort(json);
                            if (call.version() == 1) {
                                NacosJson.arrayOf(hosts, CatalogHttpHandler::writeV1Host)
                                        .write(json.writeName("hosts"));
                            } else {
                                NacosInstance.writeAll(json.writeName("hosts"), service, hosts);
                            }
                            json.writeEndObject();
                        });
        json.writeEndObject();
    }

    private static void writeV1Host(JsonGenerator json, NacosInstance instance) {
        json.writeStringProperty("ip", instance.address().ip());
        json.writeNumberProperty("port", instance.address().port());
        json.writeNumberProperty("weight", instance.weight());
        json.writeBooleanProperty("valid", instance.healthy());
        json.writeBooleanProperty("enabled", instance.enabled());
        NacosInstance.writeMetadata(json, instance.metadata());
    }
}
