package io.mainstay.transactions.api;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.WriteCondition;

import java.util.regex.Pattern;

/// A scheduled call to a service, made once per due time in the whole cluster. Immutable.
///
/// @param schedule a cron expression with five fields, or a single timestamp such as
///     `2026-12-24T18:00:00Z`
/// @param zone the time zone of the cron expression, such as `Europe/Berlin`
/// @param target any address that is valid for a transaction branch
/// @param payload the JSON to send
/// @param user the user who created the job; empty if anonymous
/// @param nextMs the next due time, in Unix time; [#NEVER] if there is none
/// @param lastMs the last due time; 0 if it has never run. Negative while a restore holds a one-time
///     job: see [#isRestored] and [#isParked]
/// @param lastGid the transaction that made the last call, or is still attempting it
@Encoded
public record ScheduledJob(
        String name,
        String schedule,
        String zone,
        String target,
        String payload,
        String user,
        long nextMs,
        long lastMs,
        String lastGid) {

    public static final FieldCodec<ScheduledJob> CODEC = FieldCodec.of(ScheduledJob.class);

    public static final long NEVER = Long.MAX_VALUE;

    private static final long RESTORED = -1;
    private static final long PARKED = -2;

    /// A date and `T`. A cron expression can also contain a `T`, as in `TUE` or `OCT`.
    private static final Pattern TIMESTAMP_START = Pattern.compile("[-+0-9]+T");

    /// Whether a schedule is a single timestamp, and not a cron expression.
    public static boolean isOneTime(String schedule) {
        return TIMESTAMP_START.matcher(schedule).lookingAt();
    }

    /// Whether it was not due at a restore, and the new cluster has not begun to start jobs. The original
    /// may still run it.
    public boolean isRestored() {
        return lastMs == RESTORED;
    }

    /// Whether it waits for an operator, because it may have run after the backup.
    public boolean isParked() {
        return lastMs == PARKED;
    }

    public ScheduledJob asRestored() {
        return withLastRun(RESTORED, "", nextMs);
    }

    public ScheduledJob asParked() {
        return withLastRun(PARKED, "", nextMs);
    }

    public ScheduledJob withLastRun(long dueMs, String gid, long next) {
        return new ScheduledJob(name, schedule, zone, target, payload, user, next, dueMs, gid);
    }

    /// Returns the version for a [WriteCondition]. A run does not change it.
    public long version() {
        return WriteCondition.versionOf(CODEC, withName("").withLastRun(0, "", 0));
    }

    public ScheduledJob withName(String newName) {
        return new ScheduledJob(
                newName, schedule, zone, target, payload, user, nextMs, lastMs, lastGid);
    }
}
