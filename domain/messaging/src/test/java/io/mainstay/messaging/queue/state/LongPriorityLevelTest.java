package io.mainstay.messaging.queue.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommand.Publish;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/// Compares streams of many blocks, most of them in the store, with a model that keeps all entries
/// in a list. Covers truncation and lookups by time and size.
class LongPriorityLevelTest {

    private static final long STREAM = 7;

    private final CountingBlockStore blocks = new CountingBlockStore();
    private final List<QueueEntry> model = new ArrayList<>();
    private int floor;

    @Test
    void lostBlockErrorNamesQueueAndMessages() {
        BlockStore lost =
                new BlockStore() {
                    @Override
                    public long put(long[] block) {
                        return 1;
                    }

                    @Override
                    public long[] get(long handle) {
                        throw new IllegalStateException("both files are damaged");
                    }

                    @Override
                    public void free(long handle) {}

                    @Override
                    public void sync() {}

                    @Override
                    public void onSnapshotDurable() {}

                    @Override
                    public void onRestored(Iterable<Long> handles) {}
                };
        QueueMachine machine = new QueueMachine(lost);
        machine.setQueueNames(id -> "queue '" + id + "'");
        machine.apply(0, 0, new QueueCommand.Open(STREAM, -1, -1));
        for (int i = 0; i < 4_000; i++) {
            machine.apply(0, 0, new Publish(i, 100, 10, -1, new long[] {STREAM, 0}));
        }
        PriorityLevel level = machine.queue(STREAM).level(0);
        assertThatThrownBy(() -> level.entry(2_500))
                .hasMessage(
                        "messages 2048 to 3071 cannot be found: queue '7': both files are damaged");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void truncationAndLookupsMatchModel(long seed) {
        RandomGenerator random = new SplittableRandom(seed);
        QueueMachine machine = new QueueMachine(blocks);
        machine.apply(0, 0, new QueueCommand.Open(STREAM, -1, -1));
        long timeMs = 1;
        for (int round = 0; round < 40; round++) {
            int more = random.nextInt(2_000);
            for (int i = 0; i < more; i++) {
                timeMs += random.nextInt(3);
                QueueEntry entry =
                        new QueueEntry(model.size(), 100, random.nextInt(90), timeMs, -1);
                model.add(entry);
                machine.apply(
                        0,
                        timeMs,
                        new Publish(
                                entry.address(),
                                100,
                                entry.bodyBytes(),
                                -1,
                                new long[] {STREAM, 0}));
            }
            if (random.nextInt(3) == 0) {
                int upTo = floor + random.nextInt(model.size() - floor + 1);
                machine.apply(0, timeMs, new QueueCommand.Truncate(STREAM, upTo));
                floor = upTo;
            }
            if (random.nextInt(5) == 0) {
                machine = copy(machine);
            }
            compare(machine, random, timeMs);
        }
        assertThat(blocks.putCount).as("blocks that went to the store").isGreaterThan(5);
    }

    private void compare(QueueMachine machine, RandomGenerator random, long nowMs) {
        QueueState queue = machine.queue(STREAM);
        PriorityLevel level = queue.levelOf(0);
        List<QueueEntry> left = model.subList(floor, model.size());
        assertThat(level.floor()).isEqualTo(floor);
        assertThat(level.tail()).isEqualTo(model.size());
        assertThat(queue.messages()).isEqualTo(left.size());
        assertThat(queue.bytes()).isEqualTo(bytes(left));
        for (int i = 0; i < 10; i++) {
            long since = random.nextLong(nowMs + 2);
            long first = floor;
            while (first < model.size() && model.get((int) first).timeMs() < since) {
                first++;
            }
            int asked = blocks.getCount;
            assertThat(level.firstSince(since)).as("since %d", since).isEqualTo(first);
            assertThat(blocks.getCount - asked).isLessThanOrEqualTo(1);
            long max = random.nextLong(queue.bytes() + 2);
            assertThat(level.firstWithin(max)).as("within %d", max).isEqualTo(within(max));
        }
        if (!left.isEmpty()) {
            long from = floor + random.nextInt(left.size());
            EntryBlock block = level.blockOf(from);
            int count = 1 + random.nextInt(2_000);
            int end = (int) Math.min(block.end(), from + count);
            assertThat(block.read(from, count))
                    .containsExactlyElementsOf(model.subList((int) from, end));
        }
    }

    private long within(long max) {
        long sum = 0;
        int first = model.size();
        while (first > floor && sum + model.get(first - 1).bodyBytes() <= max) {
            first--;
            sum += model.get(first).bodyBytes();
        }
        return first;
    }

    private static long bytes(List<QueueEntry> entries) {
        return entries.stream().mapToLong(QueueEntry::bodyBytes).sum();
    }

    private QueueMachine copy(QueueMachine machine) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        machine.snapshot(
                part -> {
                    byte[] copy = new byte[part.remaining()];
                    part.get(copy);
                    bytes.writeBytes(copy);
                });
        QueueMachine other = new QueueMachine(blocks);
        other.restore(machine.writtenVersion(), ByteBuffer.wrap(bytes.toByteArray()));
        assertThat(other.digest()).isEqualTo(machine.digest());
        return other;
    }
}
