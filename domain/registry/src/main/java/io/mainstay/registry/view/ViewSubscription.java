package io.mainstay.registry.view;

import io.mainstay.registry.api.ServiceRegistry.Subscription;
import io.mainstay.registry.api.RegistryView;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collection;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// One reader of a namespace. Whoever publishes while nobody is telling the listener tells it; changes that come meanwhile are merged
/// into one more call with the then present view. So calls never overlap, never go back, and the last view always comes.
final class ViewSubscription implements Subscription {
    private static final Logger LOG = LoggerFactory.getLogger(ViewSubscription.class);

    private final Supplier<RegistryView> currentView;
    private final Consumer<RegistryView> listener;
    private final Collection<ViewSubscription> subscriptions;
    private final AtomicInteger pendingRuns = new AtomicInteger();
    private volatile boolean closed;
    // Touched by the one who raised `waiting` from 0 only.
    private long deliveredSequence = -1;

    ViewSubscription(
            Supplier<RegistryView> currentView,
            Consumer<RegistryView> listener,
            Collection<ViewSubscription> subscriptions) {
        this.currentView = currentView;
        this.listener = listener;
        this.subscriptions = subscriptions;
    }

    void onChanged() {
        if (pendingRuns.getAndIncrement() != 0) {
            return;
        }
        int handledRuns = 1;
        do {
            deliver(currentView.get());
            handledRuns = pendingRuns.addAndGet(-handledRuns);
        } while (handledRuns != 0);
    }

    private void deliver(RegistryView view) {
        if (closed || view.sequence() == deliveredSequence) {
            return;
        }
        deliveredSequence = view.sequence();
        try {
            listener.accept(view);
        } catch (RuntimeException e) {
            LOG.warn(
                    "A subscriber of namespace {} failed; it stays subscribed",
                    view.namespace(),
                    e);
        }
    }

    @Override
    public void close() {
        closed = true;
        subscriptions.remove(this);
    }
}
