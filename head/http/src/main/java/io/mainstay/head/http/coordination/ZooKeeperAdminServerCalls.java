package io.mainstay.head.http.coordination;

import io.mainstay.head.base.ZooKeeperAdminCommands;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ResponseType;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// `/commands`: serves the ZooKeeper AdminServer commands that monitoring tools use.
final class ZooKeeperAdminServerCalls {

    private final Supplier<@Nullable ZooKeeperAdminCommands> commands;

    /// @param commands supplies `null` if this node has no ZooKeeper listener
    ZooKeeperAdminServerCalls(Supplier<@Nullable ZooKeeperAdminCommands> commands) {
        this.commands = commands;
    }

    List<AdminRoute> routes() {
        return List.of(
                new AdminRoute(
                        HttpMethod.GET,
                        "/commands",
                        AdminPermission.MONITOR_CLUSTER,
                        ResponseType.of(ServerCommandsJson.class),
                        this::list),
                new AdminRoute(
                        HttpMethod.GET,
                        "/commands/{command}",
                        CoordinationPermissions.MONITOR_ZNODES,
                        ResponseType.OTHER,
                        this::execute));
    }

    private void list(AdminRequest request) {
        ZooKeeperAdminCommands service = commands.get();
        request.respond(200, new ServerCommandsJson(service == null ? List.of() : service.names()));
    }

    /// Runs a command. Results and errors use ZooKeeper's format.
    private void execute(AdminRequest request) throws BadRequestException {
        String name = request.pathParam(0);
        // The other commands show paths, in which applications store data too.
        if (!AdminRoute.isZooKeeperProbe(List.of("commands", name))
                && !CoordinationPermissions.INSPECT_ZNODES.authorize(request)) {
            return;
        }
        ZooKeeperAdminCommands service = commands.get();
        Map<String, @Nullable Object> response =
                service == null ? null : service.execute(name, request.namespace());
        if (response == null) {
            response = new LinkedHashMap<>();
            response.put("command", name);
            response.put("error", "Unknown command: " + name);
            request.respondUntyped(404, response);
        } else {
            request.respondUntyped(response.get("error") == null ? 200 : 503, response);
        }
    }
}
