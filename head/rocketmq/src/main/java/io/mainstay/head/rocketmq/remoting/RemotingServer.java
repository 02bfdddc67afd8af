package io.mainstay.head.rocketmq.remoting;

import io.mainstay.access.api.AccessKeys;
import io.mainstay.access.api.ClientProtocol;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.PortUnavailableException;
import io.mainstay.head.tcp.TcpLimits;
import io.mainstay.head.tcp.TcpPort;
import io.mainstay.head.tcp.TcpServer;
import io.mainstay.rocketmq.broker.Broker;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/// Listens on the ports of the name server and the broker. All serve every request.
public final class RemotingServer implements Head {
    public static final HeadPort NAME_SERVER =
            new HeadPort("rocketmq", 9876, "RocketMQ name server", HeadPort.Encryption.OPTIONAL);
    public static final HeadPort BROKER =
            new HeadPort(
                    RouteTable.BROKER_PORT, 10911, "RocketMQ broker", HeadPort.Encryption.OPTIONAL);

    public static final HeadPort VIP =
            new HeadPort(
                    "rocketmq-vip",
                    10909,
                    "RocketMQ broker's VIP channel",
                    HeadPort.Encryption.OPTIONAL);

    private static final String PROTOCOL = "rocketmq";

    /// Clients send a heartbeat or a route request every 30 s.
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(2);

    private final TcpServer<RemotingSocket> server;
    private final List<Endpoint> endpoints = new ArrayList<>();

    public RemotingServer(
            HeadContext context, RemotingRoutes routes, RouteTable routeTable, int maxConnections)
            throws IOException {
        server =
                new TcpServer<>(
                        context.traffic(PROTOCOL), new TcpLimits(maxConnections, IDLE_TIMEOUT));
        RemotingServices services =
                new RemotingServices(
                        context.services().get(Broker.class),
                        routes,
                        routeTable,
                        context.authenticator(ClientProtocol.ROCKETMQ),
                        context.services().get(AccessKeys.class),
                        context.platform().memory(),
                        server.responses(),
                        new Semaphore(RemotingLogin.MAX_LARGE_REQUESTS));
        Supplier<RemotingSocket> sockets = () -> new RemotingSocket(services, false);
        try {
            endpoints.add(
                    routeTable.onListening(
                            server.listen(TcpPort.of(context, BROKER, PROTOCOL), sockets)));
            endpoints.addFirst(server.listen(TcpPort.of(context, NAME_SERVER, PROTOCOL), sockets));
            if (hasVipPort(context.settings())) {
                listenOnVipPort(context, () -> new RemotingSocket(services, true));
            }
        } catch (IOException e) {
            server.close();
            throw e;
        }
    }

    /// Clients derive the VIP port from the broker's, so its default is useless beside another broker port.
    public static boolean hasVipPort(SettingValues values) {
        return VIP.isEnabled(values)
                && (VIP.isConfigured(values) || BROKER.port(values) == BROKER.defaultPort());
    }

    private void listenOnVipPort(HeadContext context, Supplier<RemotingSocket> sockets)
            throws IOException {
        try {
            endpoints.add(server.listen(TcpPort.of(context, VIP, PROTOCOL), sockets));
        } catch (PortUnavailableException inUse) {
            if (VIP.isConfigured(context.settings())) {
                throw inUse;
            }
            context.reportUnavailable(inUse);
        }
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.copyOf(endpoints);
    }

    @Override
    public void close() {
        server.close();
    }
}
