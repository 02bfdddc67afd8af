package io.mainstay.messaging.queue.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommand.Publish;
import io.mainstay.messaging.queue.command.QueueCommand.Settle;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/// Compares queues whose indexes share a small heap budget with the same queues without a limit.
/// Their contents must be equal.
class QueueMemoryPressureTest {

    private static final int QUEUES = 8;
    private static final long BUDGET_BYTES = 64 << 10;

    private final CountingBlockStore blocks = new CountingBlockStore();
    private final QueueMemory memory = new QueueMemory(MemoryPool.withLimit(BUDGET_BYTES));
    private QueueMachine limited = new QueueMachine(blocks, memory);
    private final QueueMachine unlimited = new QueueMachine();
    private long address;
    private long timeMs;

    private void apply(QueueCommand command) {
        limited.apply(0, timeMs, command);
        unlimited.apply(0, timeMs, command);
    }

    private void publish(long... queues) {
        long[] targets = new long[2 * queues.length];
        for (int i = 0; i < queues.length; i++) {
            targets[2 * i] = queues[i];
        }
        address += 100;
        timeMs += address % 3;
        apply(new Publish(address, 100, (int) (address % 90), -1, targets));
    }

    private void settle(long queue, long first, long last) {
        apply(new Settle(queue, new long[] {first, last}));
    }

    private void publishViews() {
        limited.publish(0);
        unlimited.publish(0);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void contentsMatchUnlimitedMachine(long seed) {
        RandomGenerator random = new SplittableRandom(seed);
        // The heap used by the node's other state machines.
        long others = 0;
        for (int round = 0; round < 150; round++) {
            long wanted = new long[] {0, BUDGET_BYTES, 3 * BUDGET_BYTES}[random.nextInt(3)];
            memory.add(wanted - others);
            others = wanted;
            blocks.full = random.nextInt(8) == 0;
            step(random, random.nextInt(QUEUES));
            publishViews();
            if (random.nextInt(10) == 0) {
                restart();
            }
            if (round % 10 == 0) {
                assertThat(limited.digest()).isEqualTo(unlimited.digest());
            }
        }
        assertThat(limited.digest()).isEqualTo(unlimited.digest());
        assertThat(blocks.putCount).isGreaterThan(50);
        for (long queue = 0; queue < QUEUES; queue++) {
            apply(new QueueCommand.Delete(queue));
        }
        assertThat(memory.used()).as("what is left").isEqualTo(others);
        assertThat(blocks.blocks).isEmpty();
    }

    private void step(RandomGenerator random, long queue) {
        if (unlimited.queue(queue) == null) {
            apply(new QueueCommand.Open(queue, -1, -1));
        }
        PriorityLevel level = unlimited.queue(queue).levelOf(0);
        switch (random.nextInt(8)) {
            case 0 -> {
                if (random.nextInt(8) == 0) {
                    apply(new QueueCommand.Delete(queue));
                }
            }
            case 1 -> apply(new QueueCommand.Truncate(queue, between(random, level)));
            case 2 -> {
                // Consumers that keep up settle each message as it arrives.
                for (int i = random.nextInt(1_000); i > 0; i--) {
                    publish(queue);
                    settle(queue, level.tail() - 1, level.tail() - 1);
                }
            }
            case 3, 4 -> {
                for (int i = random.nextInt(60); i > 0 && level.tail() > level.floor(); i--) {
                    long first = between(random, level);
                    settle(queue, first, Math.min(level.tail() - 1, first + random.nextInt(40)));
                }
            }
            default -> {
                for (int i = random.nextInt(1_500); i > 0; i--) {
                    publish(queue, random.nextInt(2) == 0 ? queue : random.nextInt(QUEUES));
                }
            }
        }
        if (unlimited.queue(queue) != null) {
            PriorityLevel same = limited.queue(queue).levelOf(0);
            for (int i = 0; i < 20 && level.floor() < level.tail(); i++) {
                long number = level.nextLive(between(random, level));
                if (number < level.tail()) {
                    assertThat(same.entry(number)).isEqualTo(level.entry(number));
                    EntryBlock block = same.blockOf(number);
                    assertThat(block.read(number, 1)).containsExactly(level.entry(number));
                }
            }
            assertThat(same.lowestAddress()).isLessThanOrEqualTo(level.lowestAddress());
        }
    }

    private static long between(RandomGenerator random, PriorityLevel level) {
        return level.floor() == level.tail()
                ? level.floor()
                : random.nextLong(level.floor(), level.tail());
    }

    /// Keeps the stored blocks, and restores everything else from a snapshot.
    private void restart() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        limited.snapshot(
                part -> {
                    byte[] copy = new byte[part.remaining()];
                    part.get(copy);
                    bytes.writeBytes(copy);
                });
        limited.restore(limited.writtenVersion(), ByteBuffer.wrap(bytes.toByteArray()));
    }

    @Test
    void manyLaggingQueuesStayWithinHeapBound() {
        int many = 300;
        long[] all = new long[many];
        for (int i = 0; i < many; i++) {
            all[i] = i;
            apply(new QueueCommand.Open(i, -1, -1));
        }
        long max = 0;
        for (int i = 0; i < 3_000; i++) {
            publish(all);
            limited.publish(0);
            max = Math.max(max, memory.used());
        }
        // Per queue: one block of 64 entries, the active block of up to 64, and the summaries of
        // the stored blocks.
        long each =
                2 * EntryIndex.CRITICAL_PRESSURE_BLOCK_ENTRIES * 32
                        + 3_000 / EntryIndex.CRITICAL_PRESSURE_BLOCK_ENTRIES * 128;
        assertThat(max).isLessThan(2 * BUDGET_BYTES + many * each * 5 / 4);
        assertThat(limited.digest()).isEqualTo(unlimited.digest());
    }

    @Test
    void idleBacklogIsSpilledToo() {
        QueueMemory much = new QueueMemory(MemoryPool.withLimit(100 * BUDGET_BYTES));
        limited = new QueueMachine(blocks, much);
        for (int queue = 0; queue < 100; queue++) {
            apply(new QueueCommand.Open(queue, -1, -1));
            for (int i = 0; i < 900; i++) {
                publish(queue);
            }
        }
        long before = much.used();
        assertThat(blocks.putCount).isZero();
        much.add(300 * BUDGET_BYTES);
        for (int i = 0; i < 10; i++) {
            publishViews();
        }
        assertThat(much.used() - 300 * BUDGET_BYTES).isLessThan(before / 100);
        assertThat(limited.digest()).isEqualTo(unlimited.digest());
    }

    @Test
    void queueWhoseConsumersKeepUpNeverSpills() {
        apply(new QueueCommand.Open(0, -1, -1));
        memory.add(10 * BUDGET_BYTES);
        for (int i = 0; i < 10_000; i++) {
            publish(0);
            publishViews();
            if (i >= 60) {
                settle(0, i - 60, i - 60);
            }
        }
        assertThat(blocks.putCount).isZero();
        assertThat(memory.used() - 10 * BUDGET_BYTES).isLessThan(16 << 10);
    }
}
