package io.mainstay.head.http;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.SessionView;
import io.mainstay.head.base.ServerCommands;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// `/api/v1/coordination/sessions`, for people: who has one, and what ends with it.
final class ClientSessionCalls {

    private static final int MOST = 100_000;
    private static final int MOST_PATHS = 1_000;

    private final Supplier<@Nullable ServerCommands> clients;

    /// @param clients know the addresses of sessions
    ClientSessionCalls(Supplier<@Nullable ServerCommands> clients) {
        this.clients = clients;
    }

    List<Route> routes(CoordinationDoor door) {
        return List.of(
                door.route(HttpMethod.GET, "sessions", Right.READ, this::list),
                door.route(HttpMethod.GET, "sessions/{session}", Right.READ, this::show));
    }

    private void list(AdminRequest request, Coordination coordination) throws BadRequestException {
        int limit = request.query("limit", MOST, MOST);
        var sessions = coordination.sessions();
        List<Map<String, Object>> items =
                sessions.stream()
                        .sorted(Comparator.comparingLong(SessionView::id))
                        .limit(limit)
                        .map(this::fields)
                        .toList();
        request.answer(200, Map.of("items", items, "total", sessions.size()));
    }

    private Map<String, Object> fields(SessionView session) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", "0x" + Long.toHexString(session.id()));
        fields.put("timeoutMs", session.timeoutMs());
        fields.put("connections", session.generation());
        ServerCommands known = clients.get();
        fields.put("client", known == null ? "" : known.clientAddress(session.id()));
        return fields;
    }

    /// With the znodes that end with it, and the paths that it watches at this node.
    private void show(AdminRequest request, Coordination coordination) {
        String id = request.name(0);
        SessionView session =
                coordination.sessions().stream()
                        .filter(one -> id.equals("0x" + Long.toHexString(one.id())))
                        .findFirst()
                        .orElse(null);
        if (session == null) {
            request.error(404, "no-session", "there is no session " + id, "");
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
                            Map<String, Object> fields = fields(session);
                            fields.put("znodeCount", paths.size());
                            fields.put("znodes", paths.stream().limit(MOST_PATHS).toList());
                            fields.put("watchCount", watched.size());
                            fields.put(
                                    "watches",
                                    watched.stream().sorted().limit(MOST_PATHS).toList());
                            request.answer(200, fields);
                        }));
    }
}
