package io.mainstay.head.web;

import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.HeadContext;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/// Restricts outbound connections to client-supplied addresses (SSRF protection). The node never
/// connects to its own ports, or to link-local, multicast or unspecified addresses, where a machine
/// has services that trust it. It connects to loopback only if it listens only on loopback itself,
/// or if the operator has allowed the target.
///
/// The policy checks addresses, not host names: resolve first, then connect to the address that was
/// checked.
///
/// @param loopback whether only this machine can reach the node
/// @param ownEndpoints the ports that the node currently listens on
/// @param allowedTargets the loopback targets that the operator allows: `host` or `host:port`, in
///     lower case
public record OutboundConnectPolicy(
        boolean loopback, Supplier<List<Endpoint>> ownEndpoints, List<String> allowedTargets) {

    public OutboundConnectPolicy {
        allowedTargets =
                allowedTargets.stream().map(target -> target.toLowerCase(Locale.ROOT)).toList();
    }

    /// @param setting the key of the list of allowed loopback targets
    public static OutboundConnectPolicy of(HeadContext context, String setting) {
        return new OutboundConnectPolicy(
                context.loopback(), context.endpoints(), context.settings().list(setting));
    }

    /// Returns an error message if the connection is forbidden, or empty if it is allowed.
    ///
    /// @param host the host name as supplied
    /// @param address the address that it resolved to
    public Optional<String> rejectionReason(String host, InetAddress address, int port) {
        String target = host + ":" + port;
        if (address.isLinkLocalAddress()
                || address.isMulticastAddress()
                || address.isAnyLocalAddress()) {
            return Optional.of(
                    "%s resolves to %s; link-local, multicast and unspecified addresses are not allowed"
                            .formatted(target, address.getHostAddress()));
        }
        if (ownEndpoints.get().stream().anyMatch(endpoint -> endpoint.port() == port)
                && isLocalAddress(address)) {
            return Optional.of("%s is a port of this node".formatted(target));
        }
        return address.isLoopbackAddress() && !loopback && !isAllowedTarget(host, port)
                ? Optional.of(
                        "%s is a loopback address and is not an allowed target".formatted(target))
                : Optional.empty();
    }

    private boolean isAllowedTarget(String host, int port) {
        String lower = host.toLowerCase(Locale.ROOT);
        return allowedTargets.contains(lower) || allowedTargets.contains(lower + ":" + port);
    }

    private static boolean isLocalAddress(InetAddress address) {
        try {
            return address.isLoopbackAddress()
                    || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException unknown) {
            // If the check fails, assume that the address is local.
            return true;
        }
    }
}
