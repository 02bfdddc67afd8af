package io.mainstay.head.redis;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.ClientProtocol;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.head.base.AdvertisedAddress;
import io.mainstay.head.base.ClusterListeners;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.PortUnavailableException;
import io.mainstay.head.tcp.TcpLimits;
import io.mainstay.head.tcp.TcpPort;
import io.mainstay.head.tcp.TcpServer;
import io.mainstay.keyspace.api.KeyspaceService;
import io.mainstay.platform.Clock;
import io.mainstay.platform.TimerService;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// Declares the ports and settings of the Redis protocol server, and starts it.
public final class RedisHeadFactory implements HeadFactory {

    static final HeadPort PORT =
            new HeadPort("redis", 6379, "Redis protocol", HeadPort.Encryption.OPTIONAL);
    static final HeadPort SENTINEL_PORT =
            new HeadPort(
                    "redis-sentinel",
                    26_379,
                    "Redis Sentinel discovery",
                    HeadPort.Encryption.OPTIONAL);

    private static final String MAX_CONNECTIONS = "redis.max-connections";
    private static final String ADVERTISED_HOST = "redis.advertised-host";
    private static final String CLUSTER_ENABLED = "redis.report-cluster-enabled";
    private static final String MASTER_ROLE = "redis.master-role";
    private static final String MASTER_NAMES = "redis-sentinel.master-names";
    private static final String ANONYMOUS = "redis-sentinel.anonymous";

    @Override
    public List<HeadPort> ports() {
        return List.of(PORT, SENTINEL_PORT);
    }

    @Override
    public String likelyPortOwner() {
        return "a Redis server";
    }

    @Override
    public List<Setting> settings() {
        return List.of(
                Setting.number(
                        MAX_CONNECTIONS,
                        "10000",
                        "connections",
                        1,
                        1_000_000,
                        "Max connections to the Redis and Sentinel ports together; further connections are closed."),
                Setting.of(
                        Setting.Type.TEXT,
                        ADVERTISED_HOST,
                        "",
                        "Host or host:port by which Sentinel and Cluster clients reach this node's Redis port. Needed behind NAT or a proxy."),
                Setting.of(
                        Setting.Type.SWITCH,
                        CLUSTER_ENABLED,
                        "false",
                        "Reports cluster_enabled:1 in INFO, for Cluster clients that require it, such as redis-py 4."),
                Setting.choice(
                        MASTER_ROLE,
                        "auto",
                        List.of("auto", "one-node", "every-node"),
                        "Which nodes report the role master. auto means one-node. All nodes accept writes."),
                Setting.of(
                        Setting.Type.LIST,
                        MASTER_NAMES,
                        "mymaster",
                        "Master names that SENTINEL MASTERS lists. A query for one name succeeds with any name."),
                Setting.of(
                        Setting.Type.SWITCH,
                        ANONYMOUS,
                        "false",
                        "Serves the Sentinel port without a login, for clients that have no Sentinel password. It reveals the addresses of the nodes, and no keys."));
    }

    @Override
    public List<SettingViolation> check(SettingValues values) {
        String host = values.text(ADVERTISED_HOST);
        return host.isEmpty() || AdvertisedAddress.parse(host) != null
                ? List.of()
                : List.of(
                        new SettingViolation(
                                ADVERTISED_HOST,
                                "redis.advertised-host is \"%s\", allowed: host or host:port, with an IPv6 address in brackets"
                                        .formatted(host)));
    }

    @Override
    public boolean isEnabled(SettingValues values) {
        return PORT.isEnabled(values);
    }

