package io.mainstay.head.http.messaging;

import io.mainstay.messaging.api.QueueSettings;

import org.jspecify.annotations.Nullable;

import java.util.Locale;

/// The effective settings of a queue. Those that are not set are omitted.
record QueueSettingsJson(
        @Nullable Long messageTtlMs,
        @Nullable Long expiresMs,
        @Nullable Long maxLength,
        @Nullable Long maxBytes,
        @Nullable String overflow,
        @Nullable String deadLetterExchange,
        @Nullable String deadLetterRoutingKey,
        @Nullable Integer maxPriority,
        @Nullable Boolean singleActiveConsumer,
        @Nullable Long deliveryLimit,
        @Nullable Long maxAgeMs,
        @Nullable Long consumerTimeoutMs) {

    static QueueSettingsJson of(QueueSettings settings) {
        boolean bounded = settings.maxLength() >= 0 || settings.maxBytes() >= 0;
        return new QueueSettingsJson(
                limit(settings.messageTtlMs()),
                limit(settings.expiresMs()),
                limit(settings.maxLength()),
                limit(settings.maxBytes()),
                bounded
                        ? settings.overflow().name().toLowerCase(Locale.ROOT).replace('_', '-')
                        : null,
                settings.deadLetterExchange(),
                settings.deadLetterRoutingKey(),
                settings.maxPriority() > 0 ? settings.maxPriority() : null,
                settings.singleActiveConsumer() ? true : null,
                limit(settings.deliveryLimit()),
                limit(settings.maxAgeMs()),
                limit(settings.consumerTimeoutMs()));
    }

    private static @Nullable Long limit(long value) {
        return value == QueueSettings.NONE ? null : value;
    }
}
