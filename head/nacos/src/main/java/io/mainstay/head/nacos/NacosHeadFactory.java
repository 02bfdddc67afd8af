package io.mainstay.head.nacos;

import io.mainstay.common.HealthChecks;
import io.mainstay.common.NodeOutage;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.configuration.api.Documents;
import io.mainstay.configuration.api.NacosDefaultIdStore;
import io.mainstay.head.base.ClusterListeners;
import io.mainstay.head.base.DerivedPort;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.nacos.bridge.NacosBridge;
import io.mainstay.head.nacos.config.NacosConfigRoutes;
import io.mainstay.head.nacos.naming.NacosNaming;
import io.mainstay.head.nacos.transport.NacosNamespaceIds;
import io.mainstay.head.nacos.transport.NacosRoutes;
import io.mainstay.head.nacos.transport.NacosServer;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Adds the Nacos listeners to a node.
public final class NacosHeadFactory implements HeadFactory {
    private static final HeadPort PORT =
            new HeadPort(
                    "nacos",
                    8848,
                    "Nacos's HTTP API, with gRPC on this port + 1000",
                    HeadPort.Encryption.WITH_CERTIFICATE);

    @Override
    public List<HeadPort> ports() {
        return List.of(PORT);
    }

    @Override
    public String likelyPortOwner() {
        return "a Nacos server";
    }

    @Override
    public List<Setting> settings() {
        return Stream.of(NacosNaming.SETTINGS, NacosBridge.SETTINGS).flatMap(List::stream).toList();
    }

    @Override
    public void prepare(HeadContext context) {
        NacosNaming.retainOverrides(context.services());
        NacosNaming.offerAnnouncer(context.services());
    }

    @Override
    public List<SettingViolation> check(SettingValues values) {
        return PORT.port(values) <= NacosServer.MAX_HTTP_PORT
                ? NacosBridge.check(values, PORT.isEnabled(values))
                : List.of(
                        new SettingViolation(
                                "nacos.port",
                                "nacos.port is %d, allowed: up to %d, because gRPC uses this port + 1000"
                                        .formatted(PORT.port(values), NacosServer.MAX_HTTP_PORT)));
    }

    @Override
    public List<DerivedPort> derivedPorts() {
        return List.of(
                new DerivedPort(
                        NacosServer.GRPC_ID,
                        PORT,
                        NacosServer.GRPC_PORT_OFFSET,
                        "Nacos's gRPC API"));
    }

    @Override
    public boolean toleratesPortConflict() {
        return true;
    }

    @Override
    public boolean isOptInAfterUpgrade() {
        return true;
    }

    @Override
    public boolean servesConfiguration() {
        return true;
    }

    /// Without a majority, it serves its last documents and redirects running clients.
    @Override
    public boolean keepsClientsDuring(NodeOutage outage) {
        return outage == NodeOutage.NO_MAJORITY;
    }

    @Override
    public Head start(HeadContext context) throws IOException {
        var ids =
                new NacosNamespaceIds(
                        context.services().get(Documents.class),
                        context.services().get(NacosDefaultIdStore.class),
                        context.platform().clock());
        NacosRoutes routes = new NacosRoutes(ids);
        List<AutoCloseable> parts = new ArrayList<>();
        try {
            parts.add(NacosNaming.start(context, routes));
            NacosBridge.start(context).ifPresent(parts::add);
            NacosConfigRoutes.addTo(routes, context);
            ServerStateRoutes.addTo(routes, context);
            new ClusterNodeHandler(context.services().get(ClusterListeners.class), PORT.id())
                    .addTo(routes);
            NacosServer server = NacosServer.start(context, PORT, routes);
            parts.add(new PartitionMonitor(context, server));
            parts.add(context.timers().every(Duration.ofSeconds(10), ids::tick));
            ids.registerCheck(context.services().get(HealthChecks.class));
            return new NacosHead(server, parts);
        } catch (IOException | RuntimeException failed) {
            NacosHead.closeAll(parts);
            throw failed;
        }
    }
}
