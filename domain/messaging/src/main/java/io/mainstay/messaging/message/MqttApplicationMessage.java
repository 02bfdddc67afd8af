package io.mainstay.messaging.message;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A message as MQTT clients see it. The arrays must not be modified.
///
/// @param expiresMs Unix time, or [#NEVER]
/// @param origin the id of the publisher's session, for the No Local option; 0 for other protocols
@Encoded
public record MqttApplicationMessage(
        String topic,
        byte[] payload,
        int qos,
        boolean retain,
        long expiresMs,
        long origin,
        Properties properties) {

    public static final FieldCodec<MqttApplicationMessage> CODEC =
            FieldCodec.of(MqttApplicationMessage.class);

    public static final long NEVER = Long.MAX_VALUE;

    public record UserProperty(String name, String value) {}

    /// The properties of MQTT 5 that reach subscribers unchanged.
    ///
    /// @param isUtf8 the payload format indicator
    public record Properties(
            boolean isUtf8,
            @Nullable String contentType,
            @Nullable String responseTopic,
            byte @Nullable [] correlationData,
            List<UserProperty> userProperties) {
        public static final Properties NONE = new Properties(false, null, null, null, List.of());
    }

    public MqttApplicationMessage withFlags(int newQos, boolean newRetain) {
        return new MqttApplicationMessage(
                topic, payload, newQos, newRetain, expiresMs, origin, properties);
    }

    /// Returns an upper bound of both the heap size and the encoded size. Replicated limits depend on it, so the formula must not change.
    public int weight() {
        int bytes =
                256
                        + payload.length
                        + weightOf(topic)
                        + weightOf(properties.contentType)
                        + weightOf(properties.responseTopic)
                        + (properties.correlationData == null
                                ? 0
                                : properties.correlationData.length);
        for (UserProperty property : properties.userProperties) {
            bytes += weightOf(property.name) + weightOf(property.value);
        }
        return bytes;
    }

    /// See [#weight].
    public static int weightOf(@Nullable String text) {
        return text == null ? 0 : 56 + 3 * text.length();
    }
}
