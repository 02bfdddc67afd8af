package io.mainstay.head.nacos.transport;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.LoginTokens;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Resource;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.head.nacos.wire.NacosJson;
import io.mainstay.head.web.HttpAuthGate;
import io.vertx.core.http.HttpMethod;

import java.util.List;
import java.util.concurrent.TimeUnit;

/// Exchanges a password for a token.
final class NacosLoginHandler {
    /// Nacos's default, which scripts assume.
    private static final long VALID_MS = TimeUnit.HOURS.toMillis(5);

    /// The reported lifetime, after which clients log in again. It is short because older clients keep using a
    /// rejected token until then.
    private static final int REFRESH_SECONDS = 300;

    /// Lets clients get a real token soon after the first user is created.
    private static final int REFRESH_WITHOUT_USERS_SECONDS = 10;

    private final NacosAuthenticator authenticator;
    private final HttpAuthGate gate;

    NacosLoginHandler(NacosAuthenticator authenticator, HttpAuthGate gate) {
        this.authenticator = authenticator;
        this.gate = gate;
    }

    void addTo(NacosRoutes routes) {
        for (String path :
                List.of("/v1/auth/login", "/v1/auth/users/login", "/v3/auth/user/login")) {
            routes.openHttp(HttpMethod.POST, path, this::logIn);
        }
    }

    private void logIn(NacosHttpCall call) {
        long revision = authenticator.revision();
        if (!authenticator.isRequired()) {
            respond(call, Principal.ANONYMOUS, "anonymous", REFRESH_WITHOUT_USERS_SECONDS);
            return;
        }
        var credentials =
                new AuthCredentials.Basic(
                        call.fields().required("username"), call.fields().string("password"));
        gate.authenticate(
                call.request(),
                credentials,
                user -> {
                    if (LoginTokens.canIssue(user)) {
                        issue(call, revision, user);
                    } else {
                        respond(call, user, credentials.password(), REFRESH_SECONDS);
                    }
                });
    }

    private void issue(NacosHttpCall call, long revision, Principal user) {
        authenticator
                .tokens()
                .issue(
                        user.name(),
                        authenticator.clock().wallMs() + VALID_MS,
                        token -> call.execute(() -> onIssued(call, revision, user, token)),
                        message ->
                                call.execute(() -> call.fail(NacosException.unavailable(message))));
    }

    /// If the password changed during its check, the token would be valid for the new one.
    private void onIssued(NacosHttpCall call, long revision, Principal user, String token) {
        if (authenticator.revision() == revision) {
            respond(call, user, token, REFRESH_SECONDS);
        } else {
            logIn(call);
        }
    }

    private static void respond(
            NacosHttpCall call, Principal user, String token, int refreshSeconds) {
        call.request().response().putHeader("Authorization", "Bearer " + token);
        call.json(
                NacosJson.object(
                        out -> {
                            out.writeStringProperty(NacosAuthenticator.TOKEN, token);
                            out.writeNumberProperty("tokenTtl", refreshSeconds);
                            out.writeBooleanProperty(
                                    "globalAdmin",
                                    Authorizer.isAllowed(
                                            user, Action.ADMINISTER, Resource.CLUSTER));
                            out.writeStringProperty("username", user.displayName());
                        }));
    }
}
