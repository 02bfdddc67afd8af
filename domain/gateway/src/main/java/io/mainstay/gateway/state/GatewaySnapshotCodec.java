package io.mainstay.gateway.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.StoredInput;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.gateway.api.PlanVersion;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/// Encodes and decodes the gateway snapshot: each distinct route once, then the versions, oldest
/// first, which refer to their routes by index.
final class GatewaySnapshotCodec {

    /// The log format level.
    static final int VERSION = 2;

    @Encoded
    record Snapshot(List<RouteDefinition> routes, List<Version> versions) {}

    record Version(
            long revision,
            long atMs,
            String author,
            String description,
            String digest,
            List<Clause> defaultFilters,
            SortedMap<String, String> settings,
            List<Integer> routes) {}

    private static final FieldCodec<Snapshot> CODEC = FieldCodec.of(Snapshot.class);

    private GatewaySnapshotCodec() {}

    static ByteBuffer encode(List<PlanVersion> versions) {
        Map<RouteDefinition, Integer> indexes = new LinkedHashMap<>();
        List<Version> stored = new ArrayList<>();
        for (PlanVersion each : versions) {
            RoutePlan plan = each.plan();
            List<Integer> routes = new ArrayList<>();
            plan.routes()
                    .forEach(
                            route ->
                                    routes.add(
                                            indexes.computeIfAbsent(route, _ -> indexes.size())));
            stored.add(
                    new Version(
                            each.revision(),
                            each.atMs(),
                            each.author(),
                            each.description(),
                            each.digest(),
                            plan.defaultFilters(),
                            plan.settings(),
                            routes));
        }
        return CODEC.encode(new Snapshot(List.copyOf(indexes.keySet()), stored));
    }

    static List<PlanVersion> decode(StoredInput section) {
        Snapshot snapshot = CODEC.read(new FieldReader(section));
        List<PlanVersion> versions = new ArrayList<>();
        for (Version each : snapshot.versions) {
            List<RouteDefinition> routes = each.routes.stream().map(snapshot.routes::get).toList();
            versions.add(
                    new PlanVersion(
                            each.revision,
                            each.atMs,
                            each.author,
                            each.description,
                            each.digest,
                            new RoutePlan(each.defaultFilters, each.settings, routes)));
        }
        return versions;
    }
}
