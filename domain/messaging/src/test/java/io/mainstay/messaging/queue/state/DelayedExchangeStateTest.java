package io.mainstay.messaging.queue.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.StoredInput;
import io.mainstay.kernel.timer.Timers;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;

/// Compares generated histories of one delayed exchange with a sorted set. Tables and blocks are
/// small enough to produce many levels. A snapshot from any point must behave identically
/// afterwards.
class DelayedExchangeStateTest {

    private static final Timers.Sizing SMALL = new Timers.Sizing(8, 5);
    private static final long ID = 7;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void matchesSetModel(long seed) {
        RandomGenerator random = new SplittableRandom(seed);
        CheckedBlockStore blocks = new CheckedBlockStore(seed % 3 == 0 ? 4 : 0);
        ChunkedBodyIndex chunkedBodies = new ChunkedBodyIndex();
        DelayedExchangeState state = new DelayedExchangeState(ID, SMALL, blocks, chunkedBodies);
        TreeSet<DelayedMessage> model = new TreeSet<>();
        long now = 0;
        // The bias of additions over removals, so that the backlog grows and shrinks.
        int addBias = 14;
        for (int step = 1; step <= 10_000; step++) {
            now += random.nextInt(3);
            if (step % 1_500 == 0) {
                addBias = 4 + random.nextInt(12);
            }
            if (random.nextInt(20) < addBias) {
                DelayedMessage added = pending(random, now, step);
                if (added.isChunked()) {
                    chunkedBodies.put(added.address(), 1, new long[] {added.address(), 1});
                }
                state.add(added);
                model.add(added);
            } else if (!model.isEmpty()) {
                DelayedMessage settled =
                        random.nextInt(20) == 0 ? any(random, model) : model.first();
                model.remove(settled);
                assertThat(state.settle(settled.dueMs(), settled.address())).isTrue();
                assertThat(state.settle(settled.dueMs(), settled.address())).isFalse();
            }
            if (step % 500 == 0) {
                compare(state, model, chunkedBodies);
            }
            if (random.nextInt(700) == 0) {
                CheckedBlockStore copied = blocks.copy();
                DelayedExchangeState copy = copy(state, copied, chunkedBodies);
                assertThat(digest(copy)).isEqualTo(digest(state));
                blocks = copied;
                state = copy;
            }
        }
        compare(state, model, chunkedBodies);
        state.drop();
        assertThat(blocks.inUse()).isZero();
        assertThat(chunkedBodies.lowestAddress()).isEqualTo(Long.MAX_VALUE);
    }

    private static DelayedMessage pending(RandomGenerator random, long now, long address) {
        long delay =
                switch (random.nextInt(4)) {
                    case 0 -> random.nextInt(10);
                    case 1 -> 1_000;
                    case 2 -> random.nextInt(100_000);
                    default -> random.nextInt(1_000);
                };
        int bytes = 100 + random.nextInt(50);
        int bodyBytes = random.nextInt(30) == 0 ? 1_000_000 : random.nextInt(90);
        return new DelayedMessage(now + delay, address, bytes, bodyBytes);
    }

    private static DelayedMessage any(RandomGenerator random, TreeSet<DelayedMessage> model) {
        return model.stream().skip(random.nextInt(model.size())).findFirst().orElseThrow();
    }

    private static void compare(
            DelayedExchangeState state,
            TreeSet<DelayedMessage> model,
            ChunkedBodyIndex chunkedBodies) {
        List<DelayedMessage> found = new ArrayList<>();
        state.forEach(found::add);
        assertThat(found).containsExactlyElementsOf(model);
        assertThat(state.messages()).isEqualTo(model.size());
        assertThat(state.bytes())
                .isEqualTo(model.stream().mapToLong(DelayedMessage::bodyBytes).sum());
        assertThat(state.lowestAddress())
                .isEqualTo(
                        model.stream()
                                .mapToLong(DelayedMessage::address)
                                .min()
                                .orElse(Long.MAX_VALUE));
        assertThat(state.storedBytes())
                .isEqualTo(model.stream().mapToLong(DelayedMessage::bytes).sum());
        compareBodies(state, model, 0, Long.MAX_VALUE);
        long first = Math.max(0, state.lowestAddress());
        compareBodies(state, model, first, first + 200);
        compareBodies(state, model, first + 1, first + 1_000);
        assertThat(chunkedBodies.lowestAddress())
                .isEqualTo(
                        model.stream()
                                .filter(DelayedMessage::isChunked)
                                .mapToLong(DelayedMessage::address)
                                .min()
                                .orElse(Long.MAX_VALUE));
    }

    private static void compareBodies(
            DelayedExchangeState state, TreeSet<DelayedMessage> model, long from, long to) {
        TreeMap<Long, Integer> wanted = new TreeMap<>();
        for (DelayedMessage each : model) {
            if (each.address() >= from && each.address() < to) {
                wanted.put(each.address(), each.bytes());
            }
        }
        TreeMap<Long, Integer> byHandle = new TreeMap<>();
        state.forEachPayload(from, to, byHandle::put);
        assertThat(byHandle).isEqualTo(wanted);
    }

    private static DelayedExchangeState copy(
            DelayedExchangeState state, CheckedBlockStore blocks, ChunkedBodyIndex chunkedBodies) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        write(state, true, bytes);
        TreeMap<Long, DelayedExchangeState> read = new TreeMap<>();
        DelayedExchangeSnapshot.read(
                StoredInput.of(ByteBuffer.wrap(bytes.toByteArray())),
                read,
                SMALL,
                id -> blocks,
                chunkedBodies);
        DelayedExchangeState copy = read.get(ID);
        List<Long> handles = new ArrayList<>();
        copy.forEachHandle(handles::add);
        blocks.onRestored(handles);
        return copy;
    }

    private static void write(
            DelayedExchangeState state, boolean byHandle, ByteArrayOutputStream into) {
        TreeMap<Long, DelayedExchangeState> one = new TreeMap<>();
        one.put(ID, state);
        QueueSnapshot.Writer out =
                new QueueSnapshot.Writer(
                        part -> {
                            byte[] copy = new byte[part.remaining()];
                            part.duplicate().get(copy);
                            into.writeBytes(copy);
                        });
        DelayedExchangeSnapshot.write(one, out, byHandle);
        out.flush();
    }

    private static long digest(DelayedExchangeState state) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        write(state, false, bytes);
        CRC32C crc = new CRC32C();
        crc.update(bytes.toByteArray());
        return crc.getValue();
    }

    @Test
    void largeBacklogUsesFewRunsAndFreesAllBlocks() {
        CheckedBlockStore blocks = new CheckedBlockStore(0);
        DelayedExchangeState state =
                new DelayedExchangeState(ID, Timers.Sizing.DEFAULT, blocks, new ChunkedBodyIndex());
        RandomGenerator random = new SplittableRandom(1);
        int count = 200_000;
        for (int i = 0; i < count; i++) {
            state.add(new DelayedMessage(random.nextInt(1 << 30), i, 100, 50));
        }
        assertThat(state.messages()).isEqualTo(count);
        DelayedMessage[] last = {new DelayedMessage(-1, 0, 0, 0)};
        List<DelayedMessage> due = new ArrayList<>();
        while (state.messages() > 0) {
            due.clear();
            state.forEach(
                    each -> {
                        due.add(each);
                        return due.size() < 1_000;
                    });
            for (DelayedMessage each : due) {
                assertThat(each.compareTo(last[0])).isPositive();
                last[0] = each;
                state.settle(each.dueMs(), each.address());
            }
        }
        assertThat(blocks.inUse()).isZero();
    }
}
