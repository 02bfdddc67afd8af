package io.mainstay.head.amqp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mainstay.common.NodeServices;
import io.mainstay.head.amqp.wire.FrameType;
import io.mainstay.head.amqp.wire.MethodId;
import io.mainstay.head.amqp10.Amqp10Connection;
import io.mainstay.head.messaging.MessagingListener;
import io.mainstay.head.tcp.TcpConnection;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableCodec;
import io.mainstay.server.contract.WireClient;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/// Speaks AMQP 0-9-1 on one channel in confirm mode.
public final class Amqp091WireClient extends WireClient {
    private static final int CHANNEL = 1;
    private static final int BASIC_CLASS = 60;
    private static final int HAS_DELIVERY_MODE = 0x1000;
    private static final int PERSISTENT = 2;

    private Login login;

    /// Returns the connection of the AMQP port, which serves both versions.
    public static TcpConnection newPortConnection(MessagingListener listener) {
        AmqpHeadConfig config =
                new AmqpHeadConfig(
                        "127.0.0.1",
                        AmqpHeadConfig.NO_PORT,
                        null,
                        listener.messageMaxBytes(),
                        1,
                        AmqpHeadConfig.CHANNEL_MAX,
                        AmqpHeadConfig.TRANSACTION_MAX_BYTES,
                        listener.loopbackUsers(),
                        listener.nodeName());
        return new AmqpVersionSelector(
                new AmqpSharedState(config, listener), Amqp10Connection::new);
    }

    @Override
    protected TcpConnection newConnection(MessagingListener listener, NodeServices services) {
        return newPortConnection(listener);
    }

    @Override
    protected void writeLogin(Login given) {
        login = given;
        out().writeCharSequence("AMQP\0\0\11\1", ISO_8859_1);
    }

    private void writeStartOk() {
        FieldTable capabilities = FieldTable.EMPTY.with("authentication_failure_close", true);
        ByteBuf method = method(MethodId.CONNECTION_START_OK);
        method.writeBytes(
                FieldTableCodec.encode(FieldTable.EMPTY.with("capabilities", capabilities)));
        byte[] response = ("\0" + login.user() + "\0" + login.password()).getBytes(ISO_8859_1);
        string(method, "PLAIN").writeInt(response.length).writeBytes(response);
        writeMethod(0, string(method, "en_US"));
    }

    private void writeOpen() {
        int seconds = login.heartbeats() ? HEARTBEAT_SECONDS : 0;
        writeMethod(
                0,
                method(MethodId.CONNECTION_TUNE_OK)
                        .writeShort(CHANNEL)
                        .writeInt(AmqpLimits.FRAME_MAX)
                        .writeShort(seconds));
        writeMethod(0, string(method(MethodId.CONNECTION_OPEN), "/").writeShort(0));
    }

    @Override
    protected void writeSubscribe(String queue) {
        ByteBuf method = string(method(MethodId.BASIC_CONSUME).writeShort(0), queue);
        writeMethod(CHANNEL, string(method, "tag").writeByte(0).writeInt(0));
    }

    @Override
    protected void writePublish(String queue, String body) {
        ByteBuf method = string(method(MethodId.BASIC_PUBLISH).writeShort(0), "");
        writeMethod(CHANNEL, string(method, queue).writeByte(0));
        ByteBuf header =
                Unpooled.buffer().writeShort(BASIC_CLASS).writeShort(0).writeLong(body.length());
        writeFrame(
                FrameType.HEADER,
                CHANNEL,
                header.writeShort(HAS_DELIVERY_MODE).writeByte(PERSISTENT));
        writeFrame(FrameType.BODY, CHANNEL, Unpooled.wrappedBuffer(body.getBytes(ISO_8859_1)));
    }

    @Override
    protected void writeHeartbeat() {
        writeFrame(FrameType.HEARTBEAT, 0, Unpooled.EMPTY_BUFFER);
    }

    @Override
    protected void writeOversizedFrame() {
        out().writeByte(FrameType.BODY).writeShort(CHANNEL).writeInt(100 << 20);
    }

    @Override
    protected void writeClose() {
        writeMethod(0, string(method(MethodId.CONNECTION_CLOSE).writeShort(200), "").writeInt(0));
    }

    @Override
    protected int frameBytes(ByteBuf in) {
        return in.isReadable(FrameType.HEADER_BYTES)
                ? in.getInt(in.readerIndex() + 3) + FrameType.FRAMING_BYTES
                : 0;
    }

    @Override
    protected void onFrame(ByteBuf frame) {
        switch (frame.getByte(0)) {
            case FrameType.METHOD -> onMethod(frame.skipBytes(FrameType.HEADER_BYTES));
            case FrameType.BODY -> deliveries.add(text(frame));
            case FrameType.HEARTBEAT -> heartbeats++;
            default -> {}
        }
    }

    private void onMethod(ByteBuf method) {
        switch (method.readInt()) {
            case MethodId.CONNECTION_START -> writeStartOk();
            case MethodId.CONNECTION_TUNE -> writeOpen();
            case MethodId.CONNECTION_OPEN_OK -> {
                writeMethod(CHANNEL, method(MethodId.CHANNEL_OPEN).writeByte(0));
                writeMethod(CHANNEL, method(MethodId.CONFIRM_SELECT).writeByte(0));
            }
            case MethodId.CONFIRM_SELECT_OK -> loggedIn = true;
            case MethodId.BASIC_CONSUME_OK -> subscribed = true;
            case MethodId.BASIC_ACK -> confirms = (int) method.readLong();
            case MethodId.CONNECTION_CLOSE -> {
                error = text(method);
                writeMethod(0, method(MethodId.CONNECTION_CLOSE_OK));
            }
            default -> {}
        }
    }

    private static ByteBuf method(int id) {
        return Unpooled.buffer().writeInt(id);
    }

    private static ByteBuf string(ByteBuf target, String value) {
        return target.writeByte(value.length()).writeBytes(value.getBytes(ISO_8859_1));
    }

    private void writeMethod(int channel, ByteBuf method) {
        writeFrame(FrameType.METHOD, channel, method);
    }

    private void writeFrame(int type, int channel, ByteBuf payload) {
        out().writeByte(type).writeShort(channel).writeInt(payload.readableBytes());
        out().writeBytes(payload).writeByte(FrameType.END);
    }
}
