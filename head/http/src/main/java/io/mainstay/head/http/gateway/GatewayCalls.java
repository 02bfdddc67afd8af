package io.mainstay.head.http.gateway;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.ResourceType;
import io.mainstay.gateway.api.Gateway;
import io.mainstay.gateway.api.Gateway.ChangeInfo;
import io.mainstay.gateway.api.GatewayOutcome;
import io.mainstay.gateway.api.PlanVersion;
import io.mainstay.gateway.file.RouteFileReader;
import io.mainstay.gateway.file.RouteFileReader.Diagnostic;
import io.mainstay.gateway.file.RouteFileReader.ReadResult;
import io.mainstay.gateway.filter.LocalRateLimiter;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.plan.GatewayLimits;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.route.Route;
import io.mainstay.gateway.route.RouteExplanation;
import io.mainstay.gateway.route.Router;
import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ErrorJson;
import io.mainstay.head.http.router.ListPager;
import io.mainstay.head.http.router.Page;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.head.web.RequestBodyReader;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.ServiceRegistry;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// `/api/v1/gateway`: manages the gateway's routes and their versions.
final class GatewayCalls {

    private static final String ROUTES = "/api/v1/gateway/routes";
    private static final String ROUTE = ROUTES + "/{route}";
    private static final String VERSIONS = "/api/v1/gateway/versions";
    private static final int MAX_ROUTE_BYTES = 64 << 10;

    private final @Nullable Gateway gateway;
    private final ServiceRegistry registry;
    private final Clock clock;

    /// @param gateway `null` if this node has no gateway
    GatewayCalls(@Nullable Gateway gateway, ServiceRegistry registry, Clock clock) {
        this.registry = registry;
        this.gateway = gateway;
        this.clock = clock;
    }

    private interface GatewayHandler {
        void run(AdminRequest request, Gateway gateway) throws BadRequestException;
    }

    List<AdminRoute> routes() {
        return List.of(
                route(
                        HttpMethod.GET,
                        ROUTES,
                        AdminPermission.inDefault(Action.MONITOR, ResourceType.ROUTE),
                        ResponseType.of(RouteListJson.class),
                        GatewayCalls::list),
                route(
                        HttpMethod.GET,
                        ROUTE,
                        AdminPermission.inDefault(Action.MONITOR, ResourceType.ROUTE),
                        ResponseType.of(RouteDetailsJson.class),
                        GatewayCalls::show),
                route(
                        HttpMethod.PUT,
                        ROUTE,
                        AdminPermission.global(Action.OPERATE, ResourceType.ROUTE),
                        ResponseType.of(ChangedRoutesJson.class),
                        GatewayCalls::put),
                route(
                        HttpMethod.DELETE,
                        ROUTE,
                        AdminPermission.global(Action.OPERATE, ResourceType.ROUTE),
                        ResponseType.of(ChangedRoutesJson.class),
                        GatewayCalls::delete),
                route(
                        HttpMethod.POST,
                        "/api/v1/gateway/import",
                        AdminPermission.global(Action.OPERATE, ResourceType.ROUTE),
                        ResponseType.oneOf(ChangedRoutesJson.class, CheckedRoutesJson.class),
                        GatewayCalls::importFile),
                route(
                        HttpMethod.POST,
                        "/api/v1/gateway/explain",
                        AdminPermission.inDefault(Action.MONITOR, ResourceType.ROUTE),
                        ResponseType.of(RouteExplanationJson.class),
                        this::explain),
                route(
                        HttpMethod.GET,
                        "/api/v1/gateway/policies/{service}",
                        AdminPermission.inDefault(Action.MONITOR, ResourceType.ROUTE),
                        ResponseType.of(CallPolicyJson.class),
                        GatewayCalls::showCallPolicy),
                route(
                        HttpMethod.GET,
                        VERSIONS,
                        AdminPermission.inDefault(Action.MONITOR, ResourceType.ROUTE),
                        ResponseType.pageOf(RouteVersionJson.class),
                        GatewayCalls::listVersions),
                route(
                        HttpMethod.POST,
                        VERSIONS + "/{revision}",
                        AdminPermission.global(Action.OPERATE, ResourceType.ROUTE),
                        ResponseType.of(ChangedRoutesJson.class),
                        GatewayCalls::restore));
    }

    private AdminRoute route(
            HttpMethod method,
            String path,
            AdminPermission permission,
            ResponseType response,
            GatewayHandler handler) {
        return new AdminRoute(
                method,
                path,
                permission,
                response,
                request -> {
                    Gateway service = gateway;
                    if (service == null) {
                        request.respondError(
                                503, "gateway", "the gateway is not available on this node", "");
                    } else {
                        handler.run(request, service);
                    }
                });
    }

