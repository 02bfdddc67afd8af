package io.mainstay.coordination.tree;

import org.jspecify.annotations.Nullable;

/// Parses and matches addresses of the `ip` ACL scheme: `10.0.0.0/8`, `fe80::/10`, or a single
/// address. Never uses the resolver, because a state machine must not do I/O.
final class IpRange {

    private static final int V4_GROUPS = 4;
    private static final int V6_GROUPS = 8;
    private static final int V6_BYTES = 16;

    private IpRange() {}

    static boolean isValid(String range) {
        int slash = range.indexOf('/');
        byte @Nullable [] address = parseAddress(slash < 0 ? range : range.substring(0, slash));
        return address != null && prefixLength(range, slash, address.length) >= 0;
    }

    static boolean contains(String range, String address) {
        int slash = range.indexOf('/');
        byte @Nullable [] first = parseAddress(slash < 0 ? range : range.substring(0, slash));
        byte @Nullable [] candidate = parseAddress(address);
        if (first == null || candidate == null || first.length != candidate.length) {
            return false;
        }
        int bits = prefixLength(range, slash, first.length);
        for (int i = 0; i < bits; i++) {
            int mask = 0x80 >> (i & 7);
            if (((first[i >> 3] ^ candidate[i >> 3]) & mask) != 0) {
                return false;
            }
        }
        return bits >= 0;
    }

    /// Returns the prefix length in bits, or -1 if it is invalid.
    private static int prefixLength(String range, int slash, int bytes) {
        if (slash < 0) {
            return bytes * Byte.SIZE;
        }
        int bits = parseNumber(range.substring(slash + 1), 10, 3);
        return bits <= bytes * Byte.SIZE ? bits : -1;
    }

    private static byte @Nullable [] parseAddress(String text) {
        int zone = text.indexOf('%');
        String plain = zone < 0 ? text : text.substring(0, zone);
        return plain.indexOf(':') < 0 ? parseV4(plain) : parseV6(plain);
    }

    private static byte @Nullable [] parseV4(String text) {
        String[] parts = text.split("\\.", -1);
        if (parts.length != V4_GROUPS) {
            return null;
        }
        byte[] address = new byte[V4_GROUPS];
        for (int i = 0; i < V4_GROUPS; i++) {
            int part = parseNumber(parts[i], 10, 3);
            if (part < 0 || part > 255) {
                return null;
            }
            address[i] = (byte) part;
        }
        return address;
    }

    private static byte @Nullable [] parseV6(String text) {
        int gap = text.indexOf("::");
        String head = gap < 0 ? text : text.substring(0, gap);
        String tail = gap < 0 ? "" : text.substring(gap + 2);
        String[] before = head.isEmpty() ? new String[0] : head.split(":", -1);
        String[] after = tail.isEmpty() ? new String[0] : tail.split(":", -1);
        int groups = before.length + after.length;
        if (gap < 0 ? groups != V6_GROUPS : groups >= V6_GROUPS) {
            return null;
        }
        byte[] address = new byte[V6_BYTES];
        return put(before, address, 0) && put(after, address, V6_GROUPS - after.length)
                ? address
                : null;
    }

    private static boolean put(String[] groups, byte[] address, int at) {
        for (int i = 0; i < groups.length; i++) {
            int group = parseNumber(groups[i], 16, 4);
            if (group < 0) {
                return false;
            }
            address[2 * (at + i)] = (byte) (group >> 8);
            address[2 * (at + i) + 1] = (byte) group;
        }
        return true;
    }

    /// Parses a number of 1 to `maxDigits` digits. Returns -1 if it is invalid.
    private static int parseNumber(String digits, int radix, int maxDigits) {
        if (digits.isEmpty() || digits.length() > maxDigits) {
            return -1;
        }
        int value = 0;
        for (int i = 0; i < digits.length(); i++) {
            int digit = Character.digit(digits.charAt(i), radix);
            if (digit < 0) {
                return -1;
            }
            value = value * radix + digit;
        }
        return value;
    }
}
