package io.mainstay.head.web;

import io.vertx.core.http.HttpServerRequest;

import java.net.URI;
import java.util.Locale;

/// The address at which people reach a port through a proxy, which may end TLS.
///
/// @param scheme `http` or `https`
/// @param authority host, and the port where it is not the scheme's own; lower case
public record PublicUrl(String scheme, String authority) {

    /// @throws IllegalArgumentException with a sentence for people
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
            // Refused below, like a URL of another kind.
        }
        throw new IllegalArgumentException(
                "'" + text + "' is not a valid public URL; expected an http or https URL such as https://mainstay.example.org");
    }

    /// What a browser sends as `Origin` with requests of that page.
    public String origin() {
        return scheme + "://" + authority;
    }

    /// Whether the request's `Host` is that of this address, as most proxies pass it on.
    public boolean isHostOf(HttpServerRequest request) {
        String host = request.getHeader("Host");
        String defaultPort = scheme.equals("https") ? ":443" : ":80";
        return host != null
                && (host.equalsIgnoreCase(authority) || host.equalsIgnoreCase(authority + defaultPort));
    }

    /// Whether a browser sent the request from there, as far as its headers tell.
    public boolean isOriginOf(HttpServerRequest request) {
        String origin = request.getHeader("Origin");
        return origin == null ? isHostOf(request) : origin.equals(origin());
    }

    public boolean isTls() {
        return scheme.equals("https");
    }
}
