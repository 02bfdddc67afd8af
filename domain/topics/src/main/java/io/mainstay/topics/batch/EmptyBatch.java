package io.mainstay.topics.batch;

import io.mainstay.topics.api.StoredRecords;
import io.mainstay.topics.command.BatchHeader;

import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;

import java.nio.ByteBuffer;
import java.util.List;

/// A batch without records, like those that Kafka's compaction leaves. It moves a consumer past a gap
/// at the end of a partition, where one that reads up to the log end offset would otherwise wait.
public record EmptyBatch(long baseOffset, long nextOffset, int leaderEpoch)
        implements StoredRecords {

    public static EmptyBatch between(long from, long to, int leaderEpoch) {
        return new EmptyBatch(from, Math.min(to, from + Integer.MAX_VALUE), leaderEpoch);
    }

    @Override
    public int bytes() {
        return BatchHeader.BYTES;
    }

    @Override
    public List<ByteBuffer> parts() {
        ByteBuffer batch = ByteBuffer.allocate(bytes());
        DefaultRecordBatch.writeEmptyHeader(
                batch.duplicate(),
                RecordBatch.MAGIC_VALUE_V2,
                RecordBatch.NO_PRODUCER_ID,
                RecordBatch.NO_PRODUCER_EPOCH,
                RecordBatch.NO_SEQUENCE,
                baseOffset,
                nextOffset - 1,
                leaderEpoch,
                TimestampType.CREATE_TIME,
                RecordBatch.NO_TIMESTAMP,
                false,
                false);
        return List.of(batch);
    }
}
