package io.mainstay.topics.search;

import io.mainstay.topics.api.ReadOutcome.AbortedTransaction;
import io.mainstay.topics.api.StoredRecords;
import io.mainstay.topics.share.AbortedRange;

import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Finds the records of aborted transactions in a read result.
public final class AbortedRecords {

    private AbortedRecords() {}

    /// Returns their offset ranges in ascending order, using the algorithm of Kafka's consumer.
    ///
    /// @param aborted the aborted transactions that have records in `records`
    public static List<AbortedRange> find(StoredRecords records, List<AbortedTransaction> aborted) {
        List<AbortedRange> found = new ArrayList<>();
        if (aborted.isEmpty()) {
            return found;
        }
        List<AbortedTransaction> upcoming = new ArrayList<>(aborted);
        upcoming.sort(Comparator.comparingLong(AbortedTransaction::firstOffset));
        Set<Long> abortedProducers = new HashSet<>();
        for (MutableRecordBatch batch : MemoryRecords.readableRecords(records.copy()).batches()) {
            while (!upcoming.isEmpty() && upcoming.getFirst().firstOffset() <= batch.lastOffset()) {
                abortedProducers.add(upcoming.removeFirst().producerId());
            }
            boolean isVisible =
                    !batch.isTransactional() || !abortedProducers.contains(batch.producerId());
            if (!isVisible && batch.isControlBatch() && isAbort(batch)) {
                abortedProducers.remove(batch.producerId());
            }
            if (!isVisible) {
                found.add(new AbortedRange(batch.baseOffset(), batch.lastOffset()));
            }
        }
        return found;
    }

    private static boolean isAbort(MutableRecordBatch batch) {
        return ControlRecordType.parse(batch.iterator().next().key()) == ControlRecordType.ABORT;
    }
}
