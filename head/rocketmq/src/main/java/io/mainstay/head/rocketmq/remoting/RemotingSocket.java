package io.mainstay.head.rocketmq.remoting;

import io.mainstay.head.tcp.TcpConnection;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.DecoderException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;

/// Passes a socket's events to its [RemotingConnection]. That is created with the first bytes, when the TLS handshake is complete. Confined to the event loop.
final class RemotingSocket extends ChannelInboundHandlerAdapter implements TcpConnection {
    private static final Logger LOG = LoggerFactory.getLogger(RemotingSocket.class);

    private final RemotingServices services;
    private final boolean isVip;
    private @Nullable Channel channel;
    private @Nullable RemotingConnection connection;

    RemotingSocket(RemotingServices services, boolean isVip) {
        this.services = services;
        this.isVip = isVip;
    }

    @Override
    public void addHandlers(ChannelPipeline pipeline) {
        channel = pipeline.addLast(this).channel();
    }

    @Override
    public boolean isAuthenticated() {
        return connection == null
                ? !services.authenticator().isRequired()
                : connection.isAdmitted();
    }

    @Override
    public long incompleteInputBytes() {
        return connection == null ? 0 : connection.bufferedBytes();
    }

    @Override
    public boolean blocksResponses() {
        return connection != null && connection.reads().responses().blocksOthers();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        if (connection == null) {
            connection = new RemotingConnection(services, context.channel(), isVip);
        }
        connection.onBytes((ByteBuf) bytes);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (connection != null) {
            connection.reads().startWaiting();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (connection != null) {
            connection.onClosed();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!(cause instanceof IOException || cause instanceof DecoderException)) {
            LOG.error(
                    "Disconnecting RocketMQ client {} after an internal error",
                    context.channel().remoteAddress(),
                    cause);
        }
        context.close();
    }

    @Override
    public void onShutdown() {
        if (connection != null) {
            connection.onShutdown();
        } else if (channel != null) {
            channel.close();
        }
    }
}
