package io.mainstay.messaging.message;

/// Why a message is dead-lettered, in the words of RabbitMQ's `x-death`.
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
