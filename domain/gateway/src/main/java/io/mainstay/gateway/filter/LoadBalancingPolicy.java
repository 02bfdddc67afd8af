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

/// How the instance of a request is chosen: metadata `balance` of a route.
///
/// @param kind see [Kind]
/// @param key what requests that belong together have in common; `null` but for [Kind#HASH]
/// @param namespace of the service
/// @param slowStartMs for so long an instance that has come up gets less than its share
/// @param requiredLabels labels or metadata that an instance must have; empty: all count
/// @param zoneFirst whether instances of the gateway's own zone come first
/// @param servers addresses that replace the registry's instances; usually none
public record LoadBalancingPolicy(
        Kind kind,
        @Nullable Function<GatewayRequest, @Nullable String> key,
        String namespace,
        SortedMap<String, String> requiredLabels,
        long slowStartMs,
        boolean zoneFirst,
        List<TargetUrl> servers) {

    /// The metadata key of [#servers].
    public static final String SERVERS = "list-of-servers";

    private static final String DEFAULT = InstanceKey.DEFAULT_NAMESPACE;

    /// Instances take turns, by their weights.
    public static final LoadBalancingPolicy ROUND_ROBIN =
            new LoadBalancingPolicy(
                    Kind.ROUND_ROBIN, null, DEFAULT, Collections.emptySortedMap(), 0, false, List.of());

    private static final String ALLOWED =
            "turns, least-requests, hash:KEY with KEY one of " + KeyResolverFactory.ALLOWED;

    public enum Kind {
        ROUND_ROBIN,
        /// The one with the fewest requests under way, for its weight.
        LEAST_REQUESTS,
        /// Requests with the same key go to the same instance, as long as it is up.
        HASH
    }

    /// @param metadata of the route: `balance`, `namespace`, `instances`, `slow-start`, `zone-first`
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
                servers(metadata));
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

    /// @param text `pool=reports, version=2`
    private static SortedMap<String, String> requiredLabels(String text) throws BadClauseException {
        SortedMap<String, String> labels = new TreeMap<>();
        for (String pair : text.isBlank() ? new String[0] : text.split(",", -1)) {
            int separator = pair.indexOf('=');
            if (separator < 1) {
                throw new BadClauseException(
                        "instances is '" + text + "', allowed: name=value pairs of labels or metadata");
            }
            labels.put(pair.substring(0, separator).strip(), pair.substring(separator + 1).strip());
        }
        return Collections.unmodifiableSortedMap(labels);
    }
}
