package io.mainstay.head.consul.catalog;

import io.mainstay.head.consul.http.BlockingQueries;
import io.mainstay.head.consul.http.ConsulCall;
import io.mainstay.head.consul.http.ConsulRouter;
import io.mainstay.head.consul.http.EncodedResponseCache;
import io.mainstay.head.consul.wire.ResponseFields;
import io.mainstay.registry.api.ConsulInstance;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.ServiceName;

import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/// The reads below `/v1/catalog` and `/v1/health`.
public record CatalogReadRoutes(
        String datacenter,
        AgentLocator agents,
        BlockingQueries queries,
        EncodedResponseCache cache) {
    public void addTo(ConsulRouter router) {
        CatalogJson sample = CatalogJson.SAMPLE;
        router.get(
                "health/service/",
                call -> readService(call, sample::health, CatalogQuery::healthServices));
        router.get(
                "health/checks/",
                call -> readService(call, CatalogJson::sampleCheck, CatalogQuery::checksOfService));
        router.get(
                "health/node/",
                call -> readAll(call, CatalogJson::sampleCheck, CatalogQuery::checksOfNode));
        router.get(
                "health/state/",
                call -> readAll(call, CatalogJson::sampleCheck, CatalogQuery::checksInState));
        router.get(
                "catalog/service/",
                call -> readService(call, sample::catalogService, CatalogQuery::catalogServices));
        router.get(
                "catalog/services",
                call -> readAll(call, sample::catalogService, CatalogQuery::serviceTags));
        router.get("catalog/nodes", call -> readAll(call, sample::node, CatalogQuery::nodes));
        router.get(
                "catalog/node/",
                call -> readAll(call, sample::service, CatalogQuery::nodeWithServiceMap));
        router.get(
                "catalog/node-services/",
                call -> readAll(call, sample::service, CatalogQuery::nodeWithServiceList));
        router.get("catalog/datacenters", call -> call.respond(List.of(datacenter)));
    }

    /// Wakes the blocking queries that a change of a service affects. Any thread.
    public void onChanged(ServiceName name) {
        queries.wake(new CatalogSource(agents.catalog(), ReadScope.of(name), queries));
        queries.wake(
                new CatalogSource(
                        agents.catalog(), ReadScope.ofNamespace(name.namespace()), queries));
    }

    private void readService(
            ConsulCall call,
            Supplier<ResponseFields> sample,
            Function<CatalogQuery, Object> render) {
        read(
                call,
                ReadScope.ofService(
                        call.namespace(),
                        ConsulInstance.registryName(call.requiredArgument("service name"))),
                sample,
                render);
    }

    private void readAll(
            ConsulCall call,
            Supplier<ResponseFields> sample,
            Function<CatalogQuery, Object> render) {
        if (call.request().path().endsWith("/")) {
            call.requiredArgument("node name or check state");
        }
        read(call, ReadScope.ofNamespace(call.namespace()), sample, render);
    }

    private void read(
            ConsulCall call,
            ReadScope scope,
            Supplier<ResponseFields> sample,
            Function<CatalogQuery, Object> render) {
        // Validates the filter. A waiting query does not keep its compiled patterns.
        var _ = call.filter(sample);
        boolean isPassingOnly = call.flag("passing");
        if (call.parameter("near").equals("_agent")) {
            call.request().params(true).set("near", agents.of(call).node().name());
        }
        queries.serve(
                call,
                new CatalogSource(agents.catalog(), scope, queries),
                snapshot ->
                        cache.respond(
                                call,
                                snapshot.index(),
                                () -> {
                                    CatalogQuery query =
                                            new CatalogQuery(
                                                    datacenter,
                                                    call.redactor(),
                                                    snapshot,
                                                    call.argument(),
                                                    call.parameters("tag"),
                                                    call.parameters("node-meta"),
                                                    call.parameter("near"),
                                                    isPassingOnly,
                                                    call.filter(sample));
                                    return () -> render.apply(query);
                                }));
    }
}
