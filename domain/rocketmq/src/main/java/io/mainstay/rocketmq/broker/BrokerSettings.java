package io.mainstay.rocketmq.broker;

import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;

import java.util.List;

/// The node's settings for both RocketMQ protocols.
public record BrokerSettings(
        boolean createsTopics, long firstCheckMs, long checkIntervalMs, int maxChecks) {
    private static final Setting CREATE_TOPICS =
            Setting.of(
                    Setting.Type.SWITCH,
                    "rocketmq.create-topics",
                    "true",
                    "Create a missing topic automatically when a RocketMQ producer sends to it.");
    private static final Setting FIRST_CHECK =
            Setting.number(
                    "rocketmq.transaction-timeout-ms",
                    "6000",
                    "milliseconds",
                    100,
                    Integer.MAX_VALUE,
                    "Time after which a producer is first asked about a half message without a decision.");
    private static final Setting CHECK_INTERVAL =
            Setting.number(
                    "rocketmq.transaction-check-interval-ms",
                    "30000",
                    "milliseconds",
                    100,
                    Integer.MAX_VALUE,
                    "Interval between the checks of a half message.");
    private static final Setting MAX_CHECKS =
            Setting.number(
                    "rocketmq.transaction-max-checks",
                    "15",
                    "checks",
                    1,
                    100,
                    "Number of checks after which a half message waits for an operator.");

    public static final List<Setting> ALL =
            List.of(CREATE_TOPICS, FIRST_CHECK, CHECK_INTERVAL, MAX_CHECKS);

    static BrokerSettings of(SettingValues values) {
        return new BrokerSettings(
                values.isOn(CREATE_TOPICS.key()),
                values.number(FIRST_CHECK.key()),
                values.number(CHECK_INTERVAL.key()),
                values.intValue(MAX_CHECKS.key()));
    }
}
