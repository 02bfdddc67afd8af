package io.mainstay.registry.shard;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.registry.shard.CachedSlot.Confirmation;
import io.mainstay.registry.shard.CachedSlot.Waiter;
import io.mainstay.registry.shard.FeedProtocol.FeedPage;
import io.mainstay.registry.shard.FeedProtocol.Pull;
import io.mainstay.registry.state.RegistryMachine;
import io.mainstay.registry.state.ShardMap;
import io.mainstay.registry.state.SlotStore;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Keeps the cached slots of one raft group current, from a local replica or else from the leader,
/// and completes their waiters. Thread-safe; its state is guarded by the [SlotCache].
final class GroupFollower {
    private static final long POLL_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long RETRY_NANOS = Duration.ofMillis(50).toNanos();

    /// The wait for a group that does not respond. A Nacos client times out after three seconds.
    private static final long SILENCE_NANOS = Duration.ofMillis(2_500).toNanos();

    private static final long MAX_WAIT_NANOS = Duration.ofSeconds(10).toNanos();

    private final int group;
    private final ShardContext context;
    private final SlotCache cache;
    private final ReplicatedService<RegistryMachine, Result<Long>> replicas;
    private final LongSupplier tickets;
    private final Consumer<ShardMap> onMap;
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    private long session;
    private long sequence;
    private @Nullable FeedRound round;

    /// The round's request that has no response yet.
    private @Nullable Pull pull;

    private boolean hasPullFailed;
    private @Nullable Confirmation localRead;
    private volatile boolean hasChanged;
    private long pollAt;
    private long pullAt;
    private long readAt;
    private long pulledAt;
    private volatile long respondedAt;

    GroupFollower(
            int group,
            ShardContext context,
            SlotCache cache,
            ReplicatedService<RegistryMachine, Result<Long>> replicas,
            LongSupplier tickets,
            Consumer<ShardMap> onMap) {
        this.onMap = onMap;
        this.group = group;
        this.context = context;
        this.cache = cache;
        this.replicas = replicas;
        this.tickets = tickets;
        this.respondedAt = context.nanoTime();
        this.pollAt = respondedAt;
        this.pullAt = respondedAt;
        this.readAt = respondedAt;
    }

    boolean isReachable() {
        var replica = replicas.serving(group);
        return (replica != null && replica.group().hasLiveLeader())
                || context.nanoTime() - respondedAt < SILENCE_NANOS;
    }

    /// Takes no lock, because it runs on the event loop of the links between nodes.
    void onChanged() {
        hasChanged = true;
        schedule();
    }

    /// Has [#run] called soon. The caller must not hold the lock.
    void schedule() {
        if (!isScheduled.getAndSet(true)) {
            context.execute(
                    () -> {
                        isScheduled.set(false);
                        run();
                    });
        }
    }

    /// Takes every step that is due. The caller must not hold the lock.
    void run() {
        List<Runnable> actions = new ArrayList<>();
        synchronized (cache) {
            List<CachedSlot> slots = slots();
            slots.forEach(slot -> completeWaiters(slot, actions));
            startLocalRead(slots, actions);
            startRound(slots.stream().filter(slot -> !slot.isAttached()).toList(), actions);
        }
        actions.forEach(Runnable::run);
    }

    private List<CachedSlot> slots() {
        return cache.slotsIn(group);
    }

    private void completeWaiters(CachedSlot slot, List<Runnable> actions) {
        slot.waiters.removeIf(
                waiter -> {
                    Result<Result.Empty> result = resultOf(slot, waiter);
                    return result != null && actions.add(() -> waiter.done().accept(result));
                });
    }

    private @Nullable Result<Result.Empty> resultOf(CachedSlot slot, Waiter waiter) {
        if (slot.isKnown(waiter.scope()) && slot.isConfirmedAfter(waiter.ticket())) {
            return Result.DONE;
        }
        long now = context.nanoTime();
        long waited = now - waiter.sinceNanos();
        return waited > MAX_WAIT_NANOS || Math.min(waited, now - respondedAt) > SILENCE_NANOS
                ? new Result.Rejected<>(
                        Result.Kind.UNAVAILABLE,
                        "This node gets no response from the leader of raft group %s; try again, or use another node."
                                .formatted(GroupInfo.of(group).name()))
                : null;
    }

