package io.mainstay.gateway.service;

import io.mainstay.gateway.api.PlanVersion;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.GatewayLimits;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;
import io.mainstay.gateway.route.RouteNamespaces;
import io.mainstay.gateway.script.GatewayScript;

import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ObjLongConsumer;

/// Rejects a [RoutePlan] (the gateway's complete configuration) that a node could not apply. Once
/// it is in the raft log, every node applies it again at every start, so the check has to come
/// before the proposal.
final class PlanAdmission {

    /// The estimated size of a compiled route with its metrics, doubled because old and new coexist
    /// during a change.
    private static final long BUILT_ROUTE_BYTES = 2 * 1_500;

    private static final long BUILT_DEFAULT_FILTER_BYTES = 2 * 200;

    /// For each predicate and filter beyond the first.
    private static final long BUILT_CLAUSE_BYTES = 2 * 560;

    /// A smaller change is always admitted, so that an operator can shrink what is stored.
    private static final long SMALL_BYTES = 1 << 20;

    private PlanAdmission() {}

    /// Returns the reason for a rejection, or "".
    ///
    /// @param versions the stored versions, with the current one last
    static String check(RoutePlan plan, List<PlanVersion> versions, long maxBytes) {
        long added = bytes(plan.settings()) + bytes(plan.defaultFilters()) + builtBytes(plan);
        Set<RouteDefinition> current = new HashSet<>(versions.getLast().plan().routes());
        for (RouteDefinition route : plan.routes()) {
            added += current.contains(route) ? 0 : bytes(route);
        }
        long stored = storedBytes(versions);
        if (added > SMALL_BYTES && added + stored > maxBytes) {
            return "Routes too large: they need about %d MiB of memory and the %d stored versions need %d MiB, allowed: %d MiB (their share of memory.state-bytes). Increase the heap on every node"
                    .formatted(added >> 20, versions.size(), stored >> 20, maxBytes >> 20);
        }
        int planBytes = RoutePlan.CODEC.encode(plan).remaining();
        return planBytes < GatewayLimits.MAX_PLAN_BYTES
                ? ""
                : "Routes too large: they take %,d bytes, allowed: less than %,d"
                        .formatted(planBytes, GatewayLimits.MAX_PLAN_BYTES);
    }

    /// Estimates the heap of the stored versions and the compiled routes of the last one.
    static long heapBytes(List<PlanVersion> versions) {
        return storedBytes(versions) + builtBytes(versions.getLast().plan()) / 2;
    }

    /// Reports the heap of the current routes.
    static void reportNamespaces(RoutePlan plan, ObjLongConsumer<String> sink) {
        plan.routes()
                .forEach(
                        route ->
                                sink.accept(
                                        RouteNamespaces.of(route),
                                        bytes(route) + builtBytes(route) / 2));
    }

    private static long builtBytes(RoutePlan plan) {
        return plan.routes().stream().mapToLong(PlanAdmission::builtBytes).sum()
                + BUILT_DEFAULT_FILTER_BYTES * plan.routes().size() * plan.defaultFilters().size()
                + scriptBytes(plan.defaultFilters());
    }

    private static long builtBytes(RouteDefinition route) {
        int clauses = route.predicates().size() + route.filters().size();
        return BUILT_ROUTE_BYTES
                + Math.max(0, clauses - 1) * BUILT_CLAUSE_BYTES
                + scriptBytes(route.filters());
    }

    private static long scriptBytes(List<Clause> filters) {
        return 2 * filters.stream().mapToLong(GatewayScript::compiledBytes).sum();
    }

    /// Versions share the routes that did not change between them.
    private static long storedBytes(List<PlanVersion> versions) {
        Set<RouteDefinition> counted = Collections.newSetFromMap(new IdentityHashMap<>());
        long bytes = 0;
        for (PlanVersion version : versions) {
            bytes += bytes(version.plan().settings()) + bytes(version.plan().defaultFilters());
            for (RouteDefinition route : version.plan().routes()) {
                bytes += counted.add(route) ? bytes(route) : 0;
            }
        }
        return bytes;
    }

    private static long bytes(RouteDefinition route) {
        return 300
                + bytes(route.id())
                + bytes(route.uri())
                + bytes(route.predicates())
                + bytes(route.filters())
                + bytes(route.metadata());
    }

    private static long bytes(List<Clause> clauses) {
        return clauses.stream().mapToLong(clause -> 250 + bytes(clause.args())).sum();
    }

    private static long bytes(Map<String, String> texts) {
        return texts.entrySet().stream()
                .mapToLong(text -> 130 + bytes(text.getKey()) + bytes(text.getValue()))
                .sum();
    }

    /// A snapshot holds a second copy while it is written.
    private static long bytes(String text) {
        return 3L * text.length();
    }
}
