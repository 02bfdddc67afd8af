package io.mainstay.head.amqp;

import io.mainstay.common.Result;
import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.head.amqp.wire.ReplyCode;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.client.ClientErrors;

/// Maps the errors of the messaging domain to AMQP's reply codes.
final class AmqpErrors implements ClientErrors<AmqpException> {
    static final AmqpErrors INSTANCE = new AmqpErrors();

    private AmqpErrors() {}

    /// Maps a rejection reason of the messaging domain to an AMQP error.
    static AmqpException toAmqpException(Result.Reason reason, String message) {
        ReplyCode code =
                switch (MessagingError.of(reason)) {
                    case NOT_FOUND, INACCESSIBLE -> ReplyCode.NOT_FOUND;
                    case PRECONDITION_FAILED -> ReplyCode.PRECONDITION_FAILED;
                    case ACCESS_REFUSED -> ReplyCode.ACCESS_REFUSED;
                    case RESOURCE_LOCKED -> ReplyCode.RESOURCE_LOCKED;
                    case COMMAND_INVALID -> ReplyCode.COMMAND_INVALID;
                    case UNAVAILABLE -> ReplyCode.RESOURCE_ERROR;
                };
        return new AmqpException(code, message, reason == MessagingError.RESOURCE_LOCKED);
    }

    @Override
    public AmqpException create(ClientErrors.Kind kind, String message) {
        return switch (kind) {
            case VHOST_REFUSED -> new AmqpException(ReplyCode.NOT_ALLOWED, message);
            case LIMIT_REACHED -> new AmqpException(ReplyCode.NOT_ALLOWED, message, true);
            case ACCESS_REFUSED, LOGIN_REFUSED ->
                    new AmqpException(ReplyCode.ACCESS_REFUSED, message);
            case QUEUE_LOCKED -> new AmqpException(ReplyCode.RESOURCE_LOCKED, message, true);
            case NOT_FOUND -> AmqpException.unknownLocally(message);
            case INVALID -> new AmqpException(ReplyCode.PRECONDITION_FAILED, message);
            case UNSUPPORTED -> new AmqpException(ReplyCode.NOT_IMPLEMENTED, message);
            case UNAVAILABLE -> new AmqpException(ReplyCode.RESOURCE_ERROR, message);
            case UNKNOWN -> new AmqpException(ReplyCode.INTERNAL_ERROR, message);
            case FORCED, SHUTDOWN -> new AmqpException(ReplyCode.CONNECTION_FORCED, message);
        };
    }
}
