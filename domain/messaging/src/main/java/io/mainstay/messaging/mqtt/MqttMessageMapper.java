package io.mainstay.messaging.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.fanout.TopicFanout;
import io.mainstay.messaging.message.FieldValue;
import io.mainstay.messaging.message.MessageHeaders;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.MessageProperties.Property;
import io.mainstay.messaging.message.MessagePropertiesBuilder;
import io.mainstay.messaging.message.MqttApplicationMessage;
import io.mainstay.messaging.message.MqttApplicationMessage.Properties;
import io.mainstay.messaging.message.MqttApplicationMessage.UserProperty;
import io.mainstay.messaging.message.PublishId;
import io.mainstay.messaging.message.StoredMessage;
import io.mainstay.messaging.mqtt.rules.MqttTopics;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Converts between MQTT's messages and the stored form. One header holds the exact MQTT fields, and the standard properties repeat those that other protocols can show.
final class MqttMessageMapper {
    private static final int HEADER_VERSION = 1;
    private static final int MAX_FIELD_BYTES = 65_535;
    private static final String REPLY_PREFIX = "/topic/";

    /// The fields of a message other than its topic and payload.
    @Encoded
    record Header(int qos, boolean retain, long expiresMs, long origin, Properties properties) {}

    private static final FieldCodec<Header> HEADER_CODEC = FieldCodec.of(Header.class);

    private MqttMessageMapper() {}

    static ComposedMessage toStored(
            MqttApplicationMessage message, long nowMs, @Nullable PublishId id) {
        Properties properties = message.properties();
        MessagePropertiesBuilder stored =
                new MessagePropertiesBuilder().persistent(message.qos() > 0);
        stored.text(
                Property.CONTENT_TYPE,
                properties.contentType() == null && properties.isUtf8()
                        ? "text/plain"
                        : ifShort(properties.contentType()));
        if (properties.responseTopic() != null) {
            stored.text(
                    Property.REPLY_TO,
                    ifShort(REPLY_PREFIX + MqttTopics.swapSeparators(properties.responseTopic())));
        }
        if (properties.correlationData() instanceof byte[] data) {
            String text = new String(data, UTF_8);
            if (Arrays.equals(text.getBytes(UTF_8), data)) {
                stored.correlationId(text);
            } else {
                stored.header(MessageHeaders.CORRELATION_ID, new FieldValue.Bytes(data));
            }
        }
        for (UserProperty property : properties.userProperties()) {
            if (isPlainHeader(property.name())) {
                stored.header(property.name(), property.value());
            }
        }
        long ttlMs = Math.max(1, message.expiresMs() - nowMs);
        boolean hasTtl = ttlMs <= ComposedMessage.MAX_TTL_MS;
        if (hasTtl) {
            stored.text(Property.EXPIRATION, Long.toString(ttlMs));
        }
        FieldWriter exact = new FieldWriter(48).number(HEADER_VERSION);
        HEADER_CODEC.write(
                exact,
                new Header(
                        message.qos(),
                        message.retain(),
                        message.expiresMs(),
                        message.origin(),
                        properties));
        stored.header(MessageHeaders.MQTT, new FieldValue.Bytes(toArray(exact.finish())));
        return new ComposedMessage(
                TopicFanout.EXCHANGE,
                MqttTopics.swapSeparators(message.topic()),
                stored.build(),
                message.payload(),
                hasTtl ? ttlMs : -1,
                id);
    }

    /// Excludes the headers that instruct the broker.
    private static boolean isPlainHeader(String name) {
        return ifShort(name) != null
                && !name.startsWith("x-")
                && !name.equals("CC")
                && !name.equals("BCC")
                && !MessageHeaders.isInternal(name);
    }

    private static @Nullable String ifShort(@Nullable String text) {
        return text != null && MqttTopics.fits(text, MqttTopics.MAX_BYTES) ? text : null;
    }

    private static byte[] toArray(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }

