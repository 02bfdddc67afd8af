package io.mainstay.head.seata;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.ClientProtocol;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.head.base.AddressAnnouncer;
import io.mainstay.head.base.AdvertisedAddress;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.HeadPort.Encryption;
import io.mainstay.head.tcp.TcpLimits;
import io.mainstay.head.tcp.TcpPort;
import io.mainstay.head.tcp.TcpServer;
import io.mainstay.platform.Clock;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.RowLocks;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Starts the listener for Seata's protocol.
public final class SeataHeadFactory implements HeadFactory {

    /// The server version reported to clients, which adapt their behavior to it.
    static final String VERSION = "2.0.0";

    private static final HeadPort PORT =
            new HeadPort(
                    "seata",
                    8091,
                    "Seata protocol for distributed transactions",
                    Encryption.OPTIONAL);

    /// Clients send a heartbeat every five seconds.
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration ANNOUNCE_TICK = Duration.ofSeconds(1);
    private static final Duration CLEAN_TICK = Duration.ofMinutes(1);

    @Override
    public List<HeadPort> ports() {
        return List.of(PORT);
    }

    @Override
    public List<Setting> settings() {
        return SeataSettings.ALL;
    }

    @Override
    public List<SettingViolation> check(SettingValues values) {
        return SeataSettings.check(values);
    }

    @Override
    public boolean toleratesPortConflict() {
        return true;
    }

    @Override
    public Head start(HeadContext context) throws IOException {
        GlobalTransactionCoordinator transactions =
                context.services().get(GlobalTransactionCoordinator.class);
        SettingValues settings = context.settings();
        Clock clock = context.platform().clock();
        AccessControl access = context.services().get(AccessControl.class);
        TmRmPairing pairs = new TmRmPairing();
        Duration interval = Duration.ofMillis(settings.number(SeataSettings.UNDO_LOG_INTERVAL));
        SeataNamespaces namespaces =
                new SeataNamespaces(
                        transactions,
                        context.services().get(RowLocks.class),
                        clock,
                        settings.intValue(SeataSettings.UNDO_LOG_DAYS),
                        interval);
        transactions.registerCaller(SeataBranchTarget.SCHEME, namespaces);
        transactions.clientRelay().serve(namespaces);
        SeataAddress advertised = SeataAddress.parse(settings.text(SeataSettings.ADVERTISED_HOST));
        TcpServer<SeataConnection> server =
                new TcpServer<>(
                        context.traffic("seata"),
                        new TcpLimits(
                                settings.intValue(SeataSettings.MAX_CONNECTIONS), IDLE_TIMEOUT));
        try {
            Endpoint endpoint =
                    server.listen(
                            TcpPort.of(context, PORT, "seata"),
                            () ->
                                    new SeataConnection(
                                            namespaces,
                                            new SeataLogin(
                                                    context.authenticator(ClientProtocol.SEATA),
                                                    pairs),
                                            new RmProbation(
                                                    clock, () -> access.namespaces().size() > 1),
                                            advertised));
            List<Runnable> stops = announce(context, advertised, endpoint);
            Duration tick = interval.compareTo(CLEAN_TICK) < 0 ? interval : CLEAN_TICK;
            stops.add(context.timers().every(tick, namespaces::cleanUndoLogs)::close);
            stops.add(
                    context.timers()
                                    .every(
                                            tick,
                                            () -> namespaces.releaseDeleted(access::hasNamespace))
                            ::close);
            return new Running(server, endpoint, stops);
        } catch (IOException bindFailure) {
            server.close();
            throw bindFailure;
        }
    }

    /// Registers this node in the configured registries. Returns the steps that deregister it, in
    /// order.
    private static List<Runnable> announce(
            HeadContext context, @Nullable SeataAddress advertised, Endpoint endpoint)
            throws IOException {
        List<Runnable> stops = new ArrayList<>();
        List<String> types = context.settings().list(SeataSettings.REGISTRY_TYPES);
        if (types.isEmpty()) {
            return stops;
        }
        String cluster = context.settings().text(SeataSettings.REGISTRY_CLUSTER);
        // The node's host is not used in xids, for which it may be too long.
        AdvertisedAddress node = AdvertisedAddress.ofNode(context.settings());
        SeataAddress address =
                advertised != null
                        ? advertised.withDefaultPort(endpoint.port())
                        : node != null
                                ? new SeataAddress(node.host(), endpoint.port())
                                : SeataAddress.of(
                                        reachableAddress(endpoint.host()), endpoint.port());
        List<AddressAnnouncer> announcers = new ArrayList<>();
        if (types.contains(SeataSettings.EUREKA)) {
            announcers.add(
                    context.services()
                            .get(AddressAnnouncer.InRegistry.class)
                            .instance(cluster, address.host(), address.port()));
        }
        if (types.contains(SeataSettings.NACOS)) {
            announcers.add(
                    context.services()
                            .get(AddressAnnouncer.InNacos.class)
                            .instance(
                                    context.settings().text(SeataSettings.NACOS_NAMESPACE),
                                    context.settings().text(SeataSettings.NACOS_SERVICE),
                                    cluster,
                                    address.host(),
                                    address.port()));
        }
        if (types.contains(SeataSettings.ZOOKEEPER)) {
            announcers.add(
                    context.services()
                            .get(AddressAnnouncer.InZnodeTree.class)
                            .znode("/registry/zk/" + cluster + "/" + address));
        }
        Runnable tick = () -> announcers.forEach(AddressAnnouncer::tick);
        tick.run();
        stops.add(context.platform().threads().every("seata-registry", ANNOUNCE_TICK, tick)::close);
        announcers.forEach(announcer -> stops.add(announcer::close));
        return stops;
    }

    /// Returns the bound address, or for a wildcard the first address of a network interface, IPv4 before IPv6.
    private static InetAddress reachableAddress(String boundHost) throws IOException {
        InetAddress bound = InetAddress.getByName(boundHost);
        if (!bound.isAnyLocalAddress()) {
            return bound;
        }
        return NetworkInterface.networkInterfaces()
                .filter(SeataHeadFactory::isUp)
                .flatMap(NetworkInterface::inetAddresses)
                .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                .filter(
                        address ->
                                address instanceof Inet4Address || !(bound instanceof Inet4Address))
                .min(Comparator.comparing(address -> !(address instanceof Inet4Address)))
                .orElse(InetAddress.getLoopbackAddress());
    }

    private static boolean isUp(NetworkInterface candidate) {
        try {
            return candidate.isUp();
        } catch (SocketException gone) {
            return false;
        }
    }

    private record Running(
            TcpServer<SeataConnection> server, Endpoint endpoint, List<Runnable> stops)
            implements Head {

        @Override
        public List<Endpoint> endpoints() {
            return List.of(endpoint);
        }

        @Override
        public synchronized void close() {
            stops.forEach(Runnable::run);
            stops.clear();
            server.close();
        }
    }
}
