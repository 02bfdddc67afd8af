package io.mainstay.head.tcp;

import io.mainstay.head.base.PendingTlsHandshake;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;

/// Counts a connection as a [PendingTlsHandshake] until that ends or plaintext arrives, and then removes
/// itself. It follows the TLS handler, and is confined to the event loop.
final class TlsHandshakeGuard extends ChannelInboundHandlerAdapter {
    private final PendingTlsHandshake handshake;

    /// Closes the channel if there is no room.
    TlsHandshakeGuard(SocketChannel channel) {
        handshake =
                PendingTlsHandshake.begin(
                        channel.parent().localAddress().getPort(),
                        channel.eventLoop().ticker()::nanoTime,
                        channel::close);
        channel.closeFuture().addListener(_ -> handshake.end());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        end(context);
        context.fireChannelRead(message);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent) {
            end(context);
        }
        context.fireUserEventTriggered(event);
    }

    private void end(ChannelHandlerContext context) {
        handshake.end();
        if (!context.isRemoved()) {
            context.pipeline().remove(this);
        }
    }
}
