package io.mainstay.head.http;

import io.mainstay.gateway.api.Gateway;
import io.mainstay.gateway.api.Gateway.ChangeInfo;
import io.mainstay.gateway.api.GatewayOutcome;
import io.mainstay.gateway.api.PlanVersion;
import io.mainstay.gateway.file.RouteFileReader;
import io.mainstay.gateway.file.RouteFileReader.ReadResult;
import io.mainstay.gateway.file.RouteFileReader.Diagnostic;
import io.mainstay.gateway.filter.LocalRateLimiter;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.plan.GatewayLimits;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.route.RouteExplanation;
import io.mainstay.gateway.route.Router;
import io.mainstay.head.web.Bodies;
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

/// Routes of the gateway, below `/api/v1/gateway`.
final class GatewayCalls {

    private static final String ROUTES = "/api/v1/gateway/routes";
    private static final String ROUTE = ROUTES + "/{route}";
    private static final String VERSIONS = "/api/v1/gateway/versions";
    private static final int ROUTE_BYTES = 64 << 10;

    private final @Nullable Gateway gateway;
    private final ServiceRegistry registry;
    private final Clock clock;

    /// @param gateway `null`: this node has none
    GatewayCalls(@Nullable Gateway gateway, ServiceRegistry registry, Clock clock) {
        this.registry = registry;
        this.gateway = gateway;
        this.clock = clock;
    }

    private interface GatewayCall {
        void run(AdminRequest request, Gateway gateway) throws BadRequestException;
    }

    List<Route> routes() {
        return List.of(
                route(HttpMethod.GET, ROUTES, Right.READ, GatewayCalls::list),
                route(HttpMethod.GET, ROUTE, Right.READ, GatewayCalls::show),
                route(HttpMethod.PUT, ROUTE, Right.CHANGE, GatewayCalls::put),
                route(HttpMethod.DELETE, ROUTE, Right.CHANGE, GatewayCalls::delete),
                route(
                        HttpMethod.POST,
                        "/api/v1/gateway/import",
                        Right.CHANGE,
                        GatewayCalls::importFile),
                route(HttpMethod.POST, "/api/v1/gateway/explain", Right.READ, this::explain),
                route(
                        HttpMethod.GET,
                        "/api/v1/gateway/policies/{service}",
                        Right.READ,
                        GatewayCalls::policy),
                route(HttpMethod.GET, VERSIONS, Right.READ, GatewayCalls::versions),
                route(
                        HttpMethod.POST,
                        VERSIONS + "/{revision}",
                        Right.CHANGE,
                        GatewayCalls::restore));
    }

    private Route route(HttpMethod method, String path, Right right, GatewayCall call) {
        return new Route(
                method,
                path,
                right,
                request -> {
                    Gateway present = gateway;
                    if (present == null) {
                        request.error(503, "gateway", "this node has no gateway", "");
                    } else {
                        call.run(request, present);
                    }
                });
    }

    /// `name` looks into everything that was written of a route but its metadata.
    private static Paging<io.mainstay.gateway.route.Route> paging(RouteVeil veil) {
        return new Paging<>(
                route ->
                        String.join(
                                " ",
                                route.id(),
                                route.definition().uri(),
                                route.definition().predicates().toString()),
                Map.of(
                        "id",
                        Comparator.comparing(io.mainstay.gateway.route.Route::id),
                        "requests",
                        Comparator.comparingLong(route -> route.metrics().requests()),
                        "serverErrors",
                        Comparator.comparingLong(route -> route.metrics().responses(5)),
                        "running",
                        Comparator.comparingLong(route -> route.metrics().inFlight()),
                        "p99Ms",
                        Comparator.comparingDouble(route -> route.metrics().percentileMs(0.99))),
                route -> GatewayJson.row(route, veil));
    }

    private static void list(AdminRequest request, Gateway gateway) throws BadRequestException {
        var router = gateway.router();
        paging(RouteVeil.of(request.principal()))
                .answer(
                        request,
                        router.routes(),
                        Map.of(
                                "revision",
                                router.revision(),
                                "totals",
                                GatewayJson.totals(router.routes())));
    }

    private static void show(AdminRequest request, Gateway gateway) {
        String id = request.name(0);
        gateway.router().routes().stream()
                .filter(route -> route.id().equals(id))
                .findFirst()
                .ifPresentOrElse(
                        route ->
                                request.answer(
                                        200,
                                        GatewayJson.whole(
                                                route, RouteVeil.of(request.principal()))),
                        () -> request.error(404, "no-route", "there is no route '" + id + "'", ""));
    }

    /// That of the first route that leads to the service.
    private static void policy(AdminRequest request, Gateway gateway) {
        String service = request.name(0);
        Router router = gateway.router();
        router.routes().stream()
                .filter(route -> route.uri().scheme().equals("lb"))
                .filter(route -> route.uri().host().equalsIgnoreCase(service))
                .findFirst()
                .ifPresentOrElse(
                        route -> request.answer(200, CallPolicyJson.of(route, router)),
                        () ->
                                request.error(
                                        404, "no-route", "no route leads to lb://" + service, ""));
    }

    private static ChangeInfo change(AdminRequest request, String what, String digest) {
        return new ChangeInfo(request.principal().name(), what, digest);
    }

