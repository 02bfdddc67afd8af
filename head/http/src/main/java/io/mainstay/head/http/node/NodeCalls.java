package io.mainstay.head.http.node;

import io.mainstay.access.api.AccessControl;
import io.mainstay.head.base.NodeStatus;
import io.mainstay.head.base.status.HealthJson;
import io.mainstay.head.base.status.HistoryJson;
import io.mainstay.head.base.status.NodeSummaryJson;
import io.mainstay.head.base.status.ProblemJson;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.PortAccess;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.head.web.HttpResponses;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// Node-wide routes: health checks, metrics, overview, history and the OpenAPI description.
final class NodeCalls {

    private static final String OPENAPI_FILE = "/io/mainstay/head/http/openapi.yaml";
    private static final int DEFAULT_HISTORY_MS = 600_000;
    private static final int STEP_MS = 5_000;
    private static final int LONG_STEP_MS = 60_000;
    private static final int HOUR_MS = 3_600_000;
    private static final int DAY_MS = 24 * HOUR_MS;

    /// The history series that expose messaging data.
    private static final Set<String> MESSAGING_SERIES =
            Set.of(
                    "publishedPerSecond",
                    "enqueuedPerSecond",
                    "deliveredPerSecond",
                    "ackedPerSecond",
                    "ready",
                    "unacked",
                    "messageBytes",
                    "queues",
                    "consumers",
                    "connections");

    /// The kinds of history events that name services, of any namespace.
    private static final Set<String> REGISTRY_EVENTS = Set.of("REGISTRY", "PROTECTION");

    private final NodeStatus node;
    private final AccessControl access;
    private final PortAccess ports;
    private final Buffer openApi = Buffer.buffer(loadOpenApi());

    NodeCalls(NodeStatus node, AccessControl access, PortAccess ports) {
        this.node = node;
        this.access = access;
        this.ports = ports;
    }

    List<AdminRoute> routes() {
        return List.of(
                new AdminRoute(
                        HttpMethod.GET,
                        "/livez",
                        AdminPermission.OPEN,
                        ResponseType.OTHER,
                        NodeCalls::liveness),
                new AdminRoute(
                        HttpMethod.GET,
                        "/readyz",
                        AdminPermission.OPEN,
                        ResponseType.OTHER,
                        this::readiness),
                new AdminRoute(
                        HttpMethod.GET,
                        "/metrics",
                        AdminPermission.MONITOR_CLUSTER,
                        ResponseType.OTHER,
                        this::metrics),
                new AdminRoute(
                        HttpMethod.GET,
                        "/api/v1/overview",
                        AdminPermission.MONITOR_CLUSTER,
                        ResponseType.of(OverviewJson.class),
                        this::overview),
                new AdminRoute(
                        HttpMethod.GET,
                        "/api/v1/history",
                        AdminPermission.MONITOR_CLUSTER,
                        ResponseType.of(HistoryJson.class),
                        this::history),
                new AdminRoute(
                        HttpMethod.GET,
                        "/api/v1/openapi.yaml",
                        AdminPermission.MONITOR_CLUSTER,
                        ResponseType.OTHER,
                        this::serveOpenApi));
    }

    private static void liveness(AdminRequest request) {
        HttpResponses.text(request.http(), 200, "alive\n");
    }

    private void readiness(AdminRequest request) throws BadRequestException {
        boolean ready = request.queryFlag("local") ? node.isLocallyReady() : node.isReady();
        HttpResponses.text(request.http(), ready ? 200 : 503, ready ? "ready\n" : "not ready\n");
    }

    /// Scrapes on a worker thread, because there may be series for thousands of partitions.
    private void metrics(AdminRequest request) {
        Predicate<String> namespaces =
                canSeeMessaging(request) ? request.principal()::canAccess : _ -> false;
        var response = request.http().response();
        Vertx.currentContext()
                .executeBlocking(() -> node.metrics(namespaces))
                .onSuccess(
                        text ->
                                response.putHeader(
                                                "Content-Type",
                                                "text/plain; version=0.0.4; charset=utf-8")
                                        .end(text))
                .onFailure(
                        cause ->
                                HttpResponses.text(
                                        request.http(),
                                        500,
                                        "Failed to collect the metrics: " + cause + "\n"));
    }

    private void overview(AdminRequest request) {
        Map<String, Map<String, Object>> domains = new LinkedHashMap<>(node.domainStats());
        if (!canSeeMessaging(request)) {
            domains.remove("messaging");
        }
        NodeSummaryJson summary = node.summary();
        if (request.principal().isBound()) {
            // The notes list lost services.
            summary =
                    withHealth(
                            summary,
                            node.problemsWithoutSubjects().stream()
                                    .map(NodeCalls::withoutServiceName)
                                    .toList(),
                            List.of());
        } else if (!canSeeMessaging(request)) {
            summary = withHealth(summary, node.problemsWithoutSubjects(), summary.health().notes());
        }
        request.respond(200, new OverviewJson(summary, ports.describe(), domains));
    }

    private static ProblemJson withoutServiceName(ProblemJson problem) {
        return problem.code().equals("evictions-held")
                ? new ProblemJson(
                        problem.code(),
                        "Evictions are suspended for some services",
                        problem.advice())
                : problem;
    }

    private static NodeSummaryJson withHealth(
            NodeSummaryJson node, List<ProblemJson> problems, List<String> notes) {
        return new NodeSummaryJson(
                node.node(),
                node.version(),
                node.commit(),
                node.uptimeMs(),
                node.addresses(),
                new HealthJson(node.health().state(), problems, notes),
                node.memory(),
                node.journal(),
                node.groups());
    }

    private boolean canSeeMessaging(AdminRequest request) {
        return !request.principal().name().isEmpty() || !access.isAuthRequired();
    }

    /// Long steps cover the last day, short steps the last hour.
    private void history(AdminRequest request) throws BadRequestException {
        int lastMs = request.query("lastMs", DEFAULT_HISTORY_MS, DAY_MS);
        int defaultStepMs = lastMs <= HOUR_MS ? STEP_MS : LONG_STEP_MS;
        int stepMs = request.query("stepMs", defaultStepMs, LONG_STEP_MS);
        if (stepMs != STEP_MS && stepMs != LONG_STEP_MS) {
            throw new BadRequestException(
                    "stepMs",
                    "stepMs has an invalid value: '" + stepMs + "'",
                    STEP_MS + " or " + LONG_STEP_MS);
        }
        HistoryJson history = node.history(lastMs, stepMs);
        Map<String, List<@Nullable Number>> visible = new LinkedHashMap<>(history.series());
        if (!canSeeMessaging(request)) {
            visible.keySet().removeAll(MESSAGING_SERIES);
        }
        request.respond(
                200,
                new HistoryJson(
                        history.nowMs(),
                        history.stepMs(),
                        history.atMs(),
                        visible,
                        history.events().stream()
                                .filter(
                                        event ->
                                                !request.principal().isBound()
                                                        || !REGISTRY_EVENTS.contains(event.kind()))
                                .toList()));
    }

    private void serveOpenApi(AdminRequest request) {
        request.http()
                .response()
                .putHeader("Content-Type", "application/yaml")
                .putHeader("X-Content-Type-Options", "nosniff")
                .end(openApi);
    }

    private static byte[] loadOpenApi() {
        try (InputStream in = NodeCalls.class.getResourceAsStream(OPENAPI_FILE)) {
            if (in == null) {
                throw new IllegalStateException(OPENAPI_FILE + " is not on the class path");
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
