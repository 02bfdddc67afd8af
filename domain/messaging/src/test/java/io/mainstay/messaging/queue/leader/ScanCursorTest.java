package io.mainstay.messaging.queue.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.queue.command.MessageSequence;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.state.QueueMachine;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;

class ScanCursorTest {
    private static final long QUEUE = 1;

    private final QueueMachine machine = new QueueMachine();
    private ReadyMessages messages;
    private long offset;

    @BeforeEach
    void open() {
        machine.apply(offset++, 0, new QueueCommand.Open(QUEUE, -1, -1));
        messages = new ReadyMessages(machine.queue(QUEUE), 0);
    }

    private long publish(int priority) {
        machine.apply(
                offset++,
                0,
                new QueueCommand.Publish(offset * 100, 20, 10, -1, new long[] {QUEUE, priority}));
        messages.refresh();
        return MessageSequence.of(priority, machine.queue(QUEUE).level(priority).tail() - 1);
    }

    @Test
    void examinesEachReadyMessageOnceInDeliveryOrder() {
        Random random = new Random(1);
        Comparator<Long> order =
                Comparator.<Long>comparingInt(MessageSequence::priority)
                        .reversed()
                        .thenComparingLong(MessageSequence::number);
        TreeSet<Long> ready = new TreeSet<>(order);
        TreeSet<Long> unexamined = new TreeSet<>(order);
        ScanCursor cursor = new ScanCursor();
        for (int step = 0; step < 3_000; step++) {
            int choice = random.nextInt(3);
            if (choice == 0 || ready.isEmpty()) {
                long sequence = publish(100 * random.nextInt(3));
                ready.add(sequence);
                unexamined.add(sequence);
            } else if (choice == 1 && !unexamined.isEmpty()) {
                cursor.advance(unexamined.removeFirst());
            } else {
                long sequence = List.copyOf(ready).get(random.nextInt(ready.size()));
                messages.take(sequence);
                if (random.nextBoolean()) {
                    messages.requeue(sequence);
                    cursor.onRequeued(sequence);
                    unexamined.add(sequence);
                } else {
                    machine.apply(
                            offset++,
                            0,
                            new QueueCommand.Settle(QUEUE, new long[] {sequence, sequence}));
                    ready.remove(sequence);
                    unexamined.remove(sequence);
                }
            }
            assertThat(cursor.peek(messages))
                    .isEqualTo(unexamined.isEmpty() ? ReadyMessages.NONE : unexamined.first());
            assertThat(messages.upcoming(Integer.MAX_VALUE, Long.MAX_VALUE))
                    .isEqualTo(List.copyOf(ready));
        }
    }

    @Test
    void skippedRunsAreLimitedUntilOneIsConsumed() {
        for (int run = 0; run < ReadyMessages.MAX_SKIPPED_RUNS; run++) {
            publish(0);
            messages.take(publish(0));
        }
        assertThat(messages.canTake(publish(0))).isTrue();
        long behindANewRun = publish(0);
        assertThat(messages.canTake(behindANewRun)).isFalse();
        assertThat(messages.canTake(messages.peek())).isTrue();
        messages.take(messages.peek());
        assertThat(messages.canTake(behindANewRun)).isTrue();
    }
}
