package io.mainstay.topics.coordinator;

import io.mainstay.topics.api.ProducerTransactions.Producer;
import io.mainstay.topics.command.ConsumerGroupCommand;
import io.mainstay.topics.command.ConsumerGroupCommand.Entry;
import io.mainstay.topics.command.PartitionCommand.TransactionEnd;
import io.mainstay.topics.state.ConsumerGroupRecord;
import io.mainstay.topics.state.ConsumerGroupsMachine.TableContents;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Converts between the batches of Kafka's group coordinator and the replicated key-value table in
/// which a raft group stores the coordinator's records.
final class CoordinatorRecordConverter {

    private static final int MIRROR_BATCH_BYTES = 64 << 10;

    private CoordinatorRecordConverter() {}

    /// Builds the command that stores a batch in the table.
    ///
    /// @param base the number of the batch's first record
    static ConsumerGroupCommand command(int partition, long base, MemoryRecords records) {
        List<Entry> entries = new ArrayList<>();
        TransactionEnd end = TransactionEnd.NONE;
        long producerId = -1;
        short producerEpoch = -1;
        for (MutableRecordBatch batch : records.batches()) {
            producerId = batch.producerId();
            producerEpoch = batch.producerEpoch();
            for (Record record : batch) {
                if (batch.isControlBatch()) {
                    end =
                            EndTransactionMarker.deserialize(record).controlType()
                                            == ControlRecordType.COMMIT
                                    ? TransactionEnd.COMMIT
                                    : TransactionEnd.ABORT;
                } else {
                    entries.add(
                            new Entry(
                                    Utils.toArray(record.key()),
                                    record.hasValue() ? Utils.toArray(record.value()) : null));
                }
            }
        }
        return new ConsumerGroupCommand(
                partition,
                base,
                producerId,
                producerEpoch,
                end,
                entries,
                /* deletesPending= */ true);
    }

    /// Replays the table's records into a new coordinator, and returns their size in bytes.
    static long replay(TableContents loaded, CoordinatorPlayback<CoordinatorRecord> playback) {
        GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();
        long bytes = 0;
        for (ConsumerGroupRecord record : loaded.records()) {
            byte[] value = record.value();
            bytes += size(record);
            playback.replay(
                    record.number(),
                    record.producerId(),
                    record.producerEpoch(),
                    serde.deserialize(
                            ByteBuffer.wrap(record.key()),
                            value == null ? null : ByteBuffer.wrap(value)));
        }
        // A coordinator starts at offset 0, and rejects an update to its current offset.
        if (loaded.end() > 0) {
            playback.updateLastWrittenOffset(loaded.end());
            playback.updateLastCommittedOffset(loaded.end());
        }
        return bytes;
    }

    /// The producers that have offsets in an open transaction, each with its latest epoch.
    static Collection<Producer> pendingProducers(TableContents loaded) {
        Map<Long, Producer> byId = new TreeMap<>();
        for (ConsumerGroupRecord record : loaded.records()) {
            if (record.producerId() >= 0) {
                byId.put(
                        record.producerId(),
                        new Producer(record.producerId(), record.producerEpoch()));
            }
        }
        return byId.values();
    }

    /// Converts the committed records of a table to batches for the topic.
    static List<MemoryRecords> batches(TableContents loaded, long timeMs) {
        List<MemoryRecords> batches = new ArrayList<>();
        List<SimpleRecord> batch = new ArrayList<>();
        long bytes = 0;
        for (ConsumerGroupRecord record : loaded.records()) {
            if (record.producerId() >= 0) {
                continue;
            }
            if (!batch.isEmpty() && bytes + size(record) > MIRROR_BATCH_BYTES) {
                batches.add(drain(batch));
                bytes = 0;
            }
            batch.add(new SimpleRecord(timeMs, record.key(), record.value()));
            bytes += size(record);
        }
        if (!batch.isEmpty()) {
            batches.add(drain(batch));
        }
        return batches;
    }

    private static MemoryRecords drain(List<SimpleRecord> records) {
        MemoryRecords batch =
                MemoryRecords.withRecords(Compression.NONE, records.toArray(SimpleRecord[]::new));
        records.clear();
        return batch;
    }

    private static int size(ConsumerGroupRecord record) {
        byte[] value = record.value();
        return record.key().length + (value == null ? 0 : value.length);
    }
}
