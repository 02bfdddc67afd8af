package io.mainstay.head.amqp;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.head.tcp.TcpConnection;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// Hands a new socket to AMQP 0-9-1 or AMQP 1.0 by its protocol header, and then leaves the pipeline. AMQP 0-9-1 also reports any other header, and TLS errors. Confined to the event loop.
final class AmqpVersionSelector extends ByteToMessageDecoder implements TcpConnection {

    private static final int AMQP = 0x414d5150;
    private static final int HEADER_BYTES = 8;

    /// The last three bytes of a header. The byte before them selects SASL or another layer.
    private static final int VERSION_1_0_0 = 0x010000;

    private final AmqpSharedState shared;

    private final @Nullable Amqp10Factory amqp10;
    private @Nullable Channel channel;

    private @Nullable TcpConnection selected;

    AmqpVersionSelector(AmqpSharedState shared, @Nullable Amqp10Factory amqp10) {
        this.shared = shared;

        this.amqp10 = amqp10;
    }

    @Override
    public void addHandlers(ChannelPipeline pipeline) {
        channel = pipeline.channel();
        pipeline.addLast(this);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (in.readableBytes() < Integer.BYTES) {
            return;
        }
        boolean isAmqp = in.getInt(in.readerIndex()) == AMQP;
        if (isAmqp && in.readableBytes() < HEADER_BYTES) {
            return;
        }
        select(
                context,
                isAmqp && amqp10 != null && in.getMedium(in.readerIndex() + 5) == VERSION_1_0_0
                        ? amqp10.create(
                                shared.listener(),
                                shared.config().channelMax(),
                                AmqpHandshake.certificateName(shared.config(), context.channel()))
                        : new AmqpConnection(shared));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (selected == null) {
            select(context, new AmqpConnection(shared));
        }
        context.fireExceptionCaught(cause);
    }

    private void select(ChannelHandlerContext context, TcpConnection connection) {
        selected = connection;
        connection.addHandlers(context.pipeline());
        context.pipeline().remove(this);
    }

    @Override
    public void onShutdown() {
        if (selected != null) {
            selected.onShutdown();
        } else if (channel != null) {
            channel.close();
        }
    }

    @Override
    public long loginTimeoutSeconds() {
        return AmqpLimits.HANDSHAKE_TIMEOUT_SECONDS;
    }

    @Override
    public boolean isAuthenticated() {
        return selected != null && selected.isAuthenticated();
    }

    @Override
    public long incompleteInputBytes() {
        return selected == null ? 0 : selected.incompleteInputBytes();
    }

    @Override
    public @Nullable MemoryPool poolToAwait() {
        return selected == null ? null : selected.poolToAwait();
    }

    @Override
    public long queuedOutputBytes() {
        return selected == null ? 0 : selected.queuedOutputBytes();
    }

    @Override
    public boolean failForMemory(String reason) {
        return selected != null && selected.failForMemory(reason);
    }

    @Override
    public long flowControlledBytes() {
        return selected == null ? 0 : selected.flowControlledBytes();
    }
}
