package io.mainstay.head.http;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.UserInfo;
import io.mainstay.head.base.ClientPrincipal;
import io.mainstay.head.web.PublicUrl;
import io.mainstay.platform.Clock;
import io.vertx.core.http.Cookie;
import io.vertx.core.http.CookieSameSite;
import io.vertx.core.http.HttpServerRequest;

import org.jspecify.annotations.Nullable;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/// Who signed in with a browser. A session is known by a random cookie that no script can read and no other site can send, ends after
/// 12 h, and earlier when role, password or namespaces of its user change, when the user goes, and when the node ends. On the head's one
/// event loop only.
final class ConsoleSessionStore {

    static final int MAX_SESSIONS = 1_000;
    private static final long LIFETIME_SECONDS = 12 * 3_600;

    private final AccessControl access;
    private final Clock clock;
    private final boolean tls;
    private final @Nullable PublicUrl publicUrl;
    private final Map<String, Session> sessions = new LinkedHashMap<>();

    private record Session(UserInfo user, long openedNanos) {}

    /// @param tls whether this port speaks it
    /// @param publicUrl of a proxy in front, which may speak it instead
    ConsoleSessionStore(AccessControl access, Clock clock, boolean tls, @Nullable PublicUrl publicUrl) {
        this.publicUrl = publicUrl;
        this.access = access;
        this.clock = clock;
        this.tls = tls;
    }

    /// Whose request it is by its cookie, or `null`.
    @Nullable ClientPrincipal principal(HttpServerRequest request) {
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
        return new ClientPrincipal(current.name(), current.role(), current.namespaces());
    }

    private static boolean isUnchanged(UserInfo a, UserInfo b) {
        return a.createdMs() == b.createdMs() && a.changedMs() == b.changedMs();
    }

    private boolean isExpired(Session session) {
        return clock.nanoTime() - session.openedNanos() > LIFETIME_SECONDS * 1_000_000_000L;
    }

    /// Sets the cookie of a new session; with too many the oldest ends.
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

    /// Ends the request's session, if it has one.
    void close(HttpServerRequest request) {
        Cookie cookie = request.getCookie(cookieName(request));
        if (cookie != null) {
            sessions.remove(cookie.getValue());
        }
    }

    /// Has the browser forget the cookie.
    void signOut(HttpServerRequest request) {
        close(request);
        request.response().addCookie(cookie(request, "").setMaxAge(0));
    }

    /// A browser sends a cookie that is marked so over TLS only; who comes past the proxy has none.
    private boolean isSecure(HttpServerRequest request) {
        return tls || (publicUrl != null && publicUrl.isTls() && publicUrl.isOriginOf(request));
    }

    private Cookie cookie(HttpServerRequest request, String value) {
        return Cookie.cookie(cookieName(request), value)
                .setPath("/")
                .setHttpOnly(true)
                .setSecure(isSecure(request))
                .setSameSite(CookieSameSite.STRICT);
    }

    /// Browsers keep no cookies apart by port, and two nodes may run on one machine.
    private static String cookieName(HttpServerRequest request) {
        return "mainstay-" + request.localAddress().port();
    }
}
