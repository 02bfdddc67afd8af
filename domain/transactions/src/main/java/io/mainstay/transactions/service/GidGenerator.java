package io.mainstay.transactions.service;

import io.mainstay.platform.Secrets;

/// Generates global transaction ids: nine characters of timestamp, so that they sort by time, and a
/// random suffix that makes them unique.
final class GidGenerator {

    private static final int RANDOM_BYTES = 12;

    private GidGenerator() {}

    static String next(long nowMs) {
        String time = Long.toString(nowMs, 36);
        return "0".repeat(Math.max(0, 9 - time.length())) + time + Secrets.text(RANDOM_BYTES);
    }
}