    /// The `name` filter searches a route's id, URI and predicates.
    private static ListPager<Route, RouteSummaryJson> paging(RouteRedactor redactor) {
        return new ListPager<>(
                route ->
                        String.join(
                                " ",
                                route.id(),
                                route.definition().uri(),
                                route.definition().predicates().toString()),
                Map.of(
                        "id",
                        Comparator.comparing(Route::id),
                        "requests",
                        Comparator.comparingLong(route -> route.metrics().requests()),
                        "serverErrors",
                        Comparator.comparingLong(route -> route.metrics().responses(5)),
                        "running",
                        Comparator.comparingLong(route -> route.metrics().inFlight()),
                        "p99Ms",
                        Comparator.comparingDouble(route -> route.metrics().percentileMs(0.99))),
                route -> RouteSummaryJson.of(route, redactor));
    }

    private static void list(AdminRequest request, Gateway gateway) throws BadRequestException {
        var router = gateway.router();
        Page<RouteSummaryJson> page =
                paging(RouteRedactor.of(request.principal())).page(request, router.routes());
        request.respond(
                200,
                new RouteListJson(router.revision(), RouteTotalsJson.of(router.routes()), page));
    }

    private static void show(AdminRequest request, Gateway gateway) {
        String id = request.pathParam(0);
        gateway.router().routes().stream()
                .filter(route -> route.id().equals(id))
                .findFirst()
                .ifPresentOrElse(
                        route ->
                                request.respond(
                                        200,
                                        RouteDetailsJson.of(
                                                route, RouteRedactor.of(request.principal()))),
                        () ->
                                request.respondError(
                                        404, "no-route", "route not found: '" + id + "'", ""));
    }

    /// Responds with the call policy of the first route that targets the service.
    private static void showCallPolicy(AdminRequest request, Gateway gateway) {
        String service = request.pathParam(0);
        Router router = gateway.router();
        router.routes().stream()
                .filter(route -> route.uri().scheme().equals("lb"))
                .filter(route -> route.uri().host().equalsIgnoreCase(service))
                .findFirst()
                .ifPresentOrElse(
                        route -> request.respond(200, CallPolicyJson.of(route, router)),
                        () ->
                                request.respondError(
                                        404, "no-route", "no route targets lb://" + service, ""));
    }

    private static ChangeInfo change(AdminRequest request, String description, String digest) {
        return new ChangeInfo(request.principal().name(), description, digest);
    }

    private static void put(AdminRequest request, Gateway gateway) {
        String id = request.pathParam(0);
        request.readBody(
                MAX_ROUTE_BYTES,
                body -> {
                    RouteDefinition route = GatewayBodyParser.parseRoute(id, body);
                    if (!RouteNamespaceGuard.authorize(request, route)
                            || !RouteNamespaceGuard.authorizeExisting(request, gateway, id)) {
                        return;
                    }
                    respond(
                            request,
                            gateway.put(route, change(request, "route " + id, "")),
                            "route " + id,
                            List.of());
                });
    }

    private static void delete(AdminRequest request, Gateway gateway) {
        if (!RouteNamespaceGuard.authorizeExisting(request, gateway, request.pathParam(0))) {
            return;
        }
        String description = "removal of route " + request.pathParam(0);
        respond(
                request,
                gateway.remove(request.pathParam(0), change(request, description, "")),
                description,
                List.of());
    }

    private static void listVersions(AdminRequest request, Gateway gateway) {
        List<RouteVersionJson> items =
                gateway.versions().reversed().stream()
                        .filter(version -> version.revision() > 0)
                        .map(RouteVersionJson::of)
                        .toList();
        ListPager.of(RouteVersionJson.class, RouteVersionJson::what).respond(request, items);
    }

    private static void restore(AdminRequest request, Gateway gateway) throws BadRequestException {
        String text = request.pathParam(0);
        if (!text.matches("\\d{1,18}")) {
            throw new BadRequestException(
                    "revision", "revision has an invalid value: '" + text + "'", "a number");
        }
        long revision = Long.parseLong(text);
        PlanVersion target =
                gateway.versions().stream()
                        .filter(version -> version.revision() == revision)
                        .findFirst()
                        .orElse(null);
        // This replica may lag, so a version that it lacks could still be restored.
        if (target == null && !request.principal().namespaces().isEmpty()) {
            request.respondError(404, "NOT_FOUND", "revision not found: " + revision, "");
            return;
        }
        if (target != null && !RouteNamespaceGuard.authorizePlan(request, gateway, target.plan())) {
            return;
        }
        String description = "rollback to revision " + text;
        respond(
                request,
                gateway.restore(revision, change(request, description, "")),
                description,
                List.of());
    }

