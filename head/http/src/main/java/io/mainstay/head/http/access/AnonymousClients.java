package io.mainstay.head.http.access;

import io.mainstay.access.api.AuthPort;
import io.mainstay.access.api.Principal;
import io.mainstay.head.base.traffic.ClientIdentity;
import io.mainstay.head.base.traffic.ClusterTraffic;
import io.mainstay.head.base.traffic.ConnectionSnapshot;
import io.mainstay.head.base.traffic.ProtocolReport;
import io.mainstay.head.http.router.PortAccess;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.api.ServiceSummary;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Counts, for one request, the clients of the protocols that require no credentials. Those ignore
/// credentials, so some of these clients may already send valid ones.
final class AnonymousClients {

    /// Stands for the connections that are too many to be listed.
    static final String UNLISTED = "other clients";

    private static final int MAX_ENTRIES = 1_000;

    private final Map<String, String> portByProtocol;
    private final Principal caller;

    /// By protocol and name.
    private final Map<String, Map<String, Integer>> counts = new TreeMap<>();

    /// @param portByProtocol see [PortAccess#openProtocols]
    AnonymousClients(Map<String, String> portByProtocol, Principal caller) {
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
            if (caller.canAccess(connection.client().namespace())
                    && !isExempt(connection, callerAgent)) {
                count(connection.protocol(), nameOf(connection), 1);
            }
        }
        // Otherwise a difference only means that a client came or went between the two reports.
        if (!connections.warnings().isEmpty()) {
            unlisted.forEach((protocol, number) -> count(protocol, UNLISTED, number.intValue()));
        }
    }

    /// Only the admin API checks the credentials that it does not require.
    private static boolean isExempt(ConnectionSnapshot connection, String callerAgent) {
        ClientIdentity client = connection.client();
        return connection.protocol().equals(AuthPort.HTTP.externalName())
                && (!client.user().isEmpty() || client.name().equals(callerAgent));
    }

    private String nameOf(ConnectionSnapshot connection) {
        ClientIdentity client = connection.client();
        if (PortAccess.MESSAGING.equals(portByProtocol.get(connection.protocol()))
                && !client.user().isEmpty()) {
            return client.user();
        }
        return client.name().isEmpty() ? connection.host() : client.name();
    }

    private void count(String protocol, String name, int number) {
        if (number > 0 && portByProtocol.containsKey(protocol)) {
            counts.computeIfAbsent(protocol, _ -> new TreeMap<>())
                    .merge(name, number, Integer::sum);
        }
    }

    /// The protocols share the limit, so that many clients of one cannot hide another.
    List<AnonymousClientJson> toJson() {
        List<AnonymousClientJson> clients = new ArrayList<>();
        counts.forEach(
                (protocol, names) -> {
                    String port = portByProtocol.getOrDefault(protocol, protocol);
                    names.entrySet().stream()
                            .limit(MAX_ENTRIES / counts.size())
                            .map(
                                    each ->
                                            new AnonymousClientJson(
                                                    port, protocol, each.getKey(), each.getValue()))
                            .forEach(clients::add);
                });
        return clients;
    }
}
