package io.mainstay.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.Clock;
import io.mainstay.platform.Threads;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Tests when publishers are blocked, with fake memory and time, and tests the real memory probe.
class ResourceAlarmTest {

    private static final long HEAP = 1_000;
    private static final long BUFFERS = 500;

    private final FakeMemory memory = new FakeMemory();
    private final FakeClock clock = new FakeClock();
    private final FakeThreads threads = new FakeThreads();
    private boolean diskFull;

    private static final class FakeMemory implements MemoryProbe {
        long used;
        long live;
        long direct;
        int collections;

        /// The live size that the next collection finds, if it differs from the last one.
        long liveAfterNextGc = -1;

        @Override
        public Reading read() {
            return new Reading(Math.max(used, live), live, HEAP, direct, BUFFERS);
        }

        @Override
        public void collect() {
            collections++;
            live = liveAfterNextGc < 0 ? live : liveAfterNextGc;
            used = live;
        }
    }

    private static final class FakeClock implements Clock {
        long nanos;

        @Override
        public long wallMs() {
            return nanos / 1_000_000;
        }

        @Override
        public long nanoTime() {
            return nanos;
        }

        void pass(Duration time) {
            nanos += time.toNanos();
        }
    }

    private static final class FakeThreads implements Threads {
        Runnable work = () -> {};

        @Override
        public Handle start(String name, Runnable body) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Handle every(String name, Duration period, Runnable every) {
            work = every;
            return () -> {};
        }

        @Override
        public Handle startVirtual(String name, Runnable body) {
            throw new UnsupportedOperationException();
        }
    }

    private MemoryAlarm alarm(int percent) {
        return new MemoryAlarm(memory, percent, clock);
    }

    @Test
    void alarmIsRaisedAtWatermarkAndClearedBelowIt() {
        MemoryAlarm alarm = alarm(80);
        clock.pass(MemoryAlarm.MIN_GC_INTERVAL);
        memory.live = 799;
        assertThat(alarm.check()).isFalse();
        memory.live = 800;
        assertThat(alarm.check()).isTrue();
        memory.live = 760;
        assertThat(alarm.check()).isTrue();
        memory.live = 749;
        assertThat(alarm.check()).isFalse();
        memory.live = 760;
        assertThat(alarm.check()).isFalse();
        memory.live = 740;
        memory.direct = 400;
        assertThat(alarm.check()).isTrue();
        memory.direct = 300;
        assertThat(alarm.check()).isFalse();
        assertThat(memory.collections).as("only to confirm the heap alarm").isOne();
    }

    @Test
    void heapAlarmTriggersPeriodicGc() {
        MemoryAlarm alarm = alarm(80);
        memory.live = 900;
        for (int i = 0; i < 601; i++) {
            alarm.check();
            clock.pass(Duration.ofMillis(100));
        }
        assertThat(memory.collections).isEqualTo(6);
        memory.live = 100;
        memory.direct = 500;
        clock.pass(Duration.ofMinutes(1));
        assertThat(alarm.check()).isTrue();
        assertThat(memory.collections).as("buffers are not the collector's").isEqualTo(6);
    }

    @Test
    void nearlyFullHeapTriggersEarlyGc() {
        MemoryAlarm alarm = alarm(80);
        clock.pass(Duration.ofMinutes(1));
        memory.live = 300;
        memory.used = 899;
        assertThat(alarm.check()).isFalse();
        assertThat(memory.collections).isZero();
        memory.used = 900;
        assertThat(alarm.check()).as("it was garbage").isFalse();
        assertThat(memory.collections).isEqualTo(1);
        memory.used = 950;
        memory.liveAfterNextGc = 850;
        assertThat(alarm.check()).as("not so soon again").isFalse();
        clock.pass(Duration.ofSeconds(1));
        assertThat(alarm.check()).isTrue();
        assertThat(memory.collections).isEqualTo(2);
    }

    @Test
    void garbageThatACollectionHasLeftRaisesNoAlarm() {
        MemoryAlarm alarm = alarm(80);
        clock.pass(Duration.ofMinutes(1));
        memory.live = 850;
        memory.liveAfterNextGc = 770;

        assertThat(alarm.check()).isFalse();
        assertThat(alarm.check()).isFalse();
        memory.live = 850;
        assertThat(alarm.check()).as("too soon for another collection").isFalse();
        assertThat(memory.collections).isEqualTo(1);
    }

    @Test
    void buffersBelowTheWatermarkDoNotProlongAHeapAlarm() {
        MemoryAlarm alarm = alarm(80);
        clock.pass(MemoryAlarm.MIN_GC_INTERVAL);
        memory.live = 800;
        memory.direct = 390;
        assertThat(alarm.check()).isTrue();
        memory.live = 700;
        assertThat(alarm.check()).isFalse();
    }

    @Test
    void listenersAreNotifiedOfBlockAndUnblock() {
        ResourceAlarm alarm = new ResourceAlarm(() -> diskFull, () -> false, alarm(80), threads);
        List<String> heard = new ArrayList<>();
        alarm.addListener(() -> heard.add(alarm.isBlocked() ? alarm.reason() : "go on"));
        threads.work.run();
        clock.pass(MemoryAlarm.MIN_GC_INTERVAL);
        memory.live = 900;
        threads.work.run();
        threads.work.run();
        diskFull = true;
        threads.work.run();
        assertThat(alarm.reason()).isEqualTo("low on memory & disk");
        memory.live = 0;
        threads.work.run();
        assertThat(alarm.reason()).isEqualTo("low on disk");
        diskFull = false;
        threads.work.run();
        assertThat(heard).containsExactly("low on memory", "go on");
    }

    @Test
    void realProbeReportsLiveDataWithoutGarbage() {
        JvmMemoryProbe real = new JvmMemoryProbe();
        real.collect();
        long before = real.read().liveBytes();
        byte[][] kept = new byte[64][];
        for (int i = 0; i < kept.length; i++) {
            kept[i] = new byte[1 << 20];
        }
        real.collect();
        MemoryProbe.Reading with = real.read();
        assertThat(with.liveBytes() - before).isGreaterThan(48L << 20);
        assertThat(with.liveMaxBytes()).isGreaterThan(with.liveBytes());
        assertThat(with.directMaxBytes()).isPositive();
        assertThat(kept.length).isEqualTo(64);
        kept = new byte[0][];
        real.collect();
        assertThat(real.read().liveBytes()).isLessThan(with.liveBytes() - (48L << 20));
        assertThat(kept.length).isZero();
    }
}
