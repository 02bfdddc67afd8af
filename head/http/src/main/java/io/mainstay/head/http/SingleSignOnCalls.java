package io.mainstay.head.http;

import io.mainstay.access.api.LoginSessions;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.ProviderResult;
import io.mainstay.access.api.Role;
import io.mainstay.access.api.SingleSignOn;
import io.mainstay.access.api.VerificationResult;
import io.mainstay.common.Result;
import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.EmptyJson;
import io.mainstay.head.http.router.ResponseType;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// The routes below `/api/v1/session` that sign in at the OpenID provider: the code flow for the console, and the
/// device flow for the CLI. Only the node talks to the provider's token endpoint.
///
/// @param provider `null` without `oidc.client-id`
record SingleSignOnCalls(
        @Nullable SingleSignOn provider, LoginSessions sessions, ConsoleSessionCalls console) {
    private static final int BODY_BYTES = 16 << 10;
    private static final String PATH = ConsoleSessionCalls.PATH;

    record SignInMethodsJson(boolean singleSignOn) {}

    /// See [SingleSignOn.Authorization].
    record AuthorizationJson(String url, String state, String verifier) {}

    /// See [SingleSignOn.DeviceGrant].
    record DeviceGrantJson(
            String deviceCode,
            String userCode,
            String url,
            long intervalSeconds,
            long expiresInSeconds) {}

    record DeviceSessionJson(String token, String user, Role role) {}

    private record AuthorizationBody(String redirectUri) {}

    private record CodeBody(String code, String verifier, String redirectUri) {}

    private record DeviceTokenBody(String deviceCode) {}

    private interface Step<B> {
        void run(AdminRequest request, SingleSignOn provider, B body) throws BadRequestException;
    }

    List<AdminRoute> routes() {
        return List.of(
                new AdminRoute(
                        HttpMethod.GET,
                        PATH + "/methods",
                        AdminPermission.OPEN,
                        ResponseType.of(SignInMethodsJson.class),
                        request -> request.respond(200, new SignInMethodsJson(provider != null))),
                post(
                        "/authorization",
                        AuthorizationBody.class,
                        AuthorizationJson.class,
                        this::authorize),
                post("/code", CodeBody.class, SessionJson.class, this::redeem),
                post("/device", EmptyJson.class, DeviceGrantJson.class, this::authorizeDevice),
                post(
                        "/device/token",
                        DeviceTokenBody.class,
                        DeviceSessionJson.class,
                        this::redeemDevice));
    }

    private <B extends Record> AdminRoute post(
            String path, Class<B> bodyType, Class<? extends Record> responseType, Step<B> step) {
        return new AdminRoute(
                HttpMethod.POST,
                PATH + path,
                AdminPermission.OPEN,
                ResponseType.of(responseType),
                request ->
                        request.readBody(BODY_BYTES, bodyType, body -> run(step, request, body)));
    }

    private <B> void run(Step<B> step, AdminRequest request, B body) throws BadRequestException {
        if (provider instanceof SingleSignOn present) {
            step.run(request, present, body);
        } else {
            request.respondError(
                    404,
                    "no-single-sign-on",
                    "single sign-on is off: this node has no oidc.issuer and oidc.client-id",
                    "");
        }
    }

    private void authorize(AdminRequest request, SingleSignOn flows, AuthorizationBody body)
            throws BadRequestException {
        flows.authorize(
                parse(body.redirectUri()),
                then(
                        request,
                        flow ->
                                request.respond(
                                        200,
                                        new AuthorizationJson(
                                                flow.url(), flow.state(), flow.verifier()))));
    }

    private void redeem(AdminRequest request, SingleSignOn flows, CodeBody body)
            throws BadRequestException {
        flows.redeem(
                body.code(),
                body.verifier(),
                parse(body.redirectUri()),
                admitting(
                        request,
                        (confirmed, user) ->
                                console.openSession(
                                        request, user, done -> sessions.open(confirmed, done))));
    }

    private void authorizeDevice(AdminRequest request, SingleSignOn flows, EmptyJson body) {
        flows.authorizeDevice(
                then(
                        request,
                        grant ->
                                request.respond(
                                        200,
                                        new DeviceGrantJson(
                                                grant.deviceCode(),
                                                grant.userCode(),
                                                grant.url(),
                                                grant.intervalSeconds(),
                                                grant.expiresInSeconds()))));
    }

    private void redeemDevice(AdminRequest request, SingleSignOn flows, DeviceTokenBody body) {
        Consumer<Result<LoginSessions.Opened>> respond =
                then(
                        request,
                        session -> {
                            Principal user = session.user();
                            AdminAuditLog.log(
                                    user,
                                    "sign-in of a device from " + request.http().remoteAddress(),
                                    "done");
                            request.respond(
                                    200,
                                    new DeviceSessionJson(
                                            session.token(), user.name(), user.role()));
                        });
        flows.redeemDevice(
                body.deviceCode(),
                admitting(request, (confirmed, _) -> sessions.open(confirmed, respond)));
    }

    /// Continues only if a role mapping applies to the user.
    private Consumer<Result<ProviderResult.Confirmed>> admitting(
            AdminRequest request, BiConsumer<ProviderResult.Confirmed, Principal> next) {
        return then(
                request,
                confirmed -> {
                    VerificationResult verdict = sessions.admit(confirmed);
                    if (verdict instanceof VerificationResult.Granted(Principal user)) {
                        next.accept(confirmed, user);
                    } else if (verdict instanceof VerificationResult.Denied(String reason)) {
                        request.respondError(403, "role", reason, "");
                    }
                });
    }

    private static <T> Consumer<Result<T>> then(AdminRequest request, Consumer<T> next) {
        return request.onLoop(
                result -> {
                    if (result instanceof Result.Rejected<T>(var reason, String message)
                            && reason == SingleSignOn.Failure.REJECTED) {
                        ConsoleSessionCalls.reject(request, "single sign-on", message);
                    } else {
                        request.respondTo(result, next);
                    }
                });
    }

    private static URI parse(String redirectUri) throws BadRequestException {
        try {
            URI url = new URI(redirectUri);
            if (url.isAbsolute() && url.getRawQuery() == null && url.getRawFragment() == null) {
                return url;
            }
        } catch (URISyntaxException malformed) {
            // Rejected below.
        }
        throw new BadRequestException(
                "redirectUri",
                "redirectUri is not valid",
                "the URL of the console, without a query");
    }
}
