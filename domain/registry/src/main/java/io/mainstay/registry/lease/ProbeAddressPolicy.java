package io.mainstay.registry.lease;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Which address this node may open a connection to when it asks whether a silent instance is
/// there. What an instance says of itself is a stranger's word: it may name any machine, and a port
/// of it.
///
/// Allowed is the address that its beats or its registration came from, and what an operator lists.
/// For a client on this machine that is any address of this machine. Link-local, multicast and
/// unspecified addresses are never asked, and no name is looked up.
///
/// @param allowedNetworks networks that may be asked whoever speaks for them
/// @param isLocal whether this machine has that address
public record ProbeAddressPolicy(List<Network> allowedNetworks, Predicate<InetAddress> isLocal) {

    /// The address to ask; empty: nobody is asked.
    ///
    /// @param declared what the instance says of itself
    /// @param from IP address that its beats came from, empty if it is not known
    public Optional<InetAddress> target(String declared, String from) {
        return parseLiteral(declared)
                .filter(address -> !isForbidden(address))
                .filter(
                        address ->
                                allowedNetworks.stream().anyMatch(network -> network.contains(address))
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

    /// Addresses with the same first bits.
    ///
    /// @param bits how many, 0 to 32 or 128
    public record Network(InetAddress address, int bits) {

        /// Reads `10.1.0.0/16`, `fd00::/8` or one address.
        ///
        /// @throws IllegalArgumentException with a sentence for people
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
                // Refused below, like a length out of range.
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
