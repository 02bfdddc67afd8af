package io.mainstay.head.amqp.wire;

/// What a client did cannot be done: its channel or connection is closed with a code and a sentence.
public final class AmqpException extends Exception {
    private static final long serialVersionUID = 1L;

    private final ReplyCode code;
    private final boolean heldByOther;
    private final boolean unknownLocally;

    /// @param message for the client, without the name of the code
    public AmqpException(ReplyCode code, String message) {
        this(code, message, false);
    }

    /// @param heldByOther see [#heldByOther]
    public AmqpException(ReplyCode code, String message, boolean heldByOther) {
        this(code, message, heldByOther, false);
    }

    private AmqpException(ReplyCode code, String message, boolean heldByOther, boolean unknownLocally) {
        // What clients do wrong is no news for the log: no stack.
        super(message, null, false, false);
        this.code = code;
        this.heldByOther = heldByOther;
        this.unknownLocally = unknownLocally;
    }

    /// This node does not know what the client names, 404; see [#unknownLocally()].
    public static AmqpException unknownLocally(String message) {
        return new AmqpException(ReplyCode.NOT_FOUND, message, false, true);
    }

    /// Whether another client has what this one wants: if that one is gone, it is free in a moment.
    public boolean isHeldByOther() {
        return heldByOther;
    }

    /// Whether another node may know what is not there for this one, which may be a moment behind.
    public boolean unknownLocally() {
        return unknownLocally;
    }

    public ReplyCode code() {
        return code;
    }

    /// As RabbitMQ words it: `NOT_FOUND - no queue 'q' in vhost '/'`; cut to a short string.
    public String replyText() {
        return code.name() + " - " + getMessage();
    }
}
