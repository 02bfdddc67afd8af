package io.mainstay.log.command;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.NumberedEnum;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.log.command.PartitionCommand.TransactionEnd;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Records of consumer groups: what the coordinator of a partition of them wants to be remembered, as keys with their newest values.
///
/// @param partition of the consumer groups, not of a topic
/// @param base number of the first record; not taken if it is not the next one, because then one before it is missing
/// @param producerId whose transaction they belong to, or which one ends; -1: none
/// @param end ends the producer's transaction; without records then
/// @param deletesPending whether a tombstone also deletes the key from open transactions, as it does
///     in the coordinator. The command's format level says so; it is not in the bytes.
public record ConsumerGroupCommand(
        int partition,
        long base,
        long producerId,
        short producerEpoch,
        TransactionEnd end,
        List<Entry> entries,
        boolean deletesPending) {

    /// Since which it is read.
    public static final int LEVEL = 2;

    /// @param value `null`: the key is forgotten
    public record Entry(byte[] key, byte @Nullable [] value) {}

    /// The format level that a node needs to apply this command.
    public int level() {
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
