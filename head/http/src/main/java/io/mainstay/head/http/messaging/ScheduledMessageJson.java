package io.mainstay.head.http.messaging;

import com.fasterxml.jackson.annotation.JsonUnwrapped;

import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.messaging.api.ScheduledMessages;

import org.jspecify.annotations.Nullable;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A message in a delayed exchange. The optional fields are absent if it cannot be read.
record ScheduledMessageJson(
        String id,
        long dueMs,
        @Nullable String exchange,
        @Nullable String routingKey,
        @Nullable String messageId,
        @JsonUnwrapped PayloadPreviewJson preview) {
    private static final Pattern ID = Pattern.compile("(\\d{1,18})-(\\d{1,18})");

    static ScheduledMessageJson of(ScheduledMessages.Summary message) {
        ScheduledMessages.Envelope envelope = message.envelope();
        return new ScheduledMessageJson(
                idOf(message),
                message.id().dueMs(),
                envelope == null ? null : envelope.exchange(),
                envelope == null ? null : envelope.routingKey(),
                envelope == null ? null : envelope.messageId(),
                PayloadPreviewJson.of(message.payload()));
    }

    static String idOf(ScheduledMessages.Summary message) {
        return message.id().dueMs() + "-" + message.id().address();
    }

    static ScheduledMessages.Id parseId(String parameter, String value) throws BadRequestException {
        Matcher parts = ID.matcher(value);
        if (!parts.matches()) {
            throw new BadRequestException(
                    parameter,
                    parameter + " has an invalid value: '" + value + "'",
                    "an id from the list of scheduled messages");
        }
        return new ScheduledMessages.Id(
                Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)));
    }
}
