package io.mainstay.head.openwire.wire;

import io.mainstay.head.openwire.wire.OpenWireRequest.ConsumerInfo;
import io.mainstay.head.openwire.wire.OpenWireRequest.DestinationInfo;
import io.mainstay.messaging.api.JmsDestination;
import io.mainstay.messaging.api.XaId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

import org.jspecify.annotations.Nullable;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/// Encodes one command of the server as a frame. An absent field, `false` and 0 are all zero bytes.
public final class OpenWireFrameWriter {

    private static final int SMALL_FRAME_BYTES = 64;
    private static final int MAX_ERROR_LENGTH = 2_000;

    /// The command id and the response flag, which the server never sets.
    private static final int COMMAND_HEADER_BYTES = 5;

    private final ByteBuf out;

    public OpenWireFrameWriter(ByteBufAllocator allocator) {
        this(allocator, SMALL_FRAME_BYTES);
    }

    public OpenWireFrameWriter(ByteBufAllocator allocator, int expectedBytes) {
        this.out = allocator.buffer(expectedBytes).writeInt(0);
    }

    public ByteBuf wireFormatInfo(int version, Map<String, Object> options) {
        out.writeByte(OpenWireTypes.WIRE_FORMAT_INFO)
                .writeLong(OpenWireTypes.MAGIC)
                .writeInt(version);
        writeBytes(OpenWireValues.encodeMap(options));
        return finish();
    }

    /// @param id transaction managers join the branches of connections whose brokers have one id
    public ByteBuf brokerInfo(String id, String name) {
        beginCommand(OpenWireTypes.BROKER_INFO);
        beginObject(OpenWireTypes.BROKER_ID);
        writeString(id);
        out.writeZero(2); // brokerURL, peerBrokerInfos
        writeString(name);
        out.writeZero(5 + Long.BYTES + 2); // five flags, connectionId, two strings
        return finish();
    }

    public ByteBuf keepAlive() {
        beginCommand(OpenWireTypes.KEEP_ALIVE_INFO);
        return finish();
    }

    public ByteBuf response(int requestId) {
        beginCommand(OpenWireTypes.RESPONSE);
        out.writeInt(requestId);
        return finish();
    }

    public ByteBuf integerResponse(int requestId, int result) {
        beginCommand(OpenWireTypes.INTEGER_RESPONSE);
        out.writeInt(requestId).writeInt(result);
        return finish();
    }

    public ByteBuf xidsResponse(int requestId, List<XaId> xids) {
        beginCommand(OpenWireTypes.DATA_ARRAY_RESPONSE);
        out.writeInt(requestId).writeBoolean(true).writeShort(xids.size());
        for (XaId xid : xids) {
            beginObject(OpenWireTypes.XA_TRANSACTION_ID);
            out.writeInt(xid.format());
            writeBytes(HexFormat.of().parseHex(xid.globalId()));
            writeBytes(HexFormat.of().parseHex(xid.qualifier()));
        }
        return finish();
    }

    public ByteBuf exceptionResponse(int requestId, String exceptionClass, String message) {
        beginCommand(OpenWireTypes.EXCEPTION_RESPONSE);
        out.writeInt(requestId);
        writeException(exceptionClass, message);
        return finish();
    }

    /// An error for the client's `ExceptionListener`.
    public ByteBuf connectionError(String exceptionClass, String message) {
        beginCommand(OpenWireTypes.CONNECTION_ERROR);
        writeException(exceptionClass, message);
        out.writeZero(1); // connectionId
        return finish();
    }

    public ByteBuf producerAck(OpenWireId producer, int bytes) {
        beginCommand(OpenWireTypes.PRODUCER_ACK);
        writeProducerId(producer);
        out.writeInt(bytes);
        return finish();
    }

    /// @param message `null` to end a pull or a browse
    /// @param advisory the change that an advisory message reports
    public ByteBuf dispatch(
            ConsumerInfo consumer,
            @Nullable OpenWireMessage message,
            @Nullable DestinationInfo advisory) {
        beginCommand(OpenWireTypes.MESSAGE_DISPATCH);
        beginObject(OpenWireTypes.CONSUMER_ID);
        writeString(consumer.id().connection());
        out.writeLong(consumer.id().session()).writeLong(consumer.id().value());
        writeDestination(consumer.destination());
        out.writeBoolean(message != null);
        if (message != null) {
            writeMessage(message, advisory);
        }
        out.writeInt(message == null ? 0 : message.redeliveries());
        return finish();
    }

