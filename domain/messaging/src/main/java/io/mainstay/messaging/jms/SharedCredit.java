package io.mainstay.messaging.jms;

import io.mainstay.messaging.api.QueueConsumer;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;

/// Divides one consumer's credit among several queues. Confined to the event loop.
///
/// Any queue may get the next message, so each has credit, and the sum may exceed the consumer's.
/// A delivery beyond that is released. So are the queue's later ones until it has stopped, which
/// keeps its order. A drain visits the queues one by one. A browser cannot release, so it always
/// drains.
final class SharedCredit {
    private static final class Share {
        final QueueConsumer queue;
        long granted;
        long left;
        boolean stopping;

        Share(QueueConsumer queue) {
            this.queue = queue;
        }
    }

    private final boolean browsing;

    /// The least recently served first, except for a browser.
    private final LinkedHashMap<QueueConsumer, Share> shares = new LinkedHashMap<>();

    private final ArrayDeque<Share> undrained = new ArrayDeque<>();
    private long credit;
    private @Nullable Runnable onDrained;

    SharedCredit(boolean browsing) {
        this.browsing = browsing;
    }

    void add(QueueConsumer queue) {
        Share share = new Share(queue);
        shares.put(queue, share);
        if (onDrained != null) {
            undrained.add(share);
        }
        grant(share, 0);
    }

    void remove(QueueConsumer queue) {
        if (shares.remove(queue) instanceof Share share && undrained.remove(share)) {
            continueDrain();
        }
    }

    /// See [QueueConsumer#setCredit].
    void set(long newCredit, @Nullable Runnable done) {
        credit = Math.min(newCredit, QueueConsumer.MAX_CREDIT);
        onDrained = done == null && browsing ? () -> {} : done;
        undrained.clear();
        if (onDrained != null) {
            undrained.addAll(shares.values());
        }
        for (Share share : List.copyOf(shares.values())) {
            if (onDrained != null || share.left <= 0) {
                grant(share, 0);
            }
        }
        if (shares.isEmpty()) {
            continueDrain();
        }
    }

    private void grant(Share share, long wanted) {
        if (share.stopping) {
            return;
        }
        if (onDrained == null) {
            share.granted =
                    Math.clamp(wanted, Math.ceilDiv(credit, Math.max(1, shares.size())), credit);
            share.left = share.granted;
            share.queue.setCredit(share.granted, null);
            return;
        }
        share.left = 0;
        if (share == undrained.peek()) {
            share.queue.setCredit(
                    credit,
                    () -> {
                        if (undrained.remove(share)) {
                            continueDrain();
                        }
                    });
        } else {
            share.queue.setCredit(0, null);
        }
    }

    private void continueDrain() {
        if (credit > 0 && !undrained.isEmpty()) {
            grant(undrained.getFirst(), 0);
        } else if (onDrained instanceof Runnable done) {
            undrained.clear();
            onDrained = null;
            credit = 0;
            done.run();
        }
    }

    /// Counts a delivery, or else runs `release` and returns false.
    boolean tryAccept(QueueConsumer queue, Runnable release) {
        Share share = shares.get(queue);
        if (browsing || share == null) {
            credit = Math.max(0, credit - 1);
            return true;
        }
        if (credit == 0 && !share.stopping) {
            share.stopping = true;
            queue.setCredit(
                    0,
                    () -> {
                        share.stopping = false;
                        grant(share, 0);
                    });
        }
        if (share.stopping) {
            release.run();
            return false;
        }
        credit--;
        shares.putLast(queue, share);
        if (--share.left <= 0 && onDrained == null && credit > 0) {
            grant(share, 2 * share.granted);
        }
        return true;
    }
}
