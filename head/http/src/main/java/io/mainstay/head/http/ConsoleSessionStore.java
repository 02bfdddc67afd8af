package io.mainstay.head.http;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.UserInfo;
import io.mainstay.head.web.PublicUrl;
import io.mainstay.platform.Clock;
import io.vertx.core.http.Cookie;
import io.vertx.core.http.CookieSameSite;
import io.vertx.core.http.HttpServerRequest;

import org.jspecify.annotations.Nullable;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/// Stores the sessions of browsers signed in to the console. A session is identified by a random
/// HttpOnly, SameSite cookie. It expires after 12 h, or earlier if its user is deleted, the user's
/// role, password or namespaces change, or the node stops.
///
/// Confined to the head's single event loop.
final class ConsoleSessionStore {

    static final int MAX_SESSIONS = 1_000;
    private static final long LIFETIME_SECONDS = 12 * 3_600;

    private final AccessControl access;
    private final Clock clock;
    private final @Nullable PublicUrl publicUrl;
    private final Map<String, Session> sessions = new LinkedHashMap<>();

    private record Session(UserInfo user, long openedNanos) {}

    /// @param publicUrl the URL of a reverse proxy, which may terminate TLS instead
    ConsoleSessionStore(AccessControl access, Clock clock, @Nullable PublicUrl publicUrl) {
        this.publicUrl = publicUrl;
        this.access = access;
        this.clock = clock;
    }

    /// Returns the user identified by the request's cookie, or `null`.
    @Nullable Principal principal(HttpServerRequest request) {
        Cookie cookie = request.getCookie(cookieName(request));
        Session session = cookie == null ? null : sessions.get(cookie.getValue());
        if (cookie == null || session == null) {
            return null;
        }
        UserInfo current = access.user(session.user().name()).orElse(null);
        if (current == null || !isUnchanged(current, session.user()) || isExpired(session)) {
            sessions.remove(cookie.getValue());
            return null;
        }
        return new Principal(current.name(), current.role(), current.namespaces())
                .withHome(current.home());
    }

    private static boolean isUnchanged(UserInfo a, UserInfo b) {
        return a.createdMs() == b.createdMs() && a.changedMs() == b.changedMs();
    }

    private boolean isExpired(Session session) {
        return clock.nanoTime() - session.openedNanos() > LIFETIME_SECONDS * 1_000_000_000L;
    }

    /// Opens a session and sets its cookie. Evicts the oldest session if the store is full.
    void open(HttpServerRequest request, UserInfo user) {
        close(request);
        if (sessions.size() >= MAX_SESSIONS) {
            Iterator<String> oldest = sessions.keySet().iterator();
            oldest.next();
            oldest.remove();
        }
        String secret = access.newToken();
        sessions.put(secret, new Session(user, clock.nanoTime()));
        request.response().addCookie(cookie(request, secret).setMaxAge(LIFETIME_SECONDS));
    }

    /// Closes the request's session, if it has one.
    void close(HttpServerRequest request) {
        Cookie cookie = request.getCookie(cookieName(request));
        if (cookie != null) {
            sessions.remove(cookie.getValue());
        }
    }

    /// Closes the session and makes the browser delete the cookie.
    void signOut(HttpServerRequest request) {
        close(request);
        request.response().addCookie(cookie(request, "").setMaxAge(0));
    }

    /// Browsers send a Secure cookie only over TLS, which a client that bypasses the proxy does not
    /// have.
    private boolean isSecure(HttpServerRequest request) {
        return request.isSSL()
                || (publicUrl != null && publicUrl.isTls() && publicUrl.isOriginOf(request));
    }

    private Cookie cookie(HttpServerRequest request, String value) {
        return Cookie.cookie(cookieName(request), value)
                .setPath("/")
                .setHttpOnly(true)
                .setSecure(isSecure(request))
                .setSameSite(CookieSameSite.STRICT);
    }

    /// Includes the port, because browsers do not separate cookies by port and two nodes may share
    /// a machine.
    private static String cookieName(HttpServerRequest request) {
        return "mainstay-" + request.localAddress().port();
    }
}
