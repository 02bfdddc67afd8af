package io.mainstay.head.nacos.naming;

import io.mainstay.common.HealthChecks;
import io.mainstay.common.NodeServices;
import io.mainstay.common.Result;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.common.outbound.OutboundPolicy;
import io.mainstay.common.setting.Setting;
import io.mainstay.head.base.AddressAnnouncer;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.nacos.transport.NacosHttpCall;
import io.mainstay.head.nacos.transport.NacosRoutes;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Threads;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.lease.InstanceProbe;
import io.mainstay.registry.service.RegistryReadBarrier;
import io.mainstay.registry.service.RegistryService;
import io.vertx.core.http.HttpMethod;

import java.time.Duration;
import java.util.List;

/// Assembles the naming handlers, and runs their periodic work.
public final class NacosNaming implements AutoCloseable {

    private static final String GRACE = "nacos.naming.grace-ms";

    public static final List<Setting> SETTINGS =
            List.of(
                    Setting.number(
                            GRACE,
                            "5000",
                            "ms",
                            0,
                            15_000,
                            "Time that a Nacos client's instances stay registered after its gRPC connection closes. A client that reconnects registers again within about 3 s."));

    /// The path prefixes of the HTTP APIs that share most requests.
    static final List<String> HTTP_APIS = List.of("/v1/ns", "/v2/ns", "/v3/admin/ns");

    private static final Duration TICK_INTERVAL = Duration.ofMillis(250);

    private final Threads.Handle ticker;

    private NacosNaming(Threads.Handle ticker) {
        this.ticker = ticker;
    }

    /// Applies Nacos's retention of overrides, also if this node's ports are off: any leader evicts.
    public static void retainOverrides(NodeServices services) {
        services.get(RegistryService.class)
                .retainOverridesBy(NacosInstanceMapper::overrideRetentionMs);
    }

    /// Lets other heads announce their addresses to Nacos clients.
    public static void offerAnnouncer(NodeServices services) {
        services.register(
                AddressAnnouncer.InNacos.class,
                (namespace, service, cluster, host, port) ->
                        new NacosAnnouncer(
                                services,
                                namespace,
                                service,
                                new NacosInstanceAddress(host, port, cluster)));
    }

    public static NacosNaming start(HeadContext context, NacosRoutes routes) {
        NodeServices services = context.services();
        Clock clock = context.platform().clock();
        RegistryService registry = services.get(RegistryService.class);
        RegistryReadBarrier barrier = services.get(RegistryReadBarrier.class);
        NacosServiceCatalog catalog = new NacosServiceCatalog(registry, barrier);
        InstanceListCache lists =
                new InstanceListCache(
                        catalog, barrier, context.platform().memory().pool(PoolKind.NACOS_LISTS));
        UnconnectedInstances unconnected =
                new UnconnectedInstances(services.get(ServiceRegistry.class), catalog);
        NamingClients clients =
                new NamingClients(services, clock, lists, context.settings().intValue(GRACE));
        new NamingGrpcHandler(clients, catalog, lists, unconnected).addTo(routes);
        new InstanceHttpHandler(registry, catalog, lists, unconnected).addTo(routes);
        new InstanceUpdateHandler(registry, catalog).addTo(routes);
        new ServiceHttpHandler(registry, catalog).addTo(routes);
        new CatalogHttpHandler(catalog).addTo(routes);
        for (String path :
                List.of(
                        "/v1/ns/operator/metrics",
                        "/v2/ns/operator/metrics",
                        "/v3/admin/ns/ops/metrics")) {
            routes.openHttp(HttpMethod.GET, path, call -> reportStatus(call, barrier));
        }
        PersistentInstanceProber prober =
                new PersistentInstanceProber(
                        clock,
                        registry,
                        catalog,
                        services.get(InstanceProbe.class),
                        services.get(OutboundPolicy.class));
        prober.registerCheck(services.get(HealthChecks.class));
        return new NacosNaming(
                context.platform()
                        .threads()
                        .every(
                                "nacos-naming",
                                TICK_INTERVAL,
                                () -> {
                                    clients.tick();
                                    prober.tick();
                                }));
    }

    private static void reportStatus(NacosHttpCall call, RegistryReadBarrier barrier) {
        var done =
                NamingCalls.afterBarrier(
                        call,
                        () ->
                                NamingCalls.respond(
                                        call, json -> json.writeStringProperty("status", "UP")));
        barrier.awaitAll(
                NacosServiceCatalog.MAX_LAG,
                isCurrent ->
                        done.accept(isCurrent ? Result.DONE : RegistryReadBarrier.UNCONFIRMED));
    }

    @Override
    public void close() {
        ticker.close();
    }
}
