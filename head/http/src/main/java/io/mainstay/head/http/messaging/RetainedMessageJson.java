package io.mainstay.head.http.messaging;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import io.mainstay.messaging.api.MqttAdmin;

import org.jspecify.annotations.Nullable;

/// A retained MQTT message.
record RetainedMessageJson(
        String topic,
        int qos,
        @Nullable Long expiresMs,
        @JsonUnwrapped PayloadPreviewJson preview) {
    static RetainedMessageJson of(MqttAdmin.RetainedSummary message) {
        return new RetainedMessageJson(
                message.topic(),
                message.qos(),
                message.expiresMs() == Long.MAX_VALUE ? null : message.expiresMs(),
                PayloadPreviewJson.of(message.payload()));
    }
}
