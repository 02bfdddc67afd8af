package io.mainstay.registry.push;

import io.mainstay.common.memory.HeapSize;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceName;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// The push state of a service that has subscribers: its current view, and one [SelectionFeed] (the
/// matching instances and their recent changes) per instance filter that subscribers use. Feeds are
/// added and removed only inside the [PushEngine]'s atomic update of this service's channel entry.
/// Any thread may read.
final class ServiceChannel {

    /// A feed without instances, with its cached update and its share of the channel.
    private static final int FEED_BYTES = 1_536;

    private static final int LABEL_BYTES = 40;

    private final ServiceName name;
    private final MemoryPool memory;
    private final Clock clock;
    private final Consumer<ServiceChannel> queue;
    private final ConcurrentHashMap<InstanceSelector, SelectionFeed> feeds =
            new ConcurrentHashMap<>();
    private final PushPacer pacer = new PushPacer();

    /// Whether the channel is queued for the push thread.
    private final AtomicBoolean queued = new AtomicBoolean();

    private volatile ServiceInstancesView latest;

    /// Whether there is a change that the push thread has not picked up. Guarded by this.
    private boolean changed;

    private volatile long changedNanos;

    /// @param queue hands the channel to the push thread
    ServiceChannel(
            ServiceName name,
            ServiceInstancesView initialView,
            Clock clock,
            Consumer<ServiceChannel> queue,
            MemoryPool memory) {
        this.name = name;
        this.memory = memory;
        this.latest = initialView;
        this.clock = clock;
        this.queue = queue;
    }

    ServiceName name() {
        return name;
    }

    Collection<SelectionFeed> feeds() {
        return feeds.values();
    }

    /// Push thread only.
    PushPacer pacer() {
        return pacer;
    }

    ServiceInstancesView latest() {
        return latest;
    }

    /// Returns the time of the first change since the last round, in monotonic nanoseconds.
    long changedNanos() {
        return changedNanos;
    }

    long nowNanos() {
        return clock.nanoTime();
    }

    /// Accepts a newer view and schedules a push. Ignores a view that is not newer.
    void offer(ServiceInstancesView view) {
        synchronized (this) {
            if (view.revision() <= latest.revision()) {
                return;
            }
            if (!changed) {
                changed = true;
                changedNanos = clock.nanoTime();
            }
            latest = view;
        }
        enqueue();
    }

    /// Queues the channel for the push thread, unless it is already queued.
    void enqueue() {
        if (!queued.getAndSet(true)) {
            queue.accept(this);
        }
    }

    /// Called when the push thread picks up the channel. Any later change queues it again.
    void onDequeued() {
        synchronized (this) {
            changed = false;
        }
        queued.set(false);
    }

    /// Returns the feed of a selector, creating it if needed; `null` if there are too many.
    @Nullable SelectionFeed feed(InstanceSelector selector) {
        SelectionFeed feed = feeds.get(selector);
        if (feed == null && feeds.size() < PushEngine.MAX_SELECTORS) {
            feed = new SelectionFeed(this, selector);
            feeds.put(selector, feed);
            memory.add(feedBytes(selector));
        }
        return feed;
    }

    private long feedBytes(InstanceSelector selector) {
        return FEED_BYTES
                + 2 * HeapSize.of(name.service())
                + selector.zones().stream().mapToLong(HeapSize::of).sum()
                + selector.labels().entrySet().stream()
                        .mapToLong(
                                label ->
                                        LABEL_BYTES
                                                + HeapSize.of(label.getKey())
                                                + HeapSize.of(label.getValue()))
                        .sum();
    }

    void add(SelectionFeed feed, PushSubscription subscription) {
        if (feed.subscriptions().add(subscription)) {
            memory.add(subscription.heapBytes());
        }
    }

    /// Removes a subscription, and its feed if that has no other subscriptions.
    void remove(SelectionFeed feed, PushSubscription subscription) {
        if (feed.subscriptions().remove(subscription)) {
            memory.release(subscription.heapBytes());
        }
        if (feed.subscriptions().isEmpty() && feeds.remove(feed.selector(), feed)) {
            memory.release(feedBytes(feed.selector()));
        }
    }
}
