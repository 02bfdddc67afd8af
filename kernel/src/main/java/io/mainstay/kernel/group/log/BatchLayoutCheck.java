package io.mainstay.kernel.group.log;

import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.NoSuchElementException;

/// Checks whether a corrupt batch still has intact framing, so that its entries can be located.
public final class BatchLayoutCheck {

    private BatchLayoutCheck() {}

    /// Returns true if the batch header matches the journal's record header and the entries exactly
    /// fill the batch. Corrupt entry lengths would not add up.
    public static boolean isIntact(ByteBuffer batch, long baseOffset, long lastOffset, int epoch) {
        try {
            Iterator<MutableRecordBatch> batches =
                    MemoryRecords.readableRecords(batch.duplicate()).batches().iterator();
            MutableRecordBatch one = batches.next();
            if (batches.hasNext()
                    || one.sizeInBytes() != batch.remaining()
                    || one.magic() != RecordBatch.CURRENT_MAGIC_VALUE
                    || one.isCompressed()
                    || one.isControlBatch()
                    || one.baseOffset() != baseOffset
                    || one.lastOffset() != lastOffset
                    || one.partitionLeaderEpoch() != epoch) {
                return false;
            }
            int bytes = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;
            long next = baseOffset;
            for (Record record : one) {
                if (record.offset() != next++
                        || record.hasKey()
                        || !record.hasValue()
                        || record.headers().length > 0) {
                    return false;
                }
                bytes += record.sizeInBytes();
            }
            return next == lastOffset + 1 && bytes == batch.remaining();
        } catch (KafkaException
                | IllegalArgumentException
                | IndexOutOfBoundsException
                | NoSuchElementException
                | BufferUnderflowException e) {
            return false;
        }
    }
}
