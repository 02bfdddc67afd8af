package io.mainstay.messaging.message;

/// The reason for dead-lettering a message, as it appears in RabbitMQ's `x-death` header.
public enum DeadLetterReason {
    REJECTED("rejected"),
    EXPIRED("expired"),
    MAX_LENGTH("maxlen"),
    DELIVERY_LIMIT("delivery_limit");

    private final String headerValue;

    DeadLetterReason(String headerValue) {
        this.headerValue = headerValue;
    }

    public String headerValue() {
        return headerValue;
    }
}
