package io.mainstay.common.outbound;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// One entry of the allow-list for outgoing calls: a network or a host name, and optionally a port.
///
/// @param network `null` if the entry is a host name
/// @param host empty if the entry is a network
/// @param port 0 for any port
record AllowedTarget(@Nullable IpNetwork network, String host, int port) {

    /// An IPv6 network needs brackets before a port.
    private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[^:]*):([0-9]{1,5})");

    /// The last label starts with a letter, so that a mistyped address is not taken for a name.
    private static final Pattern HOST = Pattern.compile("([\\w.-]+\\.)?[A-Za-z][\\w-]*");

    /// @throws IllegalArgumentException with a user-facing message
    static AllowedTarget parse(String text) {
        Matcher withPort = WITH_PORT.matcher(text);
        boolean hasPort = withPort.matches();
        String target = hasPort ? withPort.group(1) : text;
        int port = hasPort ? Integer.parseInt(withPort.group(2)) : 0;
        if (!hasPort || (port > 0 && port <= 65_535)) {
            try {
                return HOST.matcher(target).matches()
                        ? new AllowedTarget(null, target, port)
                        : new AllowedTarget(
                                IpNetwork.parse(target.replaceAll("^\\[(.*)]$", "$1")), "", port);
            } catch (IllegalArgumentException notANetwork) {
                // Rejected below, like a port that is out of range.
            }
        }
        throw new IllegalArgumentException(
                "'"
                        + text
                        + "' is not a valid target; allowed: a network, an IP address or a host name, with an optional port, such as 10.1.0.0/16, [fd00::/8]:443 or login.example.com:443");
    }

    /// @param address the address that `name` resolved to, or `null` if it is unknown
    boolean matches(String name, @Nullable InetAddress address, int targetPort) {
        return (port == 0 || port == targetPort)
                && (network == null
                        ? host.equalsIgnoreCase(name)
                        : address != null && network.contains(address));
    }
}
