package io.mainstay.head.openwire.wire;

import static io.mainstay.head.openwire.wire.OpenWireFieldReader.required;

import io.mainstay.head.openwire.wire.OpenWireRequest.AckType;
import io.mainstay.head.openwire.wire.OpenWireRequest.Begin;
import io.mainstay.head.openwire.wire.OpenWireRequest.Command;
import io.mainstay.head.openwire.wire.OpenWireRequest.Commit;
import io.mainstay.head.openwire.wire.OpenWireRequest.ConnectionControl;
import io.mainstay.head.openwire.wire.OpenWireRequest.ConnectionInfo;
import io.mainstay.head.openwire.wire.OpenWireRequest.ConsumerControl;
import io.mainstay.head.openwire.wire.OpenWireRequest.ConsumerInfo;
import io.mainstay.head.openwire.wire.OpenWireRequest.DestinationInfo;
import io.mainstay.head.openwire.wire.OpenWireRequest.KeepAlive;
import io.mainstay.head.openwire.wire.OpenWireRequest.MessageAck;
import io.mainstay.head.openwire.wire.OpenWireRequest.MessagePull;
import io.mainstay.head.openwire.wire.OpenWireRequest.ProducerInfo;
import io.mainstay.head.openwire.wire.OpenWireRequest.RejectedSend;
import io.mainstay.head.openwire.wire.OpenWireRequest.RemoveConnection;
import io.mainstay.head.openwire.wire.OpenWireRequest.RemoveConsumer;
import io.mainstay.head.openwire.wire.OpenWireRequest.RemoveProducer;
import io.mainstay.head.openwire.wire.OpenWireRequest.RemoveSession;
import io.mainstay.head.openwire.wire.OpenWireRequest.RemoveSubscription;
import io.mainstay.head.openwire.wire.OpenWireRequest.Rollback;
import io.mainstay.head.openwire.wire.OpenWireRequest.Send;
import io.mainstay.head.openwire.wire.OpenWireRequest.SessionInfo;
import io.mainstay.head.openwire.wire.OpenWireRequest.Shutdown;
import io.mainstay.head.openwire.wire.OpenWireRequest.Unsupported;
import io.mainstay.head.openwire.wire.OpenWireRequest.WireFormatInfo;
import io.mainstay.head.openwire.wire.OpenWireRequest.Xa;
import io.mainstay.head.openwire.wire.OpenWireRequest.XaOperation;
import io.mainstay.head.openwire.wire.OpenWireRequest.XaRecover;
import io.mainstay.messaging.api.JmsDestination;
import io.mainstay.messaging.api.XaId;
import io.mainstay.messaging.message.BodyType;
import io.netty.buffer.ByteBuf;

/// Parses one frame. Fields after the last one that the server needs are not read. Malformed input
/// throws [IllegalArgumentException] or [IndexOutOfBoundsException].
///
/// ```
/// | type (1) | command id (4) | response required (1) | fields
/// ```
final class OpenWireRequestParser {

    private static final int BEGIN = 0;
    private static final int PREPARE = 1;
    private static final int COMMIT_ONE_PHASE = 2;
    private static final int COMMIT_TWO_PHASE = 3;
    private static final int ROLLBACK = 4;
    private static final int RECOVER = 5;
    private static final int FORGET = 6;
    private static final int END = 7;

    /// The dispatch number by which a client says that it cannot tell what was delivered.
    private static final long LAST_DELIVERED_UNKNOWN = -2;

    private final ByteBuf in;
    private final OpenWireFieldReader fields;
    private final int maxWindowBytes;

    /// @param frameBytes the declared size, of which `frame` may hold only the beginning
    OpenWireRequestParser(ByteBuf frame, long frameBytes) {
        this.maxWindowBytes =
                Math.clamp(frameBytes + OpenWireMessage.BASE_WINDOW_BYTES, 0, Integer.MAX_VALUE);
        this.in = frame;
        this.fields = new OpenWireFieldReader(frame);
    }

    OpenWireRequest parse() {
        int type = in.readUnsignedByte();
        return type == OpenWireTypes.WIRE_FORMAT_INFO
                ? new OpenWireRequest(0, false, wireFormatInfo())
                : new OpenWireRequest(in.readInt(), in.readBoolean(), command(type));
    }

    /// Parses the beginning of a message that is too large.
    OpenWireRequest parseOversized(String reason) {
        int type = in.readUnsignedByte();
        if (type < OpenWireTypes.EMPTY_MESSAGE || type > OpenWireTypes.BLOB_MESSAGE) {
            throw new IllegalArgumentException(reason);
        }
        return new OpenWireRequest(in.readInt(), in.readBoolean(), rejectedSend(reason));
    }

