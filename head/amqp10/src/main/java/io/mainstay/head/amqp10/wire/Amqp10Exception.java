package io.mainstay.head.amqp10.wire;

import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.client.ClientException;

import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.ConnectionError;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;

/// A client error with a condition that only AMQP 1.0 has.
public final class Amqp10Exception extends ClientException {

    private static final long serialVersionUID = 1L;

    /// Lets an ASCII description fit into the smallest frame that a client may ask for.
    private static final int MAX_DESCRIPTION_CHARS = 400;

    private final String condition;

    public Amqp10Exception(Symbol condition, String message) {
        super(Kind.INVALID, message);
        this.condition = condition.toString();
    }

    public static Amqp10Exception malformed(String message) {
        return new Amqp10Exception(AmqpError.DECODE_ERROR, message);
    }

    public static Amqp10Exception invalidField(String message) {
        return new Amqp10Exception(AmqpError.INVALID_FIELD, message);
    }

    public static Amqp10Exception illegalState(String message) {
        return new Amqp10Exception(AmqpError.ILLEGAL_STATE, message);
    }

    /// Returns the wire format of any client error.
    public static ErrorCondition toCondition(ClientException error) {
        String message = String.valueOf(error.getMessage());
        return new ErrorCondition(
                error instanceof Amqp10Exception own
                        ? Symbol.valueOf(own.condition)
                        : conditionOf(error.kind()),
                message.substring(0, Math.min(message.length(), MAX_DESCRIPTION_CHARS)));
    }

    private static Symbol conditionOf(Kind kind) {
        return switch (kind) {
            case LOGIN_REFUSED, VHOST_REFUSED, ACCESS_REFUSED -> AmqpError.UNAUTHORIZED_ACCESS;
            case LIMIT_REACHED -> AmqpError.RESOURCE_LIMIT_EXCEEDED;
            case QUEUE_LOCKED -> AmqpError.RESOURCE_LOCKED;
            case NOT_FOUND -> AmqpError.NOT_FOUND;
            case INVALID -> AmqpError.PRECONDITION_FAILED;
            case UNSUPPORTED -> AmqpError.NOT_IMPLEMENTED;
            case UNAVAILABLE, UNKNOWN -> AmqpError.INTERNAL_ERROR;
            case FORCED, SHUTDOWN -> ConnectionError.CONNECTION_FORCED;
        };
    }
}
