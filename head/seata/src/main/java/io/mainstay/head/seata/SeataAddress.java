package io.mainstay.head.seata;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The address by which clients know this node, or that of a client.
///
/// @param host a name or an IP address, without brackets
/// @param port 0: the port that the node listens on
record SeataAddress(String host, int port) {

    /// A host has at most 64 characters, so that an xid fits into the `undo_log` of every version.
    private static final Pattern FORMAT =
            Pattern.compile("(?:([\\w.-]{1,64})|\\[([\\p{XDigit}:.]{2,45})])(?::([1-9]\\d{0,4}))?");

    /// Parses `host` or `host:port`, with an IPv6 address in brackets; `null` if it is neither.
    static @Nullable SeataAddress parse(String text) {
        Matcher parts = FORMAT.matcher(text);
        if (!parts.matches()) {
            return null;
        }
        int port = parts.group(3) == null ? 0 : Integer.parseInt(parts.group(3));
        String host = parts.group(1) == null ? parts.group(2) : parts.group(1);
        return port > 65_535 ? null : new SeataAddress(host, port);
    }

    static SeataAddress of(InetAddress address, int port) {
        return new SeataAddress(address.getHostAddress().replaceFirst("%.*", ""), port);
    }

    SeataAddress withDefaultPort(int listening) {
        return port == 0 ? new SeataAddress(host, listening) : this;
    }

    /// Seata's format, in which an IPv6 address has no brackets.
    @Override
    public String toString() {
        return host + ":" + port;
    }
}
