package io.mainstay.head.http;

import io.mainstay.head.http.AdminServices.NodeHistory;
import io.mainstay.head.web.Answers;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// What concerns the node as a whole: health, metrics, overview, and the description of the API itself.
final class NodeCalls {

    private static final String DESCRIPTION = "openapi.yaml";
    private static final int USUAL_HISTORY_MS = 600_000;

    /// Series of the history that tell of messaging.
    private static final Set<String> OF_MESSAGING =
            Set.of(
                    "publishedPerSecond",
                    "deliveredPerSecond",
                    "ackedPerSecond",
                    "ready",
                    "unacked",
                    "messageBytes",
                    "queues",
                    "consumers",
                    "connections");

    private final AdminServices services;
    private final Buffer description = Buffer.buffer(description());

    NodeCalls(AdminServices services) {
        this.services = services;
    }

    List<Route> routes() {
        return List.of(
                new Route(HttpMethod.GET, "/livez", Right.OPEN, NodeCalls::alive),
                new Route(HttpMethod.GET, "/readyz", Right.OPEN, this::ready),
                new Route(HttpMethod.GET, "/metrics", Right.READ, this::metrics),
                new Route(HttpMethod.GET, "/api/v1/overview", Right.READ, this::overview),
                new Route(HttpMethod.GET, "/api/v1/history", Right.READ, this::history),
                new Route(HttpMethod.GET, "/api/v1/openapi.yaml", Right.READ, this::describe));
    }

    private static void alive(AdminRequest request) {
        Answers.text(request.http(), 200, "alive\n");
    }

    private void ready(AdminRequest request) {
        boolean ready = services.ready().getAsBoolean();
        Answers.text(request.http(), ready ? 200 : 503, ready ? "ready\n" : "not ready\n");
    }

    private void metrics(AdminRequest request) {
        request.http()
                .response()
                .putHeader("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
                .end(services.metrics().get());
    }

    private void overview(AdminRequest request) {
        Map<String, Object> fields = new LinkedHashMap<>(services.overview().get());
        if (!seesMessaging(request)) {
            fields.remove("messaging");
        }
        fields.put("access", AccessCalls.openTo(services, fields.get("addresses")));
        request.answer(200, fields);
    }

    /// What asks for credentials from the first user on.
    static List<String> closedByUsers(AdminServices services) {
        List<String> closed = new ArrayList<>(List.of("messaging"));
        if (services.overview().get().get("addresses") instanceof Map<?, ?> heads) {
            AccessCalls.CLOSED_BY_USERS.stream().filter(heads::containsKey).forEach(closed::add);
        }
        return closed;
    }

    private boolean seesMessaging(AdminRequest request) {
        return !request.principal().name().isEmpty() || !services.access().isAuthRequired();
    }

    /// Long steps reach back a day, short ones an hour.
    private void history(AdminRequest request) throws BadRequestException {
        int lastMs = request.query("lastMs", USUAL_HISTORY_MS, NodeHistory.DAY_MS);
        int usual = lastMs <= NodeHistory.HOUR_MS ? NodeHistory.STEP_MS : NodeHistory.LONG_STEP_MS;
        int stepMs = request.query("stepMs", usual, NodeHistory.LONG_STEP_MS);
        if (stepMs != NodeHistory.STEP_MS && stepMs != NodeHistory.LONG_STEP_MS) {
            throw new BadRequestException(
                    "stepMs",
                    "stepMs is '" + stepMs + "'",
                    NodeHistory.STEP_MS + " or " + NodeHistory.LONG_STEP_MS);
        }
        Map<String, Object> fields = new LinkedHashMap<>(services.history().last(lastMs, stepMs));
        if (!seesMessaging(request) && fields.get("series") instanceof Map<?, ?> series) {
            Map<Object, Object> others = new LinkedHashMap<>(series);
            others.keySet().removeAll(OF_MESSAGING);
            fields.put("series", others);
        }
        request.answer(200, fields);
    }

    private void describe(AdminRequest request) {
        request.http()
                .response()
                .putHeader("Content-Type", "application/yaml")
                .putHeader("X-Content-Type-Options", "nosniff")
                .end(description);
    }

    private static byte[] description() {
        try (InputStream in = NodeCalls.class.getResourceAsStream(DESCRIPTION)) {
            if (in == null) {
                throw new IllegalStateException(DESCRIPTION + " is not on the class path");
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
