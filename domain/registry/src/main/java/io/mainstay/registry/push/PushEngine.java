package io.mainstay.registry.push;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.state.AppliedChanges;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/// Pushes service changes to subscribers. Owns no thread: [#runOnce] does the work that is due and
/// returns how long to sleep, and `wake` is called when new work arrives.
///
/// The first change of a service after an idle period is sent immediately, and later ones are
/// batched ([PushPacer]). All subscribers with the same [InstanceSelector] and revision share one
/// [ServiceDelta]. A slow subscriber gets one merged delta when it is ready again.
/// [PushRateLimiter] limits the total bandwidth. A subscriber's revision never decreases.
public final class PushEngine implements AppliedChanges.Sink {

    /// Maximum distinct selectors per service. Each one is filtered and encoded separately.
    public static final int MAX_SELECTORS = 256;

    private static final long IDLE_WAIT_NANOS = 1_000_000_000L;

    /// The subscriptions that each client may have in a full pool.
    private static final int ALLOWANCE = 16;

    private final Clock clock;
    private final MemoryPool memory;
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

    // Confined to the push thread.
    private final List<ServiceChannel> batching = new ArrayList<>();
    private final Deque<PushSubscription> due = new ArrayDeque<>();

    /// @param currentView returns the current view of a service; for a service without instances,
    ///     an empty view whose revision is not older than its removal. Subscribers wait while it is negative
    /// @param bytesPerSecond limit for all pushes together; 0 for none
    /// @param wake makes the push thread call [#runOnce]; called from any thread
    public PushEngine(
            Clock clock,
            Function<ServiceName, ServiceInstancesView> currentView,
            long bytesPerSecond,
            Runnable wake,
            MemoryPool memory) {
        this.clock = clock;
        this.memory = memory;
        this.currentView = currentView;
        this.wake = wake;
        this.rateLimiter = new PushRateLimiter(bytesPerSecond, clock.nanoTime());
    }

    /// Whether there is memory for a further subscription or selector. [#subscribe] does not check.
    ///
    /// @param held the number of the client's subscriptions
    public boolean hasRoom(int held) {
        return memory.wouldAdmit(1) || (held < ALLOWANCE && !memory.isOverdrawn());
    }

    /// Whether there is memory for a client that a rejection would disconnect. It may exceed the limit
    /// by a quarter, which leaves room for the first subscriptions of other clients.
    public boolean hasReserve() {
        return memory.usedBytes() / 5 < memory.limitBytes() / 4;
    }

    /// Subscribes to a service. The first push follows shortly and confirms the subscriber's
    /// revision, even if nothing changed.
    ///
    /// @param revision the revision that the subscriber already has, for this selector and from
    ///     this cluster; 0 if none
    /// @param clientName for display
    /// @return `null` if the service already has [#MAX_SELECTORS] other selectors
    public @Nullable PushSubscription subscribe(
            String namespace,
            String service,
            InstanceSelector selector,
            long revision,
            String clientName,
            PushSubscriber subscriber) {
        ServiceName name = new ServiceName(namespace, service);
        ServiceInstancesView initial = currentView.apply(name);
        AtomicReference<@Nullable PushSubscription> created = new AtomicReference<>();
        channels.compute(
                name,
                (absent, existing) -> {
                    ServiceChannel channel =
                            existing != null
                                    ? existing
                                    : new ServiceChannel(
                                            absent, initial, clock, this::enqueue, memory);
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
                        channel.add(feed, subscription);
                        created.set(subscription);
                    }
                    return channel;
                });
        PushSubscription subscription = created.get();
        if (subscription != null) {
            // Pick up changes that were applied before the channel became visible.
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
                        channel.add(feed, subscription);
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
        applied.services().forEach(this::offer);
    }

    public void offer(ServiceInstancesView view) {
        ServiceChannel channel = channels.get(view.name());
        if (channel != null) {
            channel.offer(view);
        }
    }

    /// Returns a live view of the services that have subscribers.
    public Set<ServiceName> subscribedServices() {
        return Collections.unmodifiableSet(channels.keySet());
    }

    /// Whether the subscribers of a service wait for its first view.
    public boolean awaitsView(ServiceName name) {
        ServiceChannel channel = channels.get(name);
        return channel != null && channel.latest().revision() < 0;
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

    /// Does the work that is due, and returns the nanoseconds until the next call. Must be called
    /// from a single thread.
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

    /// Pushes to the subscribers that are due, as far as the rate limit allows. Returns the
    /// nanoseconds until it can continue, or 0 if all are done.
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

    /// @param subscriptions number of matching subscriptions
    /// @param behind number of those that have not been sent the current revision
    /// @param slowest the requested number of subscriptions, longest lag first
    public record SubscriptionListing(
            long subscriptions, long behind, List<PushSubscription> slowest) {}

    /// Lists the subscriptions of a namespace.
    ///
    /// @param service empty for all services
    /// @param max maximum length of the list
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

    /// @param subscriptions number of current subscriptions
    /// @param behind number of those that have not been sent the current revision
    /// @param lagNanos lag of the slowest subscriber
    /// @param pushes updates sent since startup; `bytes` is their total size
    /// @param full number of full updates; `merged` counts updates that covered more than one round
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