    @Override
    public boolean isConfigured(SettingValues values) {
        return PORT.isConfigured(values);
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
    public Head start(HeadContext context) throws IOException {
        SettingValues values = context.settings();
        KeyspaceService keyspace = context.services().get(KeyspaceService.class);
        Clock clock = context.platform().clock();
        SlowLog slowLog = new SlowLog();
        AccessControl access = context.services().get(AccessControl.class);
        access.onChange(() -> slowLog.removeDeleted(access::hasNamespace));
        RedisHead head =
                new RedisHead(
                        keyspace,
                        context.authenticator(ClientProtocol.REDIS),
                        new CommandRouter(),
                        new RedisTopology(
                                context.services().get(ClusterListeners.class),
                                keyspace,
                                values.text(MASTER_ROLE),
                                context.node().cluster(),
                                values.list(MASTER_NAMES)),
                        new RedisStats(clock),
                        slowLog,
                        new MonitorFeeds(
                                clock, context.platform().memory().pool(PoolKind.REDIS_MESSAGES)),
                        context.platform().memory().pool(PoolKind.REDIS_BUFFERS),
                        ConcurrentHashMap.newKeySet(),
                        clock,
                        context.node().version(),
                        values.intValue(MAX_CONNECTIONS),
                        values.isOn(ANONYMOUS),
                        values.isOn(CLUSTER_ENABLED));
        TcpServer<RedisConnection> server =
                new TcpServer<>(
                        context.traffic("redis"),
                        new TcpLimits(head.maxConnections(), Duration.ZERO));
        try {
            List<Endpoint> endpoints = listen(context, server, head);
            keyspace.reportScriptCallsWhile(head.monitors()::isActive);
            keyspace.serveConnections(
                    query ->
                            MonitorFeeds.isPoll(query)
                                    ? CompletableFuture.completedFuture(head.monitors().poll(query))
                                    : ClientListCommands.serve(head, query));
            new RedisMetrics(head, context.meters()).register();
            return new Running(
                    server,
                    endpoints,
                    context.timers()
                            .every(
                                    RedisClientMonitor.TICK_INTERVAL,
                                    new RedisClientMonitor(head, server)::tick));
        } catch (IOException | RuntimeException failed) {
            server.close();
            throw failed;
        }
    }

    private static List<Endpoint> listen(
            HeadContext context, TcpServer<RedisConnection> server, RedisHead head)
            throws PortUnavailableException {
        SettingValues values = context.settings();
        String scheme = PORT.acceptsPlaintext(values) ? "redis" : "rediss";
        AdvertisedAddress advertised = AdvertisedAddress.of(values, ADVERTISED_HOST);
        Endpoint main =
                server.listen(
                        TcpPort.of(context, PORT, scheme), () -> new RedisConnection(head, false));
        AdvertisedAddress own =
                Objects.requireNonNullElse(advertised, new AdvertisedAddress("", 0));
        head.topology().setOwnAddress(own.host(), portOf(own, main));
        List<Endpoint> endpoints = new ArrayList<>(List.of(main));
        try {
            if (SENTINEL_PORT.isEnabled(values)) {
                endpoints.add(
                        server.listen(
                                TcpPort.of(context, SENTINEL_PORT, scheme),
                                () -> new RedisConnection(head, true)));
            }
        } catch (PortUnavailableException inUse) {
            if (SENTINEL_PORT.isConfigured(values)) {
                throw inUse;
            }
            context.reportUnavailable(inUse);
        }
        if (advertised != null) {
            // An advertised port stands for both, since the Redis port also answers SENTINEL.
            for (Endpoint bound : endpoints) {
                context.services()
                        .get(ClusterListeners.class)
                        .advertise(
                                new Endpoint(
                                        bound.id(),
                                        scheme,
                                        advertised.host(),
                                        portOf(advertised, bound)));
            }
        }
        return List.copyOf(endpoints);
    }

    private static int portOf(AdvertisedAddress advertised, Endpoint bound) {
        return advertised.port() == 0 ? bound.port() : advertised.port();
    }

    private record Running(
            TcpServer<RedisConnection> server, List<Endpoint> endpoints, TimerService.Task monitor)
            implements Head {
        @Override
        public void close() {
            monitor.close();
            server.close();
        }
    }
}
