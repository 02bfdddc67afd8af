package io.mainstay.topics.api;

import io.mainstay.common.NumberedEnum;

import org.jspecify.annotations.Nullable;

/// The quantity that a quota limits. Each node enforces quotas independently.
public enum QuotaKind implements NumberedEnum {
    /// Bytes per second of produce requests.
    PRODUCED("producer_byte_rate", 1),
    /// Bytes per second of fetch responses.
    FETCHED("consumer_byte_rate", 2),
    /// Percentage of event loop time spent on requests; 100 is one whole event loop.
    TIME("request_percentage", 3);

    private final String key;
    private final int number;

    QuotaKind(String key, int number) {
        this.key = key;
        this.number = number;
    }

    /// Kafka's configuration key.
    public String key() {
        return key;
    }

    /// The code stored on disk. Codes are never reused.
    @Override
    public int number() {
        return number;
    }

    public static @Nullable QuotaKind of(String key) {
        for (QuotaKind kind : values()) {
            if (kind.key.equals(key)) {
                return kind;
            }
        }
        return null;
    }
}
