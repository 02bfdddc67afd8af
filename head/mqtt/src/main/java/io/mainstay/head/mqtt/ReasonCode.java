package io.mainstay.head.mqtt;

import io.mainstay.messaging.client.ClientException;

/// The failure codes of MQTT 5, each with the CONNACK code of MQTT 3.1.1 that comes closest.
enum ReasonCode {
    UNSPECIFIED(0x80, 3),
    MALFORMED_PACKET(0x81, 0),
    PROTOCOL_ERROR(0x82, 0),
    IMPLEMENTATION_SPECIFIC(0x83, 3),
    UNSUPPORTED_VERSION(0x84, 1),
    INVALID_CLIENT_ID(0x85, 2),
    BAD_CREDENTIALS(0x86, 4),
    NOT_AUTHORIZED(0x87, 5),
    SERVER_UNAVAILABLE(0x88, 3),
    SERVER_BUSY(0x89, 3),
    SHUTTING_DOWN(0x8B, 3),
    BAD_AUTHENTICATION_METHOD(0x8C, 4),
    KEEP_ALIVE_TIMEOUT(0x8D, 0),
    SESSION_TAKEN_OVER(0x8E, 3),
    INVALID_FILTER(0x8F, 0),
    INVALID_TOPIC(0x90, 0),
    PACKET_ID_NOT_FOUND(0x92, 0),
    RECEIVE_MAXIMUM_EXCEEDED(0x93, 0),
    INVALID_TOPIC_ALIAS(0x94, 0),
    PACKET_TOO_LARGE(0x95, 0),
    QUOTA_EXCEEDED(0x97, 3),
    ADMINISTRATIVE_ACTION(0x98, 3);

    final byte value;

    /// 0 if the connection closes without a CONNACK.
    final byte version3;

    ReasonCode(int value, int version3) {
        this.value = (byte) value;
        this.version3 = (byte) version3;
    }

    static ReasonCode of(ClientException error) {
        return switch (error.kind()) {
            case LOGIN_REFUSED -> BAD_CREDENTIALS;
            case VHOST_REFUSED, ACCESS_REFUSED -> NOT_AUTHORIZED;
            case LIMIT_REACHED -> QUOTA_EXCEEDED;
            case QUEUE_LOCKED, NOT_FOUND, INVALID, UNSUPPORTED -> IMPLEMENTATION_SPECIFIC;
            case UNAVAILABLE, UNKNOWN -> SERVER_BUSY;
            case FORCED -> ADMINISTRATIVE_ACTION;
            case SHUTDOWN -> SHUTTING_DOWN;
        };
    }

    /// Returns a code that a CONNACK may have.
    ReasonCode forConnAck() {
        return switch (this) {
            case SERVER_BUSY, SHUTTING_DOWN, SESSION_TAKEN_OVER, ADMINISTRATIVE_ACTION ->
                    SERVER_UNAVAILABLE;
            default -> this;
        };
    }
}
