package io.mainstay.gateway.plan;

import io.mainstay.common.codec.Biased;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// One route as declared.
///
/// @param id unique among all routes
/// @param uri the target: `http://host:port`, `lb://service`, `forward:/path` or `no://op`
/// @param order routes are matched in ascending order; ties keep their declaration order
/// @param predicates all must match; a route without predicates matches every request
/// @param filters the filters in declaration order
/// @param metadata flattened, with names joined by dots: `response-timeout`, `cors.allowedOrigins`
public record RouteDefinition(
        String id,
        String uri,
        @Biased(1L << 31) int order,
        List<Clause> predicates,
        List<Clause> filters,
        SortedMap<String, String> metadata) {

    public RouteDefinition {
        predicates = List.copyOf(predicates);
        filters = List.copyOf(filters);
        metadata = java.util.Collections.unmodifiableSortedMap(new TreeMap<>(metadata));
    }
}
