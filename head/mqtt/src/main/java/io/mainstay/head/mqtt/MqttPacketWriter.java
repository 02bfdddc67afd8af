package io.mainstay.head.mqtt;

import io.mainstay.common.memory.JvmMemory;
import io.mainstay.messaging.client.ClientErrors;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.message.MqttApplicationMessage;
import io.mainstay.messaging.mqtt.MqttTransport;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.mqtt.MqttConnAckMessage;
import io.netty.handler.codec.mqtt.MqttConnAckVariableHeader;
import io.netty.handler.codec.mqtt.MqttConnectReturnCode;
import io.netty.handler.codec.mqtt.MqttFixedHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageIdAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPubReplyMessageVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttPublishVariableHeader;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttReasonCodeAndPropertiesVariableHeader;
import io.netty.handler.codec.mqtt.MqttSubAckMessage;
import io.netty.handler.codec.mqtt.MqttSubAckPayload;
import io.netty.handler.codec.mqtt.MqttUnsubAckMessage;
import io.netty.handler.codec.mqtt.MqttUnsubAckPayload;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.TimeUnit;

/// Writes the server's packets in the version and within the limits of one client. Confined to the event loop.
final class MqttPacketWriter implements MqttTransport {
    private static final byte SUCCESS = 0;
    private static final byte NO_SUBSCRIBERS = 0x10;
    private static final int MAX_REASON_CHARS = 300;

    /// The unread output above which QoS 0 messages are dropped.
    private static final long MAX_UNREAD_BYTES = 16L << 20;

    /// The same while half of the direct memory is in use.
    private static final long MIN_UNREAD_BYTES = 4L << 10;

    private final MqttConnection connection;
    private int maxPacketBytes = ConnectRequest.MAX_PACKET_BYTES;
    private boolean wantsReasons;

    MqttPacketWriter(MqttConnection connection) {
        this.connection = connection;
    }

    void configure(ConnectRequest request) {
        maxPacketBytes = request.maxPacketBytes();
        wantsReasons = request.wantsReasons();
    }

    private static MqttFixedHeader header(MqttMessageType type) {
        return new MqttFixedHeader(
                type,
                false,
                type == MqttMessageType.PUBREL ? MqttQoS.AT_LEAST_ONCE : MqttQoS.AT_MOST_ONCE,
                false,
                0);
    }

    /// Returns the reason string, if the packet has room for it.
    private MqttProperties reason(@Nullable ClientException error, int otherBytes) {
        if (error == null) {
            return MqttProperties.NO_PROPERTIES;
        }
        // The message may quote the client's input.
        String text =
                error.getMessage()
                        .substring(0, Math.min(error.getMessage().length(), MAX_REASON_CHARS))
                        .replaceAll("[^ -~]", "?");
        return PacketProperties.empty()
                .add(
                        MqttProperties.REASON_STRING,
                        text.length() + otherBytes + 16 <= maxPacketBytes ? text : null)
                .values();
    }

    void sendConnAck(byte code, boolean isSessionPresent, MqttProperties properties) {
        connection.write(
                new MqttConnAckMessage(
                        header(MqttMessageType.CONNACK),
                        new MqttConnAckVariableHeader(
                                MqttConnectReturnCode.valueOf(code),
                                isSessionPresent,
                                properties)));
    }

    void sendRefusal(ReasonCode code, ClientException error) {
        byte value = connection.isVersion5() ? code.forConnAck().value : code.version3;
        if (value != SUCCESS) {
            sendConnAck(value, false, reason(error, 0));
        }
    }

    void sendDisconnect(ReasonCode code, ClientException error) {
        if (connection.isVersion5()) {
            connection.write(
                    new MqttMessage(
                            header(MqttMessageType.DISCONNECT),
                            new MqttReasonCodeAndPropertiesVariableHeader(
                                    code.value, reason(error, 0))));
        }
    }

    void sendSubAck(int packetId, List<Integer> codes, @Nullable ClientException error) {
        connection.write(
                new MqttSubAckMessage(
                        header(MqttMessageType.SUBACK),
                        new MqttMessageIdAndPropertiesVariableHeader(
                                packetId, reason(wantsReasons ? error : null, codes.size())),
                        new MqttSubAckPayload(codes)));
    }

    void sendUnsubAck(int packetId, List<Short> codes) {
        connection.write(
                new MqttUnsubAckMessage(
                        header(MqttMessageType.UNSUBACK),
                        new MqttMessageIdAndPropertiesVariableHeader(
                                packetId, MqttProperties.NO_PROPERTIES),
                        new MqttUnsubAckPayload(
                                connection.isVersion5() ? codes : List.<Short>of())));
    }

