package io.mainstay.client.internal;

import io.mainstay.client.Selector;
import io.mainstay.client.ServiceView;
import io.mainstay.client.ServiceView.Freshness;
import io.mainstay.client.Subscription;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// One subscriber's [Subscription] to a service in this process.
final class LocalSubscription implements Subscription {

    private final SubscriptionTracker tracker;
    private final String service;
    private final Selector selector;
    private final Callbacks callbacks;
    private final List<CoalescingListener> listeners = new CopyOnWriteArrayList<>();
    private final CountDownLatch firstView = new CountDownLatch(1);
    private volatile ServiceView view;
    private volatile boolean closed;

    LocalSubscription(
            SubscriptionTracker tracker, String service, Selector selector, Callbacks callbacks) {
        this.tracker = tracker;
        this.service = service;
        this.selector = selector;
        this.callbacks = callbacks;
        view = new ServiceView(service, 0, List.of(), Freshness.UNKNOWN, 0);
    }

    /// Called on the event loop.
    void offer(ServiceView unfiltered) {
        view =
                selector.equals(Selector.ALL)
                        ? unfiltered
                        : new ServiceView(
                                service,
                                unfiltered.revision(),
                                unfiltered.instances().stream().filter(selector::selects).toList(),
                                unfiltered.freshness(),
                                unfiltered.asOfMs());
        if (view.known()) {
            firstView.countDown();
            listeners.forEach(CoalescingListener::scheduleCallback);
        }
    }

    Selector selector() {
        return selector;
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public String service() {
        return service;
    }

    @Override
    public ServiceView view() {
        return view;
    }

    @Override
    public ServiceView awaitKnown(Duration atMost) throws InterruptedException {
        // The view's freshness shows whether the wait timed out.
        boolean arrived = firstView.await(atMost.toMillis(), TimeUnit.MILLISECONDS);
        return arrived ? view : view();
    }

    @Override
    public Subscription onChange(Consumer<ServiceView> listener) {
        CoalescingListener coalescing = new CoalescingListener(listener);
        listeners.add(coalescing);
        if (view.known()) {
            coalescing.scheduleCallback();
        }
        return this;
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            listeners.clear();
            tracker.remove(this);
        }
    }

    /// A listener with at most one scheduled callback. Changes that arrive in the meantime are
    /// merged into that callback.
    private final class CoalescingListener {
        private final Consumer<ServiceView> listener;
        private final AtomicBoolean scheduled = new AtomicBoolean();

        CoalescingListener(Consumer<ServiceView> listener) {
            this.listener = listener;
        }

        void scheduleCallback() {
            if (!scheduled.getAndSet(true)) {
                callbacks.run(
                        () -> {
                            scheduled.set(false);
                            if (!closed) {
                                listener.accept(view);
                            }
                        });
            }
        }
    }
}
