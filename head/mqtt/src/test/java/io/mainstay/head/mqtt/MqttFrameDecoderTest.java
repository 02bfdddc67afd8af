package io.mainstay.head.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.util.ReferenceCountUtil;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/// Tests the framing and the size limits of packets.
class MqttFrameDecoderTest {
    private static final int MAX_PACKET_BYTES = 1 << 20;
    private static final String CONNECT_3 = "100d00044d51545404020000000163";
    private static final String CONNECT_5 = "100e00044d5154540502000000000163";
    private static final String PUBLISH = "300400017478";
    private static final String PINGREQ = "c000";

    private final MqttFrameDecoder decoder = new MqttFrameDecoder(MAX_PACKET_BYTES);
    private final EmbeddedChannel channel = new EmbeddedChannel();

    MqttFrameDecoderTest() {
        decoder.addTo(channel.pipeline());
    }

    /// Returns the type of each packet, or the code of a violation.
    private List<Object> decode(String hex) {
        channel.writeInbound(Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex)));
        List<Object> results = new ArrayList<>();
        while (channel.readInbound() instanceof Object next) {
            results.add(
                    next instanceof MqttMessage packet
                            ? packet.fixedHeader().messageType()
                            : ((MqttProtocolException) next).code);
            ReferenceCountUtil.release(next);
        }
        return results;
    }

    @Test
    void packetsMayArriveByteByByte() {
        String hex = CONNECT_3 + PUBLISH + PINGREQ;
        List<Object> packets = new ArrayList<>();
        for (int i = 0; i < hex.length(); i += 2) {
            packets.addAll(decode(hex.substring(i, i + 2)));
        }

        assertThat(packets)
                .containsExactly(
                        MqttMessageType.CONNECT, MqttMessageType.PUBLISH, MqttMessageType.PINGREQ);
        assertThat(decoder.bufferedBytes()).isZero();
        assertThat(decoder.isVersion5()).isFalse();
    }

    @Test
    void firstPacketMustBeConnect() {
        assertThat(decode(PINGREQ + CONNECT_3)).containsExactly(ReasonCode.PROTOCOL_ERROR);
    }

    @ParameterizedTest
    @CsvSource({
        "a second CONNECT, 10, PROTOCOL_ERROR",
        "a PUBLISH of 2 MiB before its bytes, 3080808001, PACKET_TOO_LARGE",
        "a SUBSCRIBE of 128 KiB before its bytes, 82808008, PACKET_TOO_LARGE",
        "properties of 256 KiB, 3006000174808010, PACKET_TOO_LARGE",
        "a length of five bytes, 30ffffffff01, MALFORMED_PACKET",
        "a topic that would reach into the next packet, 3003000474, MALFORMED_PACKET"
    })
    void violationIsReportedOnceAndEndsTheInput(String description, String hex, ReasonCode code) {
        assertThat(decode(CONNECT_5)).containsExactly(MqttMessageType.CONNECT);

        assertThat(decode(hex + PINGREQ)).as(description).containsExactly(code);

        assertThat(decode(PINGREQ)).isEmpty();
        assertThat(decoder.bufferedBytes()).isZero();
        assertThat(decoder.isVersion5()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "100d00044d51545484020000000163, CONNECT, true",
        "100f00064d514973647083020000000163, CONNECT, true",
        "100d00044d51545404020000000163, CONNECT, false",
        "100d00044d51545486020000000163, UNSUPPORTED_VERSION, false",
        "100600044d515454, MALFORMED_PACKET, false"
    })
    void protocolLevelMayHaveTheBridgeFlag(String hex, String result, boolean isBridge) {
        assertThat(decode(hex)).singleElement().hasToString(result);
        assertThat(decoder.isBridge()).isEqualTo(isBridge);
    }

    @Test
    void unknownVersionGetsTheResponseOfVersion3() {
        assertThat(decode("100d00044d51545406020000000163"))
                .containsExactly(ReasonCode.UNSUPPORTED_VERSION);
        assertThat(decoder.isVersion5()).isFalse();
    }
}
