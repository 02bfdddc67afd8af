package io.mainstay.topics.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.Result.Rejected;
import io.mainstay.topics.api.AppendError;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.InvalidRecords;
import io.mainstay.topics.api.InvalidRecords.RecordError;
import io.mainstay.topics.batch.BatchValidator.Invalid;
import io.mainstay.topics.batch.BatchValidator.Result;
import io.mainstay.topics.batch.BatchValidator.Valid;
import io.mainstay.topics.command.BatchHeader;
import io.mainstay.topics.rules.BatchRules;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

class BatchValidatorTest {

    private static final long NOW = 1_700_000_000_000L;
    private static final int MAX_BYTES = 1 << 20;
    private static final BatchPolicy DEFAULT = storingAs(null);

    private static BatchPolicy storingAs(@Nullable Compression codec) {
        return new BatchPolicy(MAX_BYTES, 64 << 20, false, false, Long.MAX_VALUE, 3_600_000, codec);
    }

    private static SimpleRecord[] records(Random random, int count, int maxValueBytes) {
        SimpleRecord[] records = new SimpleRecord[count];
        for (int i = 0; i < count; i++) {
            byte[] value = new byte[random.nextInt(maxValueBytes)];
            random.nextBytes(value);
            records[i] =
                    new SimpleRecord(
                            NOW - random.nextInt(100_000),
                            random.nextBoolean() ? null : new byte[] {(byte) i},
                            i % 7 == 6 ? null : value,
                            i % 3 == 0
                                    ? new Header[] {new RecordHeader("h", new byte[2])}
                                    : new Header[0]);
        }
        return records;
    }

    private static ByteBuffer batch(CompressionType codec, SimpleRecord... records) {
        return MemoryRecords.withRecords(Compression.of(codec).build(), records).buffer();
    }

    /// Returns a batch with a valid header around arbitrary bytes.
    private static ByteBuffer around(CompressionType codec, int count, ByteBuffer payload) {
        ByteBuffer header =
                batch(codec, new SimpleRecord(NOW, null, new byte[0])).limit(BatchHeader.BYTES);
        ByteBuffer batch = ByteBuffer.allocate(BatchHeader.BYTES + payload.remaining());
        batch.put(header).put(payload).flip();
        batch.putInt(BatchHeader.LENGTH_AT, batch.limit() - BatchHeader.BEFORE_LENGTH_BYTES);
        return sealed(batch.putInt(BatchHeader.COUNT_AT, count).putInt(23, count - 1));
    }

    /// Returns a batch of `count` records, whose bytes are `records` repeated.
    private static ByteBuffer compressed(
            CompressionType codec, int count, byte[] records, int times) throws IOException {
        ByteBufferOutputStream bytes = new ByteBufferOutputStream(1024);
        try (OutputStream out = Compression.of(codec).build().wrapForOutput(bytes, (byte) 2)) {
            for (int i = 0; i < times; i++) {
                out.write(records);
            }
        }
        return around(codec, count, bytes.buffer().flip());
    }

    private static byte[] payload(SimpleRecord... records) {
        ByteBuffer batch = batch(CompressionType.NONE, records);
        return Arrays.copyOfRange(batch.array(), BatchHeader.BYTES, batch.limit());
    }

    private static ByteBuffer sealed(ByteBuffer batch) {
        return batch.putInt(BatchHeader.CRC_AT, BatchRules.crc(batch));
    }

    private static Result validate(ByteBuffer batch, BatchPolicy policy) {
        Rejected<AppendedBatch> rejected = BatchRules.validate(batch, policy.maxBatchBytes());
        return rejected == null
                ? BatchValidator.validate(batch, policy, NOW)
                : new Invalid(rejected);
    }

    private static Rejected<AppendedBatch> rejected(ByteBuffer batch, BatchPolicy policy) {
        Result result = validate(batch, policy);
        assertThat(result).isInstanceOf(Invalid.class);
        return ((Invalid) result).rejection();
    }

