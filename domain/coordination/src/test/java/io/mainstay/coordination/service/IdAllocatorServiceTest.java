package io.mainstay.coordination.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.coordination.api.DistributedLocks;
import io.mainstay.coordination.api.IdSpan;
import io.mainstay.coordination.api.LockOutcome;
import io.mainstay.coordination.api.LockRequest;
import io.mainstay.coordination.api.LockView;
import io.mainstay.coordination.command.CoordinationCommand.AddToCounter;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/// Tests id generation on several nodes with unreliable clocks.
class IdAllocatorServiceTest {

    private final FakeCounters counters = new FakeCounters();

    /// A clock that jumps arbitrarily.
    private static final class JumpingClock implements Clock {
        private long nowMs = IdSpan.EPOCH_MS + 1_000_000_000L;

        @Override
        public long nanoTime() {
            return nowMs * 1_000_000;
        }

        @Override
        public long wallMs() {
            return nowMs;
        }
    }

    private static List<Long> next(IdAllocatorService ids, int count) {
        AtomicReference<@Nullable List<Long>> made = new AtomicReference<>();
        ids.next(count, made::set);
        return Objects.requireNonNull(made.get());
    }

    @Test
    void idsAreUniqueDespiteClockJumps() {
        Random random = new Random(3);
        Set<Long> all = new HashSet<>();
        JumpingClock[] clocks = {new JumpingClock(), new JumpingClock(), new JumpingClock()};
        IdAllocatorService[] nodes = new IdAllocatorService[clocks.length];
        long[] last = new long[clocks.length];
        for (int round = 0; round < 3_000; round++) {
            int nodeIndex = random.nextInt(clocks.length);
            if (nodes[nodeIndex] == null || random.nextInt(200) == 0) {
                // Restart the node, which loses its local state.
                nodes[nodeIndex] =
                        new IdAllocatorService(
                                counters, clocks[nodeIndex], new Random(random.nextInt(2)));
                last[nodeIndex] = 0;
            }
            clocks[nodeIndex].nowMs +=
                    random.nextInt(50) == 0 ? random.nextInt(-100_000, 100_000) : random.nextInt(3);
            for (long id : next(nodes[nodeIndex], 1 + random.nextInt(50))) {
                assertThat(all.add(id)).as("id %d", id).isTrue();
                assertThat(id).isGreaterThan(last[nodeIndex]);
                last[nodeIndex] = id;
            }
        }
    }

    @Test
    void idContainsItsCreationTime() {
        JumpingClock clock = new JumpingClock();
        long id = next(new IdAllocatorService(counters, clock, new Random(1)), 1).getFirst();

        assertThat((id >>> 22) + IdSpan.EPOCH_MS).isEqualTo(clock.nowMs);
    }

    private static IdSpan span(IdAllocatorService ids) {
        AtomicReference<@Nullable IdSpan> made = new AtomicReference<>();
        ids.reserveSpan(60_000, made::set);
        return Objects.requireNonNull(made.get());
    }

    private static IdAllocatorService restore(FakeCounters state, Clock clock, Random random) {
        IdAllocatorService ids = new IdAllocatorService(state, clock, random);
        AddToCounter skip = ids.skipReserved();
        state.addToCounter(skip.name(), skip.delta(), _ -> {});
        return ids;
    }

    @Test
    void restoreContinuesAboveSpansOfEarlierRestores() {
        Random random = new Random(5);
        JumpingClock clock = new JumpingClock();
        Map<String, Long> backup = Map.of();
        long lostUntilMs = 0;
        for (int round = 0; round < 300; round++) {
            clock.nowMs += 1 + random.nextInt(1 << random.nextInt(20));
            FakeCounters state = new FakeCounters();
            state.values.putAll(backup);
            IdAllocatorService ids = restore(state, clock, random);
            long floorMs = lostUntilMs;
            for (int i = 0; i < 3; i++) {
                IdSpan span = span(ids);
                assertThat(span.fromMs()).isGreaterThanOrEqualTo(floorMs);
                lostUntilMs = Math.max(lostUntilMs, span.untilMs());
                clock.nowMs += random.nextInt(1 << random.nextInt(18));
            }
            if (random.nextInt(3) == 0) {
                backup = Map.copyOf(state.values);
            }
        }
    }

    @Test
    void spansAreNotClampedAMinuteAfterRestoreOrWithALaggingClock() {
        JumpingClock clock = new JumpingClock();
        IdAllocatorService ids = restore(counters, clock, new Random(1));
        for (long stepMs : new long[] {60_000, -3_600_000}) {
            clock.nowMs += stepMs;
            IdSpan span = span(ids);
            assertThat(span.untilMs() - span.fromMs()).isEqualTo(60_000);
        }
    }

    private static final class FakeCounters implements DistributedLocks {
        private final Map<String, Long> values = new TreeMap<>();

        @Override
        public void addToCounter(String counter, long more, Consumer<@Nullable Long> done) {
            done.accept(values.merge(counter, more, Long::sum));
        }

        @Override
        public void addToCounterWithFloor(
                String counter, long more, long min, Consumer<@Nullable OptionalLong> done) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long counter(String name) {
            return values.getOrDefault(name, 0L);
        }

        @Override
        public Map<String, Long> counters() {
            return values;
        }

        @Override
        public @Nullable String describeCounterExcess(String name) {
            return null;
        }

        @Override
        public void acquire(LockRequest request, long waitMs, Consumer<LockOutcome> done) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void release(long session, String name, String holder, Consumer<LockOutcome> done) {
            throw new UnsupportedOperationException();
        }

        @Override
        public @Nullable LockView lock(String name) {
            return null;
        }

        @Override
        public Collection<LockView> locks() {
            return List.of();
        }

        @Override
        public void await(
                String name,
                Predicate<@Nullable LockView> wanted,
                long waitMs,
                Consumer<@Nullable LockView> done) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void awaitCounter(
                String name, LongPredicate wanted, long waitMs, Consumer<@Nullable Long> done) {
            throw new UnsupportedOperationException();
        }
    }
}
