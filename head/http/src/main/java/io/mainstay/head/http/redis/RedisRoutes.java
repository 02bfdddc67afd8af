package io.mainstay.head.http.redis;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.head.http.router.AdminContext;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.EmptyJson;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.keyspace.api.KeyspaceService;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// The routes under `/api/v1/redis`. They need the same roles as the commands on the Redis port.
public final class RedisRoutes {

    private static final String DATABASE = "/databases/{database}";

    private interface Handler {
        void run(KeyspaceAdminCall call) throws BadRequestException;
    }

    private final @Nullable KeyspaceService keyspace;

    private RedisRoutes(@Nullable KeyspaceService keyspace) {
        this.keyspace = keyspace;
    }

    public static List<AdminRoute> of(AdminContext context) {
        return new RedisRoutes(context.find(KeyspaceService.class)).routes();
    }

    private List<AdminRoute> routes() {
        return List.of(
                route(
                        HttpMethod.GET,
                        "",
                        Action.MONITOR,
                        RedisStatusJson.class,
                        RedisSettingCalls::status),
                route(
                        HttpMethod.PUT,
                        "/memory",
                        Action.OPERATE,
                        EmptyJson.class,
                        RedisSettingCalls::setMemoryLimit),
                route(
                        HttpMethod.POST,
                        "/notifications",
                        Action.OPERATE,
                        RedisEventsCall.EventsJson.class,
                        RedisEventsCall::run),
                route(
                        HttpMethod.GET,
                        "/shards",
                        Action.MONITOR,
                        RedisShardsJson.class,
                        RedisShardCalls::show),
                route(
                        HttpMethod.PUT,
                        "/shards",
                        Action.OPERATE,
                        EmptyJson.class,
                        RedisShardCalls::setCount),
                route(
                        HttpMethod.PUT,
                        DATABASE,
                        Action.OPERATE,
                        EmptyJson.class,
                        RedisSettingCalls::setEviction),
                route(
                        HttpMethod.GET,
                        DATABASE + "/keys",
                        Action.READ,
                        RedisKeysJson.class,
                        RedisKeyCalls::list),
                route(
                        HttpMethod.GET,
                        DATABASE + "/key",
                        Action.READ,
                        RedisValueJson.class,
                        RedisKeyCalls::show),
                route(
                        HttpMethod.DELETE,
                        DATABASE + "/key",
                        Action.WRITE,
                        EmptyJson.class,
                        RedisKeyCalls::delete),
                route(
                        HttpMethod.POST,
                        DATABASE + "/key",
                        Action.WRITE,
                        EmptyJson.class,
                        RedisEditCall::run),
                route(
                        HttpMethod.POST,
                        DATABASE + "/command",
                        Action.READ,
                        RedisReplyJson.class,
                        RedisCommandCall::run),
                route(
                        HttpMethod.POST,
                        DATABASE + "/import",
                        Action.WRITE,
                        RedisImportJson.class,
                        RedisImportCall::run));
    }

    static Resource keysOf(AdminRequest request) throws BadRequestException {
        return new Resource(ResourceType.KEY, request.namespace(), "");
    }

    private AdminRoute route(
            HttpMethod method,
            String path,
            Action action,
            Class<? extends Record> response,
            Handler handler) {
        return new AdminRoute(
                method,
                "/api/v1/redis" + path,
                new AdminPermission(action, RedisRoutes::keysOf),
                ResponseType.of(response),
                request -> {
                    if (keyspace == null) {
                        request.respondError(
                                503, "UNAVAILABLE", "this node has no Redis keyspace", "");
                    } else {
                        handler.run(KeyspaceAdminCall.of(request, keyspace));
                    }
                });
    }
}
