package io.mainstay.topics.stream;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;

class RecordBatchCodecTest {

    @Test
    void highlyCompressedBatchIsReadInParts() {
        SimpleRecord[] records =
                Collections.nCopies(20, new SimpleRecord(new byte[1 << 20]))
                        .toArray(SimpleRecord[]::new);
        MemoryRecords batch = MemoryRecords.withRecords(Compression.gzip().build(), records);

        List<Long> offsets = new ArrayList<>();
        for (long next = 0; next < records.length; ) {
            RecordBatchCodec.Decoded read =
                    RecordBatchCodec.decode(next, batch.buffer(), List.of());
            assertThat(read.records()).hasSizeBetween(1, 8);
            read.records().forEach(record -> offsets.add(record.offset()));
            next = read.next();
        }

        assertThat(offsets).isEqualTo(LongStream.range(0, records.length).boxed().toList());
    }
}
