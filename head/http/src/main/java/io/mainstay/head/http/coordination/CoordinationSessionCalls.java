package io.mainstay.head.http.coordination;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.SessionView;
import io.mainstay.head.base.ZooKeeperAdminCommands;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ListPager;
import io.mainstay.head.http.router.ResponseType;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// `/api/v1/coordination/sessions`: shows operators the coordination (ZooKeeper) sessions, their
/// clients and their ephemeral znodes.
final class CoordinationSessionCalls {

    private static final int MAX_SESSIONS = 100_000;
    private static final int MAX_PATHS = 1_000;

    private final Supplier<@Nullable ZooKeeperAdminCommands> serverCommands;

    /// @param serverCommands provides the client address of a session
    CoordinationSessionCalls(Supplier<@Nullable ZooKeeperAdminCommands> serverCommands) {
        this.serverCommands = serverCommands;
    }

    List<AdminRoute> routes(CoordinationRouteFactory factory) {
        return List.of(
                factory.route(
                        HttpMethod.GET,
                        "sessions",
                        CoordinationPermissions.INSPECT_ZNODES,
                        ResponseType.pageOf(ClientSessionJson.class),
                        this::list),
                factory.route(
                        HttpMethod.GET,
                        "sessions/{session}",
                        CoordinationPermissions.INSPECT_ZNODES,
                        ResponseType.of(ClientSessionDetailsJson.class),
                        this::show));
    }

    private void list(AdminRequest request, Coordination coordination) throws BadRequestException {
        int limit = request.query("limit", MAX_SESSIONS, MAX_SESSIONS);
        List<SessionView> sessions =
                coordination.sessions().stream()
                        .sorted(Comparator.comparingLong(SessionView::id))
                        .toList();
        ListPager<SessionView, ClientSessionJson> pager =
                new ListPager<>(
                        CoordinationSessionCalls::hexId,
                        Map.of(
                                "id",
                                Comparator.comparingLong(SessionView::id),
                                "timeoutMs",
                                Comparator.comparingInt(SessionView::timeoutMs),
                                "connections",
                                Comparator.comparingInt(SessionView::generation)),
                        this::toJson);
        request.respond(200, pager.page(request, sessions, limit).withTotal(sessions.size()));
    }

    private static String hexId(SessionView session) {
        return "0x" + Long.toHexString(session.id());
    }

    private ClientSessionJson toJson(SessionView session) {
        ZooKeeperAdminCommands commands = serverCommands.get();
        return new ClientSessionJson(
                hexId(session),
                session.timeoutMs(),
                session.generation(),
                commands == null ? "" : commands.clientAddress(session.id()));
    }

    /// Shows a session with its ephemeral znodes and the paths that it watches on this node.
    private void show(AdminRequest request, Coordination coordination) {
        String id = request.pathParam(0);
        SessionView session =
                coordination.sessions().stream()
                        .filter(candidate -> id.equals(hexId(candidate)))
                        .findFirst()
                        .orElse(null);
        if (session == null) {
            request.respondError(404, "no-session", "session not found: " + id, "");
            return;
        }
        coordination.ephemerals(
                session.id(),
                request.onLoop(
                        paths -> {
                            List<String> watched = new ArrayList<>();
                            coordination
                                    .watches()
                                    .forEach(
                                            (path, watcher) -> {
                                                if (watcher.owner() == session.id()) {
                                                    watched.add(path);
                                                }
                                            });
                            request.respond(
                                    200,
                                    new ClientSessionDetailsJson(
                                            toJson(session),
                                            paths.size(),
                                            paths.stream().limit(MAX_PATHS).toList(),
                                            watched.size(),
                                            watched.stream().sorted().limit(MAX_PATHS).toList()));
                        }));
    }
}
