package io.mainstay.registry.push;

import io.mainstay.registry.state.ServiceName;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.atomic.AtomicInteger;

/// One subscriber of one service, and the revision that it has. Turns never overlap: who comes while another is at work leaves it one more.
public final class PushSubscription implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PushSubscription.class);

    /// What the subscriber must be told in any case.
    private enum Required {
        FULL_UPDATE,
        /// Where it stands, also if nothing changed.
        REVISION,
        NOTHING
    }

    private record Target(SelectionFeed feed, Required required) {}

    private final PushEngine engine;
    private final PushSubscriber subscriber;
    private final String clientName;
    private final AtomicInteger pendingRuns = new AtomicInteger();

    /// Written under this.
    private volatile Target target;

    private volatile long revision;
    private volatile long behindSinceNanos;
    private volatile boolean blocked;
    private volatile boolean closed;

    /// @param revision that the subscriber has; 0 if none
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

    /// The subscriber was not ready and is now. Any thread.
    public void onReady() {
        if (blocked) {
            engine.scheduleCatchUp(this);
        }
    }

    /// From now on another selector holds; the subscriber is told everything that it selects, at a revision that is not behind what it
    /// has. A push that is under way may still come before. False if there are too many selectors; the old one holds then.
    public boolean select(InstanceSelector selector) {
        return engine.select(this, selector);
    }

    /// As [#select(Selector)], while the engine holds the service's place.
    synchronized void switchFeed(SelectionFeed feed, long nowNanos) {
        target = new Target(feed, Required.FULL_UPDATE);
        behindSinceNanos = nowNanos;
    }

    /// Brings the subscriber to the present revision if it can take it.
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
        // Whoever becomes ready after this line sees that it is blocked, and asks again.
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
            // A subscriber that knows more than this member waits until it has caught up.
            if (delta.toRevision() < revision
                    || (current.required() == Required.NOTHING && delta.toRevision() == revision)) {
                return;
            }
            engine.onSent(delta, subscriber.push(delta));
            revision = delta.toRevision();
            onPushed(current);
        } catch (RuntimeException e) {
            LOG.warn("Push to {} for service {} failed; closing the subscription", clientName, name(), e);
            close();
        }
    }

    /// The subscriber was told what `pushed` owed it. Another selector that came meanwhile has its
    /// own due.
    private synchronized void onPushed(Target pushed) {
        if (target == pushed) {
            target = new Target(pushed.feed(), Required.NOTHING);
        }
    }

    /// The feed moves on. A subscriber that is behind already stays so since when it was.
    void markBehind(long nowNanos) {
        if (!isBehind()) {
            behindSinceNanos = nowNanos;
        }
    }

    /// Who subscribes, for people.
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

    /// The revision that was sent last.
    public long revision() {
        return revision;
    }

    /// The revision that there is, as it was when somebody looked last.
    public long latestRevision() {
        return target.feed().revision();
    }

    /// The subscriber has not been told what there is.
    public boolean isBehind() {
        Target current = target;
        return current.required() != Required.NOTHING || revision < current.feed().revision();
    }

    /// For how long it is behind, in nanoseconds; 0 if it is not.
    public long lagNanos() {
        return isBehind() ? Math.max(0, engine.nanoTime() - behindSinceNanos) : 0;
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
