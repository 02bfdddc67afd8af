package io.mainstay.kernel.peer;

import io.mainstay.kernel.group.transport.IoPoller;
import io.mainstay.platform.Threads;
import io.netty.channel.EventLoop;
import io.netty.channel.ManualIoEventLoop;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/// The event loop of one shard's raft lanes, which shares its thread with the shard's driver. The
/// other lanes use separate loops, so that a stalled disk delays no call.
final class RaftEventLoop implements IoPoller, AutoCloseable {

    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long CLOSE_SECONDS = 2;

    private final AtomicReference<@Nullable Runnable> pendingDriver = new AtomicReference<>();
    private final ManualIoEventLoop loop =
            new ManualIoEventLoop(null, PeerTransport.ioHandlerFactory()) {
                @Override
                protected boolean canBlock() {
                    return !wakeupRequested;
                }
            };

    private volatile @Nullable Thread thread;
    private volatile boolean wakeupRequested;

    /// Whether the loop has been used for connections. A standalone node has no sockets to poll,
    /// and parks instead.
    private volatile boolean used;

    RaftEventLoop(Threads threads, String name) {
        threads.start(name, this::run);
    }

    /// Returns the event loop for connections. It runs from the first call on.
    EventLoop eventLoop() {
        if (!used) {
            used = true;
            LockSupport.unpark(thread);
        }
        return loop;
    }

    private void run() {
        loop.setOwningThread(Thread.currentThread());
        thread = Thread.currentThread();
        while (!loop.isTerminated()) {
            Runnable driver = pendingDriver.getAndSet(null);
            if (driver == null) {
                poll(IDLE_NANOS);
            } else {
                driver.run();
            }
        }
    }

    @Override
    public void runDriver(Runnable driver) {
        pendingDriver.set(driver);
        wakeup();
    }

    @Override
    public void poll(long nanos) {
        if (!used || loop.isTerminated()) {
            if (nanos > 0 && !wakeupRequested) {
                LockSupport.parkNanos(this, nanos);
            }
        } else if (nanos > 0) {
            loop.run(nanos);
        } else {
            loop.runNow();
        }
        wakeupRequested = false;
    }

    @Override
    public void wakeup() {
        Thread own = thread;
        if (own == Thread.currentThread()) {
            return;
        }
        wakeupRequested = true;
        if (used) {
            loop.wakeup();
        }
        if (!used || loop.isTerminated()) {
            LockSupport.unpark(own);
        }
    }

    @Override
    public void flush() {
        if (used && thread == Thread.currentThread() && !loop.isShuttingDown()) {
            loop.runNonBlockingTasks(0);
        }
    }

    /// Closes the connections, and stops the thread once the driver has returned.
    @Override
    public void close() {
        eventLoop()
                .shutdownGracefully(0, 1, TimeUnit.SECONDS)
                .awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
    }
}
