package io.mainstay.common.outbound;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;

/// A CIDR block.
///
/// @param bits the prefix length, 0 to 32 (IPv4) or 128 (IPv6)
public record IpNetwork(InetAddress address, int bits) {

    /// Parses `10.1.0.0/16`, `fd00::/8` or a single address.
    ///
    /// @throws IllegalArgumentException with a user-facing message
    public static IpNetwork parse(String text) {
        String[] parts = text.split("/", 2);
        try {
            InetAddress address = InetAddress.ofLiteral(parts[0]);
            int max = address.getAddress().length * 8;
            int bits = parts.length == 1 ? max : Integer.parseInt(parts[1]);
            if (bits >= 0 && bits <= max) {
                return new IpNetwork(address, bits);
            }
        } catch (IllegalArgumentException notAnAddress) {
            // Rejected below, like a prefix length that is out of range.
        }
        throw new IllegalArgumentException(
                "'"
                        + text
                        + "' is not a valid network; allowed: CIDR notation such as 10.1.0.0/16 or fd00::/8, or an IP address");
    }

    /// Parses an IPv6 address or four decimal numbers. Returns `null` for any other text, without a DNS lookup.
    public static @Nullable InetAddress literal(String text) {
        boolean isIpv4 = text.matches("\\d{1,3}(\\.\\d{1,3}){3}");
        boolean isIpv6 = text.indexOf(':') >= 0 && text.matches("[0-9a-fA-F:.]+");
        try {
            return isIpv4 || isIpv6 ? InetAddress.ofLiteral(text) : null;
        } catch (IllegalArgumentException notAnAddress) {
            return null;
        }
    }

    public boolean contains(InetAddress other) {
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