    @Override
    public void sendPublish(
            MqttApplicationMessage message,
            List<Integer> identifiers,
            int packetId,
            boolean isDuplicate) {
        MqttProperties properties =
                connection.isVersion5()
                        ? PacketProperties.forDelivery(
                                        message, identifiers, connection.listener().clock())
                                .values()
                        : MqttProperties.NO_PROPERTIES;
        connection.write(
                new MqttPublishMessage(
                        new MqttFixedHeader(
                                MqttMessageType.PUBLISH,
                                isDuplicate,
                                MqttQoS.valueOf(message.qos()),
                                message.retain(),
                                0),
                        new MqttPublishVariableHeader(message.topic(), packetId, properties),
                        Unpooled.wrappedBuffer(message.payload())));
    }

    /// An error that no ack can carry closes the connection. So does a temporary one, after which the client resends the message.
    @Override
    public void sendPublishAck(PublishAck ack) {
        MqttMessageType type = ack.qos() == 1 ? MqttMessageType.PUBACK : MqttMessageType.PUBREC;
        ClientException error = ack.error();
        if (error == null) {
            sendAck(type, ack.packetId(), ack.isRouted() ? SUCCESS : NO_SUBSCRIBERS, null);
        } else if (ack.qos() == 0 || !connection.isVersion5() || !isRefusal(error)) {
            fail(error);
        } else {
            connection.traffic().onError();
            sendAck(type, ack.packetId(), ReasonCode.of(error).value, error);
        }
    }

    /// Whether the error concerns one request, and leaves the connection usable.
    static boolean isRefusal(ClientException error) {
        return switch (ReasonCode.of(error)) {
            case NOT_AUTHORIZED, QUOTA_EXCEEDED, IMPLEMENTATION_SPECIFIC -> true;
            default -> false;
        };
    }

    @Override
    public void sendPubRel(int packetId, boolean isKnown) {
        sendAck(
                MqttMessageType.PUBREL,
                packetId,
                isKnown ? SUCCESS : ReasonCode.PACKET_ID_NOT_FOUND.value,
                null);
    }

    @Override
    public void sendPubComp(int packetId, boolean isKnown) {
        sendAck(
                MqttMessageType.PUBCOMP,
                packetId,
                isKnown ? SUCCESS : ReasonCode.PACKET_ID_NOT_FOUND.value,
                null);
    }

    private void sendAck(
            MqttMessageType type, int packetId, byte code, @Nullable ClientException error) {
        connection.write(
                new MqttMessage(
                        header(type),
                        new MqttPubReplyMessageVariableHeader(
                                packetId, code, reason(wantsReasons ? error : null, 0))));
    }

    @Override
    public boolean accepts(MqttApplicationMessage message, List<Integer> identifiers) {
        return PacketProperties.packetBytes(message, identifiers) <= maxPacketBytes;
    }

    @Override
    public boolean isWritable() {
        return !connection.isClosing() && connection.channel().isWritable();
    }

    @Override
    public boolean canBuffer(int bytes) {
        if (!hasRoom(bytes)) {
            flushNow();
        }
        return hasRoom(bytes);
    }

    private boolean hasRoom(int bytes) {
        Channel channel = connection.channel();
        long unread =
                channel.isWritable()
                        ? channel.config().getWriteBufferHighWaterMark()
                                - channel.bytesBeforeUnwritable()
                        : channel.bytesBeforeWritable();
        return unread < MAX_UNREAD_BYTES
                && ((channel.isWritable() && unread + bytes <= MIN_UNREAD_BYTES)
                        || PooledByteBufAllocator.DEFAULT.metric().usedDirectMemory() + bytes
                                < JvmMemory.current().directBytes() / 2);
    }

    @Override
    public void flushNow() {
        connection.channel().flush();
    }

    @Override
    public void scheduleFlush() {
        connection.scheduleFlush();
    }

    @Override
    public void onTakenOver() {
        connection.fail(
                ReasonCode.SESSION_TAKEN_OVER,
                new ClientException(
                        ClientErrors.Kind.FORCED,
                        "Another connection has taken over the client id"));
    }

    @Override
    public void fail(ClientException error) {
        connection.fail(error);
    }

    @Override
    public void execute(Runnable task) {
        connection.execute(task);
    }

    @Override
    public void executeAfter(long delayMs, Runnable task) {
        var _ = connection.channel().eventLoop().schedule(task, delayMs, TimeUnit.MILLISECONDS);
    }
}
