package io.mainstay.log.search;

import io.mainstay.log.api.ReadOutcome.AbortedTransaction;
import io.mainstay.log.api.StoredRecords;
import io.mainstay.log.share.AbortedRange;

import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Records of transactions that were given up, among those that were read.
public final class AbortedRecords {

    private AbortedRecords() {}

    /// Finds them as Kafka's consumers do, in the order of offsets.
    ///
    /// @param aborted transactions that were given up and have records here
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
            boolean isVisible = !batch.isTransactional() || !abortedProducers.contains(batch.producerId());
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
