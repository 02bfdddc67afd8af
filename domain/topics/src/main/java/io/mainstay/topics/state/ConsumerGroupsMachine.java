package io.mainstay.topics.state;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.StoredInput;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.topics.command.ConsumerGroupCommand;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/// Replicates consumer group metadata and committed offsets in a raft group, so that they survive a
/// failover. The values are opaque here. The coordinator on the leader interprets them and manages
/// membership; it loads this table when it is elected.
public final class ConsumerGroupsMachine implements StateMachine<ConsumerGroupCommand, Boolean> {

    private static final int SNAPSHOT_VERSION = 1;

    private final TreeMap<Integer, ConsumerGroupTable> tables = new TreeMap<>();

    private long heapBytes;
    private volatile long publishedHeapBytes;

    /// Returns the estimated heap of the groups, including a coordinator's copy. Any thread.
    public long heapBytes() {
        return publishedHeapBytes;
    }

    /// Returns the partitions that have a table. Apply thread only.
    public List<Integer> partitions() {
        return List.copyOf(tables.keySet());
    }

    /// The number of the next record of a partition. Apply thread only.
    public long end(int partition) {
        ConsumerGroupTable table = tables.get(partition);
        return table == null ? 0 : table.end();
    }

    /// Returns the records that a new coordinator must replay. Apply thread only.
    public TableContents load(int partition) {
        ConsumerGroupTable table = tables.get(partition);
        return table == null
                ? new TableContents(0, List.of())
                : new TableContents(table.end(), table.records());
    }

    /// @param end the number of the next record
    /// @param records ordered by number, without obsolete records
    public record TableContents(long end, List<ConsumerGroupRecord> records) {}

    @Override
    public MachineId id() {
        return MachineId.CONSUMERS;
    }

    @Override
    public ConsumerGroupCommand decode(int version, ByteBuffer command) {
        return ConsumerGroupCommand.decode(version, command);
    }

    /// Replies whether the records were accepted, see [ConsumerGroupCommand#base].
    @Override
    public Applied<Boolean> apply(long offset, long timeMs, ConsumerGroupCommand command) {
        if (command.removesMembers()) {
            tables.values().forEach(table -> table.removeMembers(timeMs));
            heapBytes = tables.values().stream().mapToLong(ConsumerGroupTable::heapBytes).sum();
            return Applied.of(true);
        }
        if (command.isDrop()) {
            if (tables.remove(command.partition()) instanceof ConsumerGroupTable dropped) {
                heapBytes -= dropped.heapBytes();
            }
            return Applied.of(true);
        }
        ConsumerGroupTable table =
                tables.computeIfAbsent(command.partition(), partition -> new ConsumerGroupTable());
        long before = table.heapBytes();
        boolean isAccepted = table.add(command);
        heapBytes += table.heapBytes() - before;
        return Applied.of(isAccepted);
    }

    @Override
    public void publish(long appliedOffset) {
        publishedHeapBytes = heapBytes;
    }

    @Override
    public void snapshot(SnapshotSink sink) {
        for (Map.Entry<Integer, ConsumerGroupTable> entry : tables.entrySet()) {
            FieldWriter out = new FieldWriter(4096);
            out.number(entry.getKey());
            entry.getValue().write(out, sink);
            sink.write(out.finish());
        }
    }

    @Override
    public void restore(int version, StoredInput section) {
        Check.that(
                version == SNAPSHOT_VERSION,
                "Unsupported consumer groups snapshot version %d",
                version);
        tables.clear();
        FieldReader in = new FieldReader(section);
        while (in.hasMore()) {
            tables.put((int) in.number(), ConsumerGroupTable.read(in));
        }
        heapBytes = tables.values().stream().mapToLong(ConsumerGroupTable::heapBytes).sum();
    }

    @Override
    public int snapshotVersion() {
        return SNAPSHOT_VERSION;
    }

    @Override
    public long digest() {
        CRC32C crc = new CRC32C();
        snapshot(bytes -> crc.update(bytes));
        return crc.getValue();
    }
}
