package io.mainstay.head.amqp;

import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.head.amqp.wire.AmqpMethod;
import io.mainstay.head.amqp.wire.AmqpMethod.BasicPublish;
import io.mainstay.head.amqp.wire.FrameType;
import io.mainstay.head.amqp.wire.MethodDecoder;
import io.mainstay.head.amqp.wire.MethodId;
import io.mainstay.head.amqp.wire.ReplyCode;
import io.mainstay.messaging.message.FieldTableException;
import io.mainstay.messaging.message.MessageProperties;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

/// Assembles the frames of one channel into commands: a single method, or a publish with its
/// content header and body. Confined to the event loop.
///
/// Partially received messages count toward the connection's [PartialMessageBudget].
final class ContentAssembler {

    private static final int CLASS_BASIC = 60;

    /// Size of the class, weight and body size fields that precede the properties.
    private static final int HEADER_BYTES = 12;

    private final int messageMaxBytes;
    private final PartialMessageBudget budget;
    private @Nullable BasicPublish publish;
    private @Nullable AmqpContent content;
    private int reservedBytes;
    private int pinnedBytes;

    ContentAssembler(int messageMaxBytes, PartialMessageBudget budget) {
        this.messageMaxBytes = messageMaxBytes;
        this.budget = budget;
    }

    /// @param payload not kept, except for retained slices
    /// @return the completed command, or `null` if more frames are needed
    /// @throws AmqpException 505 if the frame is out of sequence, 406 if the message is too large
    @Nullable AmqpCommand onFrame(int type, ByteBuf payload) throws AmqpException {
        return switch (type) {
            case FrameType.METHOD -> onMethodFrame(payload);
            case FrameType.HEADER -> onHeaderFrame(payload);
            default -> onBodyFrame(payload);
        };
    }

    private @Nullable AmqpCommand onMethodFrame(ByteBuf payload) throws AmqpException {
        if (content != null) {
            throw unexpectedFrame("expected content body, got non content body frame instead");
        }
        if (publish != null) {
            throw unexpectedFrame(
                    "expected content header for class 60, got non content header frame instead");
        }
        var bytes = payload.nioBuffer();
        int id = MethodDecoder.id(bytes);
        AmqpMethod method = MethodDecoder.decode(bytes);
        if (method instanceof BasicPublish started) {
            publish = started;
            return null;
        }
        return new AmqpCommand(id, method, null, payload.readableBytes());
    }

    private @Nullable AmqpCommand onHeaderFrame(ByteBuf payload) throws AmqpException {
        BasicPublish started = publish;
        if (started == null || content != null) {
            throw unexpectedFrame(
                    content == null
                            ? "expected method frame, got content header frame instead"
                            : "expected content body, got non content body frame instead");
        }
        if (payload.readableBytes() < HEADER_BYTES) {
            throw new AmqpException(
                    ReplyCode.SYNTAX_ERROR,
                    "content header too short: %s bytes, expected at least %s"
                            .formatted(payload.readableBytes(), HEADER_BYTES));
        }
        int at = payload.readerIndex();
        int classId = payload.getUnsignedShort(at);
        if (classId != CLASS_BASIC) {
            throw unexpectedFrame(
                    "expected content header for class 60, got one for class %s instead"
                            .formatted(classId));
        }
        long size = payload.getLong(at + 4);
        if (size < 0 || size > messageMaxBytes) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED,
                    "message size %s is larger than configured max size %s"
                            .formatted(Long.toUnsignedString(size), messageMaxBytes));
        }
        ByteBuf head = retain(payload, HEADER_BYTES);
        try {
            content =
                    new AmqpContent(
                            started, MessageProperties.of(head.nioBuffer()), head, (int) size);
        } catch (FieldTableException e) {
            head.release();
            throw new AmqpException(ReplyCode.SYNTAX_ERROR, "content header: " + e.getMessage());
        }
        if (size == 0) {
            return complete(content);
        }
        reserve(head.readableBytes());
        return null;
    }

    private @Nullable AmqpCommand onBodyFrame(ByteBuf payload) throws AmqpException {
        AmqpContent partial = content;
        if (partial == null) {
            throw unexpectedFrame(
                    publish == null
                            ? "expected method frame, got content body frame instead"
                            : "expected content header for class 60, got non content header frame instead");
        }
        int bytes = payload.readableBytes();
        if (bytes > partial.missingBytes()) {
            throw unexpectedFrame(
                    "content body exceeds the size declared in its header by %s bytes"
                            .formatted(bytes - partial.missingBytes()));
        }
        if (bytes == partial.missingBytes()) {
            partial.add(payload);
            return complete(partial);
        }
        reserve(bytes);
        if (bytes < AmqpContent.MIN_SLICE_BYTES || tryPin(payload)) {
            partial.add(payload);
        } else {
            ByteBuf copy = copy(payload, 0);
            partial.add(copy);
            copy.release();
        }
        return null;
    }

    /// Returns the payload without its first `skipped` bytes, for the caller to release.
    private ByteBuf retain(ByteBuf payload, int skipped) {
        return tryPin(payload)
                ? payload.retainedSlice(
                        payload.readerIndex() + skipped, payload.readableBytes() - skipped)
                : copy(payload, skipped);
    }

    private boolean tryPin(ByteBuf payload) {
        ByteBuf received = payload.unwrap();
        int capacity = (received == null ? payload : received).capacity();
        boolean fits = budget.tryPin(capacity);
        if (fits) {
            pinnedBytes += capacity;
        }
        return fits;
    }

    private static ByteBuf copy(ByteBuf payload, int skipped) {
        int bytes = payload.readableBytes() - skipped;
        return payload.alloc()
                .buffer(bytes, bytes)
                .writeBytes(payload, payload.readerIndex() + skipped, bytes);
    }

    private void releaseBudget() {
        budget.release(reservedBytes);
        budget.unpin(pinnedBytes);
        reservedBytes = 0;
        pinnedBytes = 0;
    }

    private void reserve(int bytes) throws AmqpException {
        budget.reserve(bytes);
        reservedBytes += bytes;
    }

    private AmqpCommand complete(AmqpContent finished) {
        content = null;
        publish = null;
        releaseBudget();
        return new AmqpCommand(
                MethodId.BASIC_PUBLISH, finished.publish(), finished, finished.retainedBytes());
    }

    /// Discards a partially received message.
    void release() {
        if (content != null) {
            content.release();
        }
        content = null;
        publish = null;
        releaseBudget();
    }

    private static AmqpException unexpectedFrame(String message) {
        return new AmqpException(ReplyCode.UNEXPECTED_FRAME, message);
    }
}
