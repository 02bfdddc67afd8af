package io.mainstay.registry.push;

import io.mainstay.platform.Clock;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.state.AppliedChanges;
import io.mainstay.registry.state.ServiceName;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/// Tells subscribers of services what changed. It owns no thread: [#runOnce] does what is due and
/// says how long there is nothing to do; `wake` is called when there is.
///
/// The first change of a service after a quiet time leaves at once, the next ones are gathered
/// ([PushPacer]); all subscribers with one [InstanceSelector] that are at one revision share one
/// [ServiceDelta]; who is slow is told once when it is ready, from where it was; all together send
/// no more than a bound allows ([PushRateLimiter]). A subscriber's revision never goes back.
public final class PushEngine implements AppliedChanges.Sink {

    /// Selectors of one service at a time: each is filtered and encoded for itself.
    public static final int MAX_SELECTORS = 256;

    private static final long IDLE_WAIT_NANOS = 1_000_000_000L;

    private final Clock clock;
    private final Function<ServiceName, ServiceInstancesView> currentView;
    private final Runnable wake;
    private final PushRateLimiter rateLimiter;
    private final ConcurrentHashMap<ServiceName, ServiceChannel> channels =
            new ConcurrentHashMap<>();
    private final Queue<ServiceChannel> changed = new ConcurrentLinkedQueue<>();
    private final Queue<PushSubscription> catchingUp = new ConcurrentLinkedQueue<>();
    private final LongAdder pushes = new LongAdder();
    private final LongAdder full = new LongAdder();
    private final LongAdder merged = new LongAdder();
    private final LongAdder bytes = new LongAdder();
    private final LongAdder waits = new LongAdder();

    // Of the push thread.
    private final List<ServiceChannel> batching = new ArrayList<>();
    private final Deque<PushSubscription> due = new ArrayDeque<>();

    /// @param currentView the view of a service as it is now; of one without instances an empty one
    ///     at a revision that is not
    ///     behind its end
    /// @param bytesPerSecond bound of all pushes together; 0 for none
    /// @param wake lets the push thread call [#runOnce]; any thread calls it
    public PushEngine(
            Clock clock,
            Function<ServiceName, ServiceInstancesView> currentView,
            long bytesPerSecond,
            Runnable wake) {
        this.clock = clock;
        this.currentView = currentView;
        this.wake = wake;
        this.rateLimiter = new PushRateLimiter(bytesPerSecond, clock.nanoTime());
    }

    /// Subscribes; the first push comes soon and says where the subscriber stands, also if nothing
    /// changed.
    ///
    /// @param revision that the subscriber has under this selector, of this cluster; 0 if none
    /// @param clientName for people
    /// @return `null` if the service has [#MAX_SELECTORS] other selectors
    public @Nullable PushSubscription subscribe(
            String namespace,
            String service,
            InstanceSelector selector,
            long revision,
            String clientName,
            PushSubscriber subscriber) {
        ServiceName name = new ServiceName(namespace, service);
        AtomicReference<@Nullable PushSubscription> created = new AtomicReference<>();
        channels.compute(
                name,
                (absent, existing) -> {
                    ServiceChannel channel =
                            existing != null
                                    ? existing
                                    : new ServiceChannel(
                                            absent, currentView.apply(absent), clock, this::enqueue);
                    SelectionFeed feed = channel.feed(selector);
                    if (feed != null) {
                        PushSubscription subscription =
                                new PushSubscription(
                                        this,
                                        feed,
                                        subscriber,
                                        clientName,
                                        Math.max(0, revision),
                                        clock.nanoTime());
                        feed.subscriptions().add(subscription);
                        created.set(subscription);
                    }
                    return channel;
                });
        PushSubscription subscription = created.get();
        if (subscription != null) {
            // What was applied before the channel could be seen is seen now.
            subscription.feed().channel().offer(currentView.apply(name));
            scheduleCatchUp(subscription);
        }
        return subscription;
    }

    boolean select(PushSubscription subscription, InstanceSelector selector) {
        AtomicBoolean accepted = new AtomicBoolean();
        channels.computeIfPresent(
                subscription.name(),
                (name, channel) -> {
                    SelectionFeed old = subscription.feed();
                    SelectionFeed feed = subscription.isClosed() ? null : channel.feed(selector);
                    if (feed != null) {
                        feed.subscriptions().add(subscription);
                        subscription.switchFeed(feed, clock.nanoTime());
                        if (feed != old) {
                            channel.remove(old, subscription);
                        }
                        accepted.set(true);
                    }
                    return channel;
                });
        if (accepted.get()) {
            scheduleCatchUp(subscription);
        }
        return accepted.get();
    }

    void remove(PushSubscription subscription) {
        channels.computeIfPresent(
                subscription.name(),
                (name, channel) -> {
                    channel.remove(subscription.feed(), subscription);
                    return channel.feeds().isEmpty() ? null : channel;
                });
    }

    @Override
    public void applied(AppliedChanges applied) {
        for (ServiceInstancesView view : applied.services()) {
            ServiceChannel channel =
                    channels.get(new ServiceName(view.namespace(), view.service()));
            if (channel != null) {
                channel.offer(view);
            }
        }
    }

