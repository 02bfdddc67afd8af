package io.mainstay.server.contract;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.AbstractScheduledEventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.MockTicker;
import io.netty.util.concurrent.Ticker;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// An event loop that runs in the thread that created it, with timers in virtual time. Unlike the
/// loop of an `EmbeddedChannel`, it serves several channels and accepts tasks from the node's threads.
final class VirtualEventLoop extends AbstractScheduledEventExecutor implements EventLoop {
    private static final Duration DEADLINE = Duration.ofMinutes(1);
    private static final long POLL_MS = 1;

    private final Thread thread = Thread.currentThread();
    private final MockTicker ticker = Ticker.newMockTicker();
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

    /// Runs all timers that are due within the duration, in order.
    void advance(Duration duration) {
        long endNanos = ticker.nanoTime() + duration.toNanos();
        runTasks();
        while (advanceToTimerWithin(endNanos - ticker.nanoTime())) {
            runTasks();
        }
        ticker.advance(endNanos - ticker.nanoTime(), TimeUnit.NANOSECONDS);
    }

    /// Waits in real time for the node's threads.
    ///
    /// @param maxDelay virtual time passes only for a timer that is due within it, so that no timeout
    ///     can meet the condition
    void await(String description, Duration maxDelay, BooleanSupplier condition) {
        long deadlineNanos = System.nanoTime() + DEADLINE.toNanos();
        for (runTasks(); !condition.getAsBoolean(); runTasks()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new AssertionError("Timed out waiting for " + description);
            }
            if (!awaitTask()) {
                advanceToTimerWithin(maxDelay.toNanos());
            }
        }
    }

    private boolean awaitTask() {
        try {
            Runnable task = tasks.poll(POLL_MS, TimeUnit.MILLISECONDS);
            if (task != null) {
                task.run();
            }
            return task != null;
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private boolean advanceToTimerWithin(long nanos) {
        long delayNanos = nextScheduledTaskNano();
        if (delayNanos < 0 || delayNanos > nanos) {
            return false;
        }
        ticker.advance(delayNanos, TimeUnit.NANOSECONDS);
        return true;
    }

    /// Runs the tasks and the due timers until there are none.
    void runTasks() {
        for (Runnable task = nextTask(); task != null; task = nextTask()) {
            task.run();
        }
    }

    private Runnable nextTask() {
        Runnable task = tasks.poll();
        return task == null ? pollScheduledTask() : task;
    }

    @Override
    public Ticker ticker() {
        return ticker;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
    }

    @Override
    public boolean inEventLoop(Thread other) {
        return other == thread;
    }

    @Override
    public EventLoopGroup parent() {
        return null;
    }

    @Override
    public EventLoop next() {
        return this;
    }

    @Override
    public ChannelFuture register(Channel channel) {
        return register(new DefaultChannelPromise(channel, this));
    }

    @Override
    public ChannelFuture register(ChannelPromise promise) {
        promise.channel().unsafe().register(this, promise);
        return promise;
    }

    @Deprecated
    @Override
    public ChannelFuture register(Channel channel, ChannelPromise promise) {
        return register(promise);
    }

    // The loop has no thread to stop.

    @Override
    public boolean isShuttingDown() {
        return false;
    }

    @Override
    public boolean isShutdown() {
        return false;
    }

    @Override
    public boolean isTerminated() {
        return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return false;
    }

    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Future<?> terminationFuture() {
        throw new UnsupportedOperationException();
    }

    @Deprecated
    @Override
    public void shutdown() {
        throw new UnsupportedOperationException();
    }
}
