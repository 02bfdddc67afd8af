package io.mainstay.transactions.job.command;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.common.codec.Tag;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.transactions.api.ScheduledJob;

/// A change to the scheduled jobs. The proposer computes all times, because time zone data may
/// differ between nodes.
@Encoded
@Since(ScheduledJobCommand.LEVEL)
public sealed interface ScheduledJobCommand {

    /// The [FormatLevel] that introduced these commands.
    int LEVEL = 2;

    FieldCodec<ScheduledJobCommand> CODEC = FieldCodec.of(ScheduledJobCommand.class);

    @Tag(1)
    record Put(ScheduledJob job) implements ScheduledJobCommand {}

    @Tag(2)
    record Remove(String name) implements ScheduledJobCommand {}

    /// Records that the transaction for this due time has been created.
    @Tag(3)
    record Fired(String name, long dueMs, String gid, long nextMs) implements ScheduledJobCommand {}

    /// Moves a due time that was computed before the clock stepped back.
    @Tag(4)
    @Since(FormatLevel.V0_4)
    record Rescheduled(String name, long dueMs, long nextMs) implements ScheduledJobCommand {}

    /// Like [Put], if the condition holds for the job's [version][ScheduledJob#version]. Otherwise the
    /// reply is `NotFound`.
    @Tag(5)
    @Since(FormatLevel.V0_4)
    record PutIf(WriteCondition condition, ScheduledJob job) implements ScheduledJobCommand {}

    /// Parks the one-time jobs that are due, after a restore, and marks the others as
    /// [restored][ScheduledJob#isRestored].
    @Tag(6)
    @Since(FormatLevel.V0_5)
    record ParkOneTime() implements ScheduledJobCommand {}

    /// Parks the restored jobs that have come due since, and lets the others run at their time.
    @Tag(7)
    @Since(FormatLevel.V0_5)
    record ReleaseRestored() implements ScheduledJobCommand {}

    /// Lets a parked job run now, or skips its run.
    @Tag(8)
    @Since(FormatLevel.V0_5)
    record Resolve(String name, boolean runs) implements ScheduledJobCommand {}

    /// Like [PutIf], but keeps the last run of the job that it replaces.
    @Tag(9)
    @Since(FormatLevel.V0_5)
    record Replace(WriteCondition condition, ScheduledJob job) implements ScheduledJobCommand {}
}
