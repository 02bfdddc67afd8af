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

/// Where the node connects when somebody else names the address: never to its own ports, nor to
/// link-local, multicast or unspecified addresses, where a machine has services that trust it. To
/// loopback only if the node itself listens there only, or its operator named the target.
///
/// It judges addresses, not names: resolve first, and connect to what was judged.
///
/// @param loopback whether only this machine can reach the node
/// @param ownEndpoints ports that the node listens on at this moment
/// @param allowedTargets what the operator lets through on loopback: `host` or `host:port`, lower
///     case
public record OutboundConnectPolicy(boolean loopback, Supplier<List<Endpoint>> ownEndpoints, List<String> allowedTargets) {

    public OutboundConnectPolicy {
        allowedTargets = allowedTargets.stream().map(target -> target.toLowerCase(Locale.ROOT)).toList();
    }

    /// @param setting a key of a list with what the operator lets through
    public static OutboundConnectPolicy of(HeadContext context, String setting) {
        return new OutboundConnectPolicy(
                context.loopback(), context.endpoints(), context.settings().list(setting));
    }

    /// Why there is no connection to that address, a sentence; empty: there may be one.
    ///
    /// @param host as it was named
    /// @param address what the name resolved to
    public Optional<String> rejectionReason(String host, InetAddress address, int port) {
        String target = host + ":" + port;
        if (address.isLinkLocalAddress()
                || address.isMulticastAddress()
                || address.isAnyLocalAddress()) {
            return Optional.of(
                    "%s resolves to %s; link-local, multicast and unspecified addresses are not allowed"
                            .formatted(target, address.getHostAddress()));
        }
        if (ownEndpoints.get().stream().anyMatch(endpoint -> endpoint.port() == port) && isLocalAddress(address)) {
            return Optional.of("%s is a port of this node".formatted(target));
        }
        return address.isLoopbackAddress() && !loopback && !isAllowedTarget(host, port)
                ? Optional.of(
                        "%s is a loopback address and is not an allowed target"
                                .formatted(target))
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
            // Nobody can tell, so it may be here.
            return true;
        }
    }
}