    /// Imports the route file in the request body. Query parameters: `file` (its name, for error
    /// messages and to detect the format), `add=true` (keep other routes), `dryRun=true`, and
    /// `set=NAME=value` for placeholders.
    private static void importFile(AdminRequest request, Gateway gateway)
            throws BadRequestException {
        String name = request.query("file", "routes.yaml");
        boolean merge = request.query("add", "false").equals("true");
        boolean dryRun = request.query("dryRun", "false").equals("true");
        Map<String, String> variables = new LinkedHashMap<>();
        for (String set : request.http().params().getAll("set")) {
            int equals = set.indexOf('=');
            if (equals <= 0) {
                throw new BadRequestException(
                        "set", "set has an invalid value: '" + set + "'", "NAME=value");
            }
            variables.put(set.substring(0, equals), set.substring(equals + 1));
        }
        RequestBodyReader.read(
                request.http(),
                GatewayLimits.MAX_FILE_BYTES,
                bytes -> {
                    // The merged plan is stored only if this version is still the current one.
                    PlanVersion base = merge ? gateway.versions().getLast() : null;
                    // Parsing 10,000 routes is too slow for an event loop.
                    Vertx.currentContext()
                            .owner()
                            .executeBlocking(
                                    () ->
                                            RouteFileReader.read(
                                                    name,
                                                    bytes,
                                                    variables,
                                                    base == null ? null : base.plan()),
                                    false)
                            .onSuccess(
                                    parsed ->
                                            applyImport(
                                                    request, gateway, name, parsed, base, dryRun))
                            .onFailure(
                                    failure ->
                                            request.respondError(
                                                    500, "fault", String.valueOf(failure), ""));
                });
    }

    private static void applyImport(
            AdminRequest request,
            Gateway gateway,
            String name,
            ReadResult parsed,
            @Nullable PlanVersion base,
            boolean dryRun) {
        List<String> notes = formatRemarks(parsed.notes(), name);
        List<String> problems = formatRemarks(parsed.problems(), name);
        if (dryRun) {
            request.respond(
                    200,
                    new CheckedRoutesJson(
                            parsed.routesInFile(), problems, notes, parsed.profiles()));
        } else if (!problems.isEmpty()) {
            respondRejected(request, 400, "routes", problems);
        } else if (RouteNamespaceGuard.authorizePlan(request, gateway, parsed.plan())) {
            String description = (base != null ? "merging import of " : "import of ") + name;
            respond(
                    request,
                    gateway.replace(
                            parsed.plan(),
                            base == null ? -1 : base.revision(),
                            change(request, description, "")),
                    description,
                    notes);
        }
    }

    private static List<String> formatRemarks(List<Diagnostic> remarks, String name) {
        return remarks.stream().map(remark -> remark.format(name)).toList();
    }

    private static void respond(
            AdminRequest request,
            CompletableFuture<GatewayOutcome> outcome,
            String description,
            List<String> notes) {
        var response =
                request.<GatewayOutcome>onLoop(
                        result -> {
                            switch (result) {
                                case GatewayOutcome.Done done ->
                                        request.respond(200, ChangedRoutesJson.of(done, notes));
                                case GatewayOutcome.Rejected(var reason, List<String> problems) ->
                                        respondRejected(
                                                request, status(reason), reason.name(), problems);
                                case GatewayOutcome.Unknown(String message) ->
                                        request.respondError(
                                                503,
                                                "UNKNOWN",
                                                message,
                                                "a retry of the same request");
                            }
                        });
        outcome.thenAccept(
                result -> {
                    AdminAuditLog.log(
                            request.principal(),
                            description,
                            result instanceof GatewayOutcome.Done ? "done" : result);
                    response.accept(result);
                });
    }

    private static int status(GatewayOutcome.Reason reason) {
        return switch (reason) {
            case INVALID, LIMIT -> 400;
            case NOT_FOUND -> 404;
            case CONFLICT -> 409;
            case UNAVAILABLE -> 503;
        };
    }

    private static void respondRejected(
            AdminRequest request, int status, String code, List<String> problems) {
        String more = problems.size() > 1 ? " (and " + (problems.size() - 1) + " more)" : "";
        request.respondError(status, new ErrorJson(code, problems.getFirst() + more, "", problems));
    }

    private boolean isRegistered(String service) {
        return registry.view(InstanceKey.DEFAULT_NAMESPACE).service(service) != null;
    }

    /// Explains how the gateway would handle a request, such as `{"method": "GET", "url":
    /// "http://shop.example/orders/42", "headers": {"X-User": "ann"}}`.
    private void explain(AdminRequest request, Gateway gateway) {
        request.readBody(
                MAX_ROUTE_BYTES,
                body -> {
                    GatewayRequest simulated = GatewayBodyParser.parseRequest(body, clock.wallMs());
                    RouteExplanation explanation =
                            RouteExplanation.of(
                                    gateway.router(),
                                    simulated,
                                    new LocalRateLimiter(clock),
                                    this::isRegistered);
                    request.respond(
                            200,
                            RouteExplanationJson.of(
                                    explanation, RouteRedactor.of(request.principal())));
                });
    }
}
