package io.mainstay.head.zookeeper;

import io.netty.channel.EventLoop;

import org.jspecify.annotations.Nullable;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/// What other threads have for a connection, in the order in which it happened. Its event loop empties it: all of it when it is woken, or only what happened up to
/// some change.
final class ConnectionInbox {

    private final Queue<Entry> entries = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean drainScheduled = new AtomicBoolean();
    private final Runnable afterDrain;
    private volatile @Nullable EventLoop loop;

    /// @param zxid of the change that it tells of; 0 for what may be done at any time
    private record Entry(long zxid, Runnable task) {}

    /// @param afterDrain runs on the event loop each time when all is done
    ConnectionInbox(Runnable afterDrain) {
        this.afterDrain = afterDrain;
    }

    void bind(EventLoop eventLoop) {
        loop = eventLoop;
    }

    /// Any thread.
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

    /// Does what is here up to the first change after `zxid`. On the event loop.
    void drainUpTo(long zxid) {
        for (Entry next = entries.peek(); next != null && next.zxid <= zxid; next = entries.peek()) {
            entries.remove();
            next.task.run();
        }
    }
}
