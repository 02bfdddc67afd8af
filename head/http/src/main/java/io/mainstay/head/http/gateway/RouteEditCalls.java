package io.mainstay.head.http.gateway;

import io.mainstay.common.Result;
import io.mainstay.gateway.api.Gateway;
import io.mainstay.gateway.api.Gateway.ChangeInfo;
import io.mainstay.gateway.api.PlanVersion;
import io.mainstay.gateway.api.RouteChange;
import io.mainstay.gateway.plan.RouteDefinition;
import io.mainstay.gateway.plan.RoutePlan;
import io.mainstay.gateway.route.RoutePlanError;
import io.mainstay.gateway.route.RouterBuilder;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.JsonRequestBody;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Previews, stores and deletes single routes.
///
/// A request with a precondition is checked against this node's latest version, and then replaces
/// the plan only if that version is still current when the command is applied.
final class RouteEditCalls {
    private RouteEditCalls() {}

    /// @param revision the route must be as it was in this revision; -1 for any
    /// @param createOnly the route must not exist
    private record Precondition(long revision, boolean createOnly) {
        static Precondition of(AdminRequest request) throws BadRequestException {
            return new Precondition(
                    RouteVersionCalls.queryRevision(request, "ifRevision"), request.isCreateOnly());
        }

        boolean isAbsent() {
            return revision < 0 && !createOnly;
        }

        void check(List<PlanVersion> versions, String id) throws RouteNamespaceGuard.Violation {
            RouteDefinition current = find(versions.getLast().plan(), id);
            if (createOnly && current != null) {
                throw new RouteNamespaceGuard.Violation(
                        412, "exists", "route '" + id + "' already exists", "");
            }
            PlanVersion read = RouteVersionCalls.find(versions, revision);
            if (revision >= 0
                    && (read == null || !RouteDiffer.isSame(find(read.plan(), id), current))) {
                throw new RouteNamespaceGuard.Violation(
                        409,
                        Result.Kind.CONFLICT.name(),
                        "route '%s' %s changed since revision %d: load it again and repeat the change"
                                .formatted(id, read == null ? "may have" : "has", revision),
                        "");
            }
        }
    }

    private static @Nullable RouteDefinition find(RoutePlan plan, String id) {
        return plan.routes().stream()
                .filter(route -> route.id().equals(id))
                .findFirst()
                .orElse(null);
    }

    /// A route to store, with the versions that this node had when the request arrived.
    private record Edit(
            RouteScope scope,
            Precondition precondition,
            List<PlanVersion> versions,
            RouteDefinition route) {
        static Edit of(AdminRequest request, Gateway gateway, JsonRequestBody body)
                throws BadRequestException {
            RouteScope scope = RouteScope.of(request);
            return new Edit(
                    scope,
                    Precondition.of(request),
                    gateway.versions(),
                    scope.adopt(GatewayBodyParser.parseRoute(request.pathParam(0), body)));
        }

        RoutePlan checkedPlan(AdminRequest request) throws RouteNamespaceGuard.Violation {
            RoutePlan base = versions.getLast().plan();
            RoutePlan next = withRoute(base, route);
            RouteNamespaceGuard.checkRoutes(scope, base, List.of(route));
            precondition.check(versions, route.id());
            AnonymousRouteGuard.check(request, base, next);
            RouteNamespaceGuard.checkQuotas(request.access(), base, next);
            return next;
        }

        CompletableFuture<Result<RouteChange>> store(
                AdminRequest request, Gateway gateway, ChangeInfo change)
                throws RouteNamespaceGuard.Violation {
            RoutePlan next = checkedPlan(request);
            // The checks hold only for the version that they have read.
            return scope.isWholePlan() && precondition.isAbsent()
                    ? gateway.put(route, change)
                    : gateway.replace(next, versions.getLast().revision(), change);
        }

        RoutePreviewJson preview(AdminRequest request) throws RouteNamespaceGuard.Violation {
            List<String> problems =
                    RouterBuilder.check(checkedPlan(request)).problems().stream()
                            .filter(
                                    problem ->
                                            problem.routeId().isEmpty()
                                                    || problem.routeId().equals(route.id()))
                            .map(RoutePlanError::message)
                            .toList();
            return new RoutePreviewJson(
                    problems,
                    new RouteDiffer(scope)
                            .compare(
                                    route.id(),
                                    find(versions.getLast().plan(), route.id()),
                                    route));
        }
    }

    static void put(AdminRequest request, Gateway gateway) {
        String description = "route " + request.pathParam(0);
        ChangeInfo change = GatewayCalls.change(request, description, "");
        request.readBody(
                GatewayCalls.MAX_ROUTE_BYTES,
                body -> {
                    Edit edit = Edit.of(request, gateway, body);
                    GatewayCalls.offLoop(
                            request,
                            () -> edit.store(request, gateway, change),
                            outcome ->
                                    GatewayCalls.respond(request, outcome, description, List.of()));
                });
    }

    static void preview(AdminRequest request, Gateway gateway) {
        request.readBody(
                GatewayCalls.MAX_ROUTE_BYTES,
                body -> {
                    Edit edit = Edit.of(request, gateway, body);
                    GatewayCalls.offLoop(
                            request,
                            () -> edit.preview(request),
                            preview -> request.respond(200, preview));
                });
    }

    private static RoutePlan withRoute(RoutePlan plan, RouteDefinition route) {
        List<RouteDefinition> routes = new ArrayList<>(plan.routes());
        int index = routes.stream().map(RouteDefinition::id).toList().indexOf(route.id());
        if (index < 0) {
            routes.add(route);
        } else {
            routes.set(index, route);
        }
        return new RoutePlan(plan.defaultFilters(), plan.settings(), routes);
    }

    static void delete(AdminRequest request, Gateway gateway) throws BadRequestException {
        String id = request.pathParam(0);
        RouteScope scope = RouteScope.of(request);
        Precondition precondition = Precondition.of(request);
        List<PlanVersion> versions = gateway.versions();
        RoutePlan base = versions.getLast().plan();
        RouteDefinition route = find(base, id);
        if (route == null
                ? !scope.isWholePlan() || !precondition.isAbsent()
                : !scope.includes(route)) {
            GatewayCalls.respondRejected(
                    request,
                    404,
                    Result.Kind.NOT_FOUND.name(),
                    List.of("There is no route '" + id + "'"));
            return;
        }
        String description = "removal of route " + id;
        ChangeInfo change = GatewayCalls.change(request, description, "");
        GatewayCalls.offLoop(
                request,
                () -> {
                    if (precondition.isAbsent()) {
                        return gateway.remove(id, change);
                    }
                    precondition.check(versions, id);
                    List<RouteDefinition> others =
                            base.routes().stream().filter(each -> !each.id().equals(id)).toList();
                    return gateway.replace(
                            new RoutePlan(base.defaultFilters(), base.settings(), others),
                            versions.getLast().revision(),
                            change);
                },
                outcome -> GatewayCalls.respond(request, outcome, description, List.of()));
    }
}
