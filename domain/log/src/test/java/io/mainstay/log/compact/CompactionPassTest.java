package io.mainstay.log.compact;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.log.api.AppendOutcome;
import io.mainstay.log.api.AppendOutcome.Stored;
import io.mainstay.log.command.LogCommand.TransactionEnd;
import io.mainstay.log.command.LogCommandCodec;
import io.mainstay.log.rules.BatchRules;
import io.mainstay.log.state.LogMachine;
import io.mainstay.log.view.BatchPlace;
import io.mainstay.log.view.PartitionView;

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

/// What passes of compaction leave for readers, with batches as Kafka's producers send them.
class CompactionPassTest {

    private static final long PARTITION = 7;
    private static final long DELETION_MS = 1_000;
    private static final long KEY_BYTES = 1 << 16;

    private final Map<Long, ByteBuffer> bodies = new HashMap<>();
    private LogMachine machine = new LogMachine(BlockStore.NONE);
    private long address;
    private long applied;
    private long nowMs = 10_000;

    /// What a reader of committed records should find at the end: the newest offset of each key, and its value.
    private record Newest(long offset, @Nullable String value) {}

    private final TreeMap<String, Newest> expected = new TreeMap<>();

    CompactionPassTest() {
        apply(LogCommandCodec.open(PARTITION));
    }

    private AppendOutcome apply(ByteBuffer command) {
        ByteBuffer whole = command.duplicate();
        for (int head :
                new int[] {LogCommandCodec.APPEND_BYTES, LogCommandCodec.APPEND_BYTES - 1}) {
            if (whole.remaining() > head) {
                bodies.put(address + head, whole.slice(head, whole.remaining() - head));
            }
        }
        AppendOutcome outcome =
                machine.apply(
                                ++applied,
                                nowMs,
                                machine.decode(LogCommandCodec.LEVEL, command, address))
                        .reply();
        address += command.remaining();
        machine.publish(applied);
        return outcome;
    }

    private long append(MemoryRecords records, TransactionEnd end) {
        AppendOutcome outcome = apply(LogCommandCodec.append(PARTITION, 1, end, records.buffer()));
        return ((Stored) outcome).baseOffset();
    }

    private PartitionView view() {
        return Objects.requireNonNull(machine.partition(PARTITION));
    }

