package io.mainstay.head.http.gateway;

import io.mainstay.access.api.Principal;
import io.mainstay.common.Result;
import io.mainstay.gateway.api.Gateway;
import io.mainstay.gateway.api.PlanVersion;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ListPager;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// Lists, compares and restores the versions of the gateway's routes.
final class RouteVersionCalls {
    private RouteVersionCalls() {}

    /// A bound user sees only the versions that it created: descriptions name routes.
    static void listVersions(AdminRequest request, Gateway gateway) {
        Principal caller = request.principal();
        List<RouteVersionJson> items =
                gateway.versions().reversed().stream()
                        .filter(version -> version.revision() > 0)
                        .filter(
                                version ->
                                        !caller.isBound() || version.author().equals(caller.name()))
                        .map(RouteVersionJson::of)
                        .toList();
        ListPager.of(RouteVersionJson.class, RouteVersionJson::what).respond(request, items);
    }

    static @Nullable PlanVersion find(List<PlanVersion> versions, long revision) {
        return versions.stream()
                .filter(version -> version.revision() == revision)
                .findFirst()
                .orElse(null);
    }

    /// Returns -1 if the parameter is missing.
    static long queryRevision(AdminRequest request, String name) throws BadRequestException {
        String text = request.query(name, "none");
        return request.http().params().contains(name) ? parseRevision(name, text) : -1;
    }

    private static long parseRevision(String name, String text) throws BadRequestException {
        if (!text.matches("\\d{1,18}")) {
            throw new BadRequestException(
                    name, name + " has an invalid value: '" + text + "'", "a number");
        }
        return Long.parseLong(text);
    }

    static void diff(AdminRequest request, Gateway gateway) throws BadRequestException {
        long revision = parseRevision("revision", request.pathParam(0));
        long from = queryRevision(request, "from");
        List<PlanVersion> versions = gateway.versions();
        PlanVersion after = find(versions, revision);
        PlanVersion before =
                from >= 0
                        ? find(versions, from)
                        : versions.reversed().stream()
                                .filter(version -> version.revision() < revision)
                                .findFirst()
                                .orElse(null);
        if (before == null || after == null) {
            respondNotFound(
                    request,
                    after == null ? "revision " + revision : "the revision to compare with");
            return;
        }
        RouteDiffer differ = new RouteDiffer(new RouteScope(request.principal(), null));
        GatewayCalls.offLoop(
                request,
                () -> differ.compare(before.plan(), after.plan()),
                parts ->
                        ListPager.of(RouteDiffJson.class, RouteDiffJson::name)
                                .respond(request, parts));
    }

    private static void respondNotFound(AdminRequest request, String subject) {
        request.respondError(
                404,
                Result.Kind.NOT_FOUND.name(),
                subject + " is not among the retained versions of the routes",
                "");
    }

    static void restore(AdminRequest request, Gateway gateway) throws BadRequestException {
        if (request.principal().isBound()) {
            request.denyByAcl("roll back the routes of all namespaces");
            return;
        }
        long revision = parseRevision("revision", request.pathParam(0));
        long expected = queryRevision(request, "ifRevision");
        PlanVersion target = find(gateway.versions(), revision);
        if (target == null && (expected >= 0 || AnonymousRouteGuard.appliesTo(request))) {
            respondNotFound(request, "revision " + revision);
            return;
        }
        String description = "rollback to revision " + revision;
        Gateway.ChangeInfo change = GatewayCalls.change(request, description, "");
        GatewayCalls.offLoop(
                request,
                () -> {
                    // This replica may lag, so a version that it lacks could still be restored.
                    if (target != null) {
                        AnonymousRouteGuard.check(
                                request, gateway.versions().getLast().plan(), target.plan());
                        RouteNamespaceGuard.checkQuotas(
                                request.access(),
                                gateway.versions().getLast().plan(),
                                target.plan());
                    }
                    return target == null || expected < 0
                            ? gateway.restore(revision, change)
                            : gateway.replace(target.plan(), expected, change);
                },
                outcome -> GatewayCalls.respond(request, outcome, description, List.of()));
    }
}