    private static RecordBatch stored(ByteBuffer batch, BatchPolicy policy) {
        Result result = validate(batch, policy);
        assertThat(result).isInstanceOf(Valid.class);
        return MemoryRecords.readableRecords(((Valid) result).batch()).batches().iterator().next();
    }

    /// Reads a batch as Kafka's consumer does, and checks its offsets and maximum timestamp.
    private static List<SimpleRecord> consumed(RecordBatch batch) {
        batch.ensureValid();
        List<SimpleRecord> records = new ArrayList<>();
        long max = -1;
        for (Record record : batch) {
            assertThat(record.offset()).isEqualTo(records.size());
            max = Math.max(max, record.timestamp());
            records.add(new SimpleRecord(record));
        }
        assertThat(batch.maxTimestamp()).isEqualTo(max);
        assertThat(batch.lastOffset()).isEqualTo(records.size() - 1);
        return records;
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void everyCodecIsConvertedToEveryOtherAndAValidBatchIsNotCopied(CompressionType source) {
        SimpleRecord[] records = records(new Random(1), 20, 40_000);
        ByteBuffer batch = batch(source, records);

        assertThat(((Valid) validate(batch, DEFAULT)).batch()).isSameAs(batch);
        for (CompressionType target : CompressionType.values()) {
            RecordBatch stored = stored(batch, storingAs(Compression.of(target).build()));
            assertThat(stored.compressionType()).isEqualTo(target);
            assertThat(consumed(stored)).containsExactly(records);
        }
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void aMissingOrWrongMaximumTimestampIsCorrected(CompressionType codec) {
        for (long wrong : new long[] {-1, 5, Long.MAX_VALUE}) {
            SimpleRecord[] records = records(new Random(2), 5, 10);
            ByteBuffer batch = batch(codec, records).putLong(BatchHeader.MAX_TIMESTAMP_AT, wrong);

            assertThat(consumed(stored(sealed(batch), DEFAULT))).containsExactly(records);
        }
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void recordsWithWrongOffsetsAreRenumbered(CompressionType codec) throws IOException {
        SimpleRecord record = new SimpleRecord(NOW, new byte[1], new byte[56]);

        RecordBatch stored = stored(compressed(codec, 200, payload(record), 200), DEFAULT);

        assertThat(consumed(stored)).hasSize(200).containsOnly(record);
        assertThat(stored.compressionType()).isEqualTo(codec);
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void garbageAndWrongCountsAreRejected(CompressionType codec) throws IOException {
        byte[] three = payload(records(new Random(3), 3, 10));
        byte[] garbage = new byte[100];
        new Random(4).nextBytes(garbage);

        for (ByteBuffer batch :
                List.of(
                        around(codec, 1, ByteBuffer.wrap(garbage)),
                        around(codec, 1, ByteBuffer.allocate(0)),
                        compressed(codec, 2, three, 1),
                        compressed(codec, 4, three, 1),
                        compressed(codec, Integer.MAX_VALUE, three, 1))) {
            assertThat(AppendError.of(rejected(batch, DEFAULT).reason()))
                    .isEqualTo(AppendError.INVALID);
        }
    }

    @Test
    void headersAreCheckedWithKafkasErrors() {
        SimpleRecord record = new SimpleRecord(NOW, null, new byte[9]);
        ByteBuffer flipped = batch(CompressionType.NONE, record).put(70, (byte) 1);
        assertThat(AppendError.of(rejected(flipped, DEFAULT).reason()))
                .isEqualTo(AppendError.CORRUPT);

        for (ByteBuffer batch :
                List.of(
                        batch(CompressionType.NONE, record).putLong(0, 7),
                        batch(CompressionType.NONE, record).put(BatchHeader.MAGIC_AT, (byte) 1),
                        batch(CompressionType.NONE, record).putShort(21, (short) 0x30),
                        batch(CompressionType.NONE, record).putShort(21, (short) 5),
                        batch(CompressionType.NONE, record).limit(65))) {
            assertThat(AppendError.of(rejected(sealed(batch), DEFAULT).reason()))
                    .isEqualTo(AppendError.INVALID);
        }
    }

    @Test
    void recordsWithoutKeysOrOutsideTheTimestampBoundsAreReported() {
        BatchPolicy strict = new BatchPolicy(MAX_BYTES, 1000, true, false, 10, 20, null);
        byte[] key = {1};
        Rejected<AppendedBatch> keys =
                rejected(
                        batch(
                                CompressionType.LZ4,
                                new SimpleRecord(NOW, key, key),
                                new SimpleRecord(NOW, null, key)),
                        strict);
        Rejected<AppendedBatch> times =
                rejected(
                        batch(
                                CompressionType.NONE,
                                new SimpleRecord(NOW - 11, key, key),
                                new SimpleRecord(NOW - 10, key, key),
                                new SimpleRecord(-1, key, key),
                                new SimpleRecord(NOW + 20, key, key),
                                new SimpleRecord(NOW + 21, key, key)),
                        strict);

        assertThat(AppendError.of(keys.reason())).isEqualTo(AppendError.INVALID);
        assertThat(InvalidRecords.in(keys)).extracting(RecordError::index).containsExactly(1);
        assertThat(AppendError.of(times.reason())).isEqualTo(AppendError.INVALID_TIMESTAMP);
        assertThat(InvalidRecords.in(times)).extracting(RecordError::index).containsExactly(0, 4);
    }

    @Test
    void decompressionIsBounded() throws IOException {
        byte[] megabyte = payload(new SimpleRecord(NOW, null, new byte[2 << 20]));
        ByteBuffer one = compressed(CompressionType.ZSTD, 1, megabyte, 1);
        BatchPolicy smallRecords = new BatchPolicy(MAX_BYTES, 1000, false, false, 10, 20, null);
        ByteBuffer hugeSnappyBlock = ByteBuffer.wrap(new byte[] {-1, -1, -1, -1, 7, 0, 0, 0});

        assertThat(AppendError.of(rejected(one, smallRecords).reason()))
                .isEqualTo(AppendError.INVALID);
        assertThat(AppendError.of(rejected(one, storingAs(Compression.NONE)).reason()))
                .isEqualTo(AppendError.TOO_LARGE);
        assertThat(
                        rejected(compressed(CompressionType.ZSTD, 130, megabyte, 130), DEFAULT)
                                .message())
                .contains(Integer.toString(BatchRules.MAX_DECOMPRESSED_BATCH_BYTES));
        assertThat(rejected(around(CompressionType.SNAPPY, 1, hugeSnappyBlock), DEFAULT).message())
                .contains(Integer.toString(Integer.MAX_VALUE));
    }

    /// Mutates records before and after compression. Kafka's consumer must read what is accepted.
    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void aMutatedBatchIsRejectedOrReadable(CompressionType codec) throws IOException {
        Random random = new Random(codec.id);
        int accepted = 0;
        for (int round = 0; round < 1000; round++) {
            int count = 1 + random.nextInt(4);
            byte[] records = payload(records(random, count, 8));
            boolean inside = random.nextBoolean();
            if (inside) {
                records[random.nextInt(records.length)] = (byte) random.nextInt();
            }
            ByteBuffer batch = compressed(codec, count, records, 1);
            if (!inside) {
                batch.put(
                        random.nextInt(BatchHeader.ATTRIBUTES_AT, batch.limit()),
                        (byte) random.nextInt());
            }
            if (validate(sealed(batch), DEFAULT) instanceof Valid) {
                assertThat(consumed(stored(batch, DEFAULT))).hasSize(count);
                accepted++;
            }
        }
        assertThat(accepted).isBetween(100, 900);
    }
}
