package io.mainstay.head.amqp.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableCodec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;

import java.nio.ByteBuffer;

/// Encodes the methods that a server sends. Confined to the event loop. Nothing is sent before
/// [AmqpFrameWriter#flush].
public final class MethodWriter {

    private static final int SHORT_STRING_BYTES = 255;

    private final AmqpFrameWriter frames;

    public MethodWriter(AmqpFrameWriter frames) {
        this.frames = frames;
    }

    public void connectionStart(FieldTable properties, String mechanisms, String locales) {
        ByteBuf out = frames.beginMethod(0, MethodId.CONNECTION_START);
        out.writeByte(0).writeByte(9).writeBytes(FieldTableCodec.encode(properties));
        longString(out, mechanisms);
        longString(out, locales);
        frames.end();
    }

    public void connectionTune(int channelMax, int frameMax, int heartbeatSeconds) {
        frames.beginMethod(0, MethodId.CONNECTION_TUNE)
                .writeShort(channelMax)
                .writeInt(frameMax)
                .writeShort(heartbeatSeconds);
        frames.end();
    }

    public void connectionOpenOk() {
        shortString(frames.beginMethod(0, MethodId.CONNECTION_OPEN_OK), "");
        frames.end();
    }

    /// @param failedMethodId the [MethodId] of the failed method, or 0 if none
    public void connectionClose(int code, String text, int failedMethodId) {
        close(frames.beginMethod(0, MethodId.CONNECTION_CLOSE), code, text, failedMethodId);
    }

    public void connectionBlocked(String reason) {
        shortString(frames.beginMethod(0, MethodId.CONNECTION_BLOCKED), reason);
        frames.end();
    }

    public void channelOpenOk(int channel) {
        frames.beginMethod(channel, MethodId.CHANNEL_OPEN_OK).writeInt(0);
        frames.end();
    }

    public void channelFlowOk(int channel, boolean active) {
        frames.beginMethod(channel, MethodId.CHANNEL_FLOW_OK).writeBoolean(active);
        frames.end();
    }

    public void channelClose(int channel, int code, String text, int failedMethodId) {
        close(frames.beginMethod(channel, MethodId.CHANNEL_CLOSE), code, text, failedMethodId);
    }

    private void close(ByteBuf out, int code, String text, int failedMethodId) {
        out.writeShort(code);
        shortString(out, text);
        out.writeShort(MethodId.classOf(failedMethodId))
                .writeShort(MethodId.methodOf(failedMethodId));
        frames.end();
    }

    public void accessRequestOk(int channel) {
        frames.beginMethod(channel, MethodId.ACCESS_REQUEST_OK).writeShort(1);
        frames.end();
    }

    public void queueDeclareOk(int channel, String queue, long messages, int consumers) {
        ByteBuf out = frames.beginMethod(channel, MethodId.QUEUE_DECLARE_OK);
        shortString(out, queue);
        out.writeInt(clampCount(messages)).writeInt(consumers);
        frames.end();
    }

    /// Writes purge-ok or delete-ok.
    public void messageCount(int channel, int id, long messages) {
        frames.beginMethod(channel, id).writeInt(clampCount(messages));
        frames.end();
    }

    /// Writes a method without arguments.
    public void emptyMethod(int channel, int id) {
        frames.beginMethod(channel, id);
        frames.end();
    }

    public void basicConsumeOk(int channel, String consumerTag) {
        shortString(frames.beginMethod(channel, MethodId.BASIC_CONSUME_OK), consumerTag);
        frames.end();
    }

    public void basicCancelOk(int channel, String consumerTag) {
        shortString(frames.beginMethod(channel, MethodId.BASIC_CANCEL_OK), consumerTag);
        frames.end();
    }

    /// Notifies the client that its consumer was cancelled.
    public void basicCancel(int channel, String consumerTag) {
        ByteBuf out = frames.beginMethod(channel, MethodId.BASIC_CANCEL);
        shortString(out, consumerTag);
        out.writeByte(1);
        frames.end();
    }

    public void basicAck(int channel, long tag, boolean multiple) {
        frames.beginMethod(channel, MethodId.BASIC_ACK).writeLong(tag).writeBoolean(multiple);
        frames.end();
    }

    public void basicNack(int channel, long tag, boolean multiple) {
        frames.beginMethod(channel, MethodId.BASIC_NACK).writeLong(tag).writeBoolean(multiple);
        frames.end();
    }

    /// Must be followed by content frames.
    ///
    /// @param exchange a length-prefixed short string
    /// @param routingKey a length-prefixed short string
    public void basicDeliver(
            int channel,
            byte[] consumerTag,
            long deliveryTag,
            boolean redelivered,
            ByteBuffer exchange,
            ByteBuffer routingKey) {
        ByteBuf out = frames.beginMethod(channel, MethodId.BASIC_DELIVER);
        out.writeByte(consumerTag.length).writeBytes(consumerTag);
        out.writeLong(deliveryTag).writeBoolean(redelivered);
        out.writeBytes(exchange.duplicate()).writeBytes(routingKey.duplicate());
        frames.end();
    }

    /// Must be followed by content frames; see [#basicDeliver].
    public void basicGetOk(
            int channel,
            long deliveryTag,
            boolean redelivered,
            ByteBuffer exchange,
            ByteBuffer routingKey,
            long messagesLeft) {
        ByteBuf out = frames.beginMethod(channel, MethodId.BASIC_GET_OK);
        out.writeLong(deliveryTag).writeBoolean(redelivered);
        out.writeBytes(exchange.duplicate()).writeBytes(routingKey.duplicate());
        out.writeInt(clampCount(messagesLeft));
        frames.end();
    }

    public void basicGetEmpty(int channel) {
        shortString(frames.beginMethod(channel, MethodId.BASIC_GET_EMPTY), "");
        frames.end();
    }

    /// Must be followed by content frames.
    public void basicReturn(
            int channel, ReplyCode code, String text, String exchange, String routingKey) {
        ByteBuf out = frames.beginMethod(channel, MethodId.BASIC_RETURN);
        out.writeShort(code.number());
        shortString(out, text);
        shortString(out, exchange);
        shortString(out, routingKey);
        frames.end();
    }

    private static void longString(ByteBuf out, String text) {
        byte[] bytes = text.getBytes(UTF_8);
        out.writeInt(bytes.length).writeBytes(bytes);
    }

    /// Truncates an overlong string at a character boundary.
    private static void shortString(ByteBuf out, String text) {
        String truncated = text;
        if (ByteBufUtil.utf8Bytes(text) > SHORT_STRING_BYTES) {
            int chars = Math.min(text.length(), SHORT_STRING_BYTES);
            while (ByteBufUtil.utf8Bytes(text, 0, chars) > SHORT_STRING_BYTES) {
                chars--;
            }
            truncated = text.substring(0, chars);
        }
        out.writeByte(ByteBufUtil.utf8Bytes(truncated));
        ByteBufUtil.writeUtf8(out, truncated);
    }

    /// Clamps a message count to AMQP's 32-bit field.
    private static int clampCount(long messages) {
        return (int) Math.min(messages, Integer.MAX_VALUE);
    }
}
