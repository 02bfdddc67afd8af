package io.mainstay.head.mqtt;

import static io.mainstay.head.mqtt.MqttProtocolException.require;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.messaging.message.MqttApplicationMessage;
import io.mainstay.messaging.mqtt.MqttSession;
import io.mainstay.platform.Secrets;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttConnectPayload;
import io.netty.handler.codec.mqtt.MqttConnectVariableHeader;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttVersion;

import org.jspecify.annotations.Nullable;

import java.util.HexFormat;

/// A validated CONNECT packet.
///
/// @param vhost from a user name of the form `vhost:user`; otherwise `null`
record ConnectRequest(
        String protocol,
        String clientId,
        boolean isIdAssigned,
        @Nullable String vhost,
        @Nullable String user,
        @Nullable String password,
        boolean cleanStart,
        long expirySeconds,
        int keepAliveSeconds,
        int receiveMaximum,
        int maxPacketBytes,
        boolean wantsReasons,
        MqttSession.@Nullable Will will) {
    /// The largest packet that MQTT can encode.
    static final int MAX_PACKET_BYTES = 268_435_455;

    static final String MQTT_3_1 = "MQTT 3.1";

    private static final long FOREVER_SECONDS = 0xffff_ffffL;

    static ConnectRequest parse(MqttConnectMessage packet) throws MqttProtocolException {
        MqttConnectVariableHeader header = packet.variableHeader();
        MqttConnectPayload payload = packet.payload();
        boolean isVersion5 = header.version() == MqttVersion.MQTT_5.protocolLevel();
        if (header.properties().getProperty(MqttProperties.AUTHENTICATION_METHOD) != null) {
            throw new MqttProtocolException(
                    ReasonCode.BAD_AUTHENTICATION_METHOD,
                    "Enhanced authentication is not supported");
        }
        PacketProperties properties =
                PacketProperties.of(
                        header.properties(),
                        MqttProperties.SESSION_EXPIRY_INTERVAL,
                        MqttProperties.RECEIVE_MAXIMUM,
                        MqttProperties.MAXIMUM_PACKET_SIZE,
                        MqttProperties.TOPIC_ALIAS_MAXIMUM,
                        MqttProperties.REQUEST_RESPONSE_INFORMATION,
                        MqttProperties.REQUEST_PROBLEM_INFORMATION);
        long receiveMaximum = properties.number(MqttProperties.RECEIVE_MAXIMUM, 65_535);
        long maxPacketBytes =
                properties.number(MqttProperties.MAXIMUM_PACKET_SIZE, MAX_PACKET_BYTES);
        require(
                receiveMaximum > 0 && maxPacketBytes > 0,
                "Receive Maximum and Maximum Packet Size must not be 0");
        require(
                isVersion5 || header.hasUserName() || !header.hasPassword(),
                "A password requires a user name");
        // Shared with the replicated session, if this node hosts it.
        String clientId = payload.clientIdentifier().intern();
        if (!MqttSession.isValidClientId(clientId)
                || (clientId.isEmpty() && !isVersion5 && !header.isCleanSession())) {
            throw new MqttProtocolException(
                    ReasonCode.INVALID_CLIENT_ID,
                    "The client id is longer than 200 bytes, or empty without a clean session");
        }
        String login = header.hasUserName() ? payload.userName() : "";
        int colon = login.lastIndexOf(':');
        if (login.length() == colon + 1
                && header.hasPassword()
                && payload.passwordInBytes().length > 0) {
            throw new MqttProtocolException(
                    ReasonCode.BAD_CREDENTIALS, "A password requires a user name");
        }
        return new ConnectRequest(
                switch (header.version()) {
                    case 3 -> MQTT_3_1;
                    case 4 -> "MQTT 3.1.1";
                    default -> "MQTT 5";
                },
                clientId.isEmpty()
                        ? "auto-" + HexFormat.of().formatHex(Secrets.bytes(16))
                        : clientId,
                clientId.isEmpty(),
                colon < 0 ? null : login.substring(0, colon),
                login.substring(colon + 1),
                header.hasPassword() ? new String(payload.passwordInBytes(), UTF_8) : null,
                header.isCleanSession(),
                properties.number(
                        MqttProperties.SESSION_EXPIRY_INTERVAL,
                        isVersion5 || header.isCleanSession() ? 0 : FOREVER_SECONDS),
                header.keepAliveTimeSeconds(),
                (int) receiveMaximum,
                (int) Math.min(maxPacketBytes, MAX_PACKET_BYTES),
                properties.number(MqttProperties.REQUEST_PROBLEM_INFORMATION, 1) == 1,
                willOf(header, payload));
    }

    private static MqttSession.@Nullable Will willOf(
            MqttConnectVariableHeader header, MqttConnectPayload payload)
            throws MqttProtocolException {
        require(
                header.isWillFlag()
                        ? header.willQos() <= 2
                        : header.willQos() == 0 && !header.isWillRetain(),
                "The flags of the will are invalid");
        if (!header.isWillFlag()) {
            return null;
        }
        PacketProperties properties =
                PacketProperties.ofMessage(
                        payload.willProperties(), MqttProperties.WILL_DELAY_INTERVAL);
        return new MqttSession.Will(
                new MqttApplicationMessage(
                        checkTopic(payload.willTopic()),
                        payload.willMessageInBytes(),
                        header.willQos(),
                        header.isWillRetain(),
                        MqttApplicationMessage.NEVER,
                        0,
                        properties.toMessageProperties()),
                properties.number(MqttProperties.WILL_DELAY_INTERVAL, 0),
                properties.ttlMs());
    }

    static String checkTopic(@Nullable String topic) throws MqttProtocolException {
        if (topic == null || !MqttSession.isValidTopic(topic)) {
            throw new MqttProtocolException(
                    ReasonCode.INVALID_TOPIC,
                    "A topic name must have 1 to 255 bytes and no wildcard, and must not start with $share/ or $SYS/ (except $SYS/broker/connection/<id>/state)");
        }
        return topic;
    }

    /// Omits the password.
    @Override
    public String toString() {
        return "CONNECT " + clientId;
    }
}