    private static void put(AdminRequest request, Gateway gateway) {
        String id = request.name(0);
        request.body(
                ROUTE_BYTES,
                body -> {
                    RouteDefinition route = GatewayJson.route(id, body);
                    answer(
                            request,
                            gateway.put(route, change(request, "route " + id, "")),
                            "route " + id,
                            List.of());
                });
    }

    private static void delete(AdminRequest request, Gateway gateway) {
        String what = "removal of route " + request.name(0);
        answer(
                request,
                gateway.remove(request.name(0), change(request, what, "")),
                what,
                List.of());
    }

    private static void versions(AdminRequest request, Gateway gateway) {
        request.answer(
                200,
                Map.of(
                        "items",
                        gateway.versions().reversed().stream()
                                .filter(version -> version.revision() > 0)
                                .map(GatewayJson::version)
                                .toList()));
    }

    private static void restore(AdminRequest request, Gateway gateway) throws BadRequestException {
        String text = request.name(0);
        if (!text.matches("\\d{1,18}")) {
            throw new BadRequestException("revision", "revision is '" + text + "'", "a number");
        }
        String what = "return to revision " + text;
        answer(
                request,
                gateway.restore(Long.parseLong(text), change(request, what, "")),
                what,
                List.of());
    }

    /// A route file as the body. Query: `file` (its name, for messages and its kind), `add=true` (other routes stay), `dryRun=true`, `set=NAME=value` for placeholders.
    private static void importFile(AdminRequest request, Gateway gateway)
            throws BadRequestException {
        String name = request.query("file", "routes.yaml");
        boolean adds = request.query("add", "false").equals("true");
        boolean tries = request.query("dryRun", "false").equals("true");
        Map<String, String> variables = new LinkedHashMap<>();
        for (String set : request.http().params().getAll("set")) {
            int equals = set.indexOf('=');
            if (equals <= 0) {
                throw new BadRequestException("set", "set is '" + set + "'", "NAME=value");
            }
            variables.put(set.substring(0, equals), set.substring(equals + 1));
        }
        Bodies.read(
                request.http(),
                GatewayLimits.MAX_FILE_BYTES,
                bytes -> {
                    // The merged plan is stored only if this version is still the present one.
                    PlanVersion base = adds ? gateway.versions().getLast() : null;
                    // Ten thousand routes take longer than an event loop may.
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
                                    reading -> take(request, gateway, name, reading, base, tries))
                            .onFailure(
                                    failed ->
                                            request.error(
                                                    500, "fault", String.valueOf(failed), ""));
                });
    }

    private static void take(
            AdminRequest request,
            Gateway gateway,
            String name,
            ReadResult reading,
            @Nullable PlanVersion base,
            boolean tries) {
        List<String> notes = remarks(reading.notes(), name);
        List<String> problems = remarks(reading.problems(), name);
        if (tries) {
            request.answer(
                    200,
                    Map.of(
                            "routes",
                            reading.routesInFile(),
                            "problems",
                            problems,
                            "notes",
                            notes,
                            "profiles",
                            reading.profiles()));
        } else if (!problems.isEmpty()) {
            refused(request, 400, "routes", problems);
        } else {
            String what = (base != null ? "import of more from " : "import of ") + name;
            answer(
                    request,
                    gateway.replace(
                            reading.plan(),
                            base == null ? -1 : base.revision(),
                            change(request, what, "")),
                    what,
                    notes);
        }
    }

    private static List<String> remarks(List<Diagnostic> remarks, String name) {
        return remarks.stream().map(remark -> remark.format(name)).toList();
    }

    private static void answer(
            AdminRequest request,
            CompletableFuture<GatewayOutcome> outcome,
            String what,
            List<String> notes) {
        var answer =
                request.<GatewayOutcome>onLoop(
                        made -> {
                            switch (made) {
                                case GatewayOutcome.Done done ->
                                        request.answer(200, GatewayJson.done(done, notes));
                                case GatewayOutcome.Rejected(var reason, List<String> sentences) ->
                                        refused(request, status(reason), reason.name(), sentences);
                                case GatewayOutcome.Unknown(String message) ->
                                        request.error(
                                                503, "UNKNOWN", message, "the same call again");
                            }
                        });
        outcome.thenAccept(
                made -> {
                    Audit.note(
                            request.principal(),
                            what,
                            made instanceof GatewayOutcome.Done ? "done" : made);
                    answer.accept(made);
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

    private static void refused(
            AdminRequest request, int status, String code, List<String> sentences) {
        String more = sentences.size() > 1 ? " (and " + (sentences.size() - 1) + " more)" : "";
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("code", code);
        fields.put("message", sentences.getFirst() + more);
        fields.put("allowed", "");
        fields.put("problems", sentences);
        request.answer(status, fields);
    }

    private boolean isRegistered(String service) {
        return registry.view(InstanceKey.DEFAULT_NAMESPACE).service(service) != null;
    }

    /// What would become of a request: `{"method": "GET", "url": "http://shop.example/orders/42", "headers": {"X-User": "ann"}}`.
    private void explain(AdminRequest request, Gateway gateway) {
        request.body(
                ROUTE_BYTES,
                body -> {
                    GatewayRequest asked = GatewayJson.request(body, clock.wallMs());
                    RouteExplanation explained =
                            RouteExplanation.of(
                                    gateway.router(), asked, new LocalRateLimiter(clock), this::isRegistered);
                    request.answer(
                            200,
                            GatewayJson.explanation(explained, RouteVeil.of(request.principal())));
                });
    }
}
