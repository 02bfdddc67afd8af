package io.mainstay.head.mqtt;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.handler.codec.mqtt.MqttIdentifierRejectedException;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttUnacceptableProtocolVersionException;
import io.netty.handler.codec.mqtt.MqttVersion;

import java.util.List;

/// Cuts the input into packets and limits their size, before Netty's decoder sees them. That decoder would read the fields of a malformed packet from the next one, and parse a slow packet again after each read.
///
/// It emits `MqttMessage`s, and after a violation one [MqttProtocolException] and nothing more.
final class MqttFrameDecoder extends ByteToMessageDecoder {
    /// The max size of any packet but PUBLISH, and of a PUBLISH's properties. Their decoded form is many times larger.
    static final int MAX_CONTROL_BYTES = 128 << 10;

    private static final int MAX_LENGTH_BYTES = 4;

    /// Set in the protocol level by a bridge of MQTT 3.1 or 3.1.1: Mosquitto's `try_private`.
    private static final int BRIDGE_FLAG = 0x80;

    private final int maxPacketBytes;
    private boolean hasConnect;
    private boolean isVersion5;
    private boolean isBridge;
    private boolean isDecoded;
    private boolean failed;

    MqttFrameDecoder(int maxPacketBytes) {
        this.maxPacketBytes = maxPacketBytes;
    }

    void addTo(ChannelPipeline pipeline) {
        pipeline.addLast(
                this, new MqttDecoder(Integer.MAX_VALUE, Integer.MAX_VALUE), new ResultChecker());
    }

    int bufferedBytes() {
        return actualReadableBytes();
    }

    /// Whether the first packet has asked for MQTT 5, even if it was malformed.
    boolean isVersion5() {
        return isVersion5;
    }

    /// Whether CONNECT had the [#BRIDGE_FLAG].
    boolean isBridge() {
        return isBridge;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        try {
            if (!failed) {
                decodePacket(context, in);
            }
        } catch (MqttProtocolException violation) {
            fail(context, violation);
        }
        if (failed) {
            in.skipBytes(in.readableBytes());
        }
    }

    private void decodePacket(ChannelHandlerContext context, ByteBuf in)
            throws MqttProtocolException {
        int start = in.readerIndex();
        int header = in.getUnsignedByte(start);
        MqttProtocolException.require(
                hasConnect != (header >> 4 == MqttMessageType.CONNECT.value()),
                "CONNECT must be the first packet, and only the first");
        int length = variableInteger(in, start + 1);
        if (length < 0) {
            return;
        }
        boolean isPublish = header >> 4 == MqttMessageType.PUBLISH.value();
        int body = 2;
        while (in.getByte(start + body - 1) < 0) {
            body++;
        }
        checkSize("packet", body + length, isPublish ? maxPacketBytes : MAX_CONTROL_BYTES);
        if (in.readableBytes() < body + length) {
            return;
        }
        ByteBuf packet = in.readSlice(body + length);
        if (isPublish && isVersion5 && length >= 2) {
            int packetIdBytes = (header & 0b110) == 0 ? 0 : 2;
            checkSize(
                    "list of properties",
                    variableInteger(
                            packet, body + 2 + packet.getUnsignedShort(body) + packetIdBytes),
                    MAX_CONTROL_BYTES);
        }
        if (!hasConnect) {
            hasConnect = true;
            isBridge =
                    length >= 2
                            && clearBridgeFlag(packet, body + 2 + packet.getUnsignedShort(body));
            isVersion5 =
                    length > 6 && packet.getByte(body + 6) == MqttVersion.MQTT_5.protocolLevel();
        }
        isDecoded = false;
        context.fireChannelRead(packet.retain());
        if (!isDecoded) {
            throw new MqttProtocolException(
                    ReasonCode.MALFORMED_PACKET, "Malformed packet: it is shorter than its fields");
        }
    }

    /// Returns whether the protocol level had the flag, which Netty's decoder would reject.
    private static boolean clearBridgeFlag(ByteBuf connect, int levelIndex) {
        if (levelIndex >= connect.writerIndex()) {
            return false;
        }
        int level = connect.getUnsignedByte(levelIndex) - BRIDGE_FLAG;
        if (level != MqttVersion.MQTT_3_1.protocolLevel()
                && level != MqttVersion.MQTT_3_1_1.protocolLevel()) {
            return false;
        }
        connect.setByte(levelIndex, level);
        return true;
    }

    private static void checkSize(String what, int bytes, int max) throws MqttProtocolException {
        if (bytes > max) {
            throw new MqttProtocolException(
                    ReasonCode.PACKET_TOO_LARGE,
                    "The %s has %d bytes, allowed: %d".formatted(what, bytes, max));
        }
    }

    /// Returns -1 if the number is incomplete.
    private static int variableInteger(ByteBuf in, int index) throws MqttProtocolException {
        int value = 0;
        for (int i = 0; i < MAX_LENGTH_BYTES; i++) {
            if (index + i >= in.writerIndex()) {
                return -1;
            }
            byte digit = in.getByte(index + i);
            value |= (digit & 0x7f) << (7 * i);
            if (digit >= 0) {
                return value;
            }
        }
        throw new MqttProtocolException(
                ReasonCode.MALFORMED_PACKET, "Malformed packet: a length has more than four bytes");
    }

    private void fail(ChannelHandlerContext context, MqttProtocolException violation) {
        if (!failed) {
            failed = true;
            context.fireChannelRead(violation);
        }
    }

    /// Also calls the encoder, which saves each connection a pipeline entry.
    private final class ResultChecker extends ChannelDuplexHandler {
        @Override
        public void write(ChannelHandlerContext context, Object packet, ChannelPromise promise)
                throws Exception {
            MqttEncoder.INSTANCE.write(context, packet, promise);
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object decoded) {
            isDecoded = true;
            if (decoded instanceof MqttMessage packet
                    && packet.decoderResult().cause() instanceof Throwable cause) {
                ReasonCode code =
                        switch (cause) {
                            case MqttUnacceptableProtocolVersionException _ ->
                                    ReasonCode.UNSUPPORTED_VERSION;
                            case MqttIdentifierRejectedException _ -> ReasonCode.INVALID_CLIENT_ID;
                            default -> ReasonCode.MALFORMED_PACKET;
                        };
                isVersion5 &= code != ReasonCode.UNSUPPORTED_VERSION;
                fail(
                        context,
                        new MqttProtocolException(code, "Malformed packet: " + cause.getMessage()));
            } else {
                context.fireChannelRead(decoded);
            }
        }
    }
}
