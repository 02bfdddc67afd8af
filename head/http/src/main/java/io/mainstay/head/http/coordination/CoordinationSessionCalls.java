package io.mainstay.head.http.coordination;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.SessionView;
import io.mainstay.head.base.ZooKeeperAdminCommands;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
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
                factory.route(HttpMethod.GET, "sessions", AdminPermission.READ, this::list),
                factory.route(
                        HttpMethod.GET, "sessions/{session}", AdminPermission.READ, this::show));
    }

    private void list(AdminRequest request, Coordination coordination) throws BadRequestException {
        int limit = request.query("limit", MAX_SESSIONS, MAX_SESSIONS);
        var sessions = coordination.sessions();
        List<Map<String, Object>> items =
                sessions.stream()
                        .sorted(Comparator.comparingLong(SessionView::id))
                        .limit(limit)
                        .map(this::toJson)
                        .toList();
        request.respond(200, Map.of("items", items, "total", sessions.size()));
    }

    private Map<String, Object> toJson(SessionView session) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", "0x" + Long.toHexString(session.id()));
        fields.put("timeoutMs", session.timeoutMs());
        fields.put("connections", session.generation());
        ZooKeeperAdminCommands commands = serverCommands.get();
        fields.put("client", commands == null ? "" : commands.clientAddress(session.id()));
        return fields;
    }

    /// Shows a session with its ephemeral znodes and the paths that it watches on this node.
    private void show(AdminRequest request, Coordination coordination) {
        String id = request.pathParam(0);
        SessionView session =
                coordination.sessions().stream()
                        .filter(candidate -> id.equals("0x" + Long.toHexString(candidate.id())))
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
                            Map<String, Object> fields = toJson(session);
                            fields.put("znodeCount", paths.size());
                            fields.put("znodes", paths.stream().limit(MAX_PATHS).toList());
                            fields.put("watchCount", watched.size());
                            fields.put(
                                    "watches", watched.stream().sorted().limit(MAX_PATHS).toList());
                            request.respond(200, fields);
                        }));
    }
}
