package io.mainstay.kernel.group.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.raft.internals.BatchBuilder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.ByteBuffer;

class BatchMemoryPoolTest {

    private static final int MAX_BYTES = 8 << 20;

    @ParameterizedTest
    @CsvSource({"1, 1", "1, 200", "1, 1048600", "3, 70000", "5000, 30"})
    void batchFitsItsInitialBuffer(int entries, int bytes) {
        BatchMemoryPool room = new BatchMemoryPool();
        room.sizeNextBatch(entries, entries * bytes);
        ByteBuffer buffer = room.tryAllocate(MAX_BYTES);
        BatchBuilder<ByteBuffer> batch =
                new BatchBuilder<>(
                        buffer,
                        EntrySerde.INSTANCE,
                        Compression.NONE,
                        Long.MAX_VALUE / 2,
                        Long.MAX_VALUE / 2,
                        7,
                        MAX_BYTES);
        ObjectSerializationCache cache = new ObjectSerializationCache();
        for (int i = 0; i < entries; i++) {
            batch.appendRecord(ByteBuffer.allocate(bytes), cache);
        }

        assertThat(batch.build().buffer().array()).isSameAs(buffer.array());
        assertThat(buffer.capacity()).isLessThan(entries * bytes + 64 + entries * 24 + 1);
    }
}