    /// Returns `null` if the routing key is not a valid topic name.
    static @Nullable MqttApplicationMessage fromStored(StoredMessage stored) {
        String topic = MqttTopics.swapSeparators(stored.routingKey());
        if (!MqttTopics.isValidName(topic)) {
            return null;
        }
        MessageProperties properties = stored.decodeProperties();
        byte[] payload = toArray(stored.body());
        MqttApplicationMessage message = readExact(topic, payload, properties);
        if (message == null) {
            long expiresMs = MessageHeaders.expirationMs(properties);
            message =
                    new MqttApplicationMessage(
                            topic,
                            payload,
                            2,
                            false,
                            expiresMs > 0 ? expiresMs : MqttApplicationMessage.NEVER,
                            0,
                            convert(properties));
        }
        int maxQos = message.weight() > MqttSession.MAX_STORED_MESSAGE_BYTES ? 1 : 2;
        return message.withFlags(
                properties.persistent() ? Math.clamp(message.qos(), 0, maxQos) : 0,
                message.retain());
    }

    /// A client of another protocol may have written the header, so an invalid one is ignored.
    private static @Nullable MqttApplicationMessage readExact(
            String topic, byte[] payload, MessageProperties stored) {
        if (!(stored.headers().get(MessageHeaders.MQTT) instanceof FieldValue.Bytes(byte[] bytes))
                // Dead-lettering has removed the expiry, and added headers.
                || stored.headers().get("x-death") != null) {
            return null;
        }
        try {
            FieldReader in = new FieldReader(ByteBuffer.wrap(bytes));
            if (in.number() != HEADER_VERSION) {
                return null;
            }
            Header header = HEADER_CODEC.read(in);
            return isValid(header.properties)
                    ? new MqttApplicationMessage(
                            topic,
                            payload,
                            header.qos,
                            header.retain,
                            header.expiresMs,
                            header.origin,
                            header.properties)
                    : null;
        } catch (Check.InvariantViolation malformed) {
            return null;
        }
    }

    private static boolean isValid(Properties properties) {
        return isValid(properties.contentType())
                && isValid(properties.responseTopic())
                && (properties.responseTopic() == null
                        || MqttTopics.isValidName(properties.responseTopic()))
                && (properties.correlationData() == null
                        || properties.correlationData().length <= MAX_FIELD_BYTES)
                && properties.userProperties().stream()
                        .allMatch(each -> isValid(each.name()) && isValid(each.value()));
    }

    private static boolean isValid(@Nullable String text) {
        return text == null || (text.indexOf(0) < 0 && MqttTopics.fits(text, MAX_FIELD_BYTES));
    }

    private static Properties convert(MessageProperties stored) {
        List<UserProperty> userProperties = new ArrayList<>();
        stored.headers()
                .values()
                .forEach(
                        (name, value) -> {
                            boolean isScalar =
                                    value instanceof String
                                            || value instanceof Number
                                            || value instanceof Boolean;
                            if (isScalar
                                    && !MessageHeaders.isInternal(name)
                                    && isValid(name)
                                    && isValid(value.toString())) {
                                userProperties.add(new UserProperty(name, value.toString()));
                            }
                        });
        String replyTo = stored.replyTo();
        String responseTopic =
                replyTo != null && replyTo.startsWith(REPLY_PREFIX)
                        ? MqttTopics.swapSeparators(replyTo.substring(REPLY_PREFIX.length()))
                        : "";
        byte[] correlation = correlationOf(stored);
        return new Properties(
                false,
                isValid(stored.contentType()) ? stored.contentType() : null,
                MqttTopics.isValidName(responseTopic) ? responseTopic : null,
                correlation != null && correlation.length <= MAX_FIELD_BYTES ? correlation : null,
                userProperties);
    }

    private static byte @Nullable [] correlationOf(MessageProperties stored) {
        if (stored.headers().get(MessageHeaders.CORRELATION_ID)
                instanceof FieldValue.Bytes(byte[] data)) {
            return data;
        }
        return MessageHeaders.correlationId(stored) instanceof String id
                ? id.getBytes(UTF_8)
                : null;
    }
}
