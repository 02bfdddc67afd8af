package io.mainstay.transactions.service;

import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.transactions.api.TransactionPolicy;

import java.util.List;
import java.util.TreeMap;

/// A node's transaction settings.
///
/// @param defaultPolicy for transactions that do not specify their own
/// @param maxRetained the number of ended transactions that can still be listed, across all raft
///     groups
/// @param retentionMs the maximum time that an ended transaction is retained
public record TransactionConfig(
        TransactionPolicy defaultPolicy, int maxRetained, long retentionMs) {

    static final String PAUSE_OUTGOING_CALLS = "transactions.pause-outgoing-calls";

    static final List<Setting> SETTINGS =
            List.of(
                    Setting.of(
                            Setting.Type.SWITCH,
                            PAUSE_OUTGOING_CALLS,
                            "false",
                            "Stop this node from calling branches, starting jobs and timing out transactions. Use it for a restored backup that runs beside the original. Same as --pause-outgoing-calls."),
                    Setting.number(
                            "transactions.timeout-ms",
                            "35000",
                            "ms",
                            100,
                            86_400_000,
                            "Time after which an undecided transaction is aborted, or the sender of a prepared message gets a check call."),
                    Setting.number(
                            "transactions.request-timeout-ms",
                            "3000",
                            "ms",
                            10,
                            600_000,
                            "Timeout of one call to a branch."),
                    Setting.number(
                            "transactions.retry-ms",
                            "10000",
                            "ms",
                            10,
                            86_400_000,
                            "Initial backoff after a branch call without a result; doubles with each retry."),
                    Setting.number(
                            "transactions.retry-max-ms",
                            "300000",
                            "ms",
                            10,
                            86_400_000,
                            "Maximum backoff between two attempts of a branch call."),
                    Setting.number(
                            "transactions.give-up-ms",
                            "86400000",
                            "ms",
                            1_000,
                            2_592_000_000L,
                            "Time after which automatic retries of a branch call stop, and the transaction is parked for an operator."),
                    Setting.number(
                            "transactions.keep",
                            "20000",
                            "transactions",
                            100,
                            1_000_000,
                            "Number of ended transactions that are listed with their branches; each uses about 1 KB of heap. Older ones keep their outcome on disk."),
                    Setting.number(
                            "transactions.keep-ms",
                            "604800000",
                            "ms",
                            60_000,
                            31_536_000_000L,
                            "Retention time of ended transactions and their outcomes. Within it, a repeated gid does not run again."),
                    StuckTransactionMonitor.STUCK_AFTER);

    static TransactionConfig of(SettingValues values) {
        return new TransactionConfig(
                new TransactionPolicy(
                        values.number("transactions.timeout-ms"),
                        values.number("transactions.request-timeout-ms"),
                        values.number("transactions.retry-ms"),
                        values.number("transactions.retry-max-ms"),
                        values.number("transactions.give-up-ms"),
                        0,
                        0,
                        new TreeMap<>()),
                values.intValue("transactions.keep"),
                values.number("transactions.keep-ms"));
    }
}
