package io.mainstay.head.gateway.upstream;

import io.mainstay.head.base.Endpoint;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Keeps untrusted clients' requests away from forbidden targets: the node's own ports, addresses
/// that cannot belong to a server, and loopback addresses. Loopback is allowed if an operator
/// configured the address, or if only this machine can reach the gateway.
public final class UpstreamAddressGuard {

    private final Supplier<List<Endpoint>> ownEndpoints;
    private final boolean loopbackOnly;
    private final Predicate<InetAddress> isLocal;

    /// @param ownEndpoints supplies the endpoints that the node currently listens on
    /// @param loopbackOnly whether only this machine can reach the gateway
    /// @param isLocal tests whether an address belongs to this machine
    UpstreamAddressGuard(
            Supplier<List<Endpoint>> ownEndpoints,
            boolean loopbackOnly,
            Predicate<InetAddress> isLocal) {
        this.ownEndpoints = ownEndpoints;
        this.loopbackOnly = loopbackOnly;
        this.isLocal = isLocal;
    }

    public static UpstreamAddressGuard of(
            Supplier<List<Endpoint>> ownEndpoints, boolean loopbackOnly) {
        return new UpstreamAddressGuard(
                ownEndpoints, loopbackOnly, UpstreamAddressGuard::isLocalAddress);
    }

    private static boolean isLocalAddress(InetAddress address) {
        try {
            return address.isLoopbackAddress()
                    || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            return false;
        }
    }

    /// Returns the reason why the target is forbidden, or an empty string if it is allowed.
    ///
    /// @param configured whether an operator configured the address explicitly
    String rejectionReason(InetAddress address, int port, boolean configured) {
        if (address.isAnyLocalAddress() || address.isMulticastAddress()) {
            return "no server can have the wildcard or multicast address "
                    + address.getHostAddress();
        }
        if (address.isLinkLocalAddress()) {
            return address.getHostAddress() + " is a link-local address";
        }
        if (port == 0) {
            return "no server can listen on port 0";
        }
        Set<Integer> ports =
                ownEndpoints.get().stream().map(Endpoint::port).collect(Collectors.toSet());
        if (ports.contains(port) && isLocal.test(address)) {
            return "port " + port + " is one of this node's own ports";
        }
        if (address.isLoopbackAddress() && !configured && !loopbackOnly) {
            return "a service registered at a loopback address is reachable from its own machine only";
        }
        return "";
    }
}
