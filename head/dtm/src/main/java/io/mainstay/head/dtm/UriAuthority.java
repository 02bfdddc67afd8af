package io.mainstay.head.dtm;

import java.net.URI;
import java.net.URISyntaxException;

/// Host and port of an address. Names with an underscore, which container systems make, are names here; Java's [URI] knows no host in them.
///
/// @param host an IPv6 address in brackets
/// @param port the scheme's own if the address names none
/// @param user `name:password`, as it stands in the address; empty: nobody
record UriAuthority(String host, int port, String user) {

    /// @throws URISyntaxException if there is no host, or no number for its port
    static UriAuthority of(URI uri) throws URISyntaxException {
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
        return new UriAuthority(host, colon < 0 ? defaultPort : port(uri, hostAndPort.substring(colon + 1)), user);
    }

    private static int port(URI uri, String text) throws URISyntaxException {
        try {
            int port = Integer.parseInt(text);
            if (port > 0 && port <= 65_535) {
                return port;
            }
        } catch (NumberFormatException notANumber) {
            // Refused below, like a number out of range.
        }
        throw new URISyntaxException(uri.toString(), "invalid port '" + text + "'");
    }
}