    private Command command(int type) {
        return switch (type) {
            case OpenWireTypes.CONNECTION_INFO -> connectionInfo();
            case OpenWireTypes.SESSION_INFO -> sessionInfo();
            case OpenWireTypes.CONSUMER_INFO -> consumerInfo();
            case OpenWireTypes.PRODUCER_INFO -> producerInfo();
            // After its replay, a failover client sends one for each pending commit or rollback.
            case OpenWireTypes.RESPONSE -> new KeepAlive();
            case OpenWireTypes.TRANSACTION_INFO -> transactionInfo();
            case OpenWireTypes.DESTINATION_INFO -> destinationInfo();
            case OpenWireTypes.REMOVE_SUBSCRIPTION_INFO -> removeSubscription();
            case OpenWireTypes.KEEP_ALIVE_INFO -> new KeepAlive();
            case OpenWireTypes.CONNECTION_CONTROL -> new ConnectionControl();
            case OpenWireTypes.SHUTDOWN_INFO -> new Shutdown();
            case OpenWireTypes.REMOVE_INFO -> removeInfo();
            case OpenWireTypes.CONSUMER_CONTROL -> consumerControl();
            case OpenWireTypes.MESSAGE_PULL -> messagePull();
            case OpenWireTypes.MESSAGE_ACK -> messageAck();
            case OpenWireTypes.EMPTY_MESSAGE -> send(BodyType.EMPTY);
            case OpenWireTypes.BYTES_MESSAGE -> send(BodyType.BYTES);
            case OpenWireTypes.MAP_MESSAGE -> send(BodyType.MAP);
            case OpenWireTypes.OBJECT_MESSAGE -> send(BodyType.OBJECT);
            case OpenWireTypes.STREAM_MESSAGE -> send(BodyType.STREAM);
            case OpenWireTypes.TEXT_MESSAGE -> send(BodyType.TEXT);
            case OpenWireTypes.BLOB_MESSAGE -> rejectedSend("Blob messages are not supported");
            case OpenWireTypes.BROKER_INFO ->
                    throw new IllegalArgumentException("networks of brokers are not supported");
            default -> throw new IllegalArgumentException("unexpected command type " + type);
        };
    }

    private Command wireFormatInfo() {
        if (in.readLong() != OpenWireTypes.MAGIC) {
            throw new IllegalArgumentException("WireFormatInfo does not begin with 'ActiveMQ'");
        }
        return new WireFormatInfo(in.readInt(), OpenWireValues.decodeMap(fields.bytes()));
    }

    private Command connectionInfo() {
        fields.expectObject(OpenWireTypes.CONNECTION_ID);
        String id = fields.connectionIdValue();
        String clientId = fields.string();
        String password = fields.string();
        String user = fields.string();
        fields.skipBrokerPath();
        in.skipBytes(3); // brokerMasterConnector, manageable, clientMaster
        return new ConnectionInfo(id, clientId, user, password, in.readBoolean(), in.readBoolean());
    }

    private Command sessionInfo() {
        fields.expectObject(OpenWireTypes.SESSION_ID);
        fields.skipString();
        return new SessionInfo(in.readLong());
    }

    private Command producerInfo() {
        OpenWireId id = fields.id(OpenWireTypes.PRODUCER_ID);
        JmsDestination destination = fields.destination();
        fields.skipBrokerPath();
        in.skipBytes(1); // dispatchAsync
        return new ProducerInfo(id, destination, in.readInt());
    }

    private Command consumerInfo() {
        OpenWireId id = fields.id(OpenWireTypes.CONSUMER_ID);
        boolean browser = in.readBoolean();
        JmsDestination destination = required(fields.destination(), "destination");
        int prefetch = Math.max(0, in.readInt());
        in.skipBytes(Integer.BYTES + 1); // maximumPendingMessageLimit, dispatchAsync
        String selector = fields.string();
        fields.skipString(); // clientId
        ConsumerInfo info =
                new ConsumerInfo(
                        id,
                        browser,
                        destination,
                        prefetch,
                        selector == null || selector.isBlank() ? null : selector,
                        fields.string(),
                        in.readBoolean(),
                        in.readBoolean(),
                        in.readBoolean(),
                        in.readByte());
        fields.skipBrokerPath();
        return fields.objectType() == 0 ? info : new Unsupported("additionalPredicate");
    }

    private Command consumerControl() {
        fields.skipDestination();
        in.skipBytes(1); // close
        return new ConsumerControl(fields.id(OpenWireTypes.CONSUMER_ID), Math.max(0, in.readInt()));
    }

    private Command messagePull() {
        OpenWireId consumer = fields.id(OpenWireTypes.CONSUMER_ID);
        fields.skipDestination();
        return new MessagePull(consumer, in.readLong());
    }

    private Command transactionInfo() {
        fields.skipId(OpenWireTypes.CONNECTION_ID);
        int idType = fields.objectType();
        if (idType == OpenWireTypes.XA_TRANSACTION_ID) {
            XaId xid = fields.xid();
            return new Xa(xaOperation(in.readByte()), xid);
        }
        long transaction = fields.transaction(idType);
        int operation = in.readByte();
        if (operation == RECOVER) {
            return new XaRecover();
        }
        return switch (transaction < 0 ? -1 : operation) {
            case BEGIN -> new Begin(transaction);
            case COMMIT_ONE_PHASE -> new Commit(transaction);
            case ROLLBACK -> new Rollback(transaction);
            default -> new Unsupported("An XA operation without an xid");
        };
    }

