package io.mainstay.head.http;

import io.mainstay.access.api.LoginSessions;
import io.mainstay.head.web.PublicUrl;
import io.vertx.core.http.Cookie;
import io.vertx.core.http.CookieSameSite;
import io.vertx.core.http.HttpServerRequest;

import org.jspecify.annotations.Nullable;

/// The HttpOnly, SameSite cookie in which a browser keeps the token of its [session][LoginSessions].
///
/// @param publicUrl the URL of a reverse proxy, which may terminate TLS instead
record SessionCookie(LoginSessions sessions, @Nullable PublicUrl publicUrl) {

    /// Returns the token, or `null`.
    @Nullable String read(HttpServerRequest request) {
        return request.getCookie(name()) instanceof Cookie cookie ? cookie.getValue() : null;
    }

    /// Sets the cookie, and closes the session that it had.
    void set(HttpServerRequest request, String token) {
        if (read(request) instanceof String previous) {
            sessions.close(previous, _ -> {});
        }
        request.response()
                .addCookie(cookie(request, token).setMaxAge(LoginSessions.LIFETIME.toSeconds()));
    }

    void delete(HttpServerRequest request) {
        request.response().addCookie(cookie(request, "").setMaxAge(0));
    }

    /// Browsers send a Secure cookie only over TLS, which a client that bypasses the proxy does not
    /// have.
    private boolean isSecure(HttpServerRequest request) {
        return request.isSSL()
                || (publicUrl != null && publicUrl.isTls() && publicUrl.isOriginOf(request));
    }

    private Cookie cookie(HttpServerRequest request, String value) {
        return Cookie.cookie(name(), value)
                .setPath("/")
                .setHttpOnly(true)
                .setSecure(isSecure(request))
                .setSameSite(CookieSameSite.STRICT);
    }

    /// Browsers do not separate cookies by port, and two clusters may share a machine.
    private String name() {
        return "mainstay-" + sessions.scope();
    }
}
