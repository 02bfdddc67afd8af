package io.mainstay.head.web;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;

/// The URL of a server that is being migrated from, such as
/// `http://user:password@host:8761/eureka/`.
///
/// @param path the base path, ending with a slash
/// @param credentials `user:password`, decoded; `null` if none
public record BridgeUrl(
        boolean tls, String host, int port, String path, @Nullable String credentials) {

    /// @throws IllegalArgumentException if the URL is invalid; the message never contains
    ///     credentials
    public static BridgeUrl parse(String url, String setting, String example) {
        String error = "Invalid URL in " + setting + ": %s (example: " + example + ")";
        URI uri;
        try {
            uri = new URI(url.strip());
        } catch (URISyntaxException holdsCredentials) {
            throw new IllegalArgumentException(error.formatted("malformed syntax"));
        }
        String scheme = uri.getScheme() == null ? "" : uri.getScheme().toLowerCase(Locale.ROOT);
        if (!scheme.equals("http") && !scheme.equals("https")) {
            throw new IllegalArgumentException(error.formatted("the scheme must be http or https"));
        }
        if (uri.getHost() == null) {
            throw new IllegalArgumentException(error.formatted("the host is missing"));
        }
        boolean tls = scheme.equals("https");
        int defaultPort = tls ? 443 : 80;
        String path = uri.getRawPath() == null ? "" : uri.getRawPath();

        return new BridgeUrl(
                tls,
                uri.getHost(),
                uri.getPort() < 0 ? defaultPort : uri.getPort(),
                path.endsWith("/") ? path : path + "/",
                uri.getUserInfo());
    }

    /// Omits the credentials, so that the URL can be logged.
    @Override
    public String toString() {
        return (tls ? "https://" : "http://") + host + ":" + port + path;
    }
}
