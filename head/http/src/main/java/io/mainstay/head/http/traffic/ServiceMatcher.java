package io.mainstay.head.http.traffic;

import io.mainstay.head.base.traffic.FlowKey;
import io.mainstay.head.http.traffic.MapEdgeJson.Match;
import io.mainstay.head.http.traffic.MapVertexJson.Kind;
import io.mainstay.head.http.traffic.ServiceGraph.End;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstancesView;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Attributes clients and called addresses to the registered services of one namespace.
///
/// Evidence counts only if it names exactly one service. Without it, a client or an address is a vertex of its own. Not thread-safe.
final class ServiceMatcher {

    /// The part of a name that differs between connections: Spring's `#1a2b:0`, Kafka's `-1`, the process id and thread of Kafka Streams, a library's version.
    private static final Pattern INSTANCE_SUFFIX =
            Pattern.compile("(?s)(#.*|/\\d.*| grpc-.*|(-[-0-9a-f]{36})?-StreamThread-.*|-\\d+)$");

    /// The ids that Kafka generates for clients without one.
    private static final Pattern DEFAULT_NAME = Pattern.compile("(producer|consumer)-\\d+");

    private static final Pattern ROLE_SUFFIX = Pattern.compile("-(producer|consumer)$");

    private final Map<String, Set<MapVertexJson>> byName = new HashMap<>();

    /// By `host`, and by `host:port`.
    private final Map<String, Set<MapVertexJson>> byAddress = new HashMap<>();

    /// Adds a service, and returns its vertex.
    MapVertexJson add(ServiceInstancesView service) {

        MapVertexJson vertex =
                MapVertexJson.of(Kind.SERVICE, service.service())
                        .withInstances(service.count(), service.upCount());
        index(byName, service.service(), vertex);
        for (RegisteredInstance instance : service.instances()) {
            for (String host : List.of(instance.ip(), instance.host())) {
                index(byAddress, host, vertex);
                for (var port : List.of(instance.port(), instance.securePort())) {
                    if (port.enabled()) {
                        index(byAddress, host + ":" + port.number(), vertex);
                    }
                }
            }
        }
        return vertex;
    }

    private static void index(
            Map<String, Set<MapVertexJson>> index, String key, MapVertexJson service) {
        if (!key.isEmpty()) {
            index.computeIfAbsent(key.toUpperCase(Locale.ROOT), _ -> new HashSet<>()).add(service);
        }
    }

    private static Optional<End> find(
            Map<String, Set<MapVertexJson>> index, String key, @Nullable Match match) {
        Set<MapVertexJson> services = index.getOrDefault(key.toUpperCase(Locale.ROOT), Set.of());
        return services.size() == 1
                ? Optional.of(new End(services.iterator().next(), match))
                : Optional.empty();
    }

    End client(FlowKey flow) {
        return client(flow.source(), flow.user(), flow.host());
    }

    End client(String name, String user, String host) {
        String stem = INSTANCE_SUFFIX.matcher(name).replaceFirst("");
        return find(byName, name, Match.NAME)
                .or(() -> find(byName, stem, Match.NAME))
                .or(() -> find(byName, ROLE_SUFFIX.matcher(stem).replaceFirst(""), Match.NAME))
                .filter(_ -> !DEFAULT_NAME.matcher(name).matches())
                .or(() -> find(byName, user, Match.USER))
                .or(
                        () ->
                                isLoopback(host)
                                        ? Optional.empty()
                                        : find(byAddress, host, Match.ADDRESS))
                .orElseGet(
                        () ->
                                End.of(
                                        MapVertexJson.of(
                                                Kind.CLIENT,
                                                stem,
                                                user.isEmpty() ? host : user + "@" + host)));
    }

    /// Every program on a node's machine has this address, so it identifies none.
    private static boolean isLoopback(String host) {
        return host.startsWith("127.") || host.equals("0:0:0:0:0:0:0:1");
    }

    /// Resolves the target of a call. A service that is not registered has no instances.
    End target(String scheme, String authority) {
        if (scheme.equals("lb") || scheme.endsWith("+lb")) {
            return find(byName, authority, null)
                    .orElseGet(
                            () ->
                                    End.of(
                                            MapVertexJson.of(
                                                            Kind.SERVICE,
                                                            authority.toUpperCase(Locale.ROOT))
                                                    .withInstances(0, 0)));
        }
        if (scheme.equals("seata")) {
            return client(authority, "", "");
        }
        int colon = authority.lastIndexOf(':');
        boolean hasPort = colon > authority.lastIndexOf(']');
        String host = hasPort ? authority.substring(0, colon) : authority;
        String address = hasPort ? authority : host + (scheme.endsWith("https") ? ":443" : ":80");
        return find(byAddress, address, Match.ADDRESS)
                .or(() -> find(byName, host, Match.NAME))
                .orElseGet(() -> End.of(MapVertexJson.of(Kind.EXTERNAL, authority)));
    }
}
