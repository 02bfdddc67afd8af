package io.mainstay.transactions.service;

import io.mainstay.common.HealthChecks;
import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.common.QualifiedName;
import io.mainstay.common.setting.Setting;
import io.mainstay.platform.Clock;
import io.mainstay.transactions.api.GlobalTransaction;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Finds the stuck, parked and in-doubt transactions of the raft groups that this node leads. Thread-safe.
///
/// @param stuckAfter see [#STUCK_AFTER]
record StuckTransactionMonitor(
        Supplier<Stream<GlobalTransaction>> open, Clock clock, Duration stuckAfter) {

    static final Setting STUCK_AFTER =
            Setting.number(
                    "health.stuck-transaction-seconds",
                    "60",
                    "seconds",
                    0,
                    2_592_000,
                    "Time for which a branch call must have no result before its transaction is reported as stuck. 0: never.");

    void register(HealthChecks checks, MetricRegistry meters) {
        checks.addClusterCheck(
                "transactions-stuck",
                "Transactions are stuck, because a branch call keeps getting no result",
                "'mainstay transaction show GID' shows the call and its error. Repair that service, then run 'mainstay transaction retry --all', or wait for the next retry.",
                () -> subjects(stuck()));
        checks.addClusterCheck(
                "transactions-parked",
                "Transactions are parked, and are no longer retried",
                "'mainstay transaction show GID' shows the call and its error. Repair that service and run 'mainstay transaction retry --all', or resolve each with 'mainstay transaction compensate' or 'skip'.",
                () -> subjects(open.get().filter(each -> each.isParked() && !each.isInDoubt())));
        checks.addClusterCheck(
                "transactions-in-doubt",
                "Transactions are parked, because they were undecided in the restored data",
                "Look up their outcomes in your services, then run 'mainstay transaction resolve commit' or 'compensate'. They keep their row locks until then.",
                () -> subjects(open.get().filter(GlobalTransaction::isInDoubt)));
        meters.gauge(
                Metric.of(
                        "mainstay.transactions.stuck",
                        "Transactions led by this node that are still retried after health.stuck-transaction-seconds"),
                () -> stuck().count());
    }

    private Stream<GlobalTransaction> stuck() {
        long sinceMs = clock.wallMs() - stuckAfter.toMillis();
        return stuckAfter.isZero()
                ? Stream.empty()
                : open.get()
                        .filter(
                                each ->
                                        each.createdMs() <= sinceMs
                                                && each.isStalledSince(sinceMs)
                                                && !each.isParked());
    }

    private static List<String> subjects(Stream<GlobalTransaction> transactions) {
        return transactions
                .sorted(Comparator.comparingLong(GlobalTransaction::createdMs))
                .map(GlobalTransaction::gid)
                .map(
                        gid ->
                                HealthChecks.subject(
                                        QualifiedName.namespaceOf(gid), QualifiedName.nameOf(gid)))
                .toList();
    }
}
