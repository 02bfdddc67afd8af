package io.mainstay.head.mqtt;

/// A packet that ends the connection with a specific code.
final class MqttProtocolException extends Exception {
    private static final long serialVersionUID = 1L;

    final ReasonCode code;

    MqttProtocolException(ReasonCode code, String message) {
        super(message, null, false, false);
        this.code = code;
    }

    static void require(boolean condition, String violation) throws MqttProtocolException {
        if (!condition) {
            throw new MqttProtocolException(ReasonCode.PROTOCOL_ERROR, violation);
        }
    }
}
