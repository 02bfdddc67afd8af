package io.mainstay.gateway.plan;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The gateway's complete configuration. Immutable: every change creates a new plan.
///
/// @param defaultFilters the filters that apply to every route
/// @param settings the global settings, flattened: `httpclient.connect-timeout`,
///     `globalcors.cors-configurations.[/**].allowedOrigins`
/// @param routes the routes in declaration order
@Encoded
public record RoutePlan(
        List<Clause> defaultFilters,
        SortedMap<String, String> settings,
        List<RouteDefinition> routes) {

    public static final FieldCodec<RoutePlan> CODEC = FieldCodec.of(RoutePlan.class);

    public static final RoutePlan EMPTY = new RoutePlan(List.of(), new TreeMap<>(), List.of());

    public RoutePlan {
        defaultFilters = List.copyOf(defaultFilters);
        settings = java.util.Collections.unmodifiableSortedMap(new TreeMap<>(settings));
        routes = List.copyOf(routes);
    }

    public boolean isEmpty() {
        return routes.isEmpty() && defaultFilters.isEmpty() && settings.isEmpty();
    }
}
