package io.mainstay.head.rpc;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.ResponseScheduler;
import io.mainstay.head.base.ConnectionLimiter;
import io.mainstay.head.base.traffic.ClientTraffic;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.concurrent.EventExecutor;

import java.util.concurrent.atomic.AtomicInteger;

/// Charges the estimated memory of one connection to the [GrpcBudget]. An allowance for one small
/// call is free, so that such a client works while others have used up the budget.
///
/// Thread-safe, because logins end on other threads than the event loop.
final class GrpcConnectionAccount implements ConnectionLimiter.Connection {
    private static final int ALLOWANCE_BYTES = 7 << 10;

    /// More than one large response, because a single stream may stall.
    private static final int MAX_RESPONSE_BYTES = 8 << 20;

    private final GrpcBudget budget;
    private final ChannelHandlerContext socket;
    private final ClientTraffic traffic;
    private final ResponseScheduler.Client responses;
    private final AtomicInteger loggedInCalls = new AtomicInteger();

    // Guarded by this.
    private MemoryPool pool;
    private long heldBytes;

    /// @param socket a context in front of the HTTP/2 handler, whose graceful close would keep the calls
    GrpcConnectionAccount(GrpcBudget budget, ChannelHandlerContext socket, ClientTraffic traffic) {
        this.traffic = traffic;
        this.budget = budget;
        traffic.countMemory(this::chargedBytes);
        this.socket = socket;
        this.pool = budget.anonymous();
        responses =
                budget.responses()
                        .newClient(MAX_RESPONSE_BYTES, socket.executor().ticker()::nanoTime);
    }

    ResponseScheduler.Client responses() {
        return responses;
    }

    ClientTraffic traffic() {
        return traffic;
    }

    boolean isOpen() {
        return socket.channel().isActive();
    }

    EventExecutor loop() {
        return socket.executor();
    }

    synchronized boolean tryReserveCall(long bytes) {
        return tryReserve(bytes, pool.limitBytes());
    }

    /// Reserves memory for input. Open calls have half as much again, so that new ones cannot starve them.
    ///
    /// @param ownBytes the bytes that the call holds already. They do not count, so a single
    ///     message may be larger than the budget
    synchronized boolean tryReserveInput(long bytes, long ownBytes) {
        return tryReserve(bytes, pool.limitBytes() * 3 / 2 + ownBytes);
    }

    /// Reserves memory for an incomplete frame. It has the highest limit, because a failure closes the connection.
    synchronized boolean tryReserveDecoder(long bytes) {
        return tryReserve(bytes, pool.limitBytes() * 2 + heldBytes);
    }

    private boolean tryReserve(long bytes, long limit) {
        if (heldBytes + bytes > ALLOWANCE_BYTES && pool.usedBytes() >= limit) {
            return false;
        }
        add(bytes);
        return true;
    }

    synchronized void release(long bytes) {
        add(-bytes);
    }

    private void add(long bytes) {
        long before = chargedBytes();
        heldBytes += bytes;
        if (chargedBytes() != before) {
            pool.add(chargedBytes() - before);
        }
    }

    private long chargedBytes() {
        return Math.max(0, heldBytes - ALLOWANCE_BYTES);
    }

    synchronized void onLogin() {
        loggedInCalls.incrementAndGet();
        if (!pool.equals(budget.loggedIn())) {
            pool.add(-chargedBytes());
            budget.anonymousConnections().release(this);
            pool = budget.loggedIn();
            pool.add(chargedBytes());
        }
    }

    void onLoggedInCallEnded() {
        loggedInCalls.decrementAndGet();
    }

    /// Ends the allowance, because only the connection limit bounds it. Calls may outlive their connection.
    synchronized void onClosed() {
        add(ALLOWANCE_BYTES);
    }

    @Override
    public boolean isIdle() {
        return loggedInCalls.get() == 0;
    }

    @Override
    public void close() {
        socket.close();
    }
}
