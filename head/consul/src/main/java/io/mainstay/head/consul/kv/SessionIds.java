package io.mainstay.head.consul.kv;

import java.util.UUID;

/// Converts between lease ids and the UUIDs of sessions, whose second half is derived from the first.
final class SessionIds {
    /// No lease has a negative id.
    private static final long UNKNOWN = -1;

    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private SessionIds() {}

    /// Returns an empty string for 0.
    static String format(long lease) {
        return lease == 0 ? "" : new UUID(lease, lease * MULTIPLIER).toString();
    }

    static long parse(String session) {
        if (session.isEmpty()) {
            return 0;
        }
        try {
            long lease = UUID.fromString(session).getMostSignificantBits();
            return format(lease).equalsIgnoreCase(session) ? lease : UNKNOWN;
        } catch (IllegalArgumentException malformed) {
            return UNKNOWN;
        }
    }
}
