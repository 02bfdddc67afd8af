package io.mainstay.head.openwire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mainstay.common.NodeServices;
import io.mainstay.head.messaging.MessagingListener;
import io.mainstay.head.tcp.TcpConnection;
import io.mainstay.server.contract.WireClient;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/// Speaks OpenWire 12 in the loose encoding, in which a zero byte is an absent field. The id of a
/// command is its type, which thus identifies the response.
public final class OpenWireClient extends WireClient {
    private static final int WIRE_FORMAT_INFO = 1;
    private static final int CONNECTION_INFO = 3;
    private static final int SESSION_INFO = 4;
    private static final int CONSUMER_INFO = 5;
    private static final int PRODUCER_INFO = 6;
    private static final int KEEP_ALIVE_INFO = 10;
    private static final int SHUTDOWN_INFO = 11;
    private static final int CONNECTION_ERROR = 16;
    private static final int MESSAGE_DISPATCH = 21;
    private static final int BYTES_MESSAGE = 24;
    private static final int RESPONSE = 30;
    private static final int EXCEPTION_RESPONSE = 31;
    private static final int QUEUE = 100;
    private static final int MESSAGE_ID = 110;
    private static final int CONNECTION_ID = 120;
    private static final int SESSION_ID = 121;
    private static final int CONSUMER_ID = 122;
    private static final int PRODUCER_ID = 123;
    private static final int LONG_VALUE = 6;
    private static final int PREFETCH = 1000;

    /// Enough absent fields for the end of any command.
    private static final int PADDING_BYTES = 64;

    private String connectionId;
    private long sequence;

    @Override
    protected TcpConnection newConnection(MessagingListener listener, NodeServices services) {
        return new OpenWireConnection(listener, new TempDestinationAdvisor.Registry());
    }

    @Override
    protected void writeLogin(Login login) {
        writeWireFormat(login.heartbeats() ? HEARTBEAT_SECONDS * 1000 : 0);
        connectionId = login.clientId();
        ByteBuf info = id(command(CONNECTION_INFO), CONNECTION_ID);
        info.writeBoolean(false); // clientId
        writeFrame(string(string(info, login.password()), login.user()));
    }

    private void writeWireFormat(long inactivityMs) {
        byte[] name = "MaxInactivityDuration".getBytes(ISO_8859_1);
        ByteBuf options = Unpooled.buffer().writeInt(1).writeShort(name.length).writeBytes(name);
        options.writeByte(LONG_VALUE).writeLong(inactivityMs);
        ByteBuf info =
                Unpooled.buffer()
                        .writeByte(WIRE_FORMAT_INFO)
                        .writeBytes("ActiveMQ".getBytes(ISO_8859_1));
        writeFrame(
                info.writeInt(12)
                        .writeBoolean(true)
                        .writeInt(options.readableBytes())
                        .writeBytes(options));
    }

    @Override
    protected void writeSubscribe(String queue) {
        ByteBuf info = numberedId(command(CONSUMER_INFO), CONSUMER_ID);
        info.writeBoolean(false); // browser
        writeFrame(queue(info, queue).writeInt(PREFETCH));
    }

    @Override
    protected void writePublish(String queue, String body) {
        ByteBuf message = queue(numberedId(command(BYTES_MESSAGE), PRODUCER_ID), queue);
        message.writeZero(2); // transactionId, originalDestination
        message.writeBoolean(true).writeByte(MESSAGE_ID).writeBoolean(false);
        numberedId(message, PRODUCER_ID).writeLong(++sequence).writeLong(0);
        message.writeZero(7); // originalTransactionId, groupId, groupSequence, correlationId
        message.writeBoolean(true); // persistent
        message.writeZero(19); // expiration, priority, replyTo, timestamp, type
        writeFrame(
                message.writeBoolean(true)
                        .writeInt(body.length())
                        .writeBytes(body.getBytes(ISO_8859_1)));
    }

    @Override
    protected void writeHeartbeat() {
        writeFrame(Unpooled.buffer().writeByte(KEEP_ALIVE_INFO));
    }

    /// An oversized message would only get an error response. The server judges by the first 256 KiB.
    @Override
    protected void writeOversizedFrame() {
        out().writeInt(100 << 20).writeByte(CONSUMER_INFO).writeZero(256 << 10);
    }

    @Override
    protected void writeClose() {
        writeFrame(Unpooled.buffer().writeByte(SHUTDOWN_INFO));
    }

    @Override
    protected int frameBytes(ByteBuf in) {
        return in.isReadable(Integer.BYTES) ? Integer.BYTES + in.getInt(in.readerIndex()) : 0;
    }

    @Override
    protected void onFrame(ByteBuf frame) {
        switch (frame.skipBytes(Integer.BYTES).readByte()) {
            case RESPONSE -> onResponse(frame.skipBytes(Integer.BYTES + 1).readInt());
            case MESSAGE_DISPATCH -> deliveries.add(text(frame));
            case KEEP_ALIVE_INFO -> heartbeats++;
            case EXCEPTION_RESPONSE, CONNECTION_ERROR -> error = text(frame);
            default -> {}
        }
    }

    private void onResponse(int commandType) {
        switch (commandType) {
            case CONNECTION_INFO -> {
                writeFrame(id(command(SESSION_INFO), SESSION_ID).writeLong(1));
                writeFrame(numberedId(command(PRODUCER_INFO), PRODUCER_ID));
            }
            case PRODUCER_INFO -> loggedIn = true;
            case CONSUMER_INFO -> subscribed = true;
            case BYTES_MESSAGE -> confirms++;
            default -> {}
        }
    }

    private static ByteBuf command(int type) {
        return Unpooled.buffer().writeByte(type).writeInt(type).writeBoolean(true);
    }

    private ByteBuf id(ByteBuf target, int type) {
        return string(target.writeBoolean(true).writeByte(type), connectionId);
    }

    /// Writes the id of the first consumer or producer of the first session.
    private ByteBuf numberedId(ByteBuf target, int type) {
        return id(target, type).writeLong(1).writeLong(1);
    }

    private static ByteBuf queue(ByteBuf target, String name) {
        return string(target.writeBoolean(true).writeByte(QUEUE), name);
    }

    private static ByteBuf string(ByteBuf target, String value) {
        return target.writeBoolean(true)
                .writeShort(value.length())
                .writeBytes(value.getBytes(ISO_8859_1));
    }

    private void writeFrame(ByteBuf command) {
        command.writeZero(PADDING_BYTES);
        out().writeInt(command.readableBytes()).writeBytes(command);
    }
}
