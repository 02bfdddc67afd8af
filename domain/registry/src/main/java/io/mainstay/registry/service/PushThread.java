package io.mainstay.registry.service;

import io.mainstay.platform.Threads;
import io.mainstay.registry.push.PushEngine;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/// The thread that runs the [PushEngine]. Sleeps until work is due or it is woken.
final class PushThread implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PushThread.class);

    private final AtomicBoolean awake = new AtomicBoolean();
    private volatile @Nullable Thread thread;
    private volatile boolean stopping;
    private Threads.@Nullable Handle running;

    void wake() {
        if (!awake.getAndSet(true)) {
            LockSupport.unpark(thread);
        }
    }

    void start(Threads threads, PushEngine engine) {
        running = threads.start("mainstay-push", () -> run(engine));
    }

    private void run(PushEngine engine) {
        thread = Thread.currentThread();
        while (!stopping) {
            awake.set(false);
            long waitNanos;
            try {
                waitNanos = engine.runOnce();
            } catch (RuntimeException e) {
                // A subscriber's failure only closes its subscription. Any other exception must not
                // stop the pushes to all subscribers.
                LOG.error("Push iteration failed; continuing with the next one", e);
                waitNanos = 0;
            }
            if (!awake.get() && waitNanos > 0) {
                LockSupport.parkNanos(this, waitNanos);
            }
        }
    }

    @Override
    public void close() {
        stopping = true;
        Threads.Handle started = running;
        if (started != null) {
            wake();
            started.close();
        }
    }
}
