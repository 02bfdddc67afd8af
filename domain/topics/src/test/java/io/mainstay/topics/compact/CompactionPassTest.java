package io.mainstay.topics.compact;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.Result;
import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.AppendedBatch.Stored;
import io.mainstay.topics.command.PartitionCommand.TransactionEnd;
import io.mainstay.topics.command.PartitionCommandCodec;
import io.mainstay.topics.rules.BatchRules;
import io.mainstay.topics.state.PartitionsMachine;
import io.mainstay.topics.view.BatchLocation;
import io.mainstay.topics.view.PartitionView;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;

/// Checks the records that consumers see after compaction passes, with batches in Kafka's producer
/// format.
class CompactionPassTest {

    private static final long PARTITION = 7;
    private static final long DELETE_RETENTION_MS = 1_000;
    private static final long OFFSET_MAP_BYTES = 1 << 16;

    private final Map<Long, ByteBuffer> payloads = new HashMap<>();
    private PartitionsMachine machine = new PartitionsMachine(BlockStore.NONE);
    private long address;
    private long applied;
    private long nowMs = 10_000;

    /// The latest offset and value of a key, which a `read_committed` consumer must find at the
    /// end.
    private record LatestValue(long offset, @Nullable String value) {}

    private final TreeMap<String, LatestValue> expected = new TreeMap<>();

    CompactionPassTest() {
        apply(PartitionCommandCodec.open(PARTITION));
    }

    private Result<AppendedBatch> apply(ByteBuffer command) {
        ByteBuffer whole = command.duplicate();
        for (int head :
                new int[] {
                    PartitionCommandCodec.APPEND_BYTES, PartitionCommandCodec.APPEND_BYTES - 1
                }) {
            if (whole.remaining() > head) {
                payloads.put(address + head, whole.slice(head, whole.remaining() - head));
            }
        }
        Result<AppendedBatch> outcome =
                machine.apply(
                                ++applied,
                                nowMs,
                                machine.decode(PartitionCommandCodec.LEVEL, command, address))
                        .reply();
        address += command.remaining();
        machine.publish(applied);
        return outcome;
    }

    private long append(MemoryRecords records, TransactionEnd end) {
        Result<AppendedBatch> outcome =
                apply(PartitionCommandCodec.append(PARTITION, 1, end, records.buffer()));
        return ((Result.Applied<AppendedBatch>) outcome).value().baseOffset();
    }

    private PartitionView view() {
        return Objects.requireNonNull(machine.partition(PARTITION));
    }

