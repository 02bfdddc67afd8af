package io.mainstay.head.eureka;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;

/// The service URL of an existing Eureka server, in the format that its clients use:
/// `http://user:password@host:8761/eureka/`.
///
/// @param path the base path, ending with a slash
/// @param authorization the `Authorization` header value; `null` without credentials
record EurekaPeerUrl(
        boolean tls, String host, int port, String path, @Nullable String authorization) {

    /// @throws IllegalArgumentException if the URL is invalid; the message never contains
    ///     credentials
    static EurekaPeerUrl parse(String url) {
        URI uri;
        try {
            uri = new URI(url.strip());
        } catch (URISyntaxException holdsCredentials) {
            throw new IllegalArgumentException(errorMessage("malformed syntax"));
        }
        String scheme = uri.getScheme() == null ? "" : uri.getScheme().toLowerCase(Locale.ROOT);
        if (!scheme.equals("http") && !scheme.equals("https")) {
            throw new IllegalArgumentException(errorMessage("the scheme must be http or https"));
        }
        if (uri.getHost() == null) {
            throw new IllegalArgumentException(errorMessage("the host is missing"));
        }
        boolean tls = scheme.equals("https");
        int defaultPort = tls ? 443 : 80;
        String path = uri.getRawPath() == null ? "" : uri.getRawPath();
        String user = uri.getUserInfo();
        return new EurekaPeerUrl(
                tls,
                uri.getHost(),
                uri.getPort() < 0 ? defaultPort : uri.getPort(),
                path.endsWith("/") ? path : path + "/",
                user == null ? null : basicAuthHeader(user));
    }

    private static String errorMessage(String reason) {
        return "Invalid URL in eureka.peers: "
                + reason
                + " (example: http://user:password@host:8761/eureka/)";
    }

    private static String basicAuthHeader(String user) {
        byte[] bytes = user.getBytes(StandardCharsets.UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(bytes);
    }

    /// Omits the credentials, so that the URL can be logged.
    @Override
    public String toString() {
        return (tls ? "https://" : "http://") + host + ":" + port + path;
    }
}
