package io.mainstay.head.amqp.wire;

import static io.mainstay.messaging.message.FieldTableCodec.decodeLongString;
import static io.mainstay.messaging.message.FieldTableCodec.decodeShortString;

import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableCodec;
import io.mainstay.messaging.message.FieldTableException;
import io.netty.buffer.ByteBuf;

import java.nio.ByteBuffer;

/// Decodes the payload of a method frame into an [AmqpMethod].
public final class MethodDecoder {

    private MethodDecoder() {}

    /// Returns the [MethodId] at the start of the payload, or 0 if the payload is too short.
    public static int id(ByteBuffer payload) {
        return payload.remaining() < 4 ? 0 : payload.getInt(payload.position());
    }

    /// Returns the method id from a Netty buffer, or 0 if it is too short.
    public static int id(ByteBuf payload) {
        return payload.readableBytes() < 4 ? 0 : payload.getInt(payload.readerIndex());
    }

    /// @param payload the complete payload of a method frame; its position is advanced
    /// @throws AmqpException 502 if the arguments are malformed, 503 if it is not a client method
    public static AmqpMethod decode(ByteBuffer payload) throws AmqpException {
        int id = id(payload);
        if (id == 0) {
            throw new AmqpException(
                    ReplyCode.SYNTAX_ERROR,
                    "method frame too short: %s bytes, expected at least 4"
                            .formatted(payload.remaining()));
        }
        payload.position(payload.position() + 4);
        try {
            return decodeMethod(id, new ArgumentReader(payload));
        } catch (FieldTableException e) {
            throw new AmqpException(
                    ReplyCode.SYNTAX_ERROR,
                    "method %s.%s: %s"
                            .formatted(
                                    MethodId.classOf(id), MethodId.methodOf(id), e.getMessage()));
        }
    }

    private static AmqpMethod decodeMethod(int id, ArgumentReader in)
            throws FieldTableException, AmqpException {
        return switch (id) {
            case MethodId.BASIC_PUBLISH -> {
                in.skipReserved();
                String exchange = in.shortString();
                String routingKey = in.shortString();
                int bits = in.octet();
                yield new AmqpMethod.BasicPublish(exchange, routingKey, bit(bits, 0), bit(bits, 1));
            }
            case MethodId.BASIC_ACK -> new AmqpMethod.BasicAck(in.longLong(), bit(in.octet(), 0));
            case MethodId.BASIC_NACK -> {
                long tag = in.longLong();
                int bits = in.octet();
                yield new AmqpMethod.BasicNack(tag, bit(bits, 0), bit(bits, 1));
            }
            case MethodId.BASIC_REJECT ->
                    new AmqpMethod.BasicReject(in.longLong(), bit(in.octet(), 0));
            case MethodId.BASIC_GET -> {
                in.skipReserved();
                yield new AmqpMethod.BasicGet(in.shortString(), bit(in.octet(), 0));
            }
            case MethodId.BASIC_QOS ->
                    new AmqpMethod.BasicQos(in.uint32(), in.uint16(), bit(in.octet(), 0));
            case MethodId.BASIC_CONSUME -> {
                in.skipReserved();
                String queue = in.shortString();
                String tag = in.shortString();
                int bits = in.octet();
                yield new AmqpMethod.BasicConsume(
                        queue,
                        tag,
                        bit(bits, 0),
                        bit(bits, 1),
                        bit(bits, 2),
                        bit(bits, 3),
                        in.table());
            }
            case MethodId.BASIC_CANCEL ->
                    new AmqpMethod.BasicCancel(in.shortString(), bit(in.octet(), 0));
            case MethodId.BASIC_CANCEL_OK -> new AmqpMethod.BasicCancelOk(in.shortString());
            case MethodId.BASIC_RECOVER_ASYNC ->
                    new AmqpMethod.BasicRecoverAsync(bit(in.octet(), 0));
            case MethodId.BASIC_RECOVER -> new AmqpMethod.BasicRecover(bit(in.octet(), 0));
            case MethodId.CONFIRM_SELECT -> new AmqpMethod.ConfirmSelect(bit(in.octet(), 0));
            case MethodId.TX_SELECT -> new AmqpMethod.TxSelect();
            case MethodId.TX_COMMIT -> new AmqpMethod.TxCommit();
            case MethodId.TX_ROLLBACK -> new AmqpMethod.TxRollback();
            default ->
                    switch (MethodId.classOf(id)) {
                        case 10 -> decodeConnection(id, in);
                        case 20, 30 -> decodeChannel(id, in);
                        case 40 -> decodeExchange(id, in);
                        case 50 -> decodeQueue(id, in);
                        default -> throw unknownMethod(id);
                    };
        };
    }

    private static AmqpMethod decodeConnection(int id, ArgumentReader in)
            throws FieldTableException, AmqpException {
        return switch (id) {
            case MethodId.CONNECTION_START_OK ->
                    new AmqpMethod.ConnectionStartOk(
                            in.table(), in.shortString(), in.longString(), in.shortString());
            case MethodId.CONNECTION_SECURE_OK ->
                    new AmqpMethod.ConnectionSecureOk(in.longString());
            case MethodId.CONNECTION_TUNE_OK ->
                    new AmqpMethod.ConnectionTuneOk(in.uint16(), in.uint32(), in.uint16());
            case MethodId.CONNECTION_OPEN -> new AmqpMethod.ConnectionOpen(in.shortString());
            case MethodId.CONNECTION_CLOSE ->
                    new AmqpMethod.ConnectionClose(in.uint16(), in.shortString());
            case MethodId.CONNECTION_CLOSE_OK -> new AmqpMethod.ConnectionCloseOk();
            case MethodId.CONNECTION_UPDATE_SECRET ->
                    new AmqpMethod.ConnectionUpdateSecret(in.longString(), in.shortString());
            default -> throw unknownMethod(id);
        };
    }

