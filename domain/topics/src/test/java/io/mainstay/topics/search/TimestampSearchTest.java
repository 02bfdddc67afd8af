package io.mainstay.topics.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.NamespaceName;
import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.kernel.tier.PayloadTier;
import io.mainstay.platform.Clock;
import io.mainstay.topics.api.ArrivalMark;
import io.mainstay.topics.api.TopicStore.TimedOffset;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.command.BatchHeader;
import io.mainstay.topics.command.PartitionCommand.TransactionEnd;
import io.mainstay.topics.command.PartitionCommandCodec;
import io.mainstay.topics.rules.RetentionRules;
import io.mainstay.topics.state.PartitionsMachine;
import io.mainstay.topics.view.PartitionView;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;

/// Searches and expires the records of a partition by their timestamps.
class TimestampSearchTest {

    private static final long ARRIVAL_MS = 1_000;
    private static final long PARTITION = 1L << 32;

    private final PartitionsMachine machine = new PartitionsMachine(BlockStore.NONE);
    private final ByteBuffer journal = ByteBuffer.allocate(1 << 20);
    private long offset;

    private final PayloadStore payloads =
            new PayloadStore() {
                @Override
                public ByteBuffer cached(long address, int bytes) {
                    return read(address, bytes);
                }

                @Override
                public ByteBuffer read(long address, int bytes) {
                    return journal.slice((int) address, bytes);
                }
            };

    private final Clock clock =
            new Clock() {
                @Override
                public long nanoTime() {
                    return 0;
                }

                @Override
                public long wallMs() {
                    return 0;
                }
            };

    @BeforeEach
    void open() {
        apply(PartitionCommandCodec.open(PARTITION));
    }

    private void apply(ByteBuffer command) {
        int address = journal.position();
        journal.put(command.duplicate());
        machine.apply(
                ++offset,
                ARRIVAL_MS,
                machine.decode(PartitionCommandCodec.LEVEL, command, address));
        machine.publish(offset);
    }

    /// @param withMaximum false omits the max timestamp, as in the Sarama batches that release
    ///     0.2.0 stored
    private void append(boolean withMaximum, long... timestamps) {
        SimpleRecord[] records =
                Arrays.stream(timestamps)
                        .mapToObj(ms -> new SimpleRecord(ms, new byte[1]))
                        .toArray(SimpleRecord[]::new);
        ByteBuffer batch = MemoryRecords.withRecords(Compression.gzip().build(), records).buffer();
        if (!withMaximum) {
            batch.putLong(BatchHeader.MAX_TIMESTAMP_AT, -1);
        }
        apply(PartitionCommandCodec.append(PARTITION, 1, TransactionEnd.NONE, batch));
    }

    private PartitionView view() {
        return Objects.requireNonNull(machine.partition(PARTITION));
    }

    private TimestampSearch search() {
        return new TimestampSearch(this::view, payloads, PayloadTier.NONE, Runnable::run, clock);
    }

    private Optional<TimedOffset> scan(List<Long> timestamps, long timeMs) {
        for (int i = (int) view().start(); i < timestamps.size(); i++) {
            if (timestamps.get(i) >= timeMs) {
                return Optional.of(new TimedOffset(i, timestamps.get(i), 1));
            }
        }
        return Optional.empty();
    }

    @Test
    void searchMatchesAFullScan() {
        Random random = new Random(1);
        List<Long> timestamps = new ArrayList<>();
        for (int round = 0; round < 200; round++) {
            long[] batch = random.longs(1 + random.nextInt(5), -1, 50).toArray();
            append(random.nextInt(3) > 0, batch);
            Arrays.stream(batch).forEach(timestamps::add);
            if (round % 4 == 3) {
                apply(
                        PartitionCommandCodec.truncate(
                                PARTITION, random.nextLong(view().start(), view().end())));
            }
            long timeMs = random.nextInt(55);
            long highest = timestamps.stream().skip(view().start()).reduce(0L, Math::max);

            assertThat(search().first(timeMs).join()).isEqualTo(scan(timestamps, timeMs));
            assertThat(search().first(Long.MAX_VALUE).join()).isEmpty();
            assertThat(search().highest().join()).isEqualTo(scan(timestamps, highest));
        }
    }

    private static TopicView topic(String policy, Map<Integer, ArrivalMark> marks) {
        return new TopicView(
                NamespaceName.DEFAULT,
                "t",
                new UUID(1, 1),
                1,
                List.of(1),
                Map.of("retention.ms", "100", "cleanup.policy", policy),
                false,
                marks,
                List.of());
    }

    @Test
    void aFutureTimestampExpiresByItsArrival() {
        append(true, 500);
        append(true, 1_000_000);
        append(true, 600);
        TopicView unmarked = topic("delete", Map.of());
        assertThat(RetentionRules.retainedFrom(unmarked, view(), 2_000)).isEqualTo(1);
        assertThat(RetentionRules.needsMark(unmarked, view(), 2_000)).isTrue();

        TopicView marked = topic("delete", Map.of(0, new ArrivalMark(3, 2_000)));
        append(true, 700);
        append(true, 1_000_000);

        assertThat(RetentionRules.needsMark(marked, view(), 2_050)).isFalse();
        assertThat(RetentionRules.retainedFrom(marked, view(), 2_100)).isEqualTo(1);
        assertThat(RetentionRules.retainedFrom(marked, view(), 2_101)).isEqualTo(4);
        apply(PartitionCommandCodec.truncate(PARTITION, 4));
        assertThat(RetentionRules.needsMark(marked, view(), 2_200)).isTrue();
    }

    @Test
    void anEmptyCleanupPolicyKeepsEverything() {
        append(true, 500);

        assertThat(RetentionRules.retainedFrom(topic("", Map.of()), view(), 2_000)).isZero();
    }
}
