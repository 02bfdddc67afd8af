package io.mainstay.head.web;

import java.net.URI;
import java.net.URISyntaxException;

/// The host, port and user info of a URI. Accepts host names with underscores, which container
/// platforms generate and Java's [URI] does not parse.
///
/// @param host an IPv6 address is in brackets
/// @param port the scheme's default if the URI has none
/// @param user `name:password` from the URI; empty if absent
public record UriAuthority(String host, int port, String user) {

    /// @throws URISyntaxException if the host is missing or the port is invalid
    public static UriAuthority of(URI uri) throws URISyntaxException {
        String authority = uri.getRawAuthority() == null ? "" : uri.getRawAuthority();
        int at = authority.lastIndexOf('@');
        String hostAndPort = authority.substring(at + 1);
        int colon = hostAndPort.endsWith("]") ? -1 : hostAndPort.lastIndexOf(':');
        String host = colon < 0 ? hostAndPort : hostAndPort.substring(0, colon);
        if (host.isEmpty()) {
            throw new URISyntaxException(uri.toString(), "missing host");
        }
        int defaultPort = "https".equals(uri.getScheme()) ? 443 : 80;
        String user = at < 0 || uri.getUserInfo() == null ? "" : uri.getUserInfo();
        return new UriAuthority(
                host, colon < 0 ? defaultPort : port(uri, hostAndPort.substring(colon + 1)), user);
    }

    private static int port(URI uri, String text) throws URISyntaxException {
        try {
            int port = Integer.parseInt(text);
            if (port > 0 && port <= 65_535) {
                return port;
            }
        } catch (NumberFormatException notANumber) {
            // Rejected below, like a number out of range.
        }
        throw new URISyntaxException(uri.toString(), "invalid port '" + text + "'");
    }
}
