package io.mainstay.messaging.client;

import io.mainstay.common.Result;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.TopologyLimitError;
import io.mainstay.messaging.client.ClientErrors.Kind;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.CompletionException;

/// A failed request of a [BrokerClient]. A protocol maps the kind to its own error code, and shows the message to the client.
public class ClientException extends Exception {
    private static final long serialVersionUID = 1L;
    private static final Logger LOG = LoggerFactory.getLogger(ClientException.class);

    private final Kind kind;

    public ClientException(Kind kind, String message) {
        // Client errors are expected, so skip the stack trace.
        super(message, null, false, false);
        this.kind = kind;
    }

    /// Unwraps the failure of a future. Any other exception is a bug, and is logged.
    public static ClientException of(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof ClientException known) {
            return known;
        }
        LOG.error("Request of a messaging client failed", failure);
        return new ClientException(Kind.UNKNOWN, "internal error: see the node's log");
    }

    public static ClientException of(Result.Reason reason, String message) {
        if (reason instanceof TopologyLimitError) {
            return new ClientException(Kind.LIMIT_REACHED, message);
        }
        return new ClientException(
                switch (MessagingError.of(reason)) {
                    case NOT_FOUND -> Kind.NOT_FOUND;
                    case PRECONDITION_FAILED, COMMAND_INVALID -> Kind.INVALID;
                    case ACCESS_REFUSED -> Kind.ACCESS_REFUSED;
                    case RESOURCE_LOCKED -> Kind.QUEUE_LOCKED;
                    case INACCESSIBLE, UNAVAILABLE -> Kind.UNAVAILABLE;
                },
                message);
    }

    public Kind kind() {
        return kind;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
