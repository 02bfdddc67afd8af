package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.BadClauseException;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.regex.Pattern;

/// A URL that a request can be sent to.
///
/// @param scheme `http`, `https`, `lb`, `forward` or `no`; `ws` and `wss` map to the first two
/// @param host a host name or address; the service name for `lb`; empty for `forward`
/// @param port -1 for the scheme's default port
/// @param path the path including the query; empty if there is none
/// @param operatorDefined whether an operator configured the host and port; otherwise a client may
///     have chosen them
public record TargetUrl(
        String scheme, String host, int port, String path, boolean operatorDefined) {

    private static final Pattern GROUPED =
            Pattern.compile("(?i)lb:(\\w+:)?//[^@/?]*@@[^@/?]+([/?].*)?");
    private static final String DEFAULT_GROUP = "DEFAULT_GROUP@@";

    public static TargetUrl of(String text, boolean operatorDefined) throws BadClauseException {
        String rest = text.strip();
        boolean balanced = rest.regionMatches(true, 0, "lb:", 0, 3);
        // lb:ws://service equals lb://service: both sides use the protocol of the request.
        if (balanced && rest.matches("(?i)lb:(ws|wss|http|https)://.*")) {
            rest = "lb:" + rest.substring(rest.indexOf("://") + 1);
        }
        try {
            URI uri = new URI(rest);
            String scheme = uri.getScheme() == null ? "" : uri.getScheme().toLowerCase(Locale.ROOT);
            return switch (scheme) {
                case "http", "ws" -> parseNetworkUrl("http", uri, rest, operatorDefined);
                case "https", "wss" -> parseNetworkUrl("https", uri, rest, operatorDefined);
                case "lb" -> parseNetworkUrl("lb", uri, rest, operatorDefined);
                case "forward" ->
                        new TargetUrl("forward", "", -1, forwardPath(uri, rest), operatorDefined);
                case "graylb" ->
                        throw new BadClauseException(
                                "grayLb:// refers to a load balancer in Java: use lb:// with the filter SelectInstances");
                case "no" -> new TargetUrl("no", "", -1, "", operatorDefined);
                default -> throw invalid(text);
            };
        } catch (URISyntaxException malformed) {
            throw invalid(text);
        }
    }

    /// Returns whether a URL names a service in a Nacos group, as `lb://GROUP@@service`.
    public static boolean hasGroup(String text) {
        return GROUPED.matcher(text).matches();
    }

    private static BadClauseException invalid(String text) {
        return new BadClauseException(
                "the uri is '"
                        + withoutCredentials(text)
                        + "', allowed: http://host:port, https://host, lb://service, forward:/path, no://op");
    }

    /// Hides `user:password@`, which must not reach messages and logs.
    private static String withoutCredentials(String text) {
        int at = text.lastIndexOf('@');
        if (at < 0) {
            return text;
        }
        int slashes = text.substring(0, at).indexOf("//");
        return text.substring(0, slashes < 0 ? 0 : slashes + 2) + "***" + text.substring(at);
    }

    private static String forwardPath(URI uri, String text) throws BadClauseException {
        String path = uri.isOpaque() ? null : uri.getRawPath();
        if (path == null || !path.startsWith("/")) {
            throw invalid(text);
        }
        return path;
    }

    /// Service names may contain `_`, which `java.net.URI` does not accept in a host.
    private static TargetUrl parseNetworkUrl(
            String scheme, URI uri, String text, boolean operatorDefined)
            throws BadClauseException {
        String authority = uri.getRawAuthority();
        if (authority == null
                || authority.isEmpty()
                || (authority.indexOf('@') >= 0 && !hasGroup(text))) {
            throw invalid(text);
        }
        int colon = authority.lastIndexOf(':');
        boolean port = colon > Math.max(authority.lastIndexOf(']'), authority.lastIndexOf('@'));
        String host = port ? authority.substring(0, colon) : authority;
        int number = -1;
        if (port) {
            String digits = authority.substring(colon + 1);
            if (!digits.matches("\\d{1,5}") || Integer.parseInt(digits) > 65_535) {
                throw invalid(text);
            }
            number = Integer.parseInt(digits);
        }
        if (host.isEmpty() || host.startsWith("@@")) {
            throw invalid(text);
        }
        // The registry has the services of Nacos's default group under their plain names.
        if (host.startsWith(DEFAULT_GROUP)) {
            host = host.substring(DEFAULT_GROUP.length());
        }
        String query = uri.getRawQuery();
        String path = uri.getRawPath() == null ? "" : uri.getRawPath();
        return new TargetUrl(
                scheme, host, number, query == null ? path : path + "?" + query, operatorDefined);
    }

    public boolean isSecure() {
        return scheme.equals("https");
    }

    /// Returns the port, or the scheme's default port if none is given.
    public int effectivePort() {
        return port >= 0 ? port : isSecure() ? 443 : 80;
    }

    /// Returns the host and port as written in a `Host` header.
    public String authority() {
        return port < 0 || port == (isSecure() ? 443 : 80) ? host : host + ":" + port;
    }

    /// Returns the query without the `?`, or `null` if there is none.
    public @Nullable String query() {
        int mark = path.indexOf('?');
        return mark < 0 ? null : path.substring(mark + 1);
    }

    @Override
    public String toString() {
        return scheme.equals("forward")
                ? "forward:" + path
                : scheme.equals("no") ? "no://op" : scheme + "://" + authority() + path;
    }
}
