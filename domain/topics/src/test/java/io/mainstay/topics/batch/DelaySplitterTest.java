package io.mainstay.topics.batch;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.topics.api.AppendError;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.command.DeferredBatch;
import io.mainstay.topics.rules.BatchRules;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.IntUnaryOperator;

class DelaySplitterTest {
    private static final BatchPolicy POLICY =
            BatchPolicy.of(new TopicView("t", new UUID(1, 1), 1, List.of(1), Map.of()));

    private static DelaySplitter.Result split(int count, int valueBytes, IntUnaryOperator delayMs) {
        SimpleRecord[] records = new SimpleRecord[count];
        for (int i = 0; i < count; i++) {
            Header[] headers = {
                new RecordHeader("mainstay-delay-ms", ("" + delayMs.applyAsInt(i)).getBytes(UTF_8))
            };
            records[i] = new SimpleRecord(i, null, new byte[valueBytes], headers);
        }
        return DelaySplitter.split(
                MemoryRecords.withRecords(Compression.gzip().build(), records).buffer(),
                POLICY,
                1_000);
    }

    @Test
    void partsAreValidBatchesThatNeedNoCorrection() {
        DeferredBatch deferred = ((DelaySplitter.Delayed) split(300, 10, i -> i % 3)).batch();

        assertThat(deferred.parts())
                .extracting(part -> part.hold().dueMs(0))
                .containsExactly(1_001L, 1_002L);
        for (ByteBuffer part : List.of(deferred.immediate(), deferred.parts().getLast().batch())) {
            assertThat(BatchEnvelope.recordCount(part)).isEqualTo(100);
            assertThat(BatchRules.validate(part, POLICY.maxBatchBytes())).isNull();
            assertThat(BatchValidator.validate(part, POLICY, 1_000))
                    .isEqualTo(new BatchValidator.Valid(part));
        }
    }

    @Test
    void onlyBatchesWithDifferentDelaysAreLimited() {
        assertThat(split(9, 1 << 20, _ -> 5)).isInstanceOf(DelaySplitter.Delayed.class);
        assertThat(
                        List.of(
                                split(9, 1 << 20, i -> i),
                                split(9_000, 1, i -> i),
                                split(11_000, 1, i -> i)))
                .extracting(result -> ((DelaySplitter.Invalid) result).rejection().reason())
                .containsOnly(AppendError.TOO_LARGE);
    }
}
