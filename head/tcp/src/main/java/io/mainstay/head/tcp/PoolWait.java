package io.mainstay.head.tcp;

import io.mainstay.common.memory.MemoryAccount;
import io.mainstay.common.memory.MemoryPool;
import io.netty.util.concurrent.EventExecutor;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/// One wait of a connection for a [pool][TcpConnection#poolToAwait]. It ends with a reservation for the
/// next reads, since all waiters would otherwise see the same room. Confined to the event loop.
final class PoolWait {

    private static final int RESERVED_BYTES = BufferGuard.ALLOWANCE_BYTES;

    /// The time after which an unused reservation ends.
    private static final long RESERVATION_MS = 100;

    private final Runnable waiter = this::wake;
    private final MemoryAccount account;
    private final EventExecutor loop;
    private final Runnable onRoom;
    private final Runnable onClosed;
    private @Nullable Future<?> expiry;
    private @Nullable Future<?> deadline;
    private long readBytes;
    private boolean isClosed;

    PoolWait(MemoryPool pool, EventExecutor loop, Runnable onRoom, Runnable onClosed) {
        this.account = new MemoryAccount(pool);
        this.loop = loop;
        this.onRoom = onRoom;
        this.onClosed = onClosed;
        // The pool's maintenance repeats a wakeup that this call has missed.
        pool.whenRoom(waiter, RESERVED_BYTES);
    }

    /// Ends the wait without a reservation if it lasts that long.
    void limitTo(int seconds, Runnable onTimeout) {
        deadline =
                loop.schedule(
                        () -> {
                            close();
                            onTimeout.run();
                            onRoom.run();
                        },
                        seconds,
                        TimeUnit.SECONDS);
    }

    private void wake() {
        try {
            loop.execute(this::reserve);
        } catch (RejectedExecutionException shutDown) {
            account.close();
        }
    }

    private void reserve() {
        if (isClosed) {
            return;
        }
        if (account.pool().isFull()) {
            account.pool().whenRoom(waiter, RESERVED_BYTES);
            return;
        }
        account.add(RESERVED_BYTES);
        expiry = loop.schedule(this::close, RESERVATION_MS, TimeUnit.MILLISECONDS);
        onRoom.run();
    }

    boolean isWaiting() {
        return expiry == null;
    }

    /// Counts a read, and returns whether some of the reservation is left.
    boolean covers(int bytes) {
        readBytes += bytes;
        return readBytes < RESERVED_BYTES;
    }

    void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        if (expiry != null) {
            expiry.cancel(false);
        }
        if (deadline != null) {
            deadline.cancel(false);
        }
        account.pool().cancel(waiter);
        account.close();
        onClosed.run();
    }
}
