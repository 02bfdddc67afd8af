package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.registry.api.InstanceKey;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/// Defines how a route selects the service instance for a request. Set by the route metadata
/// `balance`.
///
/// @param kind the selection algorithm
/// @param key extracts the affinity key from a request; `null` except for [Kind#HASH]
/// @param namespace the namespace of the service
/// @param slowStartMs the warm-up time during which a new instance gets less than its share
/// @param requiredLabels labels or metadata that an instance must have; empty to allow all
///     instances
/// @param zoneFirst whether instances in the gateway's own zone are preferred
/// @param servers static addresses that replace the registry's instances; usually empty
/// @param selections narrow the instances for one request; empty in a route's own policy
public record LoadBalancingPolicy(
        Kind kind,
        @Nullable Function<GatewayRequest, @Nullable String> key,
        String namespace,
        SortedMap<String, String> requiredLabels,
        long slowStartMs,
        boolean zoneFirst,
        List<TargetUrl> servers,
        List<InstanceSelection> selections) {

    /// The metadata key of [#servers].
    public static final String SERVERS = "list-of-servers";

    private static final String DEFAULT = InstanceKey.DEFAULT_NAMESPACE;

    /// The default policy: weighted round-robin.
    public static final LoadBalancingPolicy ROUND_ROBIN = roundRobinIn(DEFAULT);

    private static final String ALLOWED =
            "turns, least-requests, hash:KEY with KEY one of " + KeyResolverFactory.ALLOWED;

    public enum Kind {
        ROUND_ROBIN,
        /// Selects the instance with the fewest in-flight requests relative to its weight.
        LEAST_REQUESTS,
        /// Sends requests with the same key to the same instance, as long as it is up.
        HASH
    }

    /// @param metadata the route's metadata: `balance`, `namespace`, `instances`, `slow-start`,
    ///     `zone-first`
    public static LoadBalancingPolicy of(PlanSettings metadata, PlanSettings settings)
            throws BadClauseException {
        String text = metadata.text("balance", "turns");
        String lowerCase = text.toLowerCase(Locale.ROOT);
        boolean hash = lowerCase.startsWith("hash:");
        Kind kind =
                hash
                        ? Kind.HASH
                        : switch (lowerCase) {
                            case "turns", "round-robin" -> Kind.ROUND_ROBIN;
                            case "least-requests" -> Kind.LEAST_REQUESTS;
                            default ->
                                    throw new BadClauseException(
                                            "balance is '" + text + "', allowed: " + ALLOWED);
                        };
        return new LoadBalancingPolicy(
                kind,
                hash ? KeyResolverFactory.of(text.substring("hash:".length()), settings) : null,
                metadata.text("namespace", DEFAULT),
                requiredLabels(metadata.text("instances", "")),
                metadata.durationMs("slow-start", 0),
                metadata.flag("zone-first", false),
                servers(metadata),
                List.of());
    }

    public static LoadBalancingPolicy roundRobinIn(String namespace) {
        return new LoadBalancingPolicy(
                Kind.ROUND_ROBIN,
                null,
                namespace,
                Collections.emptySortedMap(),
                0,
                false,
                List.of(),
                List.of());
    }

    public LoadBalancingPolicy withSelections(List<InstanceSelection> selected) {
        return new LoadBalancingPolicy(
                kind, key, namespace, requiredLabels, slowStartMs, zoneFirst, servers, selected);
    }

    static List<TargetUrl> servers(PlanSettings metadata) throws BadClauseException {
        List<TargetUrl> servers = new ArrayList<>();
        for (String text : metadata.texts(SERVERS)) {
            TargetUrl server = TargetUrl.of(text.contains("://") ? text : "http://" + text, true);
            if (!server.scheme().startsWith("http")) {
                throw new BadClauseException(
                        SERVERS + " has '" + server + "', allowed: host:port, https://host:port");
            }
            servers.add(server);
        }
        return List.copyOf(servers);
    }

    /// @param text for example `pool=reports, version=2`
    private static SortedMap<String, String> requiredLabels(String text) throws BadClauseException {
        SortedMap<String, String> labels = new TreeMap<>();
        for (String pair : text.isBlank() ? new String[0] : text.split(",", -1)) {
            int separator = pair.indexOf('=');
            if (separator < 1) {
                throw new BadClauseException(
                        "instances is '"
                                + text
                                + "', allowed: name=value pairs of labels or metadata");
            }
            labels.put(pair.substring(0, separator).strip(), pair.substring(separator + 1).strip());
        }
        return Collections.unmodifiableSortedMap(labels);
    }
}
