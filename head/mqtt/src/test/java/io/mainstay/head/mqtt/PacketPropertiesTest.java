package io.mainstay.head.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.message.MqttApplicationMessage;
import io.mainstay.messaging.message.MqttApplicationMessage.Properties;
import io.mainstay.messaging.message.MqttApplicationMessage.UserProperty;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttVersion;

import org.junit.jupiter.api.Test;

import java.util.List;

/// Tests the properties of a delivery.
class PacketPropertiesTest {
    private static final Properties NONE = new Properties(false, null, null, null, List.of());
    private static final Properties ALL =
            new Properties(
                    true,
                    "text/plain",
                    "réponse",
                    new byte[200],
                    List.of(new UserProperty("k", "é"), new UserProperty("k", "")));

    private static MqttApplicationMessage message(
            int payloadBytes, int qos, Properties properties) {
        return new MqttApplicationMessage(
                "température",
                new byte[payloadBytes],
                qos,
                false,
                MqttApplicationMessage.NEVER,
                0,
                properties);
    }

    /// A message without an expiry needs no clock.
    private static PacketProperties propertiesOf(
            MqttApplicationMessage message, List<Integer> identifiers) {
        return PacketProperties.forDelivery(message, identifiers, null);
    }

    private static int encodedBytes(MqttApplicationMessage message, List<Integer> identifiers) {
        EmbeddedChannel channel = new EmbeddedChannel(MqttEncoder.INSTANCE);
        // The encoder takes the channel's version from CONNECT.
        channel.writeOutbound(
                MqttMessageBuilders.connect()
                        .protocolVersion(MqttVersion.MQTT_5)
                        .clientId("c")
                        .build());
        channel.releaseOutbound();
        channel.writeOutbound(
                MqttMessageBuilders.publish()
                        .topicName(message.topic())
                        .qos(MqttQoS.valueOf(message.qos()))
                        .messageId(1)
                        .properties(propertiesOf(message, identifiers).values())
                        .payload(Unpooled.wrappedBuffer(message.payload()))
                        .build());
        int bytes =
                channel.outboundMessages().stream()
                        .mapToInt(part -> ((ByteBuf) part).readableBytes())
                        .sum();
        channel.finishAndReleaseAll();
        return bytes;
    }

    /// A client's Maximum Packet Size is exact, also where the length needs another byte.
    @Test
    void predictedPacketSizeIsTheEncodedSize() {
        for (int payloadBytes : new int[] {0, 110, 111, 112, 113, 16_368, 16_369, 100_000}) {
            MqttApplicationMessage plain = message(payloadBytes, 0, NONE);
            assertThat(PacketProperties.packetBytes(plain, List.of()))
                    .isEqualTo(encodedBytes(plain, List.of()));

            MqttApplicationMessage full = message(payloadBytes, 1, ALL);
            List<Integer> identifiers = List.of(127, 128, 268_435_455);
            assertThat(PacketProperties.packetBytes(full, identifiers))
                    .isEqualTo(encodedBytes(full, identifiers));
        }
    }

    @Test
    void messagePropertiesSurviveADelivery() throws Exception {
        Properties delivered = propertiesOf(message(0, 0, ALL), List.of()).toMessageProperties();

        assertThat(delivered).usingRecursiveComparison().isEqualTo(ALL);
    }

    @Test
    void expiryIntervalOfZeroStillReachesConnectedSubscribers() {
        int expiry = MqttProperties.PUBLICATION_EXPIRY_INTERVAL;

        assertThat(PacketProperties.empty().ttlMs()).isEqualTo(-1);
        assertThat(PacketProperties.empty().add(expiry, 0).ttlMs()).isEqualTo(1000);
        assertThat(PacketProperties.empty().add(expiry, 0xffff_ffffL).ttlMs())
                .isEqualTo(0xffff_ffffL * 1000);
    }
}
