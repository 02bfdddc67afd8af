package io.mainstay.head.rocketmq;

import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.head.base.AdvertisedAddress;
import io.mainstay.head.base.ConfiguredPort;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.rocketmq.admin.MetadataFileImporter;
import io.mainstay.head.rocketmq.admin.MqAdminRoutes;
import io.mainstay.head.rocketmq.admin.NameServerBridge;
import io.mainstay.head.rocketmq.client.ClientRoutes;
import io.mainstay.head.rocketmq.remoting.RemotingRoutes;
import io.mainstay.head.rocketmq.remoting.RemotingServer;
import io.mainstay.head.rocketmq.remoting.RouteTable;
import io.mainstay.rocketmq.admin.BrokerAdmin;
import io.mainstay.rocketmq.admin.MetadataImporter;
import io.mainstay.rocketmq.broker.Broker;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Adds the listeners of RocketMQ's remoting protocol to a node.
public final class RocketMqHeadFactory implements HeadFactory {
    private static final Setting ADVERTISED_HOST =
            Setting.of(
                    Setting.Type.TEXT,
                    "rocketmq.advertised-host",
                    "",
                    "Host, or host:port, at which RocketMQ clients reach this node's broker port. If empty, advertised-host, or the address that the client connected to.");
    private static final Setting DIRECT_IN_SUBNET =
            Setting.of(
                    Setting.Type.SWITCH,
                    "rocketmq.direct-in-subnet",
                    "false",
                    "Give RocketMQ clients in this node's subnet, such as other containers, the address that they connected to instead of rocketmq.advertised-host.");
    private static final Setting MAX_CONNECTIONS =
            Setting.number(
                    "rocketmq.max-connections",
                    "10000",
                    "connections",
                    1,
                    1_000_000,
                    "Maximum number of connections to RocketMQ's name server and broker ports.");

    @Override
    public List<HeadPort> ports() {
        return List.of(RemotingServer.NAME_SERVER, RemotingServer.BROKER, RemotingServer.VIP);
    }

    /// Neither the name server nor the broker is useful without the other.
    @Override
    public boolean isEnabled(SettingValues values) {
        return RemotingServer.NAME_SERVER.isEnabled(values)
                && RemotingServer.BROKER.isEnabled(values);
    }

    /// Omits the default VIP port, whose conflicts never stop a node.
    @Override
    public List<ConfiguredPort> enabledPorts(SettingValues values) {
        return HeadFactory.super.enabledPorts(values).stream()
                .filter(
                        port ->
                                !port.id().equals(RemotingServer.VIP.id())
                                        || RemotingServer.VIP.isConfigured(values))
                .toList();
    }

    @Override
    public Map<String, Integer> plaintextPorts(SettingValues values) {
        Map<String, Integer> ports = new LinkedHashMap<>(HeadFactory.super.plaintextPorts(values));
        if (!RemotingServer.hasVipPort(values)) {
            ports.remove(RemotingServer.VIP.id());
        }
        return ports;
    }

    @Override
    public List<Setting> settings() {
        return List.of(
                ADVERTISED_HOST,
                DIRECT_IN_SUBNET,
                MAX_CONNECTIONS,
                NameServerBridge.NAME_SERVERS,
                NameServerBridge.NAMESPACE,
                NameServerBridge.ACCEPT_SENDS);
    }

    @Override
    public List<SettingViolation> check(SettingValues values) {
        String advertised = values.text(ADVERTISED_HOST.key());
        return advertised.isEmpty() || AdvertisedAddress.parse(advertised) != null
                ? NameServerBridge.check(values)
                : List.of(
                        new SettingViolation(
                                ADVERTISED_HOST.key(),
                                "%s is '%s', allowed: a host or host:port"
                                        .formatted(ADVERTISED_HOST.key(), advertised)));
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
    public void prepare(HeadContext context) {
        context.services().register(MetadataImporter.class, new MetadataFileImporter());
    }

    @Override
    public Head start(HeadContext context) throws IOException {
        SettingValues values = context.settings();
        Broker broker = context.services().get(Broker.class);
        RouteTable routeTable =
                new RouteTable(
                        broker,
                        AdvertisedAddress.of(values, ADVERTISED_HOST.key()),
                        values.isOn(DIRECT_IN_SUBNET.key()));
        RemotingRoutes routes = new RemotingRoutes();
        MqAdminRoutes.addTo(
                routes, context.services().get(BrokerAdmin.class), routeTable, context.platform());
        ClientRoutes.addTo(routes, broker, routeTable, context.platform().clock());
        return NameServerBridge.attachTo(
                new RemotingServer(
                        context, routes, routeTable, values.intValue(MAX_CONNECTIONS.key())),
                context);
    }
}
