package io.mainstay.head.http.gateway;

import io.mainstay.access.api.Principal;
import io.mainstay.common.Result;
import io.mainstay.gateway.api.Gateway;
import io.mainstay.gateway.api.PlanVersion;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ListPager;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/// Lists, compares and restores the versions of the gateway's routes.
final class RouteVersionCalls {
    private RouteVersionCalls() {}

    static void listVersions(AdminRequest request, Gateway gateway) {
        Principal caller = request.principal();
        List<PlanVersion> versions = gateway.versions();
        GatewayCalls.offLoop(
                request,
                () -> summarize(versions, caller),
                items ->
                        ListPager.of(RouteVersionJson.class, RouteVersionJson::what)
                                .respond(request, items));
    }

    private static List<RouteVersionJson> summarize(List<PlanVersion> versions, Principal caller) {
        List<RouteVersionJson> items = new ArrayList<>();
        for (int i = versions.size() - 1; i >= 0 && versions.get(i).revision() > 0; i--) {
            if (!caller.isBound()) {
                items.add(RouteVersionJson.of(versions.get(i)));
            } else if (forBoundUser(versions.get(Math.max(0, i - 1)), versions.get(i), caller)
                    instanceof RouteVersionJson visible) {
                items.add(visible);
            }
        }
        return items;
    }

    /// Returns `null` unless the user created the version, or it changed the user's routes. Another user's
    /// description is replaced, because it may name any route.
    private static @Nullable RouteVersionJson forBoundUser(
            PlanVersion previous, PlanVersion version, Principal caller) {
        RouteScope scope = new RouteScope(caller, null);
        String description = version.description();
        if (!version.author().equals(caller.name())) {
            List<RouteDiffJson> changes =
                    new RouteDiffer(scope).compare(previous.plan(), version.plan());
            if (changes.isEmpty()) {
                return null;
            }
            description =
                    changes.size() == 1 ? changes.getFirst().name() : changes.size() + " changes";
        }
        return new RouteVersionJson(
                version.revision(),
                version.atMs(),
                version.author(),
                description,
                scope.narrow(version.plan()).routes().size());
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
