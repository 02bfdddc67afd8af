package io.mainstay.head.rpc;

import io.mainstay.common.memory.JvmMemory;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.common.memory.ResponseScheduler;
import io.mainstay.head.base.ConnectionLimiter;
import io.mainstay.head.base.traffic.ProtocolTraffic;

/// The limits of one gRPC protocol. All gRPC ports of a node share those on connections. Thread-safe.
///
/// @param anonymousConnections a lower limit for connections on which no call has logged in
/// @param anonymous the memory of those connections
/// @param loggedIn the memory of all other connections
record GrpcBudget(
        ConnectionLimiter connections,
        ConnectionLimiter anonymousConnections,
        MemoryPool anonymous,
        MemoryPool loggedIn,
        MemoryPool output,
        ResponseScheduler responses) {

    /// The heap of a connection with one call.
    static final int CONNECTION_BYTES = 10 << 10;

    /// With this many, an empty node stays just below the memory alarm.
    private static final int CONNECTIONS_PER_MIB = 50;

    private static final int RESERVED_MIB = 96;

    static final ConnectionLimiter CONNECTIONS = new ConnectionLimiter("gRPC", maxConnections());
    static final ConnectionLimiter ANONYMOUS_CONNECTIONS =
            new ConnectionLimiter("unauthenticated gRPC", maxConnections() / 2);

    GrpcBudget(
            ConnectionLimiter connections,
            ConnectionLimiter anonymousConnections,
            MemoryPool anonymous,
            MemoryPool loggedIn,
            MemoryPool output) {
        this(
                connections,
                anonymousConnections,
                anonymous,
                loggedIn,
                output,
                new ResponseScheduler(output));
    }

    static GrpcBudget of(ProtocolTraffic traffic) {
        return new GrpcBudget(
                CONNECTIONS,
                ANONYMOUS_CONNECTIONS,
                traffic.pool(PoolKind.GRPC_ANONYMOUS),
                traffic.pool(PoolKind.GRPC),
                traffic.pool(PoolKind.UNREAD_OUTPUT));
    }

    private static long maxConnections() {
        long heapMib = JvmMemory.current().heapBytes() >> 20;
        return Math.max(heapMib / 2, heapMib - RESERVED_MIB) * CONNECTIONS_PER_MIB;
    }
}
