package io.mainstay.head.http.access;

import io.mainstay.access.api.AuthPort;
import io.mainstay.access.api.ClientProtocol;
import io.mainstay.access.api.NetworkClient;
import io.mainstay.access.api.NetworkRule;
import io.mainstay.access.api.Principal;
import io.mainstay.common.outbound.IpNetwork;
import io.mainstay.head.base.traffic.ClientIdentity;
import io.mainstay.head.base.traffic.ClusterTraffic;
import io.mainstay.head.base.traffic.ConnectionSnapshot;
import io.mainstay.head.base.traffic.ProtocolReport;
import io.mainstay.head.http.router.PortAccess;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.api.ServiceSummary;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Counts, for one request, the clients of the protocols that require no credentials. Those ignore
/// credentials, so some of these clients may already send valid ones. Also counts the clients that network rules have admitted.
final class AnonymousClients {

    /// Stands for the connections that are too many to be listed.
    static final String UNLISTED = "other clients";

    private static final int MAX_ENTRIES = 1_000;

    private final Map<String, String> portByProtocol;
    private final Map<String, String> ruledPorts;
    private final List<NetworkRule> rules;
    private final Principal caller;

    private record Client(String name, List<String> networks) {}

    private static final Comparator<Client> ORDER =
            Comparator.comparing(Client::name)
                    .thenComparing(client -> client.networks().toString());

    /// By protocol.
    private final Map<String, Map<Client, Integer>> counts = new TreeMap<>();

    /// @param portByProtocol see [PortAccess#openProtocols]
    /// @param ruledPorts see [PortAccess#networkProtocols]
    AnonymousClients(
            Map<String, String> portByProtocol,
            Map<String, String> ruledPorts,
            List<NetworkRule> rules,
            Principal caller) {
        this.ruledPorts = ruledPorts;
        this.rules = rules;
        this.portByProtocol = portByProtocol;
        this.caller = caller;
    }

    /// Counts the registered instances, whose clients need not stay connected between heartbeats.
    void addInstances(ServiceRegistry registry) {
        for (String namespace : registry.namespaces()) {
            if (!caller.canAccess(namespace)) {
                continue;
            }
            for (ServiceSummary service : registry.summaries(namespace)) {
                String name =
                        namespace.equals(InstanceKey.DEFAULT_NAMESPACE)
                                ? service.name().service()
                                : service.name().toString();
                if (service.selfRenewing() > 0) {
                    count(AuthPort.EUREKA.externalName(), name, service.selfRenewing());
                }
                if (service.count() > service.selfRenewing()) {
                    count(
                            AuthPort.GRPC.externalName(),
                            name,
                            service.count() - service.selfRenewing());
                }
            }
        }
    }

    /// Counts the open connections.
    ///
    /// @param totals cover the connections that a truncated list lacks
    /// @param callerAgent the `User-Agent` of the request, whose program is not reported to itself
    void addConnections(
            ClusterTraffic.Reports<ConnectionSnapshot> connections,
            List<ProtocolReport> totals,
            String callerAgent) {
        Map<String, Long> unlisted = new HashMap<>();
        totals.forEach(total -> unlisted.merge(total.protocol(), total.connections(), Long::sum));
        for (ConnectionSnapshot connection : connections.all()) {
            unlisted.merge(connection.protocol(), -1L, Long::sum);
            boolean isAnonymous =
                    portByProtocol.containsKey(connection.protocol())
                            ? !isExempt(connection, callerAgent)
                            : ruledPorts.containsKey(connection.protocol())
                                    && connection.client().user().equals(NetworkClient.NAME);
            if (isAnonymous && caller.canAccess(connection.client().namespace())) {
                add(
                        connection.protocol(),
                        new Client(nameOf(connection), networksOf(connection)),
                        1);
            }
        }
        // Otherwise a difference only means that a client came or went between the two reports.
        if (!connections.warnings().isEmpty()) {
            unlisted.forEach((protocol, number) -> count(protocol, UNLISTED, number.intValue()));
        }
    }

    /// Counts the clients that a network rule has admitted recently and still would, unless they are among the open connections.
    void addRecent(List<ConnectionSnapshot> closed, List<ConnectionSnapshot> open) {
        Set<List<String>> counted = new HashSet<>();
        open.stream()
                .filter(connection -> connection.client().user().equals(NetworkClient.NAME))
                .forEach(connection -> counted.add(keyOf(connection)));
        for (ConnectionSnapshot connection : closed) {
            List<String> networks = networksOf(connection);
            if (!networks.isEmpty()
                    && caller.canAccess(connection.client().namespace())
                    && counted.add(keyOf(connection))) {
                add(connection.protocol(), new Client(nameOf(connection), networks), 1);
            }
        }
    }

    private static List<String> keyOf(ConnectionSnapshot connection) {
        return List.of(connection.protocol(), connection.host(), connection.client().name());
    }

    /// Only the admin API checks the credentials that it does not require.
    private static boolean isExempt(ConnectionSnapshot connection, String callerAgent) {
        ClientIdentity client = connection.client();
        return connection.protocol().equals(AuthPort.HTTP.externalName())
                && (!client.user().isEmpty() || client.name().equals(callerAgent));
    }

    private List<String> networksOf(ConnectionSnapshot connection) {
        if (!ruledPorts.containsKey(connection.protocol()) || connection.host().isEmpty()) {
            return List.of();
        }
        ClientProtocol protocol = ClientProtocol.ofListener(connection.protocol());
        InetAddress address = InetAddress.ofLiteral(connection.host().replaceFirst("%.*", ""));
        return rules.stream()
                .filter(rule -> rule.protocol() == protocol && caller.canAccess(rule.namespace()))
                .map(NetworkRule::network)
                .filter(network -> IpNetwork.parse(network).contains(address))
                .toList();
    }

    private String nameOf(ConnectionSnapshot connection) {
        ClientIdentity client = connection.client();
        if (PortAccess.MESSAGING.equals(portByProtocol.get(connection.protocol()))
                && !client.user().isEmpty()
                && !client.user().equals(NetworkClient.NAME)) {
            return client.user();
        }
        return client.name().isEmpty() ? connection.host() : client.name();
    }

    private void count(String protocol, String name, int number) {
        if (number > 0 && portByProtocol.containsKey(protocol)) {
            add(protocol, new Client(name, List.of()), number);
        }
    }

    private void add(String protocol, Client client, int number) {
        counts.computeIfAbsent(protocol, _ -> new TreeMap<>(ORDER))
                .merge(client, number, Integer::sum);
    }

    /// The protocols share the limit, so that many clients of one cannot hide another.
    List<AnonymousClientJson> toJson() {
        List<AnonymousClientJson> clients = new ArrayList<>();
        counts.forEach(
                (protocol, names) -> {
                    String port =
                            portByProtocol.getOrDefault(
                                    protocol, ruledPorts.getOrDefault(protocol, protocol));
                    String listener =
                            ClientProtocol.ofListener(protocol) instanceof ClientProtocol known
                                    ? known.externalName()
                                    : protocol;
                    names.entrySet().stream()
                            .limit(MAX_ENTRIES / counts.size())
                            .map(
                                    each ->
                                            new AnonymousClientJson(
                                                    port,
                                                    protocol,
                                                    each.getKey().name(),
                                                    each.getValue(),
                                                    listener,
                                                    each.getKey().networks()))
                            .forEach(clients::add);
                });
        return clients;
    }
}
