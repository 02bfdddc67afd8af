package io.mainstay.head.seata;

import io.mainstay.platform.Clock;
import io.mainstay.transactions.api.Transactions;

import java.util.concurrent.atomic.AtomicLong;

/// Numbers of transactions and branches: the time in milliseconds and a count, so that none comes twice, also after a restart or when the clock is set back while this
/// process runs. Thread-safe.
final class Ids {

    /// Numbers of one millisecond.
    private static final int COUNT_BITS = 20;

    private final Clock clock;
    private final String prefix;
    private final AtomicLong last = new AtomicLong();

    /// @param address `host:port` of this node, which clients expect in front of a transaction's number
    Ids(Clock clock, String address) {
        this.clock = clock;
        this.prefix = address + ":";
    }

    String xid(Transactions transactions) {
        return transactions.newGid(prefix, take(Transactions.GID_NUMBERS));
    }

    long branch() {
        return take(1);
    }

    /// The first of so many.
    private long take(int count) {
        long now = clock.wallMs() << COUNT_BITS;
        return last.updateAndGet(before -> Math.max(before + 1, now) + count - 1) - count + 1;
    }
}
