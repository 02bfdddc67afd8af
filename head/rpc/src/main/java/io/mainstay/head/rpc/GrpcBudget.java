package io.mainstay.head.rpc;

import io.mainstay.head.base.ConnectionLimiter;
import io.mainstay.head.base.UnreadOutputAccount;

import java.util.concurrent.atomic.AtomicLong;

/// The limits that all gRPC ports of a node share. Thread-safe.
///
/// @param anonymousConnections a lower limit for connections on which no call has logged in
/// @param anonymous the memory of those connections
/// @param loggedIn the memory of all other connections
record GrpcBudget(
        ConnectionLimiter connections,
        ConnectionLimiter anonymousConnections,
        Pool anonymous,
        Pool loggedIn,
        UnreadOutputAccount.Budget output) {
    /// A connection with one call takes 10 KB, so an empty node stays just below the memory alarm.
    private static final int CONNECTIONS_PER_MIB = 50;

    private static final int RESERVED_MIB = 96;

    static final GrpcBudget SHARED =
            forHeap(Runtime.getRuntime().maxMemory(), UnreadOutputAccount.Budget.SHARED);

    record Pool(AtomicLong usedBytes, long maxBytes) {}

    static GrpcBudget forHeap(long bytes, UnreadOutputAccount.Budget output) {
        long heapMib = bytes >> 20;
        long usableMib = Math.max(heapMib / 2, heapMib - RESERVED_MIB);
        return new GrpcBudget(
                new ConnectionLimiter("gRPC", usableMib * CONNECTIONS_PER_MIB),
                new ConnectionLimiter("unauthenticated gRPC", usableMib * CONNECTIONS_PER_MIB / 2),
                new Pool(new AtomicLong(), bytes / 16),
                new Pool(new AtomicLong(), bytes / 8),
                output);
    }
}
