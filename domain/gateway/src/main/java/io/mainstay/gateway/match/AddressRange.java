package io.mainstay.gateway.match;

import io.mainstay.gateway.clause.BadClauseException;

import java.net.InetAddress;

/// A range of IP addresses in CIDR notation: `10.0.0.0/8`, `fd00::/8`, or a single address.
///
/// @param bits the prefix length
public record AddressRange(byte[] address, int bits) {

    public static AddressRange of(String text) throws BadClauseException {
        int slash = text.indexOf('/');
        byte[] address = parseLiteral(slash < 0 ? text : text.substring(0, slash));
        if (address.length == 0) {
            throw invalid(text);
        }
        try {
            int bits = slash < 0 ? address.length * 8 : Integer.parseInt(text.substring(slash + 1));
            if (bits >= 0 && bits <= address.length * 8) {
                return new AddressRange(address, bits);
            }
        } catch (NumberFormatException notANumber) {
            // Rejected below, like a value that is out of range.
        }
        throw invalid(text);
    }

    private static BadClauseException invalid(String text) {
        return new BadClauseException(
                "'"
                        + text
                        + "' is not a valid address range, allowed: CIDR notation such as 192.168.1.0/24 or fd00::/8");
    }

    /// Parses an IP address literal. Returns an empty array for a host name, without a DNS lookup.
    public static byte[] parseLiteral(String text) {
        boolean isIpv4 = text.matches("\\d{1,3}(\\.\\d{1,3}){3}");
        boolean isIpv6 = text.indexOf(':') >= 0 && text.matches("[0-9a-fA-F:.]+");
        try {
            return isIpv4 || isIpv6 ? InetAddress.ofLiteral(text).getAddress() : new byte[0];
        } catch (IllegalArgumentException notAnAddress) {
            return new byte[0];
        }
    }

    public boolean contains(InetAddress other) {
        byte[] bytes = other.getAddress();
        if (bytes.length != address.length) {
            return false;
        }
        for (int i = 0; i < bits; i++) {
            int mask = 0x80 >> (i & 7);
            if ((bytes[i >> 3] & mask) != (address[i >> 3] & mask)) {
                return false;
            }
        }
        return true;
    }
}
