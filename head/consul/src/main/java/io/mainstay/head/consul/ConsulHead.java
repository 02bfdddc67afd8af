package io.mainstay.head.consul;

import io.mainstay.access.api.ClientProtocol;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.head.base.ClusterListeners;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.PortUnavailableException;
import io.mainstay.head.consul.catalog.AgentLocator;
import io.mainstay.head.consul.catalog.AgentReadRoutes;
import io.mainstay.head.consul.catalog.CatalogReadRoutes;
import io.mainstay.head.consul.catalog.RegistrationRoutes;
import io.mainstay.head.consul.http.BlockingQueries;
import io.mainstay.head.consul.http.ConsulRouter;
import io.mainstay.head.consul.http.EncodedResponseCache;
import io.mainstay.head.consul.kv.KeyRoutes;
import io.mainstay.head.consul.kv.SessionMonitor;
import io.mainstay.head.consul.kv.SessionRoutes;
import io.mainstay.head.web.HostHeaderCheck;
import io.mainstay.head.web.WebServer;
import io.mainstay.head.web.WebServerConfig;
import io.mainstay.kv.api.KvStores;
import io.mainstay.platform.TimerService;
import io.mainstay.registry.api.ConsulInstance;
import io.mainstay.registry.consul.ConsulCatalog;
import io.vertx.core.Vertx;

import java.util.List;

/// Assembles the routes and the server of Consul's HTTP API.
final class ConsulHead implements Head {
    private final WebServer server;
    private final Endpoint endpoint;
    private final List<TimerService.Task> tasks;

    ConsulHead(HeadContext context) throws PortUnavailableException {
        SettingValues settings = context.settings();
        String datacenter = settings.text(ConsulInstance.DATACENTER.key());
        MemoryTree memory = context.platform().memory();
        ConsulCatalog catalog = context.services().get(ConsulCatalog.class);
        KvStores stores = context.services().get(KvStores.class);
        Vertx vertx = ConsulHeadFactory.loops(context);

        BlockingQueries queries = new BlockingQueries(vertx, context.platform(), stores::hasLeader);
        SessionMonitor sessions = new SessionMonitor(stores, catalog, queries);
        ConsulStatusRoutes status =
                new ConsulStatusRoutes(context.services().get(ClusterListeners.class), stores);
        AgentLocator agents =
                new AgentLocator(
                        catalog,
                        context.loopback() ? () -> "" : status::ownHost,
                        settings.isOn(ConsulHeadFactory.SHARED_AGENT.key()));
        CatalogReadRoutes reads =
                new CatalogReadRoutes(
                        datacenter,
                        agents,
                        queries,
                        new EncodedResponseCache(memory.pool(PoolKind.CONSUL_RESPONSES)));
        catalog.onChange(
                name -> {
                    reads.onChanged(name);
                    sessions.onServiceChanged(name);
                });

        ConsulRouter router =
                new ConsulRouter(
                        context.authenticator(ClientProtocol.CONSUL),
                        HostHeaderCheck.of(context.host(), context.loopback()),
                        datacenter);
        new KeyRoutes(stores, queries, memory.pool(PoolKind.CONSUL_PREFIXES)).addTo(router);
        reads.addTo(router);
        new RegistrationRoutes(
                        datacenter,
                        agents,
                        settings.number(ConsulHeadFactory.MIN_DEREGISTER.key()),
                        sessions::invalidate)
                .addTo(router);
        new AgentReadRoutes(datacenter, agents).addTo(router);
        new SessionRoutes(
                        stores,
                        agents,
                        queries,
                        sessions,
                        settings.number(ConsulHeadFactory.MIN_SESSION_TTL.key()))
                .addTo(router);
        status.addTo(router);

        WebServerConfig web = WebServerConfig.of(context, ConsulHeadFactory.PORT);
        server = WebServer.start(vertx, web, router::handle);
        endpoint = web.endpoint(server.port());
        tasks =
                List.of(
                        context.timers()
                                .every(
                                        BlockingQueries.CONFIRM_INTERVAL,
                                        () -> vertx.runOnContext(_ -> queries.confirm())),
                        context.timers()
                                .every(
                                        SessionMonitor.TICK,
                                        () -> vertx.runOnContext(_ -> sessions.tick())));
        context.meters()
                .gauge(
                        Metric.of(
                                "mainstay.consul.blocking.queries",
                                "Blocking queries of Consul clients that wait on this node"),
                        queries::heldCount);
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(endpoint);
    }

    @Override
    public void close() {
        tasks.forEach(TimerService.Task::close);
        server.close();
    }
}
