package io.mainstay.head.http;

import io.mainstay.head.base.ServerCommands;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// `/commands`: what monitors ask of ZooKeeper's admin server.
final class ServerCommandCalls {

    private final Supplier<@Nullable ServerCommands> commands;

    /// @param commands `null`: nobody speaks ZooKeeper's protocol here
    ServerCommandCalls(Supplier<@Nullable ServerCommands> commands) {
        this.commands = commands;
    }

    List<Route> routes() {
        return List.of(
                new Route(HttpMethod.GET, "/commands", Right.READ, this::list),
                new Route(HttpMethod.GET, "/commands/{command}", Right.READ, this::answer));
    }

    private void list(AdminRequest request) {
        ServerCommands present = commands.get();
        request.answer(200, Map.of("commands", present == null ? List.of() : present.names()));
    }

    /// In ZooKeeper's form, errors too.
    private void answer(AdminRequest request) {
        String name = request.name(0);
        ServerCommands present = commands.get();
        Map<String, @Nullable Object> answer = present == null ? null : present.execute(name);
        if (answer == null) {
            answer = new LinkedHashMap<>();
            answer.put("command", name);
            answer.put("error", "Unknown command: " + name);
            request.answer(404, answer);
        } else {
            request.answer(answer.get("error") == null ? 200 : 503, answer);
        }
    }
}
