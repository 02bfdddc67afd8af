package io.mainstay.head.messaging;

import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.HeadPort.Encryption;

/// The ports of the messaging protocols other than AMQP.
public final class MessagingPorts {
    public static final HeadPort OPENWIRE =
            new HeadPort("openwire", 61_616, "JMS over OpenWire", Encryption.OPTIONAL);
    public static final HeadPort STOMP =
            new HeadPort("stomp", 61_613, "STOMP", Encryption.OPTIONAL);
    public static final HeadPort STOMP_WS =
            new HeadPort("stomp-ws", 15_674, "STOMP over WebSocket", Encryption.OPTIONAL);
    public static final HeadPort MQTT = new HeadPort("mqtt", 1883, "MQTT", Encryption.OPTIONAL);
    public static final HeadPort MQTT_WS =
            new HeadPort("mqtt-ws", 15_675, "MQTT over WebSocket", Encryption.OPTIONAL);

    private MessagingPorts() {}

    /// Returns the URL scheme that the port's clients use.
    static String scheme(HeadPort port, boolean plaintext) {
        if (port.equals(OPENWIRE)) {
            return plaintext ? "tcp" : "ssl";
        }
        String scheme = port.id().endsWith("-ws") ? "ws" : port.id();
        return plaintext ? scheme : scheme + "s";
    }
}