    private static AmqpMethod decodeChannel(int id, ArgumentReader in)
            throws FieldTableException, AmqpException {
        return switch (id) {
            case MethodId.CHANNEL_OPEN -> new AmqpMethod.ChannelOpen();
            case MethodId.CHANNEL_FLOW -> new AmqpMethod.ChannelFlow(bit(in.octet(), 0));
            case MethodId.CHANNEL_FLOW_OK -> new AmqpMethod.ChannelFlowOk(bit(in.octet(), 0));
            case MethodId.CHANNEL_CLOSE ->
                    new AmqpMethod.ChannelClose(in.uint16(), in.shortString());
            case MethodId.CHANNEL_CLOSE_OK -> new AmqpMethod.ChannelCloseOk();
            case MethodId.ACCESS_REQUEST -> new AmqpMethod.AccessRequest();
            default -> throw unknownMethod(id);
        };
    }

    private static AmqpMethod decodeExchange(int id, ArgumentReader in)
            throws FieldTableException, AmqpException {
        in.skipReserved();
        switch (id) {
            case MethodId.EXCHANGE_DECLARE -> {
                String exchange = in.shortString();
                String type = in.shortString();
                int bits = in.octet();
                return new AmqpMethod.ExchangeDeclare(
                        exchange,
                        type,
                        bit(bits, 0),
                        bit(bits, 1),
                        bit(bits, 2),
                        bit(bits, 3),
                        bit(bits, 4),
                        in.table());
            }
            case MethodId.EXCHANGE_DELETE -> {
                String exchange = in.shortString();
                int bits = in.octet();
                return new AmqpMethod.ExchangeDelete(exchange, bit(bits, 0), bit(bits, 1));
            }
            case MethodId.EXCHANGE_BIND, MethodId.EXCHANGE_UNBIND -> {
                String destination = in.shortString();
                String source = in.shortString();
                String key = in.shortString();
                boolean noWait = bit(in.octet(), 0);
                FieldTable arguments = in.table();
                return id == MethodId.EXCHANGE_BIND
                        ? new AmqpMethod.ExchangeBind(destination, source, key, noWait, arguments)
                        : new AmqpMethod.ExchangeUnbind(
                                destination, source, key, noWait, arguments);
            }
            default -> throw unknownMethod(id);
        }
    }

    private static AmqpMethod decodeQueue(int id, ArgumentReader in)
            throws FieldTableException, AmqpException {
        in.skipReserved();
        switch (id) {
            case MethodId.QUEUE_DECLARE -> {
                String queue = in.shortString();
                int bits = in.octet();
                return new AmqpMethod.QueueDeclare(
                        queue,
                        bit(bits, 0),
                        bit(bits, 1),
                        bit(bits, 2),
                        bit(bits, 3),
                        bit(bits, 4),
                        in.table());
            }
            case MethodId.QUEUE_BIND -> {
                return new AmqpMethod.QueueBind(
                        in.shortString(),
                        in.shortString(),
                        in.shortString(),
                        bit(in.octet(), 0),
                        in.table());
            }
            case MethodId.QUEUE_UNBIND -> {
                return new AmqpMethod.QueueUnbind(
                        in.shortString(), in.shortString(), in.shortString(), in.table());
            }
            case MethodId.QUEUE_PURGE -> {
                return new AmqpMethod.QueuePurge(in.shortString(), bit(in.octet(), 0));
            }
            case MethodId.QUEUE_DELETE -> {
                String queue = in.shortString();
                int bits = in.octet();
                return new AmqpMethod.QueueDelete(queue, bit(bits, 0), bit(bits, 1), bit(bits, 2));
            }
            default -> throw unknownMethod(id);
        }
    }

    private static AmqpException unknownMethod(int id) {
        return new AmqpException(
                ReplyCode.COMMAND_INVALID,
                "unknown method %s.%s".formatted(MethodId.classOf(id), MethodId.methodOf(id)));
    }

    private static boolean bit(int bits, int number) {
        return (bits & (1 << number)) != 0;
    }

    /// Reads method arguments in sequence.
    private record ArgumentReader(ByteBuffer source) {

        void skipReserved() throws FieldTableException {
            uint16();
        }

        int octet() throws FieldTableException {
            return require(1).get() & 0xff;
        }

        int uint16() throws FieldTableException {
            return require(2).getShort() & 0xffff;
        }

        long uint32() throws FieldTableException {
            return Integer.toUnsignedLong(require(4).getInt());
        }

        long longLong() throws FieldTableException {
            return require(8).getLong();
        }

        String shortString() throws FieldTableException {
            return decodeShortString(source);
        }

        byte[] longString() throws FieldTableException {
            return decodeLongString(source);
        }

        FieldTable table() throws FieldTableException {
            return FieldTableCodec.decode(source);
        }

        private ByteBuffer require(int bytes) throws FieldTableException {
            if (source.remaining() < bytes) {
                throw new FieldTableException(
                        "truncated argument: expected %s bytes, %s remaining"
                                .formatted(bytes, source.remaining()));
            }
            return source;
        }
    }
}
