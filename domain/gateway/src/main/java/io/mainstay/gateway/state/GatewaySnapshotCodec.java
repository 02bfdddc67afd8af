package io.mainstay.gateway.state;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.StoredInput;
import io.mainstay.gateway.api.PlanVersion;
import io.mainstay.gateway.command.PlanCodec;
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

    private GatewaySnapshotCodec() {}

    static ByteBuffer encode(List<PlanVersion> versions) {
        Map<RouteDefinition, Integer> routes = new LinkedHashMap<>();
        for (PlanVersion version : versions) {
            version.plan().routes().forEach(route -> routes.putIfAbsent(route, routes.size()));
        }
        FieldWriter out = new FieldWriter(1 << 10);
        out.number(routes.size());
        routes.keySet().forEach(route -> PlanCodec.write(out, route));
        out.number(versions.size());
        for (PlanVersion version : versions) {
            out.number(version.revision()).number(version.atMs());
            out.text(version.author()).text(version.description()).text(version.digest());
            PlanCodec.clauses(out, version.plan().defaultFilters());
            PlanCodec.stringMap(out, version.plan().settings());
            out.number(version.plan().routes().size());
            version.plan()
                    .routes()
                    .forEach(
                            route ->
                                    out.number(Check.present(routes.get(route), "%s", route.id())));
        }
        return out.finish();
    }

    static List<PlanVersion> decode(StoredInput section) {
        FieldReader in = new FieldReader(section);
        List<RouteDefinition> routes = new ArrayList<>();
        for (int remaining = in.count(1); remaining > 0; remaining--) {
            routes.add(PlanCodec.readRoute(in));
        }
        List<PlanVersion> versions = new ArrayList<>();
        for (int remaining = in.count(1); remaining > 0; remaining--) {
            long revision = in.number();
            long atMs = in.number();
            String author = in.text();
            String description = in.text();
            String digest = in.text();
            List<Clause> defaultFilters = PlanCodec.clauses(in);
            SortedMap<String, String> settings = PlanCodec.stringMap(in);
            List<RouteDefinition> versionRoutes = new ArrayList<>();
            for (int remainingRoutes = in.count(1); remainingRoutes > 0; remainingRoutes--) {
                versionRoutes.add(routes.get((int) in.number()));
            }
            versions.add(
                    new PlanVersion(
                            revision,
                            atMs,
                            author,
                            description,
                            digest,
                            new RoutePlan(defaultFilters, settings, versionRoutes)));
        }
        return versions;
    }
}
