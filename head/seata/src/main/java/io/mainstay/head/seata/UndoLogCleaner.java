package io.mainstay.head.seata;

import io.mainstay.platform.Clock;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/// Requests that applications delete old `undo_log` rows: those of commits that an application lost
/// in a crash, and the markers of rollbacks that found nothing to undo. Confined to one thread.
final class UndoLogCleaner {

    /// The maximum delay from a database's registration to its first cleanup.
    private static final Duration FIRST_DELAY = Duration.ofMinutes(3);

    private final SeataResourceRegistry resources;
    private final GlobalTransactionCoordinator transactions;
    private final Clock clock;
    private final int keepDays;
    private final long intervalNanos;
    private final Map<String, Long> dueNanos = new HashMap<>();

    UndoLogCleaner(
            SeataResourceRegistry resources,
            GlobalTransactionCoordinator transactions,
            Clock clock,
            int keepDays,
            Duration interval) {
        this.resources = resources;
        this.transactions = transactions;
        this.clock = clock;
        this.keepDays = keepDays;
        this.intervalNanos = interval.toNanos();
    }

    void tick() {
        long now = clock.nanoTime();
        Set<String> names = resources.names();
        dueNanos.keySet().retainAll(names);
        for (String name : names) {
            // The resource of a database is its URL.
            if (name.startsWith("jdbc:")) {
                long first = now + Math.min(FIRST_DELAY.toNanos(), intervalNanos);
                if (now - dueNanos.computeIfAbsent(name, _ -> first) >= 0) {
                    dueNanos.put(name, now + intervalNanos);
                    // Nothing is deleted unless every raft group has reported its oldest
                    // transaction.
                    var _ = transactions.oldestOpenMs().thenAccept(ageMs -> clean(name, ageMs));
                }
            }
        }
    }

    private void clean(String database, long oldestOpenMs) {
        byte[] body =
                new SeataFields.Writer(SeataMessageType.DELETE_UNDO_LOG)
                        .number(SeataBranchType.AT.number(), 1)
                        .string(database)
                        .number(days(keepDays, oldestOpenMs), Short.BYTES)
                        .toByteArray();
        resources
                .rank(
                        new SeataBranchTarget(SeataBranchType.AT, "", database),
                        resources.connections(database))
                .stream()
                .findFirst()
                .ifPresent(connection -> connection.sendOneWay(body));
    }

    /// Returns the age from which rows may be deleted. An open transaction keeps its rows: without
    /// them its rollback would succeed and undo nothing. Two days cover rounding and time zones.
    static long days(int keepDays, long oldestOpenMs) {
        return Math.clamp(Duration.ofMillis(oldestOpenMs).toDays() + 2, keepDays, Short.MAX_VALUE);
    }
}
