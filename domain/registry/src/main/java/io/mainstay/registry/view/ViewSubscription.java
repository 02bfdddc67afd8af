package io.mainstay.registry.view;

import io.mainstay.registry.api.RegistryView;
import io.mainstay.registry.api.ServiceRegistry.Subscription;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collection;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A listener's subscription to the views of a namespace. The publishing thread calls the listener,
/// unless another thread is already doing so. Changes that arrive during a call are merged into one
/// more call with the latest view. Calls therefore never overlap, views never go backwards, and the
/// latest view is always delivered.
final class ViewSubscription implements Subscription {
    private static final Logger LOG = LoggerFactory.getLogger(ViewSubscription.class);

    private final Supplier<RegistryView> currentView;
    private final Consumer<RegistryView> listener;
    private final Collection<ViewSubscription> subscriptions;
    private final AtomicInteger pendingRuns = new AtomicInteger();
    private volatile boolean closed;
    // Accessed only by the thread that raised `pendingRuns` from 0.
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
