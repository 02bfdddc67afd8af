package io.mainstay.head.http.gateway;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.common.Result;
import io.mainstay.gateway.api.Gateway;
import io.mainstay.gateway.api.Gateway.ChangeInfo;
import io.mainstay.gateway.api.InvalidRoutes;
import io.mainstay.gateway.api.PlanVersion;
import io.mainstay.gateway.api.RouteChange;
import io.mainstay.gateway.file.RouteFileReader;
import io.mainstay.gateway.file.RouteFileReader.Diagnostic;
import io.mainstay.gateway.file.RouteFileReader.ReadResult;
import io.mainstay.gateway.filter.LocalRateLimiter;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.plan.GatewayLimits;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;
import io.mainstay.gateway.route.Route;
import io.mainstay.gateway.route.RouteExplanation;
import io.mainstay.gateway.route.RouteNamespaces;
import io.mainstay.gateway.route.Router;
import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ErrorJson;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.head.web.RequestBodyReader;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.api.ServiceRegistry;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// `/api/v1/gateway`: manages the gateway's routes and their versions.
final class GatewayCalls {

    private static final String ROUTES = "/api/v1/gateway/routes";
    private static final String ROUTE = ROUTES + "/{route}";
    private static final String VERSIONS = "/api/v1/gateway/versions";
    static final int MAX_ROUTE_BYTES = 64 << 10;

    private final @Nullable Gateway gateway;
    private final ServiceRegistry registry;
    private final Clock clock;
    private final RouteListCalls lists;