    private boolean compact(long most, long keyBytes) {
        PartitionView view = view();
        Sieve sieve = new Sieve(new NewestOffsets(keyBytes), view.aborted(), nowMs, DELETION_MS);
        try {
            return new CompactionPass(view, new Steps(), sieve).run(most);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private long mostOffset() {
        BatchPlace last = view().last();
        return last == null ? 0 : Math.min(view().stableEnd(), last.baseOffset());
    }

    private class Steps implements CompactionPass.Log {

        @Override
        public ByteBuffer read(BatchPlace place) {
            return body(place);
        }

        @Override
        public boolean write(List<ByteBuffer> commands) {
            boolean all = true;
            for (ByteBuffer command : commands) {
                all &= apply(command) instanceof Stored;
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

    private ByteBuffer body(BatchPlace place) {
        ByteBuffer body = Objects.requireNonNull(bodies.get(place.address()));
        assertThat(body.remaining()).isEqualTo(place.bytes());
        return body;
    }

    /// All records from an offset on, as somebody reads them who asks for a few at a time.
    private TreeMap<Long, Record> read(long from) {
        TreeMap<Long, Record> found = new TreeMap<>();
        PartitionView view = view();
        long at = from;
        while (at < view.end()) {
            List<BatchPlace> places = view.batches(at, view.end(), 200);
            if (places.isEmpty()) {
                break;
            }
            for (BatchPlace place : places) {
                ByteBuffer stored = body(place);
                ByteBuffer batch = ByteBuffer.allocate(stored.remaining());
                batch.put(stored.duplicate()).flip().putLong(0, place.baseOffset());
                for (RecordBatch records : MemoryRecords.readableRecords(batch).batches()) {
                    assertThat(records.isValid()).isTrue();
                    assertThat(records.lastOffset()).isEqualTo(place.lastOffset());
                    assertThat(records.lastOffset()).isGreaterThanOrEqualTo(at);
                    if (!records.isControlBatch()) {
                        records.forEach(record -> found.put(record.offset(), record));
                    }
                }
            }
            at = places.getLast().lastOffset() + 1;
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
    void readersFindTheNewestRecordOfEachKey() {
        Random random = new Random(5);
        for (int round = 0; round < 12; round++) {
            for (int i = 0; i < 120; i++) {
                somebodyWrites(random);
            }
            if (round % 4 == 3) {
                restore();
            }
            // A table for 40 keys makes several passes of what 60 keys need.
            compact(mostOffset(), random.nextBoolean() ? KEY_BYTES : 54 * 24);
            check();
        }
        while (compact(mostOffset(), KEY_BYTES)) {
            check();
        }
        assertThat(read(0).size()).isLessThan(expected.size() + 10);
    }

    private void somebodyWrites(Random random) {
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
            wrote(append(MemoryRecords.withRecords(how, all), TransactionEnd.NONE), records);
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
            wrote(base, records);
        }
    }

    private void wrote(long base, List<SimpleRecord> records) {
        for (int i = 0; i < records.size(); i++) {
            SimpleRecord record = records.get(i);
            expected.put(
                    text(record.key()),
                    new Newest(base + i, record.value() == null ? null : text(record.value())));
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
        machine = new LogMachine(BlockStore.NONE);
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
        for (BatchPlace place : view().batches(view().start(), view().end(), Integer.MAX_VALUE)) {
            assertThat(named).contains(place.address());
        }
        assertThat(machine.payloadsNeededFrom())
                .isEqualTo(named.stream().mapToLong(Long::longValue).min().orElse(Long.MAX_VALUE));
        long inTheMiddle = view().start() + (view().end() - view().start()) / 2;
        assertThat(read(inTheMiddle)).containsAllEntriesOf(found.tailMap(inTheMiddle));
    }

    @Test
    void aDeletionGoesWhenEverybodyHadTimeToReadIt() {
        append(MemoryRecords.withRecords(Compression.NONE, record("a", "1")), TransactionEnd.NONE);
        append(MemoryRecords.withRecords(Compression.NONE, record("a", null)), TransactionEnd.NONE);
        append(MemoryRecords.withRecords(Compression.NONE, record("b", "1")), TransactionEnd.NONE);

        assertThat(compact(mostOffset(), KEY_BYTES)).isTrue();
        assertThat(read(0)).containsOnlyKeys(1L, 2L);

        append(MemoryRecords.withRecords(Compression.NONE, record("c", "1")), TransactionEnd.NONE);
        nowMs += DELETION_MS;
        assertThat(compact(mostOffset(), KEY_BYTES)).isTrue();
        assertThat(read(0)).containsOnlyKeys(2L, 3L);
    }

    @Test
    void aPassThatOthersOvertookChangesNothing() {
        for (int i = 0; i < 10; i++) {
            append(
                    MemoryRecords.withRecords(Compression.NONE, record("a", "" + i)),
                    TransactionEnd.NONE);
        }
        PartitionView before = view();
        CompactionPass.Log interrupted =
                new Steps() {
                    @Override
                    public boolean write(List<ByteBuffer> commands) {
                        apply(LogCommandCodec.truncate(PARTITION, 4));
                        return super.write(commands);
                    }
                };
        Sieve sieve = new Sieve(new NewestOffsets(KEY_BYTES), List.of(), nowMs, DELETION_MS);
        boolean done;
        try {
            done = new CompactionPass(before, interrupted, sieve).run(9);
        } catch (IOException e) {
            throw new AssertionError(e);
        }

        assertThat(done).isFalse();
        assertThat(read(4)).containsOnlyKeys(4L, 5L, 6L, 7L, 8L, 9L);
        assertThat(compact(mostOffset(), KEY_BYTES)).isTrue();
        assertThat(read(4)).containsOnlyKeys(8L, 9L);
        apply(LogCommandCodec.truncate(PARTITION, Long.MAX_VALUE));
        assertThat(machine.livePayloadBytes()).isZero();
        assertThat(machine.payloadsNeededFrom()).isEqualTo(Long.MAX_VALUE);
    }
}
