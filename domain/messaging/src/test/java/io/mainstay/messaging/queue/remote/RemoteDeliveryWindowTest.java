package io.mainstay.messaging.queue.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.MemoryPool;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.Stream;

class RemoteDeliveryWindowTest {
    private static final int MIB = 1 << 20;

    private final RemoteDeliveryBudget budget =
            new RemoteDeliveryBudget(
                    MemoryPool.withLimit(4 * MIB), 4 * MIB, MemoryPool.withLimit(MIB), 64 << 10);

    private final class Leader implements RemoteDeliveryWindow.Listener {
        final RemoteDeliveryWindow window = new RemoteDeliveryWindow(budget, this);
        long offer;
        int wakeups;

        @Override
        public void onOffer(long number, int bodyBytes) {
            offer = number;
        }

        @Override
        public void onRoom() {
            wakeups++;
        }

        long fill(int bodyBytes) {
            long sent = 0;
            while (window.tryAcquire(bodyBytes)) {
                sent += RemoteDeliveryWindow.cost(bodyBytes);
            }
            return sent;
        }
    }

    @Test
    void stalledConsumersShareOneLimitAndOthersContinue() {
        List<Leader> stalled = Stream.generate(Leader::new).limit(100).toList();
        long sent = stalled.stream().mapToLong(each -> each.fill(1_000)).sum();
        assertThat(sent).isBetween(4L * MIB, 8L * MIB);

        Leader reading = new Leader();
        for (int round = 0; round < 3; round++) {
            long bytes = reading.fill(1_000);
            assertThat(bytes).isGreaterThanOrEqualTo(RemoteDeliveryWindow.SMALL_WINDOW_BYTES);
            assertThat(reading.window.addCredit(bytes)).isTrue();
        }
        stalled.forEach(each -> each.window.close());
        assertThat(budget.ahead().usedBytes()).isZero();
    }

    @Test
    void thousandsOfStalledConsumersTakeLittleMoreThanTwiceTheLimit() {
        List<Leader> stalled = Stream.generate(Leader::new).limit(2_000).toList();
        assertThat(stalled.stream().mapToLong(each -> each.fill(60_000)).sum())
                .isLessThan(9L * MIB);

        Leader reading = new Leader();
        assertThat(reading.fill(1_000)).isBetween(RemoteDeliveryWindow.CREDIT_BYTES, 8L << 10);
        Leader waiting = stalled.getLast();
        assertThat(waiting.window.onGranted(waiting.offer)).isTrue();
        assertThat(waiting.window.tryAcquire(60_000)).isTrue();
    }

    @Test
    void aMessageAboveTheLimitWaitsForItsGrant() {
        Leader leader = new Leader();
        assertThat(leader.window.tryAcquire(5 * MIB)).isFalse();
        long replaced = leader.offer;
        assertThat(leader.window.tryAcquire(6 * MIB)).isFalse();
        assertThat(leader.window.onGranted(replaced)).isFalse();
        assertThat(leader.window.hasCapacity()).isFalse();

        assertThat(leader.window.onGranted(leader.offer)).isTrue();
        assertThat(leader.window.tryAcquire(6 * MIB)).isTrue();
        assertThat(leader.window.withdraw(leader.offer)).isFalse();
    }

    @Test
    void grantedMessagesTakeTurnsInTransit() {
        Leader first = new Leader();
        Leader second = new Leader();
        for (Leader each : List.of(first, second)) {
            assertThat(each.window.tryAcquire(5 * MIB)).isFalse();
            assertThat(each.window.onGranted(each.offer)).isTrue();
        }
        assertThat(first.window.tryAcquire(5 * MIB)).isTrue();
        assertThat(second.window.tryAcquire(5 * MIB)).isFalse();

        first.window.addCredit(RemoteDeliveryWindow.cost(5 * MIB));
        assertThat(second.wakeups).isEqualTo(1);
        assertThat(second.window.tryAcquire(5 * MIB)).isTrue();
    }
}