    private void enqueue(ServiceChannel channel) {
        changed.add(channel);
        wake.run();
    }

    void scheduleCatchUp(PushSubscription subscription) {
        catchingUp.add(subscription);
        wake.run();
    }

    void onSent(ServiceDelta delta, int sentBytes) {
        pushes.increment();
        full.add(delta.full() ? 1 : 0);
        merged.add(!delta.full() && delta.rounds() > 1 ? 1 : 0);
        bytes.add(sentBytes);
        rateLimiter.consume(sentBytes);
    }

    void onSubscriberBlocked() {
        waits.increment();
    }

    /// Does what is due; returns the nanoseconds until it wants to be called again. One thread only.
    public long runOnce() {
        for (ServiceChannel next = changed.poll(); next != null; next = changed.poll()) {
            batching.add(next);
        }
        for (PushSubscription next = catchingUp.poll(); next != null; next = catchingUp.poll()) {
            due.addLast(next);
        }
        long waitNanos = pushDue();
        if (waitNanos > 0) {
            return waitNanos;
        }
        long now = clock.nanoTime();
        waitNanos = IDLE_WAIT_NANOS;
        for (int i = 0; i < batching.size(); ) {
            ServiceChannel channel = batching.get(i);
            long delayNanos = channel.pacer().waitNanos(now);
            if (delayNanos > 0) {
                waitNanos = Math.min(waitNanos, delayNanos);
                i++;
                continue;
            }
            batching.remove(i);
            channel.onDequeued();
            long startNanos = clock.nanoTime();
            for (SelectionFeed feed : channel.feeds()) {
                if (feed.startRound()) {
                    due.addAll(feed.subscriptions());
                }
            }
            long throttleNanos = pushDue();
            channel.pacer().onRoundCompleted(startNanos, clock.nanoTime());
            if (throttleNanos > 0) {
                return throttleNanos;
            }
        }
        return waitNanos;
    }

    /// Tells those who are due as far as the budget goes; returns the nanoseconds until it goes further, 0 if all are told.
    private long pushDue() {
        while (!due.isEmpty()) {
            long waitNanos = rateLimiter.waitNanos(clock.nanoTime());
            if (waitNanos > 0) {
                return waitNanos;
            }
            due.removeFirst().advance();
        }
        return 0;
    }

    /// @param subscriptions of what was asked for
    /// @param behind of them, those that have not been told what there is
    /// @param slowest those that are behind for longest first, as many as were asked for
    public record SubscriptionListing(long subscriptions, long behind, List<PushSubscription> slowest) {}

    /// Subscriptions of a namespace.
    ///
    /// @param service empty for every service
    /// @param max longer lists are cut
    public SubscriptionListing subscriptions(String namespace, String service, int max) {
        record Lag(long nanos, PushSubscription subscription) {}
        Comparator<Lag> order =
                Comparator.comparingLong(Lag::nanos)
                        .reversed()
                        .thenComparing(lag -> lag.subscription().name())
                        .thenComparing(lag -> lag.subscription().clientName());
        PriorityQueue<Lag> found = new PriorityQueue<>(order.reversed());
        long all = 0;
        long behind = 0;
        for (ServiceChannel channel : channels.values()) {
            if (channel.name().namespace().equals(namespace)
                    && (service.isEmpty() || channel.name().service().equals(service))) {
                for (SelectionFeed feed : channel.feeds()) {
                    for (PushSubscription subscription : feed.subscriptions()) {
                        all++;
                        behind += subscription.isBehind() ? 1 : 0;
                        found.add(new Lag(subscription.lagNanos(), subscription));
                        if (found.size() > max) {
                            found.remove();
                        }
                    }
                }
            }
        }
        return new SubscriptionListing(
                all, behind, found.stream().sorted(order).map(Lag::subscription).toList());
    }

    long nanoTime() {
        return clock.nanoTime();
    }

    /// @param subscriptions present
    /// @param behind of them, those that have not been told what there is
    /// @param lagNanos for how long the one is behind that is so for longest
    /// @param pushes sent since the start, `bytes` their size
    /// @param full of them, those that said everything, `merged` those that covered more than one round
    /// @param waits how often a subscriber was not ready
    public record Totals(
            long subscriptions,
            long behind,
            long lagNanos,
            long pushes,
            long full,
            long merged,
            long bytes,
            long waits) {}

    public Totals totals() {
        long subscriptions = 0;
        long behind = 0;
        long lagNanos = 0;
        for (ServiceChannel channel : channels.values()) {
            for (SelectionFeed feed : channel.feeds()) {
                for (PushSubscription subscription : feed.subscriptions()) {
                    subscriptions++;
                    behind += subscription.isBehind() ? 1 : 0;
                    lagNanos = Math.max(lagNanos, subscription.lagNanos());
                }
            }
        }
        return new Totals(
                subscriptions,
                behind,
                lagNanos,
                pushes.sum(),
                full.sum(),
                merged.sum(),
                bytes.sum(),
                waits.sum());
    }
}