    private void writeMessage(OpenWireMessage message, @Nullable DestinationInfo advisory) {
        beginCommand(
                switch (message.bodyType()) {
                    case EMPTY -> OpenWireTypes.EMPTY_MESSAGE;
                    case BYTES -> OpenWireTypes.BYTES_MESSAGE;
                    case MAP -> OpenWireTypes.MAP_MESSAGE;
                    case OBJECT -> OpenWireTypes.OBJECT_MESSAGE;
                    case STREAM -> OpenWireTypes.STREAM_MESSAGE;
                    case TEXT -> OpenWireTypes.TEXT_MESSAGE;
                });
        OpenWireMessageId id = message.id();
        writeProducerId(id.key().producer());
        writeDestination(message.destination());
        out.writeZero(1); // transactionId
        writeDestination(message.originalDestination());
        beginObject(OpenWireTypes.MESSAGE_ID);
        writeString(id.text());
        writeProducerId(id.key().producer());
        out.writeLong(id.key().sequence()).writeLong(id.dispatchNumber());
        out.writeZero(1); // originalTransactionId
        writeString(message.groupId());
        out.writeInt(message.groupSequence());
        writeString(message.correlationId());
        out.writeBoolean(message.persistent())
                .writeLong(message.expirationMs())
                .writeByte(message.priority());
        writeDestination(message.replyTo());
        out.writeLong(message.timestampMs());
        writeString(message.type());
        writeBytes(message.content());
        writeBytes(message.properties());
        writeAdvisory(advisory);
        out.writeZero(1); // targetConsumerId
        out.writeBoolean(message.compressed()).writeInt(message.redeliveries());
        out.writeZero(1 + Long.BYTES); // brokerPath, arrival
        writeString(message.userId());
        out.writeZero(3 + 2 * Long.BYTES); // two flags, cluster, broker times
        out.writeBoolean(message.isFirstOfGroup());
    }

    private void writeAdvisory(@Nullable DestinationInfo advisory) {
        out.writeBoolean(advisory != null);
        if (advisory != null) {
            beginCommand(OpenWireTypes.DESTINATION_INFO);
            out.writeZero(1); // connectionId
            writeDestination(advisory.destination());
            out.writeBoolean(advisory.remove());
            out.writeZero(Long.BYTES + 1); // timeout, brokerPath
        }
    }

    private void writeException(String exceptionClass, String message) {
        out.writeBoolean(true);
        writeString(exceptionClass);
        writeString(message.substring(0, Math.min(message.length(), MAX_ERROR_LENGTH)));
    }

    private void writeProducerId(OpenWireId id) {
        beginObject(OpenWireTypes.PRODUCER_ID);
        writeString(id.connection());
        out.writeLong(id.value()).writeLong(id.session());
    }

    private void writeDestination(@Nullable JmsDestination destination) {
        if (destination == null) {
            out.writeBoolean(false);
            return;
        }
        beginObject(
                switch (destination.kind()) {
                    case QUEUE -> OpenWireTypes.QUEUE;
                    case TOPIC -> OpenWireTypes.TOPIC;
                    case TEMP_QUEUE -> OpenWireTypes.TEMP_QUEUE;
                    case TEMP_TOPIC -> OpenWireTypes.TEMP_TOPIC;
                });
        writeString(destination.name());
    }

    private void writeString(@Nullable String text) {
        out.writeBoolean(text != null);
        if (text != null) {
            ModifiedUtf8.writeShort(out, text);
        }
    }

    private void writeBytes(byte @Nullable [] bytes) {
        out.writeBoolean(bytes != null);
        if (bytes != null) {
            out.writeInt(bytes.length).writeBytes(bytes);
        }
    }

    private void beginCommand(int type) {
        out.writeByte(type).writeZero(COMMAND_HEADER_BYTES);
    }

    private void beginObject(int type) {
        out.writeBoolean(true).writeByte(type);
    }

    private ByteBuf finish() {
        return out.setInt(0, out.writerIndex() - Integer.BYTES);
    }
}
