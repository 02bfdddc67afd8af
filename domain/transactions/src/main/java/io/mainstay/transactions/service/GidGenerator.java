package io.mainstay.transactions.service;

import io.mainstay.platform.Secrets;

/// Names of transactions: nine letters for the time, in whose order they sort, and enough chance that no two are equal.
final class GidGenerator {

    private static final int RANDOM_BYTES = 12;

    private GidGenerator() {}

    static String next(long nowMs) {
        String time = Long.toString(nowMs, 36);
        return "0".repeat(Math.max(0, 9 - time.length())) + time + Secrets.text(RANDOM_BYTES);
    }
}
