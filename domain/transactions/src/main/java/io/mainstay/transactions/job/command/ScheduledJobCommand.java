package io.mainstay.transactions.job.command;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.transactions.api.ScheduledJob;

import java.nio.ByteBuffer;

/// A change to the scheduled jobs. The proposer computes all times, because time zone data may
/// differ between nodes.
///
/// ```
/// 1 put    | job
/// 2 remove | name
/// 3 fired  | name | due | gid | next
/// 4 rescheduled | name | due | next
/// ```
public sealed interface ScheduledJobCommand {

    /// The [FormatLevel] that introduced these commands.
    int LEVEL = 2;

    record Put(ScheduledJob job) implements ScheduledJobCommand {}

    record Remove(String name) implements ScheduledJobCommand {}

    /// Records that the transaction for this due time has been created.
    record Fired(String name, long dueMs, String gid, long nextMs) implements ScheduledJobCommand {}

    /// Moves a due time that was computed before the clock stepped back.
    record Rescheduled(String name, long dueMs, long nextMs) implements ScheduledJobCommand {}

    static int levelOf(ScheduledJobCommand command) {
        return command instanceof Rescheduled ? FormatLevel.V0_4 : LEVEL;
    }

    static ByteBuffer encode(ScheduledJobCommand command) {
        FieldWriter out = new FieldWriter(256);
        switch (command) {
            case Put(ScheduledJob job) -> write(out.number(1), job);
            case Remove(String name) -> out.number(2).text(name);
            case Fired(String name, long dueMs, String gid, long nextMs) ->
                    out.number(3).text(name).number(dueMs).text(gid).number(nextMs);
            case Rescheduled(String name, long dueMs, long nextMs) ->
                    out.number(4).text(name).number(dueMs).number(nextMs);
        }
        return out.finish();
    }

    /// @throws io.mainstay.kernel.group.NewerFormatException if a later release wrote it
    static ScheduledJobCommand decode(int level, ByteBuffer bytes) {
        FormatLevel.requireSupported(level);
        FieldReader in = new FieldReader(bytes);
        long kind = in.number();
        Check.that(kind >= 1 && kind <= 4, "Unknown job command type %d", kind);
        if (kind == 1) {
            return new Put(read(in));
        }
        String name = in.text();
        if (kind == 4) {
            return new Rescheduled(name, in.number(), in.number());
        }
        return kind == 2 ? new Remove(name) : new Fired(name, in.number(), in.text(), in.number());
    }

    static void write(FieldWriter out, ScheduledJob job) {
        out.text(job.name())
                .text(job.schedule())
                .text(job.zone())
                .text(job.target())
                .text(job.payload())
                .text(job.user())
                .number(job.nextMs())
                .number(job.lastMs())
                .text(job.lastGid());
    }

    static ScheduledJob read(FieldReader in) {
        return new ScheduledJob(
                in.text(),
                in.text(),
                in.text(),
                in.text(),
                in.text(),
                in.text(),
                in.number(),
                in.number(),
                in.text());
    }
}
