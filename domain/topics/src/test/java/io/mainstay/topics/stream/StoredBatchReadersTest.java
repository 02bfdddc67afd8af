package io.mainstay.topics.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;

import io.mainstay.messaging.api.TopicRecordAccess.Entry;
import io.mainstay.platform.sim.Fuzzer;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.ReadOutcome;
import io.mainstay.topics.api.RecordSearch;
import io.mainstay.topics.api.RecordSearch.RecordPreview;
import io.mainstay.topics.api.StoredRecords;
import io.mainstay.topics.batch.BatchPolicy;
import io.mainstay.topics.batch.BatchValidator;
import io.mainstay.topics.command.BatchHeader;
import io.mainstay.topics.compact.CompactionFilter;
import io.mainstay.topics.compact.KeyOffsetMap;
import io.mainstay.topics.search.RecordSearcher;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Tests everything that reads stored batches on the node: streams, searches and compaction. They
/// agree with Kafka's own classes, and their memory does not grow with the decompressed size.
class StoredBatchReadersTest {

    private static final long BASE_OFFSET = 100;
    private static final long NOW = 5_000;
    private static final long RETENTION_MS = 1_000;
    private static final int MIB = 1 << 20;

    private static Map<Long, SimpleRecord> records(Random random) {
        Map<Long, SimpleRecord> records = new TreeMap<>();
        for (long offset = BASE_OFFSET; offset < BASE_OFFSET + 8; offset++) {
            Header[] headers =
                    Stream.generate(() -> new RecordHeader("h\u00e9", bytes(random)))
                            .limit(random.nextInt(3))
                            .toArray(Header[]::new);
            byte[] key = {(byte) random.nextInt(5)};
            records.put(
                    offset, new SimpleRecord(random.nextInt(9_000), key, bytes(random), headers));
        }
        return records;
    }

    private static byte[] bytes(Random random) {
        if (random.nextInt(4) == 0) {
            return null;
        }
        byte[] bytes = new byte[random.nextInt(random.nextInt(20) == 0 ? 20_000 : 20)];
        random.nextBytes(bytes);
        return bytes;
    }

    private static ByteBuffer batch(
            CompressionType codec,
            TimestampType time,
            long horizonMs,
            Map<Long, SimpleRecord> records) {
        MemoryRecordsBuilder builder =
                new MemoryRecordsBuilder(
                        new ByteBufferOutputStream(1_024),
                        RecordBatch.MAGIC_VALUE_V2,
                        Compression.of(codec).build(),
                        time,
                        BASE_OFFSET,
                        time == TimestampType.LOG_APPEND_TIME ? NOW : RecordBatch.NO_TIMESTAMP,
                        7,
                        (short) 1,
                        40,
                        true,
                        false,
                        3,
                        Integer.MAX_VALUE,
                        horizonMs);
        records.forEach(builder::appendWithOffset);
        builder.overrideLastOffset(BASE_OFFSET + 7);
        return builder.build().buffer();
    }

    private static ByteBuffer batch(SimpleRecord... records) {
        return MemoryRecords.withRecords(BASE_OFFSET, Compression.zstd().build(), records).buffer();
    }

    private static List<SimpleRecord> readByKafka(ByteBuffer batch) {
        List<SimpleRecord> records = new ArrayList<>();
        for (Record record : MemoryRecords.readableRecords(batch.duplicate()).records()) {
            records.add(new SimpleRecord(record));
        }
        return records;
    }

    private static SimpleRecord toRecord(Entry entry) {
        return new SimpleRecord(
                entry.timeMs(),
                entry.key(),
                entry.value(),
                entry.headers().stream()
                        .map(header -> new RecordHeader(header.name(), header.value()))
                        .toArray(Header[]::new));
    }

    private static ByteBuffer compact(ByteBuffer batch) {
        CompactionFilter filter =
                new CompactionFilter(new KeyOffsetMap(16 << 10), List.of(), NOW, RETENTION_MS);
        assertThat(filter.addKeys(batch)).isTrue();
        return filter.filter(batch);
    }

    private static List<RecordPreview> search(ByteBuffer batch, byte[] key) {
        StoredRecords stored =
                new StoredRecords() {
                    @Override
                    public int bytes() {
                        return batch.remaining();
                    }

                    @Override
                    public List<ByteBuffer> parts() {
                        return List.of(batch.duplicate());
                    }
                };
        RecordSearcher.Source source =
                new RecordSearcher.Source() {
                    @Override
                    public void read(long offset, int maxBytes, Consumer<ReadOutcome> done) {
                        PartitionOffsets offsets = new PartitionOffsets(0, 0, 0, 0, 0);
                        done.accept(new ReadOutcome.Found(offsets, stored, List.of()));
                    }

                    @Override
                    public CompletableFuture<Long> offsetSince(long timeMs) {
                        throw new UnsupportedOperationException();
                    }
                };
        RecordSearch request = new RecordSearch(null, 0, 0, -1, key, 100, 10);
        RecordSearch.Result result =
                new RecordSearcher(source, request, Runnable::run).start().join();
        assertThat(result.error()).isEmpty();
        return result.records();
    }

