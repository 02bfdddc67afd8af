package io.mainstay.head.http.access;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.AccessKeys;
import io.mainstay.access.api.AccessVersions;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ChangedJson;
import io.mainstay.head.http.router.ListPager;
import io.mainstay.head.http.router.ResponseType;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// `/api/v1/access-keys`: manages the keys with which RocketMQ clients sign their requests.
record AccessKeyCalls(AccessControl access, AccessKeys keys) {

    private static final int BODY_BYTES = 4 << 10;
    private static final String KEYS = "/api/v1/access-keys";
    private static final String KEY = KEYS + "/{id}";

    List<AdminRoute> routes() {
        return List.of(
                new AdminRoute(
                        HttpMethod.GET,
                        KEYS,
                        AdminPermission.ADMINISTER,
                        ResponseType.pageOf(AccessKeyJson.class),
                        this::list),
                new AdminRoute(
                        HttpMethod.GET,
                        KEY,
                        AdminPermission.ADMINISTER,
                        ResponseType.of(AccessKeyJson.class),
                        this::show),
                new AdminRoute(
                        HttpMethod.PUT,
                        KEY,
                        AdminPermission.ADMINISTER,
                        ResponseType.of(ChangedAccessKeyJson.class),
                        request ->
                                request.readBody(
                                        BODY_BYTES,
                                        AccessKeyBody.class,
                                        body -> put(request, body))),
                new AdminRoute(
                        HttpMethod.DELETE,
                        KEY,
                        AdminPermission.ADMINISTER,
                        ResponseType.of(ChangedJson.class),
                        this::remove));
    }

    private void list(AdminRequest request) throws BadRequestException {
        String user = request.query("user", "");
        List<AccessKeyJson> found =
                keys.all().stream()
                        .filter(key -> user.isEmpty() || key.user().equals(user))
                        .map(AccessKeyJson::of)
                        .toList();
        ListPager.of(AccessKeyJson.class, AccessKeyJson::id).respond(request, found);
    }

    private void show(AdminRequest request) {
        String id = request.pathParam(0);
        if (keys.find(id) instanceof AccessKeys.Credential found) {
            request.setVersion(AccessVersions.of(found.key()));
            request.respond(200, AccessKeyJson.of(found.key()));
        } else {
            request.respondError(404, "NOT_FOUND", "access key " + id + " not found", "");
        }
    }

    private record AccessKeyBody(String user, @Nullable String secret) {}

    private void put(AdminRequest request, AccessKeyBody body) throws BadRequestException {
        String id = request.pathParam(0);
        String requested = body.secret();
        String secret = requested == null ? access.newToken() : requested;
        String generated = requested == null ? secret : null;
        keys.putIf(
                request.condition(),
                id,
                body.user(),
                secret,
                UserChangeResponses.responder(
                        request,
                        "access key " + id + " of " + body.user(),
                        200,
                        revision ->
                                new ChangedAccessKeyJson(id, body.user(), generated, revision)));
    }

    private void remove(AdminRequest request) {
        String id = request.pathParam(0);
        keys.remove(
                id,
                UserChangeResponses.responder(
                        request, "removal of access key " + id, 200, ChangedJson::new));
    }
}
