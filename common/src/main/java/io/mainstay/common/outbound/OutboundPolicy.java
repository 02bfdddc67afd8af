package io.mainstay.common.outbound;

import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;

/// Restricts the connections that the node opens for its clients (SSRF protection): to transaction
/// branches, job targets, gateway upstreams, JWT key URLs and probed instances. Thread-safe.
///
/// 1. Link-local, multicast and unspecified addresses and the node's own ports are always rejected.
/// 2. Loopback is allowed only if the node listens only on loopback, or an operator named the target.
/// 3. If there is an allow-list, the target must be on it. The list never overrides 1 and 2.
///
/// Resolve the host first, then connect to the address that was checked.
public final class OutboundPolicy {

    public static final Setting ALLOW_LIST =
            Setting.of(
                    Setting.Type.LIST,
                    "outbound.allowed-targets",
                    "",
                    "The only targets of transaction branches, jobs, gateway routes, JWT key URLs, the Git repository and registry probes: networks, IP addresses or host names, each with an optional port, such as 10.1.0.0/16 or login.example.com:443. Empty: no allow-list.");

    /// The addresses of this machine's network interfaces.
    interface LocalAddresses {
        boolean contains(InetAddress address) throws SocketException;
    }

    private final List<AllowedTarget> allowList;
    private final boolean loopbackOnly;
    private final IntPredicate isOwnPort;
    private final LocalAddresses local;

    /// Why every target is forbidden; null if the rules decide.
    private final @Nullable String denial;

    OutboundPolicy(
            List<String> allowList,
            boolean loopbackOnly,
            IntPredicate isOwnPort,
            LocalAddresses local) {
        this.allowList = allowList.stream().map(AllowedTarget::parse).toList();
        this.loopbackOnly = loopbackOnly;
        this.isOwnPort = isOwnPort;
        this.local = local;
        this.denial = null;
    }

    private OutboundPolicy(String denial) {
        this.allowList = List.of();
        this.loopbackOnly = false;
        this.isOwnPort = _ -> false;
        this.local = _ -> false;
        this.denial = denial;
    }

    /// Returns a policy that forbids every connection.
    public static OutboundPolicy denyAll(String reason) {
        return new OutboundPolicy(reason);
    }

    /// @param allowList the entries of [#ALLOW_LIST]
    /// @param loopbackOnly whether only this machine can reach the node
    /// @param isOwnPort tests whether the node currently listens on a port
    /// @throws IllegalArgumentException with a user-facing message if an entry is invalid
    public static OutboundPolicy of(
            List<String> allowList, boolean loopbackOnly, IntPredicate isOwnPort) {
        return new OutboundPolicy(
                allowList,
                loopbackOnly,
                isOwnPort,
                address -> NetworkInterface.getByInetAddress(address) != null);
    }

    /// Returns an error message if an entry of [#ALLOW_LIST] is invalid; otherwise empty.
    public static Optional<String> validate(List<String> allowList) {
        try {
            allowList.forEach(AllowedTarget::parse);
            return Optional.empty();
        } catch (IllegalArgumentException invalid) {
            return Optional.of(String.valueOf(invalid.getMessage()));
        }
    }

    /// Returns the policy for a caller that sends no data, and so may reach the node's own ports.
    public static OutboundPolicy forProbes(SettingValues values) {
        return of(values.list(ALLOW_LIST.key()), false, _ -> false);
    }

    /// Returns why a connection is forbidden, or empty if it is allowed.
    ///
    /// @param host the host name as supplied
    /// @param address the address that it resolved to
    /// @param configured whether an operator named this target, as opposed to a client
    public Optional<String> rejectionReason(
            String host, InetAddress address, int port, boolean configured) {
        if (denial != null) {
            return Optional.of(denial);
        }
        if (address.isLinkLocalAddress()
                || address.isMulticastAddress()
                || address.isAnyLocalAddress()) {
            return Optional.of(
                    "%s:%d resolves to %s; link-local, multicast and unspecified addresses are not allowed"
                            .formatted(host, port, address.getHostAddress()));
        }
        if (port == 0) {
            return Optional.of("no server can listen on port 0");
        }
        if (isOwnPort.test(port) && (address.isLoopbackAddress() || isLocal(address, true))) {
            return Optional.of("%s:%d is a port of this node".formatted(host, port));
        }
        if (address.isLoopbackAddress() && !loopbackOnly && !configured) {
            return Optional.of(
                    "%s:%d is a loopback address and is not an allowed target"
                            .formatted(host, port));
        }
        return checkAllowList(host, address, port);
    }

    /// Like [#rejectionReason], for a host that only an HTTP proxy can resolve.
    public Optional<String> unresolvedRejectionReason(String host, int port) {
        return denial != null ? Optional.of(denial) : checkAllowList(host, null, port);
    }

    private Optional<String> checkAllowList(String host, @Nullable InetAddress address, int port) {
        return allowList.isEmpty()
                        || allowList.stream().anyMatch(entry -> entry.matches(host, address, port))
                ? Optional.empty()
                : Optional.of("%s:%d is not in outbound.allowed-targets".formatted(host, port));
    }

    /// Returns the address at which a missing instance may be probed; empty if there is none.
    ///
    /// An instance could declare any address. So a probe goes only to the source address of its
    /// heartbeats, or to one of `networks`. For a client on this machine, it may go to any address
    /// of this machine. Host names are never resolved.
    ///
    /// @param declared the address that the instance declares
    /// @param source the source IP address of its heartbeats; empty if unknown
    /// @param networks the networks that may be probed regardless of the source address
    public Optional<InetAddress> probeTarget(
            String declared, int port, String source, List<IpNetwork> networks) {
        return parseLiteral(declared)
                .filter(address -> !isBroadcast(address))
                .filter(address -> rejectionReason(declared, address, port, true).isEmpty())
                .filter(
                        address ->
                                networks.stream().anyMatch(network -> network.contains(address))
                                        || parseLiteral(source)
                                                .filter(from -> isSameMachine(address, from))
                                                .isPresent());
    }

    private boolean isSameMachine(InetAddress declared, InetAddress source) {
        return declared.equals(source) || (source.isLoopbackAddress() && isLocal(declared, false));
    }

    /// @param ifUnknown the result if the interfaces cannot be listed
    private boolean isLocal(InetAddress address, boolean ifUnknown) {
        try {
            return local.contains(address);
        } catch (SocketException unknown) {
            return ifUnknown;
        }
    }

    private static boolean isBroadcast(InetAddress address) {
        return address.getAddress().length == 4 && address.getAddress()[0] == (byte) 255;
    }

    private static Optional<InetAddress> parseLiteral(String text) {
        try {
            return text.isEmpty() ? Optional.empty() : Optional.of(InetAddress.ofLiteral(text));
        } catch (IllegalArgumentException name) {
            return Optional.empty();
        }
    }
}
