package io.mainstay.topics.command;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.timer.ClockReading;

import java.util.List;

/// Acquires, renews or ends the leases of one client on partitions of a raft group.
///
/// @param source a random number that identifies the proposing process
/// @param request ascends within a source, and exposes commands that were reordered
/// @param remainingMs the lease of a lock, or the grace time of an unlock
@Encoded
@Since(QueueLockCommand.LEVEL)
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

    public static final FieldCodec<QueueLockCommand> CODEC = FieldCodec.of(QueueLockCommand.class);
}