    /// @param gateway `null` if this node has no gateway
    GatewayCalls(
            @Nullable Gateway gateway,
            ServiceRegistry registry,
            Clock clock,
            RouteListCalls lists) {
        this.lists = lists;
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
                        RouteScope.permission(Action.INSPECT),
                        ResponseType.of(RouteListJson.class),
                        (request, _) -> lists.list(request)),
                route(
                        HttpMethod.GET,
                        ROUTE,
                        RouteScope.permission(Action.INSPECT),
                        ResponseType.of(RouteDetailsJson.class),
                        (request, _) -> lists.show(request)),
                route(
                        HttpMethod.PUT,
                        ROUTE,
                        RouteScope.permission(Action.OPERATE),
                        ResponseType.of(ChangedRoutesJson.class),
                        RouteEditCalls::put),
                route(
                        HttpMethod.POST,
                        ROUTE + "/preview",
                        RouteScope.permission(Action.OPERATE),
                        ResponseType.of(RoutePreviewJson.class),
                        RouteEditCalls::preview),
                route(
                        HttpMethod.DELETE,
                        ROUTE,
                        RouteScope.permission(Action.OPERATE),
                        ResponseType.of(ChangedRoutesJson.class),
                        RouteEditCalls::delete),
                route(
                        HttpMethod.POST,
                        "/api/v1/gateway/import",
                        RouteScope.permission(Action.OPERATE),
                        ResponseType.oneOf(ChangedRoutesJson.class, CheckedRoutesJson.class),
                        GatewayCalls::importFile),
                route(
                        HttpMethod.POST,
                        "/api/v1/gateway/explain",
                        AdminPermission.global(Action.INSPECT, ResourceType.ROUTE),
                        ResponseType.of(RouteExplanationJson.class),
                        this::explain),
                route(
                        HttpMethod.GET,
                        "/api/v1/gateway/policies/{service}",
                        RouteScope.permission(Action.INSPECT),
                        ResponseType.of(CallPolicyJson.class),
                        GatewayCalls::showCallPolicy),
                route(
                        HttpMethod.GET,
                        VERSIONS,
                        AdminPermission.global(Action.INSPECT, ResourceType.ROUTE),
                        ResponseType.pageOf(RouteVersionJson.class),
                        RouteVersionCalls::listVersions),
                route(
                        HttpMethod.GET,
                        VERSIONS + "/{revision}/diff",
                        AdminPermission.global(Action.INSPECT, ResourceType.ROUTE),
                        ResponseType.pageOf(RouteDiffJson.class),
                        RouteVersionCalls::diff),
                route(
                        HttpMethod.POST,
                        VERSIONS + "/{revision}",
                        AdminPermission.global(Action.OPERATE, ResourceType.ROUTE),
                        ResponseType.of(ChangedRoutesJson.class),
                        RouteVersionCalls::restore));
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

    private static List<Route> routesInScope(AdminRequest request, Router router)
            throws BadRequestException {
        RouteScope scope = RouteScope.of(request);
        return router.routes().stream()
                .filter(route -> scope.includes(route.definition()))
                .toList();
    }

    /// Responds with the call policy of the first route that targets the service.
    private static void showCallPolicy(AdminRequest request, Gateway gateway)
            throws BadRequestException {
        String service = request.pathParam(0);
        Router router = gateway.router();
        routesInScope(request, router).stream()
                .filter(route -> route.uri().scheme().equals("lb"))
                .filter(route -> route.uri().host().equalsIgnoreCase(service))
                .findFirst()
                .ifPresentOrElse(
                        route -> request.respond(200, CallPolicyJson.of(route, router)),
                        () ->
                                request.respondError(
                                        404, "no-route", "no route targets lb://" + service, ""));
    }

    static ChangeInfo change(AdminRequest request, String description, String digest) {
        return new ChangeInfo(request.principal().name(), description, digest);
    }

    /// Runs work on up to 10,000 routes, which is too slow for an event loop. Then calls `done` on
    /// the loop, or responds with the failure.
    static <T> void offLoop(AdminRequest request, Callable<T> work, Consumer<T> done) {
        Vertx.currentContext()
                .owner()
                .executeBlocking(work, false)
                .onSuccess(done::accept)
                .onFailure(
                        failure -> {
                            if (failure instanceof RouteNamespaceGuard.Violation violation) {
                                violation.respond(request);
                            } else {
                                request.respondError(500, "fault", String.valueOf(failure), "");
                            }
                        });
    }

    /// Imports the route file in the request body. Query parameters: `file` (its name, for error
    /// messages and to detect the format), `add=true` (keep other routes), `dryRun=true`, and
    /// `set=NAME=value` for placeholders. The file replaces only the routes in the [RouteScope].
    private static void importFile(AdminRequest request, Gateway gateway)
            throws BadRequestException {
        String name = request.query("file", "routes.yaml");
        boolean merge = request.query("add", "false").equals("true");
        boolean dryRun = request.query("dryRun", "false").equals("true");
        RouteScope scope = RouteScope.of(request);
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
                    PlanVersion base = gateway.versions().getLast();
                    // A plan that builds on this version is stored only if that is still current.
                    long expectedRevision = merge || !scope.isWholePlan() ? base.revision() : -1;
                    String description = (merge ? "merging import of " : "import of ") + name;
                    offLoop(
                            request,
                            () -> {
                                RoutePlan own = merge ? scope.narrow(base.plan()) : null;
                                ReadResult parsed =
                                        RouteFileReader.read(name, bytes, variables, own);
                                return new Import(
                                        parsed,
                                        parsed.problems().isEmpty()
                                                ? checkedPlan(
                                                        request,
                                                        scope,
                                                        base.plan(),
                                                        own,
                                                        parsed.plan())
                                                : base.plan());
                            },
                            result -> {
                                List<String> notes = formatRemarks(result.file.notes(), name);
                                List<String> problems = formatRemarks(result.file.problems(), name);
                                if (dryRun) {
                                    request.respond(
                                            200,
                                            new CheckedRoutesJson(
                                                    result.file.routesInFile(),
                                                    problems,
                                                    notes,
                                                    result.file.profiles()));
                                } else if (!problems.isEmpty()) {
                                    respondRejected(request, 400, "routes", problems);
                                } else {
                                    respond(
                                            request,
                                            gateway.replace(
                                                    result.plan,
                                                    expectedRevision,
                                                    change(request, description, "")),
                                            description,
                                            notes);
                                }
                            });
                });
    }

    /// @param plan the plan of all namespaces after the import
    private record Import(ReadResult file, RoutePlan plan) {}

    /// Returns the plan of all namespaces after an import.
    ///
    /// @param mergedWith the plan that the file was added to; `null` if it replaces the scope
    private static RoutePlan checkedPlan(
            AdminRequest request,
            RouteScope scope,
            RoutePlan current,
            @Nullable RoutePlan mergedWith,
            RoutePlan imported)
            throws RouteNamespaceGuard.Violation {
        RoutePlan next = imported;
        if (!scope.isWholePlan()) {
            RouteNamespaceGuard.checkSharedParts(
                    mergedWith == null ? RoutePlan.EMPTY : mergedWith, imported);
            List<RouteDefinition> routes = imported.routes().stream().map(scope::adopt).toList();
            RouteNamespaceGuard.checkRoutes(scope, current, routes);
            next = scope.replaceRoutes(current, routes);
        }
        AnonymousRouteGuard.check(request, current, next);
        RouteNamespaceGuard.checkQuotas(request.access(), current, next);
        return next;
    }

    private static List<String> formatRemarks(List<Diagnostic> remarks, String name) {
        return remarks.stream().map(remark -> remark.format(name)).toList();
    }

    static void respond(
            AdminRequest request,
            CompletableFuture<Result<RouteChange>> outcome,
            String description,
            List<String> notes) {
        Consumer<Result<RouteChange>> response =
                request.onLoop(
                        result -> {
                            if (result instanceof Result.Rejected(var reason, String message)) {
                                // This API has always responded with 400 to routes above a limit.
                                int status =
                                        reason.kind() == Result.Kind.LIMIT
                                                ? 400
                                                : AdminRequest.statusOf(reason.kind());
                                respondRejected(
                                        request,
                                        status,
                                        reason.code(),
                                        reason instanceof InvalidRoutes(var problems)
                                                ? problems
                                                : List.of(message));
                            } else {
                                request.respondTo(
                                        result,
                                        change ->
                                                request.respond(
                                                        200, ChangedRoutesJson.of(change, notes)));
                            }
                        });
        outcome.thenAccept(
                result -> {
                    AdminAuditLog.log(
                            request.principal(), description, result.isApplied() ? "done" : result);
                    response.accept(result);
                });
    }

    static void respondRejected(
            AdminRequest request, int status, String code, List<String> problems) {
        String more = problems.size() > 1 ? " (and " + (problems.size() - 1) + " more)" : "";
        request.respondError(status, new ErrorJson(code, problems.getFirst() + more, "", problems));
    }

    private boolean isRegistered(String service) {
        return registry.mayExist(new ServiceName(InstanceKey.DEFAULT_NAMESPACE, service));
    }

    /// Explains how the gateway would handle a request, such as `{"method": "GET", "url":
    /// "http://shop.example/orders/42", "headers": {"X-User": "ann"}}`.
    private void explain(AdminRequest request, Gateway gateway) {
        request.readBody(
                MAX_ROUTE_BYTES,
                body -> {
                    GatewayRequest simulated = GatewayBodyParser.parseRequest(body, clock.wallMs());
                    Router router = gateway.router();
                    RouteExplanation explanation =
                            RouteExplanation.of(
                                    router,
                                    simulated,
                                    new LocalRateLimiter(clock),
                                    this::isRegistered);
                    Route matched = explanation.route();
                    if (matched == null
                            || request.authorize(
                                    Action.INSPECT,
                                    new Resource(
                                            ResourceType.ROUTE,
                                            RouteNamespaces.of(matched.definition()),
                                            ""))) {
                        RouteScope scope = new RouteScope(request.principal(), null);
                        Set<String> visible =
                                scope.narrow(router.plan()).routes().stream()
                                        .map(RouteDefinition::id)
                                        .collect(Collectors.toSet());
                        request.respond(
                                200,
                                RouteExplanationJson.of(
                                        explanation,
                                        visible,
                                        RouteRedactor.of(request.principal())));
                    }
                });
    }
}
