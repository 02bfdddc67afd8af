package io.mainstay.head.http.gateway;

import io.mainstay.gateway.api.GatewayOutcome;
import io.mainstay.gateway.api.PlanVersion;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.route.Route;
import io.mainstay.gateway.route.RouteExplanation;
import io.mainstay.gateway.route.RouteMetrics;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.JsonRequestBody;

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

/// Converts gateway routes to and from the admin API's JSON.
final class GatewayJson {

    private static final int MAX_CLAUSES = 200;

    private GatewayJson() {}

    private static List<String> toStrings(List<Clause> clauses) {
        return clauses.stream().map(Clause::text).toList();
    }

    static Map<String, Object> summary(Route route, RouteRedactor redactor) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", route.id());
        fields.put("uri", route.definition().uri());
        fields.put("order", route.definition().order());
        fields.put("predicates", toStrings(route.definition().predicates()));
        fields.put(
                "filters",
                route.definition().filters().stream().map(redactor::redactFilter).toList());
        RouteMetrics stats = route.metrics();
        fields.put("requests", stats.requests());
        fields.put("running", stats.inFlight());
        fields.put("clientErrors", stats.responses(4));
        fields.put("serverErrors", stats.responses(5));
        fields.put("retries", stats.retries());
        fields.put("medianMs", stats.percentileMs(0.5));
        fields.put("p99Ms", stats.percentileMs(0.99));
        fields.put("times", stats.latencyHistogram());
        return fields;
    }

    /// Sums the stats of all routes.
    static Map<String, Object> totals(List<Route> routes) {
        long[] times = new long[20];
        for (Route route : routes) {
            long[] routeTimes = route.metrics().latencyHistogram();
            for (int i = 0; i < routeTimes.length; i++) {
                times[i] += routeTimes[i];
            }
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("requests", sum(routes, RouteMetrics::requests));
        fields.put("running", sum(routes, RouteMetrics::inFlight));
        fields.put("clientErrors", sum(routes, stats -> stats.responses(4)));
        fields.put("serverErrors", sum(routes, stats -> stats.responses(5)));
        fields.put("times", times);
        return fields;
    }

    private static long sum(List<Route> routes, ToLongFunction<RouteMetrics> metric) {
        return routes.stream().mapToLong(route -> metric.applyAsLong(route.metrics())).sum();
    }

    static Map<String, Object> details(Route route, RouteRedactor redactor) {
        Map<String, Object> fields = summary(route, redactor);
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

    static Map<String, Object> changeResult(GatewayOutcome.Done done, List<String> notes) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("revision", done.version().revision());
        fields.put("routes", done.version().plan().routes().size());
        fields.put("added", done.added());
        fields.put("changed", done.changed());
        fields.put("removed", done.removed());
        fields.put("notes", notes);
        return fields;
    }

    static RouteDefinition parseRoute(String id, JsonRequestBody body) throws BadRequestException {
        String uri = body.requiredString("uri");
        int order = body.intValue("order", Integer.MIN_VALUE, Integer.MAX_VALUE, 0);
        List<Clause> predicates = parseClauses(body, "predicates");
        List<Clause> filters = parseClauses(body, "filters");
        TreeMap<String, String> metadata = new TreeMap<>(body.stringMap("metadata"));
        body.rejectUnknownFields();
        return new RouteDefinition(id, uri, order, predicates, filters, metadata);
    }

    private static List<Clause> parseClauses(JsonRequestBody body, String name)
            throws BadRequestException {
        List<Clause> clauses = new ArrayList<>();
        for (Object item : body.stringsOrObjects(name, MAX_CLAUSES)) {
            if (item instanceof String text) {
                clauses.add(Clause.of(text));
            } else if (item instanceof JsonRequestBody object) {
                String clause = object.requiredString("name");
                clauses.add(new Clause(clause, new LinkedHashMap<>(object.scalarMap("args"))));
                object.rejectUnknownFields();
            }
        }
        return clauses;
    }

    /// Parses the hypothetical request that `explain` evaluates.
    static GatewayRequest parseRequest(JsonRequestBody body, long nowMs)
            throws BadRequestException {
        String method = body.string("method", "GET").toUpperCase(Locale.ROOT);
        String text = body.requiredString("url");
        Map<String, String> headers = body.stringMap("headers");
        String client = body.string("client", "127.0.0.1");
        body.rejectUnknownFields();
        try {
            URI url = URI.create(text);
            String path = url.getRawPath();
            HeaderFields fields = new HeaderFields();
            String host = url.getRawAuthority();
            fields.add("Host", host == null ? "localhost" : host);
            for (Map.Entry<String, String> header : headers.entrySet()) {
                if (!HeaderFields.isValidName(header.getKey())
                        || !HeaderFields.isValidValue(header.getValue())) {
                    throw new BadRequestException(
                            "headers",
                            "'" + header.getKey() + "' has an invalid header name or value",
                            "valid HTTP header names and values");
                }
                if (header.getKey().equalsIgnoreCase("host")) {
                    fields.remove("host");
                }
                fields.add(header.getKey(), header.getValue());
            }
            if (!client.matches("[0-9a-fA-F.:]+")) {
                throw new BadRequestException(
                        "client", "client has an invalid value: '" + client + "'", "an IP address");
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
        } catch (IllegalArgumentException invalid) {
            throw new BadRequestException(
                    "url", "url has an invalid value: '" + text + "'", "http://host/path?query");
        }
    }

    static Map<String, Object> explanation(RouteExplanation explanation, RouteRedactor redactor) {
        Map<String, Object> fields = new LinkedHashMap<>();
        Route route = explanation.route();
        fields.put("route", route == null ? "" : route.id());
        fields.put("answer", explanation.directStatus());
        fields.put("target", redactor.redactQuery(explanation.target()));
        fields.put("longestMs", route == null ? 0 : route.worstCase().ms());
        fields.put("longest", route == null ? List.of() : route.worstCase().parts());
        fields.put("predicates", explanation.predicates());
        fields.put("variables", explanation.variables());
        fields.put(
                "filters",
                explanation.steps().stream()
                        .map(
                                step ->
                                        Map.of(
                                                "filter",
                                                redactor.redactFilter(step.filter()),
                                                "changes",
                                                redactor.redactChanges(step.requestChanges()),
                                                "onAnswer",
                                                step.responseChanges()))
                        .toList());
        fields.put(
                "passedOver",
                explanation.nearMatches().stream()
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
