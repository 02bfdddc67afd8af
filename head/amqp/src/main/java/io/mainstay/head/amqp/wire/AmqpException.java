package io.mainstay.head.amqp.wire;

/// A client error that closes the channel or the connection with a reply code and a message.
public final class AmqpException extends Exception {
    private static final long serialVersionUID = 1L;

    private final ReplyCode code;
    private final boolean heldByOther;
    private final boolean unknownLocally;

    /// @param message the text for the client, without the name of the code
    public AmqpException(ReplyCode code, String message) {
        this(code, message, false);
    }

    /// @param heldByOther see [#isHeldByOther]
    public AmqpException(ReplyCode code, String message, boolean heldByOther) {
        this(code, message, heldByOther, false);
    }

    private AmqpException(
            ReplyCode code, String message, boolean heldByOther, boolean unknownLocally) {
        // Client errors are expected, so skip the stack trace.
        super(message, null, false, false);
        this.code = code;
        this.heldByOther = heldByOther;
        this.unknownLocally = unknownLocally;
    }

    /// Creates a 404 error for an object that is unknown to this node; see [#unknownLocally()].
    public static AmqpException unknownLocally(String message) {
        return new AmqpException(ReplyCode.NOT_FOUND, message, false, true);
    }

    /// Whether another client holds the requested resource. If that client has disconnected, the
    /// resource is released shortly.
    public boolean isHeldByOther() {
        return heldByOther;
    }

    /// Whether the object may exist on another node, because this node's topology may lag slightly.
    public boolean unknownLocally() {
        return unknownLocally;
    }

    public ReplyCode code() {
        return code;
    }

    /// The reply text in RabbitMQ's format, such as `NOT_FOUND - no queue 'q' in vhost '/'`. It is
    /// truncated to a short string when sent.
    public String replyText() {
        return code.name() + " - " + getMessage();
    }
}
