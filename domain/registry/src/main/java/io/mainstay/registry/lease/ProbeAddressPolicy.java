package io.mainstay.registry.lease;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Decides which address this node may connect to when it probes a missing instance. The address
/// that an instance declares is untrusted: it could name any host and port.
///
/// A probe may go to the source address of the instance's heartbeats or registration, or to a
/// network that an operator lists. For a client on this machine, it may go to any address of this
/// machine. Link-local, multicast and unspecified addresses are never probed, and host names are
/// never resolved.
///
/// @param allowedNetworks networks that may be probed regardless of the source address
/// @param isLocal tests whether an address belongs to this machine
public record ProbeAddressPolicy(List<Network> allowedNetworks, Predicate<InetAddress> isLocal) {

    /// Returns the address to probe; empty if no probe is allowed.
    ///
    /// @param declared the address that the instance declares
    /// @param from the source IP address of its heartbeats; empty if unknown
    public Optional<InetAddress> target(String declared, String from) {
        return parseLiteral(declared)
                .filter(address -> !isForbidden(address))
                .filter(
                        address ->
                                allowedNetworks.stream()
                                                .anyMatch(network -> network.contains(address))
                                        || parseLiteral(from)
                                                .filter(source -> isSame(address, source))
                                                .isPresent());
    }

    private boolean isSame(InetAddress declared, InetAddress source) {
        return declared.equals(source) || (source.isLoopbackAddress() && isLocal.test(declared));
    }

    private static boolean isForbidden(InetAddress address) {
        return address.isLinkLocalAddress()
                || address.isMulticastAddress()
                || address.isAnyLocalAddress()
                || (address.getAddress().length == 4 && address.getAddress()[0] == (byte) 255);
    }

    private static Optional<InetAddress> parseLiteral(String text) {
        try {
            return text.isEmpty() ? Optional.empty() : Optional.of(InetAddress.ofLiteral(text));
        } catch (IllegalArgumentException name) {
            return Optional.empty();
        }
    }

    /// A CIDR block.
    ///
    /// @param bits the prefix length, 0 to 32 (IPv4) or 128 (IPv6)
    public record Network(InetAddress address, int bits) {

        /// Parses `10.1.0.0/16`, `fd00::/8` or a single address.
        ///
        /// @throws IllegalArgumentException with a user-facing message
        public static Network parse(String text) {
            String[] parts = text.split("/", 2);
            try {
                InetAddress address = InetAddress.ofLiteral(parts[0]);
                int max = address.getAddress().length * 8;
                int bits = parts.length == 1 ? max : Integer.parseInt(parts[1]);
                if (bits >= 0 && bits <= max) {
                    return new Network(address, bits);
                }
            } catch (IllegalArgumentException notAnAddress) {
                // Rejected below, like a prefix length that is out of range.
            }
            throw new IllegalArgumentException(
                    "'"
                            + text
                            + "' is not a valid network; allowed: CIDR notation such as 10.1.0.0/16 or fd00::/8, or an IP address");
        }

        boolean contains(InetAddress other) {
            byte[] a = address.getAddress();
            byte[] b = other.getAddress();
            if (a.length != b.length) {
                return false;
            }
            for (int i = 0; i < bits; i++) {
                if (((a[i / 8] ^ b[i / 8]) >> (7 - i % 8) & 1) != 0) {
                    return false;
                }
            }
            return true;
        }
    }
}
