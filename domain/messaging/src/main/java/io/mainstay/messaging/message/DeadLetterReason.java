package io.mainstay.messaging.message;

import io.mainstay.common.NumberedEnum;

/// The reason for dead-lettering a message, as it appears in RabbitMQ's `x-death` header.
public enum DeadLetterReason implements NumberedEnum {
    REJECTED(1, "rejected"),
    EXPIRED(2, "expired"),
    MAX_LENGTH(3, "maxlen"),
    DELIVERY_LIMIT(4, "delivery_limit");

    private final int number;
    private final String headerValue;

    DeadLetterReason(int number, String headerValue) {
        this.number = number;
        this.headerValue = headerValue;
    }

    @Override
    public int number() {
        return number;
    }

    public String headerValue() {
        return headerValue;
    }
}
