package io.mainstay.head.http.access;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.Action;
import io.mainstay.access.api.AuditLog;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Resource;
import io.mainstay.head.base.AccessAuthenticator;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.LoginPolicy;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.ChangedJson;
import io.mainstay.head.http.router.EmptyJson;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.head.web.HttpAuthGate;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// `/api/v1/users/{user}/password` and `…/tokens/{label}`: sets passwords and manages tokens. A
/// generated secret is returned once, in the response, and can never be read again.
final class CredentialCalls {

    private static final int BODY_BYTES = 4 << 10;
    private static final String USER = "/api/v1/users/{user}";
    private static final String TOKEN = USER + "/tokens/{label}";

    private final AccessControl access;
    private final Authenticator users;

    CredentialCalls(AccessControl access, LoginPolicy logins) {
        this.access = access;
        this.users = new AccessAuthenticator(access, true, logins);
    }

    List<AdminRoute> routes() {
        return List.of(
                new AdminRoute(
                        HttpMethod.PUT,
                        USER + "/password",
                        AdminPermission.MONITOR_CLUSTER,
                        ResponseType.of(ChangedUserJson.class),
                        this::changePassword),
                new AdminRoute(
                        HttpMethod.PUT,
                        TOKEN,
                        AdminPermission.ADMINISTER,
                        ResponseType.of(CreatedTokenJson.class),
                        this::putToken),
                new AdminRoute(
                        HttpMethod.DELETE,
                        TOKEN,
                        AdminPermission.ADMINISTER,
                        ResponseType.of(ChangedJson.class),
                        this::removeToken));
    }

    /// Admins can set any password. Other users can set only their own, and must send the current
    /// one.
    private void changePassword(AdminRequest request) {
        String name = request.pathParam(0);
        boolean admin =
                Authorizer.isAllowed(request.principal(), Action.ADMINISTER, Resource.CLUSTER);
        if (!admin && !request.principal().name().equals(name)) {
            AuditLog.denied(request.principal().name(), "new password of " + name, "another user");
            request.respondError(
                    403,
                    "role",
                    request.principal().displayName()
                            + " is not authorized to change another user's password",
                    AdminPermission.rolesFor(Action.ADMINISTER));
            return;
        }
        request.readBody(
                BODY_BYTES,
                body -> {
                    String password = body.string("password");
                    String current =
                            admin ? body.string("current", "") : body.requiredString("current");
                    body.rejectUnknownFields();
                    if (admin) {
                        setPassword(request, name, password);
                    } else {
                        HttpAuthGate.login(users, request.http())
                                .authenticate(
                                        new AuthCredentials.Basic(name, current),
                                        request.onLoop(
                                                verification ->
                                                        onPasswordChecked(
                                                                request,
                                                                name,
                                                                password,
                                                                verification)));
                    }
                });
    }

    private void onPasswordChecked(
            AdminRequest request, String name, @Nullable String password, AuthResult verification) {
        switch (verification) {
            case AuthResult.Granted _ -> setPassword(request, name, password);
            case AuthResult.Denied _ -> {
                AuditLog.logLimited(
                        request.principal().name(), "new password of " + name, "rejected");
                request.respondError(403, "credentials", "the current password is wrong", "");
            }
            case AuthResult.NeedsFullCheck _, AuthResult.Unavailable _ -> respondBusy(request);
        }
    }

    private static void respondBusy(AdminRequest request) {
        request.respondError(
                503,
                "busy",
                "too many password checks are in progress",
                "a retry of the same request");
    }

    private void setPassword(AdminRequest request, String name, @Nullable String requested) {
        String password = requested == null ? access.newPassword() : requested;
        String generated = requested == null ? password : null;
        access.changePassword(
                name,
                password,
                UserChangeResponses.responder(
                        request,
                        "new password of " + name,
                        200,
                        revision -> new ChangedUserJson(name, generated, revision)));
    }

    private void putToken(AdminRequest request) {
        String name = request.pathParam(0);
        String label = request.pathParam(1);
        request.readBody(
                BODY_BYTES,
                EmptyJson.class,
                _ -> {
                    String token = access.newToken();
                    access.when(request.condition())
                            .putToken(
                                    name,
                                    label,
                                    token,
                                    UserChangeResponses.responder(
                                            request,
                                            "token " + label + " of " + name,
                                            200,
                                            revision ->
                                                    new CreatedTokenJson(
                                                            name, label, token, revision)));
                });
    }

    private void removeToken(AdminRequest request) {
        String name = request.pathParam(0);
        String label = request.pathParam(1);
        access.removeToken(
                name,
                label,
                UserChangeResponses.responder(
                        request,
                        "removal of token " + label + " of " + name,
                        200,
                        ChangedJson::new));
    }
}
