package io.mainstay.registry.shard;

import io.mainstay.common.Result;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.shard.CachedSlot.Confirmation;
import io.mainstay.registry.shard.CachedSlot.Waiter;
import io.mainstay.registry.shard.CachedSlot.Watch;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;

/// Lets readers wait until this node's views have a [ReadScope]. Thread-safe.
public final class ScopeLoader {
    private static final Logger LOG = LoggerFactory.getLogger(ScopeLoader.class);
    private static final long LOG_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

    private final SlotCache cache;
    private final Clock clock;
    private final LongSupplier tickets;
    private final IntConsumer wakeGroup;
    private volatile long nextLogAt;

    ScopeLoader(SlotCache cache, Clock clock, LongSupplier tickets, IntConsumer wakeGroup) {
        this.cache = cache;
        this.clock = clock;
        this.tickets = tickets;
        this.wakeGroup = wakeGroup;
        this.nextLogAt = clock.nanoTime();
    }

    /// See [ServiceRegistry#isKnown]. Takes no lock for a scope that is in use.
    public boolean isKnown(ReadScope scope) {
        if (touch(scope)) {
            return true;
        }
        var _ = watch(scope);
        synchronized (cache) {
            return cache.slotsOf(scope).stream().allMatch(slot -> slot.isKnown(scope));
        }
    }

    private boolean touch(ReadScope scope) {
        long now = clock.nanoTime();
        boolean isLoaded = true;
        for (CachedSlot slot : cache.slotsOf(scope)) {
            Watch watch = slot.watches.get(scope);
            if (watch != null) {
                watch.usedAt = now;
            }
            isLoaded &=
                    watch == null
                            ? scope.extent() == ReadScope.Extent.DIRECTORY && slot.hasDirectory
                            : watch.isLoaded;
        }
        return isLoaded;
    }

    /// Starts to watch a scope once its size is known. Returns why there is no room, or null.
    private @Nullable String watch(ReadScope scope) {
        Set<Integer> groups = new TreeSet<>();
        synchronized (cache) {
            List<CachedSlot> slots = cache.slotsOf(scope);
            if (scope.extent() == ReadScope.Extent.DIRECTORY
                    || !isSizeKnown(scope)
                    || slots.stream().allMatch(slot -> slot.watches.containsKey(scope))) {
                return null;
            }
            if (cache.checkRoom(scope) instanceof String excess) {
                return slots.stream().allMatch(slot -> slot.isKnown(scope)) ? null : excess;
            }
            for (CachedSlot slot : slots) {
                cache.watch(slot, scope);
                if (!slot.isAttached()) {
                    groups.add(slot.group);
                }
            }
        }
        groups.forEach(wakeGroup::accept);
        return null;
    }

    private boolean isSizeKnown(ReadScope scope) {
        return scope.extent() == ReadScope.Extent.INSTANCE
                || cache.slotsOf(scope).stream().allMatch(slot -> slot.hasDirectory);
    }

    /// Whether the scope is known, and has every change that was acknowledged more than `maxAge` ago.
    public boolean isCurrent(ReadScope scope, Duration maxAge) {
        long now = clock.nanoTime();
        return isKnown(scope)
                && cache.slotsOf(scope).stream()
                        .allMatch(
                                slot ->
                                        slot.confirmation instanceof Confirmation last
                                                && now - last.nanos() < maxAge.toNanos());
    }

    /// See [ServiceRegistry#load].
    ///
    /// @param isLinearizable whether the scope must have every change that is acknowledged by now
    public void load(ReadScope scope, boolean isLinearizable, Consumer<Result<Result.Empty>> done) {
        List<CachedSlot> slots = cache.slotsOf(scope);
        if (!isSizeKnown(scope)) {
            await(
                    slots,
                    ReadScope.DIRECTORY,
                    false,
                    result -> {
                        if (result.isApplied()) {
                            load(scope, isLinearizable, done);
                        } else {
                            done.accept(result);
                        }
                    });
        } else if (!touch(scope) && watch(scope) instanceof String excess) {
            logRejection(excess);
            done.accept(new Result.Rejected<>(Result.Kind.UNAVAILABLE, excess));
        } else {
            await(slots, scope, isLinearizable, done);
        }
    }

    /// Some clients, such as Spring's for Eureka, get only a status code.
    private void logRejection(String reason) {
        if (clock.nanoTime() - nextLogAt >= 0) {
            nextLogAt = clock.nanoTime() + LOG_INTERVAL_NANOS;
            LOG.warn("Rejected a read of the registry: {}", reason);
        }
    }

    /// Runs `done` once the views have a write that this node has made, or its shard does not respond.
    void awaitWrite(InstanceKey key, long revision, Runnable done) {
        ReadScope scope = ReadScope.of(key);
        CachedSlot slot = cache.slotOf(scope.serviceName());
        boolean isVisible;
        synchronized (cache) {
            isVisible = slot.isAttached() && slot.revision >= revision;
            if (!isVisible) {
                cache.watch(slot, scope);
            }
        }
        if (isVisible) {
            done.run();
        } else {
            await(List.of(slot), scope, true, _ -> done.run());
        }
    }

    private void await(
            List<CachedSlot> slots,
            ReadScope scope,
            boolean isLinearizable,
            Consumer<Result<Result.Empty>> done) {
        AtomicInteger remaining = new AtomicInteger();
        Consumer<Result<Result.Empty>> onResult =
                result -> {
                    if (result.isApplied()
                            ? remaining.decrementAndGet() == 0
                            : remaining.getAndSet(-1) > 0) {
                        done.accept(result);
                    }
                };
        Set<Integer> groups = new TreeSet<>();
        synchronized (cache) {
            Waiter waiter =
                    new Waiter(
                            scope,
                            isLinearizable ? tickets.getAsLong() : 0,
                            clock.nanoTime(),
                            onResult);
            for (CachedSlot slot : slots) {
                if (isLinearizable || !slot.isKnown(scope)) {
                    remaining.incrementAndGet();
                    slot.waiters.add(waiter);
                    groups.add(slot.group);
                }
            }
        }
        if (groups.isEmpty()) {
            done.accept(Result.DONE);
        }
        groups.forEach(wakeGroup::accept);
    }

    /// Returns a service for its subscribers, with the revision -1 while it is not known.
    public ServiceInstancesView subscribedView(ServiceName name) {
        ReadScope scope = ReadScope.of(name);
        CachedSlot slot = cache.slotOf(name);
        var _ = isKnown(scope);
        synchronized (cache) {
            if (!slot.isKnown(scope)) {
                return ServiceInstancesView.empty(name, -1);
            }
            cache.watch(slot, scope);
            return cache.knownView(slot, name);
        }
    }

    /// Returns the sum of all slots' revisions, which grows with every change.
    public long revisionSum() {
        return cache.slots.stream().mapToLong(slot -> slot.revision).sum();
    }
}