    private boolean compact(long limit, long offsetMapBytes) {
        PartitionView view = view();
        CompactionFilter sieve =
                new CompactionFilter(
                        new KeyOffsetMap(offsetMapBytes),
                        view.aborted(),
                        nowMs,
                        DELETE_RETENTION_MS);
        try {
            return new CompactionPass(view, new MachineStorage(), sieve).run(limit);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private long limitOffset() {
        BatchLocation last = view().lastBatch();
        return last == null ? 0 : Math.min(view().stableEnd(), last.baseOffset());
    }

    private class MachineStorage implements CompactionPass.Storage {

        @Override
        public ByteBuffer read(BatchLocation location) {
            return payload(location);
        }

        @Override
        public boolean write(List<ByteBuffer> commands) {
            boolean all = true;
            for (ByteBuffer command : commands) {
                all &= apply(command) instanceof Result.Applied(Stored _);
            }
            return all;
        }

        @Override
        public boolean writeLarge(ByteBuffer head, ByteBuffer batch) {
            throw new AssertionError("no batch of these tests is large");
        }

        @Override
        public int maxBatchBytes() {
            return BatchRules.MAX_SMALL_BYTES;
        }
    }

    private ByteBuffer payload(BatchLocation location) {
        ByteBuffer payload = Objects.requireNonNull(payloads.get(location.address()));
        assertThat(payload.remaining()).isEqualTo(location.bytes());
        return payload;
    }

    /// Reads all records from an offset on, in small fetches.
    private TreeMap<Long, Record> read(long from) {
        TreeMap<Long, Record> found = new TreeMap<>();
        PartitionView view = view();
        long at = from;
        while (at < view.end()) {
            List<BatchLocation> locations = view.batches(at, view.end(), 200);
            if (locations.isEmpty()) {
                break;
            }
            for (BatchLocation location : locations) {
                ByteBuffer stored = payload(location);
                ByteBuffer batch = ByteBuffer.allocate(stored.remaining());
                batch.put(stored.duplicate()).flip().putLong(0, location.baseOffset());
                for (RecordBatch records : MemoryRecords.readableRecords(batch).batches()) {
                    assertThat(records.isValid()).isTrue();
                    assertThat(records.lastOffset()).isEqualTo(location.lastOffset());
                    assertThat(records.lastOffset()).isGreaterThanOrEqualTo(at);
                    if (!records.isControlBatch()) {
                        records.forEach(record -> found.put(record.offset(), record));
                    }
                }
            }
            at = locations.getLast().lastOffset() + 1;
        }
        return found;
    }

    private static String text(@Nullable ByteBuffer bytes) {
        return bytes == null ? "" : StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
    }

    private static SimpleRecord record(String key, @Nullable String value) {
        return new SimpleRecord(
                1_000,
                key.getBytes(StandardCharsets.UTF_8),
                value == null ? null : value.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void consumersFindTheLatestRecordOfEachKey() {
        Random random = new Random(5);
        for (int round = 0; round < 12; round++) {
            for (int i = 0; i < 120; i++) {
                writeRandomBatch(random);
            }
            if (round % 4 == 3) {
                restore();
            }
            // An offset map for 40 keys needs several passes to compact 60 keys.
            compact(limitOffset(), random.nextBoolean() ? OFFSET_MAP_BYTES : 54 * 24);
            check();
        }
        while (compact(limitOffset(), OFFSET_MAP_BYTES)) {
            check();
        }
        assertThat(read(0).size()).isLessThan(expected.size() + 10);
    }

    private void writeRandomBatch(Random random) {
        int kind = random.nextInt(10);
        List<SimpleRecord> records = new ArrayList<>();
        for (int left = 1 + random.nextInt(4); left > 0; left--) {
            records.add(
                    record(
                            "key " + random.nextInt(60),
                            random.nextInt(8) == 0 ? null : "value " + random.nextInt(1_000)));
        }
        SimpleRecord[] all = records.toArray(SimpleRecord[]::new);
        if (kind > 2) {
            Compression how = random.nextBoolean() ? Compression.NONE : Compression.gzip().build();
            expectWritten(
                    append(MemoryRecords.withRecords(how, all), TransactionEnd.NONE), records);
            return;
        }
        long producer = applied + 1;
        MemoryRecords batch =
                MemoryRecords.withTransactionalRecords(
                        Compression.NONE, producer, (short) 0, 0, all);
        long base = append(batch, TransactionEnd.NONE);
        boolean commit = kind != 0;
        append(
                MemoryRecords.withEndTransactionMarker(
                        producer,
                        (short) 0,
                        new EndTransactionMarker(
                                commit ? ControlRecordType.COMMIT : ControlRecordType.ABORT, 0)),
                commit ? TransactionEnd.COMMIT : TransactionEnd.ABORT);
        if (commit) {
            expectWritten(base, records);
        }
    }

    private void expectWritten(long base, List<SimpleRecord> records) {
        for (int i = 0; i < records.size(); i++) {
            SimpleRecord record = records.get(i);
            expected.put(
                    text(record.key()),
                    new LatestValue(
                            base + i, record.value() == null ? null : text(record.value())));
        }
    }

    private void restore() {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        machine.snapshot(
                bytes -> {
                    byte[] copy = new byte[bytes.remaining()];
                    bytes.get(copy);
                    snapshot.writeBytes(copy);
                });
        long digest = machine.digest();
        int version = machine.writtenVersion();
        machine = new PartitionsMachine(BlockStore.NONE);
        machine.restore(version, ByteBuffer.wrap(snapshot.toByteArray()));
        machine.publish(applied);
        assertThat(machine.digest()).isEqualTo(digest);
    }

    private void check() {
        TreeMap<Long, Record> found = read(view().start());
        expected.forEach(
                (key, newest) -> {
                    Record record = found.get(newest.offset);
                    if (record == null) {
                        assertThat(newest.value).as("only a deletion may go: " + key).isNull();
                        return;
                    }
                    assertThat(text(record.key())).isEqualTo(key);
                    assertThat(record.hasValue() ? text(record.value()) : null)
                            .isEqualTo(newest.value);
                });
        List<Long> named = new ArrayList<>();
        machine.forEachPayload(0, Long.MAX_VALUE, (at, bytes) -> named.add(at));
        for (BatchLocation location :
                view().batches(view().start(), view().end(), Integer.MAX_VALUE)) {
            assertThat(named).contains(location.address());
        }
        assertThat(machine.payloadsNeededFrom())
                .isEqualTo(named.stream().mapToLong(Long::longValue).min().orElse(Long.MAX_VALUE));
        long inTheMiddle = view().start() + (view().end() - view().start()) / 2;
        assertThat(read(inTheMiddle)).containsAllEntriesOf(found.tailMap(inTheMiddle));
    }

    @Test
    void tombstoneIsRemovedAfterDeleteRetention() {
        append(MemoryRecords.withRecords(Compression.NONE, record("a", "1")), TransactionEnd.NONE);
        append(MemoryRecords.withRecords(Compression.NONE, record("a", null)), TransactionEnd.NONE);
        append(MemoryRecords.withRecords(Compression.NONE, record("b", "1")), TransactionEnd.NONE);

        assertThat(compact(limitOffset(), OFFSET_MAP_BYTES)).isTrue();
        assertThat(read(0)).containsOnlyKeys(1L, 2L);

        append(MemoryRecords.withRecords(Compression.NONE, record("c", "1")), TransactionEnd.NONE);
        nowMs += DELETE_RETENTION_MS;
        assertThat(compact(limitOffset(), OFFSET_MAP_BYTES)).isTrue();
        assertThat(read(0)).containsOnlyKeys(2L, 3L);
    }

    @Test
    void supersededPassChangesNothing() {
        for (int i = 0; i < 10; i++) {
            append(
                    MemoryRecords.withRecords(Compression.NONE, record("a", "" + i)),
                    TransactionEnd.NONE);
        }
        PartitionView before = view();
        CompactionPass.Storage interrupted =
                new MachineStorage() {
                    @Override
                    public boolean write(List<ByteBuffer> commands) {
                        apply(PartitionCommandCodec.truncate(PARTITION, 4));
                        return super.write(commands);
                    }
                };
        CompactionFilter sieve =
                new CompactionFilter(
                        new KeyOffsetMap(OFFSET_MAP_BYTES), List.of(), nowMs, DELETE_RETENTION_MS);
        boolean done;
        try {
            done = new CompactionPass(before, interrupted, sieve).run(9);
        } catch (IOException e) {
            throw new AssertionError(e);
        }

        assertThat(done).isFalse();
        assertThat(read(4)).containsOnlyKeys(4L, 5L, 6L, 7L, 8L, 9L);
        assertThat(compact(limitOffset(), OFFSET_MAP_BYTES)).isTrue();
        assertThat(read(4)).containsOnlyKeys(8L, 9L);
        apply(PartitionCommandCodec.truncate(PARTITION, Long.MAX_VALUE));
        assertThat(machine.livePayloadBytes()).isZero();
        assertThat(machine.payloadsNeededFrom()).isEqualTo(Long.MAX_VALUE);
    }
}
