package io.mainstay.head.mqtt;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mainstay.common.NodeServices;
import io.mainstay.head.messaging.MessagingListener;
import io.mainstay.head.tcp.TcpConnection;
import io.mainstay.messaging.mqtt.MqttService;
import io.mainstay.server.contract.WireClient;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;

/// Speaks MQTT 5 at QoS 1, with a session that outlives the connection.
public final class MqttWireClient extends WireClient {
    private static final int HAS_USER_AND_PASSWORD = 0xc0;
    private static final int QOS_1_FLAGS = 0b0010;
    private static final int NO_PROPERTIES = 0;

    private int packetId;

    @Override
    protected TcpConnection newConnection(MessagingListener listener, NodeServices services) {
        return new MqttConnection(listener, services.get(MqttService.class));
    }

    @Override
    protected void writeLogin(Login login) {
        ByteBuf body =
                string(Unpooled.buffer(), "MQTT").writeByte(5).writeByte(HAS_USER_AND_PASSWORD);
        body.writeShort(login.heartbeats() ? HEARTBEAT_SECONDS : 0);
        body.writeByte(1 + Integer.BYTES)
                .writeByte(MqttProperties.SESSION_EXPIRY_INTERVAL)
                .writeInt(3600);
        string(body, login.clientId());
        string(body, login.user());
        writePacket(MqttMessageType.CONNECT, 0, string(body, login.password()));
    }

    @Override
    protected void writeSubscribe(String topic) {
        ByteBuf body = Unpooled.buffer().writeShort(++packetId).writeByte(NO_PROPERTIES);
        writePacket(MqttMessageType.SUBSCRIBE, QOS_1_FLAGS, string(body, topic).writeByte(1));
    }

    @Override
    protected void writePublish(String topic, String payload) {
        ByteBuf body =
                string(Unpooled.buffer(), topic).writeShort(++packetId).writeByte(NO_PROPERTIES);
        writePacket(
                MqttMessageType.PUBLISH,
                QOS_1_FLAGS,
                body.writeBytes(payload.getBytes(ISO_8859_1)));
    }

    @Override
    protected void writeHeartbeat() {
        writePacket(MqttMessageType.PINGREQ, 0, Unpooled.EMPTY_BUFFER);
    }

    @Override
    protected void writeOversizedFrame() {
        writeHeader(MqttMessageType.PUBLISH, 0, 100 << 20);
    }

    @Override
    protected void writeClose() {
        writePacket(MqttMessageType.DISCONNECT, 0, Unpooled.EMPTY_BUFFER);
    }

    @Override
    protected int frameBytes(ByteBuf in) {
        int length = 0;
        for (int i = 1; i < in.readableBytes(); i++) {
            byte digit = in.getByte(in.readerIndex() + i);
            length |= (digit & 0x7f) << (7 * (i - 1));
            if (digit >= 0) {
                return 1 + i + length;
            }
        }
        return 0;
    }

    @Override
    protected void onFrame(ByteBuf packet) {
        switch (MqttMessageType.valueOf(packet.getUnsignedByte(0) >> 4)) {
            case CONNACK -> {
                loggedIn = packet.getByte(3) == 0;
                error = loggedIn ? null : text(packet);
            }
            case SUBACK -> subscribed = packet.getByte(packet.writerIndex() - 1) == 1;
            case PUBACK ->
                    confirms += packet.readableBytes() == 4 || packet.getByte(4) >= 0 ? 1 : 0;
            case PUBLISH -> deliveries.add(text(packet));
            case PINGRESP -> heartbeats++;
            default -> error = text(packet);
        }
    }

    private static ByteBuf string(ByteBuf target, String value) {
        return target.writeShort(value.length()).writeBytes(value.getBytes(ISO_8859_1));
    }

    private void writePacket(MqttMessageType type, int flags, ByteBuf body) {
        writeHeader(type, flags, body.readableBytes());
        out().writeBytes(body);
    }

    private void writeHeader(MqttMessageType type, int flags, int length) {
        out().writeByte((type.value() << 4) | flags);
        int rest = length;
        for (; rest > 0x7f; rest >>= 7) {
            out().writeByte(rest | 0x80);
        }
        out().writeByte(rest);
    }
}
