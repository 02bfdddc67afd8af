package io.mainstay.head.http.kv;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.ResourceType;
import io.mainstay.head.http.router.AdminContext;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.EmptyJson;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.kv.api.KvProtocol;
import io.mainstay.kv.api.KvStore;
import io.mainstay.kv.api.KvStoreId;
import io.mainstay.kv.api.KvStores;
import io.mainstay.kv.api.KvView;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/// The routes under `/api/v1/kv`. Values often hold the passwords of applications, as documents do.
public final class KvRoutes {
    static final int DEFAULT_PAGE_SIZE = 100;
    static final int MAX_PAGE_SIZE = 500;
    static final int MAX_BODY_BYTES = 4 << 20;

    private interface Handler {
        void run(AdminRequest request, KvStore store) throws BadRequestException;
    }

    private final @Nullable KvStores stores;

    private KvRoutes(@Nullable KvStores stores) {
        this.stores = stores;
    }

    public static List<AdminRoute> of(AdminContext context) {
        return new KvRoutes(context.find(KvStores.class)).routes();
    }

    private List<AdminRoute> routes() {
        return List.of(
                route(
                        HttpMethod.GET,
                        "/keys",
                        Action.READ_SECRET,
                        KvKeyCalls.KvKeysJson.class,
                        KvKeyCalls::list),
                route(
                        HttpMethod.GET,
                        "/keys/{key}",
                        Action.READ_SECRET,
                        KvKeyJson.class,
                        KvKeyCalls::show),
                route(
                        HttpMethod.PUT,
                        "/keys/{key}",
                        Action.WRITE,
                        EmptyJson.class,
                        KvKeyCalls::put),
                route(
                        HttpMethod.DELETE,
                        "/keys/{key}",
                        Action.WRITE,
                        EmptyJson.class,
                        KvKeyCalls::delete),
                route(
                        HttpMethod.GET,
                        "/leases",
                        Action.READ,
                        KvLeaseCalls.KvLeasesJson.class,
                        KvLeaseCalls::list),
                route(
                        HttpMethod.DELETE,
                        "/leases/{id}",
                        Action.WRITE,
                        EmptyJson.class,
                        KvLeaseCalls::revoke),
                route(
                        HttpMethod.POST,
                        "/import",
                        Action.OPERATE,
                        KvImportCall.KvImportJson.class,
                        KvImportCall::run));
    }

    private AdminRoute route(
            HttpMethod method,
            String path,
            Action action,
            Class<? extends Record> response,
            Handler handler) {
        return new AdminRoute(
                method,
                "/api/v1/kv" + path,
                AdminPermission.inRequestedNamespace(action, ResourceType.KEY),
                ResponseType.of(response),
                request -> {
                    if (stores == null) {
                        request.respondError(
                                503, "UNAVAILABLE", "this node has no key-value stores", "");
                    } else {
                        handler.run(
                                request,
                                stores.store(
                                        new KvStoreId(request.namespace(), protocolOf(request))));
                    }
                });
    }

    private static KvProtocol protocolOf(AdminRequest request) throws BadRequestException {
        String name = request.query("store", "etcd");
        for (KvProtocol protocol : KvProtocol.values()) {
            if (protocol.externalName().equals(name)) {
                return protocol;
            }
        }
        throw new BadRequestException(
                "store", "store has an invalid value: '" + name + "'", "etcd, consul");
    }

    /// Calls `respond` with a current view on the request's event loop, or responds with the failure.
    static void read(AdminRequest request, KvStore store, Consumer<KvView> respond) {
        store.read(request.onLoop(result -> request.respondTo(result, respond)));
    }

    static String describe(KvStore store, String subject) {
        return "%s %s in namespace %s"
                .formatted(store.id().protocol().externalName(), subject, store.id().namespace());
    }
}
