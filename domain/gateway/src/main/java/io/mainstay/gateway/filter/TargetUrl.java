package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.BadClauseException;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;

/// Where a request can be sent.
///
/// @param scheme `http`, `https`, `lb`, `forward` or `no`; `ws` and `wss` are the first two
/// @param host name or address; of `lb` the service, of `forward` empty
/// @param port -1: the usual one
/// @param path with its query; empty if there is none
/// @param operatorDefined whether an operator wrote host and port down; a client may have chosen
///     them otherwise
public record TargetUrl(String scheme, String host, int port, String path, boolean operatorDefined) {

    public static TargetUrl of(String text, boolean operatorDefined) throws BadClauseException {
        String rest = text.strip();
        boolean balanced = rest.regionMatches(true, 0, "lb:", 0, 3);
        // lb:ws://service is lb://service: both ends speak the protocol that the request asks for.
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
                case "forward" -> new TargetUrl("forward", "", -1, forwardPath(uri, rest), operatorDefined);
                case "no" -> new TargetUrl("no", "", -1, "", operatorDefined);
                default -> throw invalid(text);
            };
        } catch (URISyntaxException malformed) {
            throw invalid(text);
        }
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

    /// Names of services may hold `_`, which Java's own parser does not take for a host.
    private static TargetUrl parseNetworkUrl(String scheme, URI uri, String text, boolean operatorDefined)
            throws BadClauseException {
        String authority = uri.getRawAuthority();
        if (authority == null || authority.isEmpty() || authority.indexOf('@') >= 0) {
            throw invalid(text);
        }
        int colon = authority.lastIndexOf(':');
        boolean port = colon > authority.lastIndexOf(']');
        String host = port ? authority.substring(0, colon) : authority;
        int number = -1;
        if (port) {
            String digits = authority.substring(colon + 1);
            if (!digits.matches("\\d{1,5}") || Integer.parseInt(digits) > 65_535) {
                throw invalid(text);
            }
            number = Integer.parseInt(digits);
        }
        if (host.isEmpty()) {
            throw invalid(text);
        }
        String query = uri.getRawQuery();
        String path = uri.getRawPath() == null ? "" : uri.getRawPath();
        return new TargetUrl(scheme, host, number, query == null ? path : path + "?" + query, operatorDefined);
    }

    public boolean isSecure() {
        return scheme.equals("https");
    }

    /// The port that it means.
    public int effectivePort() {
        return port >= 0 ? port : isSecure() ? 443 : 80;
    }

    /// Host and port as `Host` has them.
    public String authority() {
        return port < 0 || port == (isSecure() ? 443 : 80) ? host : host + ":" + port;
    }

    /// Path without query; `null` if there is none.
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
