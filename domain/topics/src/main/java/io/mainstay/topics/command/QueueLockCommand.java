package io.mainstay.topics.command;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.timer.ClockReading;

import java.nio.ByteBuffer;
import java.util.List;

/// Acquires, renews or ends the leases of one client on partitions of a raft group.
///
/// @param source a random number that identifies the proposing process
/// @param request ascends within a source, and exposes commands that were reordered
/// @param remainingMs the lease of a lock, or the grace time of an unlock
public record QueueLockCommand(
        boolean unlock,
        String group,
        String client,
        List<Long> partitions,
        long source,
        long request,
        long remainingMs,
        ClockReading clock) {
    public static final int LEVEL = FormatLevel.V0_3;

    public ByteBuffer encode() {
        FieldWriter out = new FieldWriter(128).flag(unlock).text(group).text(client);
        FieldLists.write(out, partitions, FieldWriter::number);
        return out.number(source)
                .number(request)
                .number(remainingMs)
                .number(clock.earliestMs())
                .number(clock.localMs())
                .finish();
    }

    public static QueueLockCommand decode(int version, ByteBuffer bytes) {
        FormatLevel.requireSupported(version);
        FieldReader in = new FieldReader(bytes);
        return new QueueLockCommand(
                in.flag(),
                in.text(),
                in.text(),
                FieldLists.read(in, FieldReader::number),
                in.number(),
                in.number(),
                in.number(),
                new ClockReading(in.number(), in.number()));
    }
}