    private static XaOperation xaOperation(int code) {
        return switch (code) {
            case BEGIN -> XaOperation.START;
            case END -> XaOperation.END;
            case PREPARE -> XaOperation.PREPARE;
            case COMMIT_ONE_PHASE -> XaOperation.COMMIT_ONE_PHASE;
            case COMMIT_TWO_PHASE -> XaOperation.COMMIT_TWO_PHASE;
            case ROLLBACK -> XaOperation.ROLLBACK;
            case FORGET -> XaOperation.FORGET;
            default -> throw new IllegalArgumentException("unexpected XA operation " + code);
        };
    }

    private Command destinationInfo() {
        fields.skipId(OpenWireTypes.CONNECTION_ID);
        return new DestinationInfo(required(fields.destination(), "destination"), in.readBoolean());
    }

    private Command removeSubscription() {
        fields.skipId(OpenWireTypes.CONNECTION_ID);
        return new RemoveSubscription(required(fields.string(), "subscription name"));
    }

    private Command removeInfo() {
        int type = fields.objectType();
        return switch (type) {
            case OpenWireTypes.CONSUMER_ID ->
                    new RemoveConsumer(fields.idFields(type), lastDelivered());
            case OpenWireTypes.PRODUCER_ID -> new RemoveProducer(fields.idFields(type));
            case OpenWireTypes.SESSION_ID -> {
                fields.skipString();
                yield new RemoveSession(in.readLong(), lastDelivered());
            }
            case OpenWireTypes.CONNECTION_ID -> {
                fields.skipString();
                yield new RemoveConnection(lastDelivered());
            }
            default -> throw OpenWireFieldReader.unexpected(type);
        };
    }

    private long lastDelivered() {
        long number = in.readLong();
        return number == LAST_DELIVERED_UNKNOWN ? Long.MAX_VALUE : number;
    }

    private Command messageAck() {
        fields.skipDestination();
        return new MessageAck(
                fields.transaction(),
                fields.id(OpenWireTypes.CONSUMER_ID),
                ackType(in.readByte()),
                fields.messageId(),
                required(fields.messageId(), "last message id"),
                in.readInt(),
                fields.exceptionMessage());
    }

    private static AckType ackType(int code) {
        return switch (code) {
            case 0 -> AckType.DELIVERED;
            case 1 -> AckType.POISON;
            case 2 -> AckType.STANDARD;
            case 3 -> AckType.REDELIVERED;
            case 4 -> AckType.INDIVIDUAL;
            case 6 -> AckType.EXPIRED;
            default -> throw new IllegalArgumentException("unexpected ack type " + code);
        };
    }

    private Command rejectedSend(String reason) {
        OpenWireId producer =
                fields.hasObject(OpenWireTypes.PRODUCER_ID)
                        ? fields.idFields(OpenWireTypes.PRODUCER_ID)
                        : null;
        fields.skipDestination();
        return new RejectedSend(producer, maxWindowBytes, fields.transaction(), reason);
    }

    private Command send(BodyType bodyType) {
        fields.skipNumberedId(OpenWireTypes.PRODUCER_ID);
        JmsDestination destination = required(fields.destination(), "destination");
        long transaction = fields.transaction();
        fields.skipDestination(); // originalDestination
        OpenWireMessageId id = required(fields.messageId(), "message id");
        fields.transaction(); // originalTransactionId
        String groupId = fields.string();
        int groupSequence = in.readInt();
        String correlationId = fields.string();
        boolean persistent = in.readBoolean();
        long expirationMs = in.readLong();
        int priority = in.readUnsignedByte();
        JmsDestination replyTo = fields.destination();
        long timestampMs = in.readLong();
        String type = fields.string();
        byte[] content = fields.bytes();
        byte[] properties = fields.bytes();
        if (fields.objectType() != 0) {
            return new RejectedSend(
                    id.key().producer(),
                    maxWindowBytes,
                    transaction,
                    "A message with a dataStructure is not supported");
        }
        fields.skipNumberedId(OpenWireTypes.CONSUMER_ID); // targetConsumerId
        boolean compressed = in.readBoolean();
        int redeliveries = in.readInt();
        fields.skipBrokerPath();
        in.skipBytes(Long.BYTES); // arrival
        return new Send(
                transaction,
                new OpenWireMessage(
                        bodyType,
                        destination,
                        null,
                        id,
                        groupId,
                        groupSequence,
                        false,
                        correlationId,
                        persistent,
                        expirationMs,
                        priority,
                        replyTo,
                        timestampMs,
                        type,
                        content,
                        properties,
                        compressed,
                        redeliveries,
                        fields.string()));
    }
}