    private static long allocatedBy(Runnable work) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        // Loads the classes.
        work.run();
        long before = threads.getCurrentThreadAllocatedBytes();
        work.run();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void readersAgreeWithKafka(CompressionType codec) {
        Random random = new Random(codec.id);
        for (int round = 0; round < 40; round++) {
            Map<Long, SimpleRecord> records = records(random);
            TimestampType time =
                    random.nextBoolean()
                            ? TimestampType.CREATE_TIME
                            : TimestampType.LOG_APPEND_TIME;
            long horizonMs = List.of(-1L, NOW - 1, NOW + 1).get(random.nextInt(3));
            ByteBuffer batch = batch(codec, time, horizonMs, records);
            List<SimpleRecord> expected = readByKafka(batch);

            assertThat(RecordBatchCodec.decode(BASE_OFFSET + 2, batch, List.of()).records())
                    .map(StoredBatchReadersTest::toRecord)
                    .isEqualTo(expected.subList(2, expected.size()));
            assertThat(search(batch, new byte[] {1}))
                    .extracting(RecordPreview::offset)
                    .isEqualTo(
                            records.keySet().stream()
                                    .filter(offset -> records.get(offset).key().get(0) == 1)
                                    .toList());
            assertThat(compact(batch)).isEqualTo(compactedByKafka(batch, codec, time, horizonMs));
        }
    }

    private static ByteBuffer compactedByKafka(
            ByteBuffer batch, CompressionType codec, TimestampType time, long horizonMs) {
        Map<ByteBuffer, Record> latest = new TreeMap<>();
        MemoryRecords.readableRecords(batch.duplicate())
                .records()
                .forEach(record -> latest.put(record.key(), record));
        Map<Long, SimpleRecord> kept = new TreeMap<>();
        latest.values().stream()
                .filter(record -> record.hasValue() || horizonMs != NOW - 1)
                .forEach(record -> kept.put(record.offset(), new SimpleRecord(record)));
        if (kept.isEmpty()) {
            return null;
        }
        boolean setsHorizon =
                horizonMs < 0 && kept.values().stream().anyMatch(record -> record.value() == null);
        return batch(codec, time, setsHorizon ? NOW + RETENTION_MS : horizonMs, kept);
    }

    @Test
    void largeValuesAndCountlessHeadersAreNotHeldInMemory() {
        Header[] headers = new Header[200_000];
        Arrays.fill(headers, new RecordHeader("", null));
        Header[] longName = {new RecordHeader("n".repeat(4 * MIB), null)};
        ByteBuffer batch =
                batch(
                        new SimpleRecord(1, new byte[] {1}, new byte[1]),
                        new SimpleRecord(1, new byte[] {1}, new byte[8 * MIB]),
                        new SimpleRecord(1, new byte[] {2}, new byte[1], headers),
                        new SimpleRecord(1, new byte[] {3}, new byte[1], longName));

        assertThat(allocatedBy(() -> assertThat(search(batch, null)).hasSize(4)))
                .isLessThan(2 * MIB);
        assertThat(allocatedBy(() -> assertThat(compact(batch)).isNotSameAs(batch)))
                .isLessThan(2 * MIB);
        assertThat(RecordBatchCodec.decode(BASE_OFFSET, batch, List.of(), MIB).next())
                .isEqualTo(BASE_OFFSET + 1);
        for (long offset : List.of(BASE_OFFSET + 1, BASE_OFFSET + 2, BASE_OFFSET + 3)) {
            Runnable read =
                    () ->
                            assertThatThrownBy(
                                            () ->
                                                    RecordBatchCodec.decode(
                                                            offset, batch, List.of(), MIB))
                                    .isInstanceOf(RecordBatchCodec.OversizedRecordException.class)
                                    .hasMessageContaining("offset " + offset);
            assertThat(allocatedBy(read)).isLessThan(2 * MIB);
        }
    }

    /// Release 0.2.0 accepted such batches.
    @Test
    void aStoredBatchAboveTheLimitForNewOnesIsReadable() {
        ByteBuffer batch =
                batch(
                        Collections.nCopies(260, new SimpleRecord(new byte[MIB]))
                                .toArray(SimpleRecord[]::new));

        assertThat(RecordBatchCodec.decode(BASE_OFFSET + 259, batch, List.of()).records())
                .extracting(Entry::offset)
                .containsExactly(BASE_OFFSET + 259);
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void aMutatedBatchIsRejectedOrReadAsKafkaReadsIt(CompressionType codec) throws Exception {
        SimpleRecord record =
                new SimpleRecord(
                        NOW, new byte[3], new byte[9], new Header[] {new RecordHeader("h", null)});
        ByteBuffer valid =
                MemoryRecords.withRecords(Compression.of(codec).build(), record, record).buffer();
        byte[] records = new byte[valid.remaining() - BatchHeader.BYTES];
        valid.get(BatchHeader.BYTES, records);
        BatchPolicy policy = new BatchPolicy(MIB, MIB, false, false, NOW, NOW, null);

        Fuzzer.of(records)
                .allocating(9 * MIB)
                .run(
                        300,
                        input -> {
                            ByteBuffer batch =
                                    ByteBuffer.allocate(BatchHeader.BYTES + input.length);
                            batch.put(valid.slice(0, BatchHeader.BYTES)).put(input).flip();
                            batch.putInt(
                                    BatchHeader.LENGTH_AT,
                                    batch.limit() - BatchHeader.BEFORE_LENGTH_BYTES);
                            if (BatchValidator.validate(batch, policy, NOW)
                                    instanceof BatchValidator.Valid(ByteBuffer stored)) {
                                assertThat(RecordBatchCodec.decode(0, stored, List.of()).records())
                                        .map(StoredBatchReadersTest::toRecord)
                                        .isEqualTo(readByKafka(stored));
                            }
                        });
    }
}
