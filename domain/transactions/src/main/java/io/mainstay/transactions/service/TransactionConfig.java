package io.mainstay.transactions.service;

import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.transactions.api.TransactionPolicy;

import java.util.List;
import java.util.TreeMap;

/// What a node is told about transactions.
///
/// @param defaultPolicy what a transaction has that says nothing else
/// @param maxRetained ended transactions that can be looked at, of all raft groups
/// @param retentionMs none is kept for longer
/// @param maxOpenBytes of open transactions; more are refused
public record TransactionConfig(TransactionPolicy defaultPolicy, int maxRetained, long retentionMs, long maxOpenBytes) {

    static final String PAUSE_OUTGOING_CALLS = "transactions.pause-outgoing-calls";

    static final List<Setting> SETTINGS =
            List.of(
                    Setting.of(
                            Setting.Type.SWITCH,
                            PAUSE_OUTGOING_CALLS,
                            "false",
                            "This node calls no branch, starts no job and times out no transaction; for a restored copy beside the original. The same as --pause-outgoing-calls."),
                    Setting.number(
                            "transactions.timeout-ms",
                            "35000",
                            "ms",
                            100,
                            86_400_000,
                            "A transaction that its owner has not decided for so long is aborted, and the sender of a message is asked."),
                    Setting.number(
                            "transactions.request-timeout-ms",
                            "3000",
                            "ms",
                            10,
                            600_000,
                            "Longest time of one call to a branch."),
                    Setting.number(
                            "transactions.retry-ms",
                            "10000",
                            "ms",
                            10,
                            86_400_000,
                            "Pause after a call without a result; each further one takes twice as long."),
                    Setting.number(
                            "transactions.retry-max-ms",
                            "300000",
                            "ms",
                            10,
                            86_400_000,
                            "Longest pause between two tries of a call."),
                    Setting.number(
                            "transactions.give-up-ms",
                            "86400000",
                            "ms",
                            1_000,
                            2_592_000_000L,
                            "A call without a result for so long is parked: an operator goes on with it."),
                    Setting.number(
                            "transactions.keep",
                            "20000",
                            "transactions",
                            100,
                            1_000_000,
                            "Ended transactions that can be looked at; about 1 KB of heap each."),
                    Setting.number(
                            "transactions.keep-ms",
                            "604800000",
                            "ms",
                            60_000,
                            31_536_000_000L,
                            "Ended transactions are forgotten after so long."));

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
                values.number("transactions.keep-ms"),
                Runtime.getRuntime().maxMemory() / 16);
    }
}
