package io.mainstay.head.http.gateway;

import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.Default;
import io.mainstay.head.http.router.JsonRequestBody;
import io.mainstay.head.http.router.RecordBinder;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// Parses the request bodies of the gateway's admin API routes.
final class GatewayBodyParser {

    private static final int MAX_CLAUSES = 200;

    private GatewayBodyParser() {}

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

    private record ExplainBody(
            @Default(text = "GET") String method,
            String url,
            Map<String, String> headers,
            @Default(text = "127.0.0.1") String client) {}

    /// Parses the hypothetical request that `explain` evaluates.
    static GatewayRequest parseRequest(JsonRequestBody json, long nowMs)
            throws BadRequestException {
        ExplainBody body = RecordBinder.bind(ExplainBody.class, json);
        String method = body.method().toUpperCase(Locale.ROOT);
        String text = body.url();
        String client = body.client();
        try {
            URI url = URI.create(text);
            String path = url.getRawPath();
            HeaderFields fields = new HeaderFields();
            String host = url.getRawAuthority();
            fields.add("Host", host == null ? "localhost" : host);
            for (Map.Entry<String, String> header : body.headers().entrySet()) {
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
}
