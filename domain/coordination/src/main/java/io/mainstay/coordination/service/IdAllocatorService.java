package io.mainstay.coordination.service;

import io.mainstay.coordination.api.DistributedLocks;
import io.mainstay.coordination.api.IdAllocator;
import io.mainstay.coordination.api.IdSpan;
import io.mainstay.coordination.command.CoordinationCommand.AddToCounter;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Implements [IdAllocator] with one replicated counter per worker number. The counter holds the
/// millisecond up to which that worker's ids are reserved, and a caller owns the range that it
/// adds.
///
/// Uniqueness needs neither leases nor correct clocks: a node with a slow clock, or one that was
/// paused, simply reserves different milliseconds.
final class IdAllocatorService implements IdAllocator {

    /// The counter that holds the first millisecond that is safe to use after a restore.
    private static final String FLOOR = COUNTER_PREFIX + "floor";

    /// Max distance by which reserved ids may be ahead of the clock: [#MAX_AHEAD_MS] plus a
    /// one-minute span, with a wide margin for clock skew and for bursts that exhaust all workers.
    private static final long RESERVED_AHEAD_MS = 10 * 60_000;

    /// Length of the span that [#next] reserves. Its unused ids are lost.
    private static final int LOCAL_SPAN_MS = 1_000;

    /// A worker whose counter is further ahead of the clock is skipped if another is available.
    private static final long MAX_AHEAD_MS = 10_000;

    private static final int MAX_ATTEMPTS = 8;

    private final DistributedLocks locks;
    private final Clock clock;
    private final RandomGenerator random;

    /// Guarded by this object, as is the next field.
    private @Nullable IdSpan localSpan;

    private long lastUsedIndex;

    IdAllocatorService(DistributedLocks locks, Clock clock, RandomGenerator random) {
        this.locks = locks;
        this.clock = clock;
        this.random = random;
    }

    private long now() {
        return Math.max(0, clock.wallMs() - IdSpan.EPOCH_MS);
    }

    /// The first millisecond that a new span may have.
    private long earliestMs() {
        return Math.max(now(), locks.counter(FLOOR));
    }

    /// The command that skips all ids that a lost history may have reserved.
    AddToCounter skipReserved() {
        long floor = locks.counter(FLOOR);
        long ahead = now() + RESERVED_AHEAD_MS;
        // A floor above that means that this clock is behind the one of the previous restore.
        return new AddToCounter(FLOOR, floor > ahead ? RESERVED_AHEAD_MS : ahead - floor);
    }

    /// The latest end of a span that is handed out now.
    ///
    /// After a restore, ids run ahead of the clock. The next restore knows only its own clock, so
    /// no span may pass the floor that it would set a millisecond from now. There is no limit if
    /// the clock is behind the time of the restore, since it would stop all ids.
    private long maxUntilMs() {
        long now = now();
        long floor = locks.counter(FLOOR);
        long ahead = now + RESERVED_AHEAD_MS;
        return floor > now && floor <= ahead ? ahead + 1 : Long.MAX_VALUE;
    }

    @Override
    public void reserveSpan(int lengthMs, Consumer<@Nullable IdSpan> done) {
        int worker = chooseWorker();
        String counter = COUNTER_PREFIX + worker;
        // Skip the milliseconds that have already passed.
        long elapsedMs = Math.max(0, earliestMs() - locks.counter(counter));
        locks.addToCounter(
                counter,
                elapsedMs + lengthMs,
                until ->
                        done.accept(
                                until == null ? null : clampSpan(worker, until - lengthMs, until)));
    }

    /// The part of a reserved span before [#maxUntilMs]; `null` if that is empty.
    private @Nullable IdSpan clampSpan(int worker, long fromMs, long untilMs) {
        long endMs = Math.min(untilMs, maxUntilMs());
        return endMs > fromMs ? new IdSpan(worker, fromMs, endMs) : null;
    }

    /// Picks a random worker that is not too far ahead of the clock, if a few attempts find one.
    private int chooseWorker() {
        long maxFromMs = Math.min(earliestMs() + MAX_AHEAD_MS, maxUntilMs() - 1);
        int candidate = random.nextInt(IdSpan.WORKERS);
        for (int left = MAX_ATTEMPTS;
                left > 0 && locks.counter(COUNTER_PREFIX + candidate) > maxFromMs;
                left--) {
            candidate = random.nextInt(IdSpan.WORKERS);
        }
        return candidate;
    }

    @Override
    public void next(int count, Consumer<@Nullable List<Long>> done) {
        List<Long> ids = takeFromLocalSpan(count);
        if (!ids.isEmpty()) {
            done.accept(ids);
            return;
        }
        reserveSpan(
                LOCAL_SPAN_MS,
                span -> {
                    if (span == null) {
                        done.accept(null);
                    } else {
                        adoptSpan(span);
                        next(count, done);
                    }
                });
    }

    private synchronized void adoptSpan(IdSpan span) {
        // Ignore a span that arrives too late, so that this node's ids keep increasing.
        if (localSpan == null || span.untilMs() > localSpan.untilMs()) {
            localSpan = span;
            lastUsedIndex = Math.max(lastUsedIndex, span.fromMs() * IdSpan.SEQUENCES_PER_MS - 1);
        }
    }

    /// Returns `count` ids, or an empty list if the local span has too few left.
    private synchronized List<Long> takeFromLocalSpan(int count) {
        IdSpan span = localSpan;
        if (span == null) {
            return List.of();
        }
        long first = Math.max(lastUsedIndex + 1, now() * IdSpan.SEQUENCES_PER_MS);
        if (first + count > span.untilMs() * IdSpan.SEQUENCES_PER_MS) {
            return List.of();
        }
        List<Long> ids = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            ids.add(span.id(first + i));
        }
        lastUsedIndex = first + count - 1;
        return ids;
    }
}
