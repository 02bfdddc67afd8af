package io.mainstay.head.web;

import io.vertx.core.http.HttpServerRequest;

import java.net.URI;
import java.util.Locale;

/// The external address of a port behind a reverse proxy, which may terminate TLS.
///
/// @param scheme `http` or `https`
/// @param authority the lower-case host, plus the port unless it is the scheme's default
public record PublicUrl(String scheme, String authority) {

    /// @throws IllegalArgumentException with a user-facing message
    public static PublicUrl parse(String text) {
        try {
            URI url = URI.create(text);
            String scheme = String.valueOf(url.getScheme()).toLowerCase(Locale.ROOT);
            boolean isHttp = scheme.equals("https") || scheme.equals("http");
            if (isHttp
                    && url.getHost() != null
                    && url.getRawUserInfo() == null
                    && url.getRawQuery() == null
                    && url.getRawFragment() == null) {
                int defaultPort = scheme.equals("https") ? 443 : 80;
                String host = url.getHost().toLowerCase(Locale.ROOT);
                boolean isDefaultPort = url.getPort() < 0 || url.getPort() == defaultPort;
                return new PublicUrl(scheme, isDefaultPort ? host : host + ":" + url.getPort());
            }
        } catch (IllegalArgumentException malformed) {
            // Rejected below, like any other unsupported URL.
        }
        throw new IllegalArgumentException(
                "'"
                        + text
                        + "' is not a valid public URL; expected an http or https URL such as https://mainstay.example.org");
    }

    /// Returns the `Origin` that a browser sends with requests from this URL.
    public String origin() {
        return scheme + "://" + authority;
    }

    /// Returns whether the request's `Host` header matches this URL. Most proxies forward that
    /// header.
    public boolean isHostOf(HttpServerRequest request) {
        String host = request.getHeader("Host");
        String defaultPort = scheme.equals("https") ? ":443" : ":80";
        return host != null
                && (host.equalsIgnoreCase(authority)
                        || host.equalsIgnoreCase(authority + defaultPort));
    }

    /// Returns whether the headers indicate that a browser sent the request from this URL.
    public boolean isOriginOf(HttpServerRequest request) {
        String origin = request.getHeader("Origin");
        return origin == null ? isHostOf(request) : origin.equals(origin());
    }

    public boolean isTls() {
        return scheme.equals("https");
    }
}
