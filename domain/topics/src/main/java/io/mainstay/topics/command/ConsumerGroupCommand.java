package io.mainstay.topics.command;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.NumberedEnum;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.topics.command.PartitionCommand.TransactionEnd;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Stores the key-value records that the group coordinator writes to one partition of
/// `__consumer_offsets`. The latest value of each key is kept.
///
/// @param partition the index in `__consumer_offsets`, not the id of a topic partition
/// @param base the number of the first record. The command is rejected unless this is the table's
///     next number, because an earlier record would be missing. -1 [drops][#drop] the table, and -2 [removes the members][#removeMembers] from all tables
/// @param producerId the producer whose transaction the records belong to, or whose transaction
///     ends; -1 for none
/// @param end commits or aborts the producer's transaction; such a command has no records
/// @param deletesPending whether a tombstone also deletes the key from open transactions, as it
///     does in the coordinator. Derived from the command's format level; it is not encoded.
public record ConsumerGroupCommand(
        int partition,
        long base,
        long producerId,
        short producerEpoch,
        TransactionEnd end,
        List<Entry> entries,
        boolean deletesPending) {

    /// The format level that introduced this command.
    public static final int LEVEL = 2;

    /// @param value `null` for a tombstone
    public record Entry(byte[] key, byte @Nullable [] value) {}

    private static final long DROP_BASE = -1;

    private static final long REMOVE_MEMBERS_BASE = -2;

    /// Returns the command that empties every group of the classic protocol, after a restore. Its
    /// consumers must then join again, and continue at the committed offsets.
    public static ConsumerGroupCommand removeMembers() {
        return new ConsumerGroupCommand(
                0, REMOVE_MEMBERS_BASE, -1, (short) -1, TransactionEnd.NONE, List.of(), true);
    }

    public boolean removesMembers() {
        return base == REMOVE_MEMBERS_BASE;
    }

    /// Returns the command that removes a partition's table.
    public static ConsumerGroupCommand drop(int partition) {
        return new ConsumerGroupCommand(
                partition, DROP_BASE, -1, (short) -1, TransactionEnd.NONE, List.of(), true);
    }

    public boolean isDrop() {
        return base == DROP_BASE;
    }

    /// The format level that a node needs to apply this command.
    public int level() {
        if (isDrop() || removesMembers()) {
            return FormatLevel.V0_5;
        }
        return deletesPending ? FormatLevel.V0_3 : LEVEL;
    }

    public ByteBuffer encode() {
        FieldWriter out = new FieldWriter(512);
        out.number(partition).number(base).number(producerId).number(producerEpoch);
        out.number(end.number()).number(entries.size());
        entries.forEach(entry -> out.bytes(entry.key).bytesOrNull(entry.value));
        return out.finish();
    }

    public static ConsumerGroupCommand decode(int version, ByteBuffer bytes) {
        FormatLevel.requireSupported(version);
        FieldReader in = new FieldReader(bytes);
        int partition = (int) in.number();
        long base = in.number();
        long producerId = in.number();
        short producerEpoch = (short) in.number();
        TransactionEnd end = NumberedEnum.of(TransactionEnd.class, in.number());
        List<Entry> entries = new ArrayList<>();
        for (int left = in.count(2); left > 0; left--) {
            entries.add(new Entry(in.bytes(), in.bytesOrNull()));
        }
        return new ConsumerGroupCommand(
                partition,
                base,
                producerId,
                producerEpoch,
                end,
                entries,
                version >= FormatLevel.V0_3);
    }
}
