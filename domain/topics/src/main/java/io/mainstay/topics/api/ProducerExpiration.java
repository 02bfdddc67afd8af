package io.mainstay.topics.api;

import io.mainstay.common.setting.Setting;

/// The time after which a partition forgets an idle producer, and can no longer detect its duplicates.
public final class ProducerExpiration {
    /// Kafka's default. Partitions also apply it when they append, whatever the setting.
    public static final long MAX_MS = 24L * 60 * 60 * 1000;

    public static final Setting SETTING =
            Setting.number(
                    "kafka.producer-id-expiration-ms",
                    Long.toString(MAX_MS),
                    "milliseconds",
                    1_000,
                    MAX_MS,
                    "Time after which a partition forgets an idle producer. Keep it above the producers' delivery.timeout.ms, or a retry can be stored twice.");

    private ProducerExpiration() {}
}
