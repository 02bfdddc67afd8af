package io.mainstay.messaging.api;

/// The protocols that metrics distinguish. The name in lower case is the label.
public enum MessagingProtocol {
    AMQP091("AMQP 0-9"),
    AMQP10("AMQP 1"),
    OPENWIRE("OpenWire"),
    STOMP("STOMP"),
    MQTT311("MQTT 3"),
    MQTT50("MQTT 5");

    private final String marker;

    MessagingProtocol(String marker) {
        this.marker = marker;
    }

    /// Returns the name that the connections and the memory of this protocol's ports are counted under.
    public String family() {
        return switch (this) {
            case AMQP091, AMQP10 -> "amqp";
            case OPENWIRE -> "openwire";
            case STOMP -> "stomp";
            case MQTT311, MQTT50 -> "mqtt";
        };
    }

    /// @param description as a connection is listed, such as `Web STOMP 1.2`
    public static MessagingProtocol of(String description) {
        for (MessagingProtocol protocol : values()) {
            if (description.contains(protocol.marker)) {
                return protocol;
            }
        }
        throw new IllegalArgumentException("Unknown messaging protocol: " + description);
    }
}
