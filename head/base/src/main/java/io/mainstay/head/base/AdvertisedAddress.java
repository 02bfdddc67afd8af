package io.mainstay.head.base;

import org.jspecify.annotations.Nullable;

/// The address that clients are instructed to connect to.
///
/// @param port the port, or 0 for the one that the client connected to
public record AdvertisedAddress(String host, int port) {

    /// Parses `host`, `host:port`, or a bracketed IPv6 address with an optional port. Returns
    /// `null` if the text is invalid.
    public static @Nullable AdvertisedAddress parse(String text) {
        int colon = text.lastIndexOf(':');
        boolean withPort = colon > text.lastIndexOf(']') && colon >= 0;
        String host = withPort ? text.substring(0, colon) : text;
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        } else if (host.indexOf(':') >= 0) {
            return null;
        }
        if (host.isBlank() || host.indexOf('/') >= 0 || host.indexOf(' ') >= 0) {
            return null;
        }
        if (!withPort) {
            return new AdvertisedAddress(host, 0);
        }
        String digits = text.substring(colon + 1);
        if (!digits.matches("\\d{1,5}")) {
            return null;
        }
        int port = Integer.parseInt(digits);
        return port >= 1 && port <= 65_535 ? new AdvertisedAddress(host, port) : null;
    }
}
