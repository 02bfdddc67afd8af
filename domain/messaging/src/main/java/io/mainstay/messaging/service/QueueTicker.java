package io.mainstay.messaging.service;

import io.mainstay.messaging.queue.leader.QueueDispatcher;
import io.mainstay.messaging.service.HostedQueueGroups.HostedQueueGroup;
import io.mainstay.platform.Threads;

import org.jspecify.annotations.Nullable;

import java.time.Duration;

/// Runs the thread that drives the timers and timeouts of all dispatchers and remote sessions on
/// this node. It ticks less often while nothing is due. Thread-safe.
final class QueueTicker implements AutoCloseable {

    /// The timer resolution for TTLs, delays and timeouts.
    private static final Duration TICK = Duration.ofMillis(10);

    private static final Duration IDLE_TICK = Duration.ofMillis(QueueDispatcher.IDLE_TICK_MS);

    private static final Duration DORMANT_TICK = Duration.ofMillis(QueueDispatcher.DORMANT_TICK_MS);

    private final HostedQueueGroups hosted;
    private final QueueGroupRouter router;
    private volatile Threads.@Nullable Ticker ticker;

    /// Confined to the ticker thread.
    private boolean isDormant;

    QueueTicker(HostedQueueGroups hosted, QueueGroupRouter router) {
        this.hosted = hosted;
        this.router = router;
    }

    void start(Threads threads) {
        ticker =
                threads.every(
                        "mainstay-queue-timer",
                        TICK,
                        () -> isDormant ? DORMANT_TICK : IDLE_TICK,
                        this::tick);
    }

    /// Returns whether more work is due soon.
    private boolean tick() {
        boolean busy = false;
        isDormant = true;
        for (HostedQueueGroup hostedGroup : hosted.all()) {
            hostedGroup.readBarrier().tick();
            busy |= hostedGroup.dispatcher().tick();
            isDormant &= hostedGroup.dispatcher().isDormant();
        }

        busy |= router.tick();
        return busy;
    }

    /// Requests a tick within milliseconds. Does nothing before [#start].
    void requestTick() {
        Threads.Ticker currentTicker = ticker;
        if (currentTicker != null) {
            currentTicker.wakeUp();
        }
    }

    @Override
    public void close() {
        Threads.Ticker currentTicker = ticker;
        if (currentTicker != null) {
            currentTicker.close();
        }
    }
}
