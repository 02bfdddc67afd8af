package io.mainstay.messaging.jms;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueView;

import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// Drives the credit of several queues with seeded delays between the consumer and their leaders.
class SharedCreditTest {
    private static final int MESSAGES = 40;

    private final List<ArrayDeque<Runnable>> channels = new ArrayList<>();
    private SharedCredit shared;
    private long allowed;
    private boolean draining;

    private final class FakeQueue implements QueueConsumer {
        final ArrayDeque<Runnable> requests = new ArrayDeque<>();
        final ArrayDeque<Runnable> responses = new ArrayDeque<>();
        final TreeSet<Integer> ready = new TreeSet<>();
        long limit;
        long sent;
        long received;
        long epoch;
        int accepted;

        FakeQueue() {
            IntStream.range(0, MESSAGES).forEach(ready::add);
            channels.add(requests);
            channels.add(responses);
        }

        @Override
        public void setCredit(long credit, Runnable onDrained) {
            long newLimit = received + credit;
            long current = ++epoch;
            requests.add(
                    () -> {
                        limit = newLimit;
                        deliver();
                        if (onDrained != null) {
                            limit = sent;
                            responses.add(
                                    () -> {
                                        if (current == epoch) {
                                            onDrained.run();
                                        }
                                    });
                        }
                    });
        }

        void deliver() {
            for (; sent < limit && !ready.isEmpty(); sent++) {
                int message = ready.removeFirst();
                responses.add(() -> onDelivery(message));
            }
        }

        void onDelivery(int message) {
            received++;
            Runnable release =
                    () -> {
                        ready.add(message);
                        deliver();
                    };
            if (shared.tryAccept(this, () -> requests.add(release))) {
                assertThat(allowed--).isPositive();
                assertThat(message).isEqualTo(accepted++);
            }
        }

        @Override
        public QueueView queue() {
            throw new UnsupportedOperationException();
        }

        @Override
        public long nextOffset() {
            return -1;
        }

        @Override
        public void settle(long first, long last, Settlement settlement) {}

        @Override
        public void settle(long[] ranges, Settlement settlement) {}

        @Override
        public void onWindowOpened() {}

        @Override
        public void claimWindowCredit(Runnable then) {}

        @Override
        public void cancel(Runnable done) {}
    }

    @Test
    void creditIsUsedExactlyAndEachQueueKeepsItsOrder() {
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            channels.clear();
            shared = new SharedCredit(false);
            List<FakeQueue> queues = List.of(new FakeQueue(), new FakeQueue(), new FakeQueue());
            queues.forEach(shared::add);
            for (int round = 0; round < 100; round++) {
                allowed = random.nextInt(8);
                draining = random.nextInt(3) == 0;
                shared.set(allowed, draining ? () -> draining = false : null);
                if (runUntilIdle(random, random.nextInt(30))) {
                    assertThat(draining).as("seed %d", seed).isFalse();
                    assertThat(
                                    allowed == 0
                                            || queues.stream()
                                                    .allMatch(queue -> queue.accepted == MESSAGES))
                            .as("seed %d", seed)
                            .isTrue();
                }
            }
        }
    }

    private boolean runUntilIdle(Random random, int maxSteps) {
        for (int step = 0; step < maxSteps; step++) {
            var busy = channels.stream().filter(channel -> !channel.isEmpty()).toList();
            if (busy.isEmpty()) {
                return true;
            }
            busy.get(random.nextInt(busy.size())).remove().run();
        }
        return false;
    }
}
