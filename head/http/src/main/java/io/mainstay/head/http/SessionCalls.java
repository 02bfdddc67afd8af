package io.mainstay.head.http;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.AccessLimits;
import io.mainstay.access.api.UserInfo;
import io.mainstay.access.api.VerificationResult;
import io.mainstay.head.base.GuestRule;
import io.mainstay.head.base.Principal;
import io.mainstay.head.web.Remote;
import io.vertx.core.http.HttpMethod;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `/api/v1/session`: signing in with a browser, which has no other safe place for a password than the person's head.
final class SessionCalls {

    private static final int BODY_BYTES = 4 << 10;
    private static final String PATH = "/api/v1/session";

    private final AccessControl access;
    private final Sessions sessions;
    private final boolean proxied;

    /// @param proxied whether a proxy is in front, so that everybody seems to come from its machine
    SessionCalls(AccessControl access, Sessions sessions, boolean proxied) {
        this.proxied = proxied;
        this.access = access;
        this.sessions = sessions;
    }

    List<Route> routes() {
        return List.of(
                new Route(HttpMethod.GET, PATH, Right.READ, this::show),
                new Route(HttpMethod.POST, PATH, Right.OPEN, this::signIn),
                new Route(HttpMethod.DELETE, PATH, Right.OPEN, this::signOut));
    }

    private void show(AdminRequest request) {
        Principal principal = request.principal();
        boolean signedIn = sessions.principal(request.http()) != null;
        request.answer(200, fields(principal, signedIn));
    }

    private Map<String, Object> fields(Principal principal, boolean signedIn) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("user", principal.name());
        fields.put("role", principal.role().name());
        fields.put("namespaces", principal.namespaces());
        fields.put("users", access.isAuthRequired());
        fields.put("session", signedIn);
        return fields;
    }

    private void signIn(AdminRequest request) {
        request.body(
                BODY_BYTES,
                body -> {
                    String user = body.neededText("user");
                    String password = body.neededText("password");
                    body.noOthers();
                    VerificationResult known = access.checkCachedPassword(user, password);
                    if (known instanceof VerificationResult.NotCached) {
                        access.checkPassword(
                                user,
                                password,
                                request.onLoop(found -> decide(request, user, found)));
                    } else {
                        decide(request, user, known);
                    }
                });
    }

    private void decide(AdminRequest request, String name, VerificationResult found) {
        switch (found) {
            case VerificationResult.Granted(var who) -> enter(request, who.user());
            case VerificationResult.Denied denied -> {
                Audit.note(
                        Principal.ANONYMOUS,
                        "sign-in as " + name + " from " + request.http().remoteAddress(),
                        "refused");
                request.error(401, "credentials", "user or password is wrong", "");
            }
            case VerificationResult.NotCached unsure -> busy(request);
            case VerificationResult.Unavailable unavailable -> busy(request);
        }
    }

    private static void busy(AdminRequest request) {
        request.error(503, "busy", "too many passwords are being checked", "the same call again");
    }

    private void enter(AdminRequest request, String name) {
        UserInfo user = access.user(name).orElse(null);
        boolean guest = name.equals(AccessLimits.GUEST);
        if (user == null
                || (guest && proxied)
                || !GuestRule.passes(name, Remote.of(request.http()))) {
            request.error(401, "credentials", "user or password is wrong", "");
        } else if (!Right.READ.isOf(user.role())) {
            request.error(
                    403,
                    "role",
                    "the user " + name + " is a " + user.role() + " and has no part in this",
                    Right.READ.roles());
        } else {
            sessions.open(request.http(), user);
            Principal principal = new Principal(name, user.role(), user.namespaces());
            Audit.note(principal, "sign-in from " + request.http().remoteAddress(), "done");
            request.answer(200, fields(principal, true));
        }
    }

    private void signOut(AdminRequest request) {
        sessions.forget(request.http());
        request.answer(200, Map.of("session", false));
    }
}
