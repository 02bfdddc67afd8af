package io.mainstay.transactions.api;

/// A call to a service that is made at certain times, once each in the whole cluster. Immutable.
///
/// @param schedule when: five fields as cron has them, or one time such as `2026-12-24T18:00:00Z`
/// @param zone whose clock the fields mean, as `Europe/Berlin`
/// @param target an address that a branch of a transaction can have
/// @param payload what is sent, JSON
/// @param user who made it, empty: somebody who need not say it
/// @param nextMs when it is due, Unix time; [#NEVER]: no more
/// @param lastMs when it was due last; 0: never yet
/// @param lastGid the transaction that made that call, or tries to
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

    public static final long NEVER = Long.MAX_VALUE;

    public ScheduledJob withLastRun(long dueMs, String gid, long next) {
        return new ScheduledJob(name, schedule, zone, target, payload, user, next, dueMs, gid);
    }
}
