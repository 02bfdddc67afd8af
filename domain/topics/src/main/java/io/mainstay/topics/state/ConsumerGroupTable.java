package io.mainstay.topics.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.topics.batch.ClassicGroupRecord;
import io.mainstay.topics.command.ConsumerGroupCommand;
import io.mainstay.topics.command.ConsumerGroupCommand.Entry;
import io.mainstay.topics.command.PartitionCommand.TransactionEnd;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The state of one partition of `__consumer_offsets`: the latest value of each key, and the writes
/// of open transactions, which take effect on commit.
///
/// The value with the highest record number wins, regardless of when its transaction ended.
/// Replaying [#records] is equivalent to replaying every record that was ever written.
final class ConsumerGroupTable {

    // The heap in this table and in the leader's coordinator, beyond the bytes of keys and values.
    private static final int RECORD_BYTES = 550;
    private static final int GROUP_BYTES = 2_500;

    /// The key of an offset has a version of at most 1, and then the group as a length and bytes.
    private static final int MAX_OFFSET_KEY_VERSION = 1;

    private final TreeMap<byte[], ConsumerGroupRecord> latest =
            new TreeMap<>(Arrays::compareUnsigned);
    private final TreeMap<Long, List<ConsumerGroupRecord>> pendingByProducer = new TreeMap<>();
    private long end;
    private long heapBytes;

    long end() {
        return end;
    }

    /// Returns the estimated heap of the committed records.
    long heapBytes() {
        return heapBytes;
    }

    /// @return false if an earlier record is missing
    boolean add(ConsumerGroupCommand command) {
        if (command.base() != end) {
            return false;
        }
        if (command.end() != TransactionEnd.NONE) {
            List<ConsumerGroupRecord> transactionRecords =
                    pendingByProducer.remove(command.producerId());
            if (transactionRecords != null && command.end() == TransactionEnd.COMMIT) {
                transactionRecords.forEach(this::put);
            }
            end++;
            return true;
        }
        for (Entry entry : command.entries()) {
            ConsumerGroupRecord record =
                    new ConsumerGroupRecord(
                            end++,
                            command.producerId(),
                            command.producerEpoch(),
                            entry.key(),
                            entry.value());
            if (record.producerId() >= 0) {
                pendingByProducer
                        .computeIfAbsent(record.producerId(), id -> new ArrayList<>())
                        .add(record);
            } else {
                put(record);
                if (entry.value() == null && command.deletesPending()) {
                    pendingByProducer
                            .values()
                            .forEach(
                                    pending ->
                                            pending.removeIf(
                                                    other ->
                                                            Arrays.equals(
                                                                    other.key(), entry.key())));
                }
            }
        }
        return true;
    }

    /// Makes each classic group empty since this time. Without its record, a group's offsets would
    /// expire by the time of their commit.
    void removeMembers(long timeMs) {
        for (ConsumerGroupRecord record : List.copyOf(latest.values())) {
            if (ClassicGroupRecord.hasKey(record.key()) && record.value() instanceof byte[] value) {
                put(
                        new ConsumerGroupRecord(
                                record.number(),
                                -1,
                                (short) -1,
                                record.key(),
                                ClassicGroupRecord.withoutMembers(value, timeMs)));
            }
        }
    }

    private void put(ConsumerGroupRecord record) {
        ConsumerGroupRecord before = latest.get(record.key());
        if (before != null && before.number() > record.number()) {
            return;
        }
        if (record.value() == null) {
            latest.remove(record.key());
        } else {
            latest.put(record.key(), record.committed());
        }
        heapBytes += bytesOf(record) - (before == null ? 0 : bytesOf(before));
        boolean isAdded = record.value() != null;
        if (isAdded == (before == null) && !hasSibling(record.key())) {
            heapBytes += isAdded ? GROUP_BYTES : -GROUP_BYTES;
        }
    }

    private static long bytesOf(ConsumerGroupRecord record) {
        byte[] value = record.value();
        return value == null ? 0 : RECORD_BYTES + 2L * (record.key().length + value.length);
    }

    /// Whether the key is an offset, and its group has another one. Any other key is a group or a member.
    private boolean hasSibling(byte[] key) {
        ByteBuffer fields = ByteBuffer.wrap(key);
        if (key.length < 2 * Short.BYTES || fields.getChar() > MAX_OFFSET_KEY_VERSION) {
            return false;
        }
        int length = 2 * Short.BYTES + fields.getChar();
        return length <= key.length
                && Stream.of(latest.lowerKey(key), latest.higherKey(key))
                        .anyMatch(
                                other ->
                                        other != null
                                                && other.length >= length
                                                && Arrays.equals(key, 0, length, other, 0, length));
    }

    /// Returns all committed and pending records, ordered by number.
    List<ConsumerGroupRecord> records() {
        List<ConsumerGroupRecord> all = new ArrayList<>(latest.values());
        pendingByProducer.values().forEach(all::addAll);
        all.sort(Comparator.comparingLong(ConsumerGroupRecord::number));
        return all;
    }

    void write(FieldWriter out, StateMachine.SnapshotSink sink) {
        out.number(end).number(latest.size());
        latest.values().forEach(record -> write(record, out, sink));
        out.number(pendingByProducer.size());
        pendingByProducer.forEach(
                (producer, records) -> {
                    out.number(producer).number(records.size());
                    records.forEach(record -> write(record, out, sink));
                });
    }

    private static void write(
            ConsumerGroupRecord record, FieldWriter out, StateMachine.SnapshotSink sink) {
        out.number(record.number()).number(record.producerEpoch());
        out.bytes(record.key()).bytesOrNull(record.value());
        sink.writeIfFull(out);
    }

    static ConsumerGroupTable read(FieldReader in) {
        ConsumerGroupTable table = new ConsumerGroupTable();
        table.end = in.number();
        for (int left = in.count(4); left > 0; left--) {
            ConsumerGroupRecord record = read(-1, in);
            table.put(record);
        }
        for (int producers = in.count(2); producers > 0; producers--) {
            long producer = in.number();
            List<ConsumerGroupRecord> records = new ArrayList<>();
            for (int left = in.count(4); left > 0; left--) {
                records.add(read(producer, in));
            }
            table.pendingByProducer.put(producer, records);
        }
        return table;
    }

    private static ConsumerGroupRecord read(long producer, FieldReader in) {
        long number = in.number();
        short epoch = (short) in.number();
        byte[] key = in.bytes();
        byte @Nullable [] value = in.bytesOrNull();
        return new ConsumerGroupRecord(number, producer, epoch, key, value);
    }
}
