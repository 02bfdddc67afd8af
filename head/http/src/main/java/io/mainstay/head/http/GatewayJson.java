package io.mainstay.head.http;

import io.mainstay.gateway.api.GatewayOutcome;
import io.mainstay.gateway.api.PlanVersion;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.route.RouteExplanation;
import io.mainstay.gateway.route.Route;
import io.mainstay.gateway.route.RouteMetrics;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/// The shapes of routes in the admin API.
final class GatewayJson {

    private static final int MOST_CLAUSES = 200;

    private GatewayJson() {}

    private static List<String> texts(List<Clause> clauses) {
        return clauses.stream().map(Clause::text).toList();
    }

    static Map<String, Object> row(Route route, RouteVeil veil) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", route.id());
        fields.put("uri", route.definition().uri());
        fields.put("order", route.definition().order());
        fields.put("predicates", texts(route.definition().predicates()));
        fields.put("filters", route.definition().filters().stream().map(veil::filter).toList());
        RouteMetrics figures = route.metrics();
        fields.put("requests", figures.requests());
        fields.put("running", figures.inFlight());
        fields.put("clientErrors", figures.responses(4));
        fields.put("serverErrors", figures.responses(5));
        fields.put("retries", figures.retries());
        fields.put("medianMs", figures.percentileMs(0.5));
        fields.put("p99Ms", figures.percentileMs(0.99));
        fields.put("times", figures.latencyHistogram());
        return fields;
    }

    /// Of all routes together.
    static Map<String, Object> totals(List<Route> routes) {
        long[] times = new long[20];
        for (Route route : routes) {
            long[] its = route.metrics().latencyHistogram();
            for (int i = 0; i < its.length; i++) {
                times[i] += its[i];
            }
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("requests", sum(routes, RouteMetrics::requests));
        fields.put("running", sum(routes, RouteMetrics::inFlight));
        fields.put("clientErrors", sum(routes, figures -> figures.responses(4)));
        fields.put("serverErrors", sum(routes, figures -> figures.responses(5)));
        fields.put("times", times);
        return fields;
    }

    private static long sum(List<Route> routes, ToLongFunction<RouteMetrics> figure) {
        return routes.stream().mapToLong(route -> figure.applyAsLong(route.metrics())).sum();
    }

    static Map<String, Object> whole(Route route, RouteVeil veil) {
        Map<String, Object> fields = row(route, veil);
        fields.put("metadata", route.definition().metadata());
        fields.put("connectTimeoutMs", route.connectTimeoutMs());
        fields.put("responseTimeoutMs", route.responseTimeoutMs());
        fields.put("longestMs", route.worstCase().ms());
        fields.put("longest", route.worstCase().parts());
        return fields;
    }

    static Map<String, Object> version(PlanVersion version) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("revision", version.revision());
        fields.put("atMs", version.atMs());
        fields.put("by", version.author());
        fields.put("what", version.description());
        fields.put("routes", version.plan().routes().size());
        return fields;
    }

    static Map<String, Object> done(GatewayOutcome.Done done, List<String> notes) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("revision", done.version().revision());
        fields.put("routes", done.version().plan().routes().size());
        fields.put("added", done.added());
        fields.put("changed", done.changed());
        fields.put("removed", done.removed());
        fields.put("notes", notes);
        return fields;
    }

    static RouteDefinition route(String id, JsonBody body) throws BadRequestException {
        String uri = body.neededText("uri");
        int order = body.number("order", Integer.MIN_VALUE, Integer.MAX_VALUE, 0);
        List<Clause> predicates = clauses(body, "predicates");
        List<Clause> filters = clauses(body, "filters");
        TreeMap<String, String> metadata = new TreeMap<>(body.texts("metadata"));
        body.noOthers();
        return new RouteDefinition(id, uri, order, predicates, filters, metadata);
    }

    private static List<Clause> clauses(JsonBody body, String name) throws BadRequestException {
        List<Clause> clauses = new ArrayList<>();
        for (Object one : body.textsOrObjects(name, MOST_CLAUSES)) {
            if (one instanceof String text) {
                clauses.add(Clause.of(text));
            } else if (one instanceof JsonBody object) {
                String clause = object.neededText("name");
                clauses.add(new Clause(clause, new LinkedHashMap<>(object.scalars("args"))));
                object.noOthers();
            }
        }
        return clauses;
    }

    /// A request that somebody thinks of.
    static GatewayRequest request(JsonBody body, long nowMs) throws BadRequestException {
        String method = body.text("method", "GET").toUpperCase(Locale.ROOT);
        String text = body.neededText("url");
        Map<String, String> headers = body.texts("headers");
        String client = body.text("client", "127.0.0.1");
        body.noOthers();
        try {
            URI url = URI.create(text);
            String path = url.getRawPath();
            HeaderFields fields = new HeaderFields();
            String host = url.getRawAuthority();
            fields.add("Host", host == null ? "localhost" : host);
            for (Map.Entry<String, String> header : headers.entrySet()) {
                if (!HeaderFields.isValidName(header.getKey()) || !HeaderFields.isValidValue(header.getValue())) {
                    throw new BadRequestException(
                            "headers",
                            "'" + header.getKey() + "' is no header",
                            "names and values");
                }
                if (header.getKey().equalsIgnoreCase("host")) {
                    fields.remove("host");
                }
                fields.add(header.getKey(), header.getValue());
            }
            if (!client.matches("[0-9a-fA-F.:]+")) {
                throw new BadRequestException("client", "client is '" + client + "'", "an address");
            }
            return new GatewayRequest(
                    method,
                    path == null || path.isEmpty() ? "/" : path,
                    url.getRawQuery(),
                    fields,
                    new InetSocketAddress(InetAddress.ofLiteral(client), 0),
                    "https".equals(url.getScheme()),
                    Math.max(0, url.getPort()),
                    nowMs);
        } catch (IllegalArgumentException notAnAddress) {
            throw new BadRequestException("url", "url is '" + text + "'", "http://host/path?query");
        }
    }

    static Map<String, Object> explanation(RouteExplanation explained, RouteVeil veil) {
        Map<String, Object> fields = new LinkedHashMap<>();
        Route route = explained.route();
        fields.put("route", route == null ? "" : route.id());
        fields.put("answer", explained.directStatus());
        fields.put("target", veil.address(explained.target()));
        fields.put("longestMs", route == null ? 0 : route.worstCase().ms());
        fields.put("longest", route == null ? List.of() : route.worstCase().parts());
        fields.put("predicates", explained.predicates());
        fields.put("variables", explained.variables());
        fields.put(
                "filters",
                explained.steps().stream()
                        .map(
                                step ->
                                        Map.of(
                                                "filter",
                                                veil.filter(step.filter()),
                                                "changes",
                                                veil.changes(step.requestChanges()),
                                                "onAnswer",
                                                step.responseChanges()))
                        .toList());
        fields.put(
                "passedOver",
                explained.nearMatches().stream()
                        .map(
                                near ->
                                        Map.of(
                                                "route",
                                                near.routeId(),
                                                "missing",
                                                near.firstMismatch(),
                                                "predicates",
                                                checks(near)))
                        .toList());
        return fields;
    }

    private static List<Map<String, Object>> checks(RouteExplanation.NearMatch near) {
        return near.checks().stream()
                .map(
                        check ->
                                Map.<String, Object>of(
                                        "predicate", check.predicate(), "holds", check.matches()))
                .toList();
    }
}
