package io.mainstay.server.contract;

import io.mainstay.access.api.ClientProtocol;
import io.mainstay.head.amqp.Amqp091WireClient;
import io.mainstay.head.amqp10.Amqp10WireClient;
import io.mainstay.head.mqtt.MqttWireClient;
import io.mainstay.head.openwire.OpenWireClient;
import io.mainstay.head.stomp.StompWireClient;

import java.time.Duration;
import java.util.function.Supplier;

/// The protocols of the contract, with the values in which the manual lets them differ.
enum QueueProtocol {
    AMQP_0_9_1(Amqp091WireClient::new, ClientProtocol.AMQP, "AMQP 0-9-1", 10, 25, 10),
    AMQP_1_0(Amqp10WireClient::new, ClientProtocol.AMQP, "AMQP 1-0", 10, 60, 15),
    OPENWIRE(OpenWireClient::new, ClientProtocol.OPENWIRE, "OpenWire 12", 30, 21, 15),
    STOMP(StompWireClient::new, ClientProtocol.STOMP, "STOMP 1.2", 30, 30, 15),
    MQTT(MqttWireClient::new, ClientProtocol.MQTT, "MQTT 5", 30, 15, 15);

    @SuppressWarnings("ImmutableEnumChecker") // A constructor reference has no state.
    final Supplier<WireClient> newClient;

    final ClientProtocol port;
    final String listedAs;
    final Duration loginTimeout;

    /// Applies to a client that asks for heartbeats every [WireClient#HEARTBEAT_SECONDS].
    final Duration heartbeatTimeout;

    final Duration stallTimeout;

    QueueProtocol(
            Supplier<WireClient> newClient,
            ClientProtocol port,
            String listedAs,
            int loginSeconds,
            int heartbeatSeconds,
            int stallSeconds) {
        this.newClient = newClient;
        this.port = port;
        this.listedAs = listedAs;
        this.loginTimeout = Duration.ofSeconds(loginSeconds);
        this.heartbeatTimeout = Duration.ofSeconds(heartbeatSeconds);
        this.stallTimeout = Duration.ofSeconds(stallSeconds);
    }
}