    private void startLocalRead(List<CachedSlot> slots, List<Runnable> actions) {
        var replica = replicas.serving(group);
        long now = context.nanoTime();
        if (replica == null
                || now - readAt < 0
                || (localRead != null && now - localRead.nanos() < SILENCE_NANOS)
                || slots.stream().allMatch(slot -> slot.isAttached() && slot.waiters.isEmpty())) {
            return;
        }
        Confirmation read = new Confirmation(tickets.getAsLong(), now);
        localRead = read;
        actions.add(
                () ->
                        replica.read(
                                machine -> onReadable(machine, read),
                                result -> {
                                    synchronized (cache) {
                                        if (read.equals(localRead)) {
                                            localRead = null;
                                        }
                                        readAt =
                                                context.nanoTime()
                                                        + (result.orElse(false) ? 0 : RETRY_NANOS);
                                    }
                                    schedule();
                                }));
    }

    /// Attaches and confirms the slots that a current replica holds, and returns whether those are all.
    private boolean onReadable(RegistryMachine machine, Confirmation read) {
        synchronized (cache) {
            respondedAt = context.nanoTime();
            SlotStore store = machine.slots();
            cache.attach(
                    slots().stream()
                            .filter(
                                    slot ->
                                            !slot.isAttached()
                                                    && store.ownership().isReadable(slot.number)
                                                    && store.revisionOf(slot.number)
                                                            >= slot.highestRevision)
                            .toList(),
                    machine);
            cache.attachedTo(machine).forEach(slot -> slot.confirmation = read);
            return slots().stream().allMatch(slot -> machine.equals(slot.source));
        }
    }

    private void startRound(List<CachedSlot> slots, List<Runnable> actions) {
        long now = context.nanoTime();
        if (round != null && pull != null) {
            if (hasPullFailed ? now - pullAt < 0 : now - pulledAt < MAX_WAIT_NANOS) {
                return;
            }
            if (pull.sequence() > 0 && slots.stream().anyMatch(slot -> slot.isSubscribed)) {
                actions.add(send(round, pull));
                return;
            }
            round = null;
            pull = null;
            slots().forEach(cache::unsubscribe);
        }
        boolean isLinearizable =
                now - pollAt >= 0
                        || slots.stream()
                                .anyMatch(
                                        slot ->
                                                !slot.isSubscribed
                                                        || !slot.added.isEmpty()
                                                        || !slot.waiters.isEmpty());
        if (slots.isEmpty() || now - pullAt < 0 || !(isLinearizable || hasChanged)) {
            return;
        }
        if (slots.stream().noneMatch(slot -> slot.isSubscribed)) {
            session = context.platform().random().nextLong(Long.MAX_VALUE);
            sequence = 0;
        }
        hasChanged = false;
        // All groups are polled together, so that their requests share packets and wake-ups.
        pollAt = isLinearizable ? now + POLL_NANOS - Math.floorMod(now, POLL_NANOS) : pollAt;
        FeedRound started =
                new FeedRound(
                        cache,
                        slots,
                        isLinearizable ? new Confirmation(tickets.getAsLong(), now) : null);
        round = started;
        actions.add(preparePull(started, isLinearizable, started.request));
    }

    private Runnable preparePull(
            FeedRound current, boolean isLinearizable, List<FeedProtocol.SlotWatches> watches) {
        Pull request =
                new Pull(
                        context.rpc().transport().self(),
                        session,
                        sequence++,
                        isLinearizable,
                        watches);
        return send(current, request);
    }

    private Runnable send(FeedRound current, Pull request) {
        pull = request;
        hasPullFailed = false;
        pulledAt = context.nanoTime();
        return () ->
                context.runtime()
                        .leaderCalls()
                        .call(
                                group,
                                FeedProtocol.PULL,
                                request,
                                result ->
                                        context.execute(
                                                () -> onResponse(current, request, result)));
    }

    private void onResponse(FeedRound current, Pull request, Result<FeedPage> result) {
        Runnable next = this::run;
        synchronized (cache) {
            if (!request.equals(pull)) {
                return;
            }
            if (result instanceof Result.Applied<FeedPage>(FeedPage page)) {
                respondedAt = context.nanoTime();
                pullAt =
                        respondedAt
                                + (current.apply(page, context.meta().timeMs()) ? 0 : RETRY_NANOS);
                if (page.map() instanceof ShardMap map) {
                    onMap.accept(map);
                }
                if (page.isLast()) {
                    round = null;
                    pull = null;
                } else {
                    next = preparePull(current, false, List.of());
                }
            } else {
                hasPullFailed = true;
                pullAt = context.nanoTime() + RETRY_NANOS;
            }
        }
        next.run();
    }
}
