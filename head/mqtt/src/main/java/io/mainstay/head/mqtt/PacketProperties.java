package io.mainstay.head.mqtt;

import static io.mainstay.head.mqtt.MqttProtocolException.require;
import static io.netty.handler.codec.mqtt.MqttProperties.CONTENT_TYPE;
import static io.netty.handler.codec.mqtt.MqttProperties.CORRELATION_DATA;
import static io.netty.handler.codec.mqtt.MqttProperties.PAYLOAD_FORMAT_INDICATOR;
import static io.netty.handler.codec.mqtt.MqttProperties.PUBLICATION_EXPIRY_INTERVAL;
import static io.netty.handler.codec.mqtt.MqttProperties.RESPONSE_TOPIC;
import static io.netty.handler.codec.mqtt.MqttProperties.SUBSCRIPTION_IDENTIFIER;
import static io.netty.handler.codec.mqtt.MqttProperties.USER_PROPERTY;

import io.mainstay.messaging.message.MqttApplicationMessage;
import io.mainstay.messaging.message.MqttApplicationMessage.Properties;
import io.mainstay.messaging.message.MqttApplicationMessage.UserProperty;
import io.mainstay.messaging.mqtt.MqttSession;
import io.mainstay.platform.Clock;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.mqtt.MqttProperties;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Reads and writes the properties of MQTT 5.
record PacketProperties(MqttProperties values) {
    /// @param allowed the ids that the packet may have, besides user properties
    static PacketProperties of(MqttProperties values, int... allowed) throws MqttProtocolException {
        for (MqttProperties.MqttProperty<?> property : values.listAll()) {
            int id = property.propertyId();
            if (id != USER_PROPERTY && Arrays.stream(allowed).noneMatch(each -> each == id)) {
                throw new MqttProtocolException(
                        ReasonCode.PROTOCOL_ERROR,
                        "Property 0x%02x is not allowed in this packet".formatted(id));
            }
        }
        return new PacketProperties(values);
    }

    /// Accepts the properties of a message, and one more.
    static PacketProperties ofMessage(MqttProperties values, int alsoAllowed)
            throws MqttProtocolException {
        return of(
                values,
                PAYLOAD_FORMAT_INDICATOR,
                PUBLICATION_EXPIRY_INTERVAL,
                CONTENT_TYPE,
                RESPONSE_TOPIC,
                CORRELATION_DATA,
                alsoAllowed);
    }

    long number(int id, long absent) {
        return values.getProperty(id) instanceof MqttProperties.IntegerProperty found
                ? Integer.toUnsignedLong(found.value())
                : absent;
    }

    @Nullable String text(int id) {
        return values.getProperty(id) instanceof MqttProperties.StringProperty found
                ? found.value()
                : null;
    }

    /// Returns the message's expiry interval, or -1. An interval of 0 still reaches the connected subscribers.
    long ttlMs() {
        long seconds = number(PUBLICATION_EXPIRY_INTERVAL, -1);
        return seconds < 0 ? -1 : Math.max(1, seconds) * 1000;
    }

    Properties toMessageProperties() throws MqttProtocolException {
        long format = number(PAYLOAD_FORMAT_INDICATOR, 0);
        require(format <= 1, "The payload format indicator must be 0 or 1");
        String responseTopic = text(RESPONSE_TOPIC);
        require(
                responseTopic == null || MqttSession.isValidTopic(responseTopic),
                "The response topic is not a valid topic name");
        List<UserProperty> userProperties = new ArrayList<>(0);
        for (MqttProperties.MqttProperty<?> property : values.getProperties(USER_PROPERTY)) {
            MqttProperties.StringPair pair = (MqttProperties.StringPair) property.value();
            userProperties.add(new UserProperty(pair.key, pair.value));
        }
        return new Properties(
                format == 1,
                text(CONTENT_TYPE),
                responseTopic,
                values.getProperty(CORRELATION_DATA) instanceof MqttProperties.BinaryProperty data
                        ? data.value()
                        : null,
                userProperties);
    }

    PacketProperties add(int id, long value) {
        values.add(new MqttProperties.IntegerProperty(id, (int) value));
        return this;
    }

    PacketProperties add(int id, @Nullable String value) {
        if (value != null) {
            values.add(new MqttProperties.StringProperty(id, value));
        }
        return this;
    }

    static PacketProperties empty() {
        return new PacketProperties(new MqttProperties());
    }

    static PacketProperties forDelivery(
            MqttApplicationMessage message, List<Integer> identifiers, Clock clock) {
        Properties properties = message.properties();
        PacketProperties result =
                empty().add(CONTENT_TYPE, properties.contentType())
                        .add(RESPONSE_TOPIC, properties.responseTopic());
        if (properties.isUtf8()) {
            result.add(PAYLOAD_FORMAT_INDICATOR, 1);
        }
        if (message.expiresMs() != MqttApplicationMessage.NEVER) {
            result.add(
                    PUBLICATION_EXPIRY_INTERVAL,
                    Math.clamp(
                            Math.ceilDiv(message.expiresMs() - clock.wallMs(), 1000),
                            0,
                            0xffff_ffffL));
        }
        if (properties.correlationData() != null) {
            result.values.add(
                    new MqttProperties.BinaryProperty(
                            CORRELATION_DATA, properties.correlationData()));
        }
        properties
                .userProperties()
                .forEach(
                        each ->
                                result.values.add(
                                        new MqttProperties.UserProperty(
                                                each.name(), each.value())));
        identifiers.forEach(each -> result.add(SUBSCRIPTION_IDENTIFIER, each));
        return result;
    }

    /// Returns the exact size of a message's PUBLISH packet.
    static long packetBytes(MqttApplicationMessage message, List<Integer> identifiers) {
        Properties properties = message.properties();
        int bytes =
                (properties.isUtf8() ? 2 : 0)
                        + (message.expiresMs() == MqttApplicationMessage.NEVER ? 0 : 5)
                        + textBytes(properties.contentType())
                        + textBytes(properties.responseTopic())
                        + (properties.correlationData() == null
                                ? 0
                                : 3 + properties.correlationData().length);
        for (UserProperty each : properties.userProperties()) {
            bytes += textBytes(each.name()) + textBytes(each.value()) - 1;
        }
        for (int identifier : identifiers) {
            bytes += 1 + variableBytes(identifier);
        }
        int remaining =
                2
                        + ByteBufUtil.utf8Bytes(message.topic())
                        + (message.qos() == 0 ? 0 : 2)
                        + variableBytes(bytes)
                        + bytes
                        + message.payload().length;
        return 1L + variableBytes(remaining) + remaining;
    }

    private static int textBytes(@Nullable String text) {
        return text == null ? 0 : 3 + ByteBufUtil.utf8Bytes(text);
    }

    private static int variableBytes(int value) {
        return Math.ceilDiv(Integer.SIZE - Integer.numberOfLeadingZeros(value | 1), 7);
    }
}
