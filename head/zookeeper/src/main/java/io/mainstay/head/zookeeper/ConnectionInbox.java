package io.mainstay.head.zookeeper;

import io.netty.channel.EventLoop;

import org.jspecify.annotations.Nullable;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/// An ordered queue of tasks that other threads post for a connection. The event loop runs all of
/// them when it is woken, or only those up to a given zxid.
final class ConnectionInbox {

    private final Queue<Entry> entries = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean drainScheduled = new AtomicBoolean();
    private final Runnable afterDrain;
    private volatile @Nullable EventLoop loop;

    /// @param zxid the zxid of the change that the task reports, or 0 if it may run at any time
    private record Entry(long zxid, Runnable task) {}

    /// @param afterDrain runs on the event loop after each full drain
    ConnectionInbox(Runnable afterDrain) {
        this.afterDrain = afterDrain;
    }

    void bind(EventLoop eventLoop) {
        loop = eventLoop;
    }

    /// Callable from any thread.
    void add(long zxid, Runnable task) {
        entries.add(new Entry(zxid, task));
        EventLoop eventLoop = loop;
        if (eventLoop != null && drainScheduled.compareAndSet(false, true)) {
            eventLoop.execute(
                    () -> {
                        drainScheduled.set(false);
                        drainUpTo(Long.MAX_VALUE);
                        afterDrain.run();
                    });
        }
    }

    /// Runs the queued tasks, and stops at the first one with a higher zxid. Event loop only.
    void drainUpTo(long zxid) {
        for (Entry next = entries.peek();
                next != null && next.zxid <= zxid;
                next = entries.peek()) {
            entries.remove();
            next.task.run();
        }
    }
}
