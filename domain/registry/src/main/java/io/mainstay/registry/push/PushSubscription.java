package io.mainstay.registry.push;

import io.mainstay.common.memory.HeapSize;
import io.mainstay.registry.api.ServiceName;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.atomic.AtomicInteger;

/// One subscriber of one service, and the revision that it has. Pushes never overlap: a thread that
/// finds another one pushing makes it run once more.
public final class PushSubscription implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PushSubscription.class);

    private static final int OVERHEAD_BYTES = 336;

    /// The minimum that the next push must contain.
    private enum Required {
        FULL_UPDATE,
        /// A confirmation of the subscriber's revision, even if nothing changed.
        REVISION,
        NOTHING
    }

    private record Target(SelectionFeed feed, Required required) {}

    private final PushEngine engine;
    private final PushSubscriber subscriber;
    private final String clientName;
    private final AtomicInteger pendingRuns = new AtomicInteger();

    /// Written under the lock of this object.
    private volatile Target target;

    private volatile long revision;
    private volatile long behindSinceNanos;
    private volatile boolean blocked;
    private volatile boolean closed;

    /// @param revision the revision that the subscriber already has; 0 if none
    PushSubscription(
            PushEngine engine,
            SelectionFeed feed,
            PushSubscriber subscriber,
            String clientName,
            long revision,
            long nowNanos) {
        this.engine = engine;
        this.target = new Target(feed, revision > 0 ? Required.REVISION : Required.FULL_UPDATE);
        this.subscriber = subscriber;
        this.clientName = clientName;
        this.revision = revision;
        this.behindSinceNanos = nowNanos;
    }

    /// Signals that a blocked subscriber can take data again. Callable from any thread.
    public void onReady() {
        if (blocked) {
            engine.scheduleCatchUp(this);
        }
    }

    /// Switches to another selector. The subscriber gets a full update at a revision no lower than
    /// its own; a push that is in flight may still arrive first. Returns false, and keeps the old
    /// selector, if the service has too many selectors.
    public boolean select(InstanceSelector selector) {
        return engine.select(this, selector);
    }

    /// Performs the switch for [#select(InstanceSelector)], inside the engine's atomic update of
    /// the service's channel entry.
    synchronized void switchFeed(SelectionFeed feed, long nowNanos) {
        target = new Target(feed, Required.FULL_UPDATE);
        behindSinceNanos = nowNanos;
    }

    /// Brings the subscriber to the current revision, if it is ready.
    void advance() {
        if (pendingRuns.getAndIncrement() != 0) {
            return;
        }
        int handledRuns = 1;
        do {
            pushOnce();
            handledRuns = pendingRuns.addAndGet(-handledRuns);
        } while (handledRuns != 0);
    }

    private void pushOnce() {
        if (closed) {
            return;
        }
        // Set before the check, so that a subscriber that becomes ready after this line sees the
        // flag and schedules a catch-up.
        blocked = true;
        Target current = target;
        try {
            if (!subscriber.isReady()) {
                engine.onSubscriberBlocked();
                return;
            }
            blocked = false;
            ServiceDelta delta =
                    current.required() == Required.FULL_UPDATE
                            ? current.feed().fullUpdate(revision)
                            : current.feed().deltaFrom(revision);
            // A subscriber that is ahead of this replica waits until the replica has caught up.
            if (delta.toRevision() < revision
                    || (current.required() == Required.NOTHING && delta.toRevision() == revision)) {
                return;
            }
            engine.onSent(delta, subscriber.push(delta));
            revision = delta.toRevision();
            onPushed(current);
        } catch (RuntimeException e) {
            LOG.warn(
                    "Push to {} for service {} failed; closing the subscription",
                    clientName,
                    name(),
                    e);
            close();
        }
    }

    /// Records that the push required by `pushed` was sent. If the selector changed meanwhile, the
    /// new target still requires its own push.
    private synchronized void onPushed(Target pushed) {
        if (target == pushed) {
            target = new Target(pushed.feed(), Required.NOTHING);
        }
    }

    /// Called when the feed advances. A subscriber that is already behind keeps its earlier start
    /// of lag.
    void markBehind(long nowNanos) {
        if (!isBehind()) {
            behindSinceNanos = nowNanos;
        }
    }

    /// Returns the subscriber's name, for display.
    public String clientName() {
        return clientName;
    }

    public String namespace() {
        return name().namespace();
    }

    public String service() {
        return name().service();
    }

    ServiceName name() {
        return target.feed().channel().name();
    }

    public InstanceSelector selector() {
        return target.feed().selector();
    }

    /// Returns the revision that was sent last.
    public long revision() {
        return revision;
    }

    /// Returns the feed's revision as of its last refresh.
    public long latestRevision() {
        return target.feed().revision();
    }

    /// Returns whether the subscriber has not been sent the current revision.
    public boolean isBehind() {
        Target current = target;
        return current.required() != Required.NOTHING || revision < current.feed().revision();
    }

    /// Returns how long the subscriber has been behind, in nanoseconds; 0 if it is up to date.
    public long lagNanos() {
        return isBehind() ? Math.max(0, engine.nanoTime() - behindSinceNanos) : 0;
    }

    /// Returns the heap of this subscription, including its listener's part. Constant.
    long heapBytes() {
        return OVERHEAD_BYTES
                + HeapSize.of(clientName)
                + HeapSize.of(namespace())
                + 2 * HeapSize.of(service())
                + subscriber.heapBytes();
    }

    SelectionFeed feed() {
        return target.feed();
    }

    @Override
    public void close() {
        closed = true;
        engine.remove(this);
    }

    boolean isClosed() {
        return closed;
    }
}
