package io.mainstay.gateway.command;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Encodes and decodes plans (complete gateway configurations) and routes for commands and
/// snapshots. Every format that was ever written must stay readable.
///
/// ```
/// clause   name, count, (argument, value)…
/// route    id, uri, order + 2^31, clauses, clauses, map
/// map      count, (key, value)…
/// ```
public final class PlanCodec {

    private PlanCodec() {}

    public static void write(FieldWriter out, RoutePlan plan) {
        clauses(out, plan.defaultFilters());
        stringMap(out, plan.settings());
        out.number(plan.routes().size());
        plan.routes().forEach(route -> write(out, route));
    }

    public static RoutePlan readPlan(FieldReader in) {
        List<Clause> defaultFilters = clauses(in);
        SortedMap<String, String> settings = stringMap(in);
        List<RouteDefinition> routes = new ArrayList<>();
        for (int remaining = in.count(1); remaining > 0; remaining--) {
            routes.add(readRoute(in));
        }
        return new RoutePlan(defaultFilters, settings, routes);
    }

    public static void write(FieldWriter out, RouteDefinition route) {
        out.text(route.id()).text(route.uri()).number(route.order() - (long) Integer.MIN_VALUE);
        clauses(out, route.predicates());
        clauses(out, route.filters());
        stringMap(out, route.metadata());
    }

    public static RouteDefinition readRoute(FieldReader in) {
        return new RouteDefinition(
                in.text(),
                in.text(),
                (int) (in.number() + Integer.MIN_VALUE),
                clauses(in),
                clauses(in),
                stringMap(in));
    }

    public static void clauses(FieldWriter out, List<Clause> clauses) {
        out.number(clauses.size());
        for (Clause clause : clauses) {
            out.text(clause.name());
            stringMap(out, clause.args());
        }
    }

    public static List<Clause> clauses(FieldReader in) {
        List<Clause> clauses = new ArrayList<>();
        for (int remaining = in.count(1); remaining > 0; remaining--) {
            String name = in.text();
            LinkedHashMap<String, String> args = new LinkedHashMap<>();
            for (int remainingArgs = in.count(2); remainingArgs > 0; remainingArgs--) {
                args.put(in.text(), in.text());
            }
            clauses.add(new Clause(name, args));
        }
        return clauses;
    }

    public static void stringMap(FieldWriter out, Map<String, String> map) {
        out.number(map.size());
        map.forEach((key, value) -> out.text(key).text(value));
    }

    public static SortedMap<String, String> stringMap(FieldReader in) {
        SortedMap<String, String> map = new TreeMap<>();
        for (int remaining = in.count(2); remaining > 0; remaining--) {
            map.put(in.text(), in.text());
        }
        return map;
    }
}
