package io.mainstay.head.rpc;

import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

import java.util.function.Supplier;

/// Serves TLS and plaintext on one port. It waits for the client's first byte, and then replaces itself with
/// gRPC's negotiation handler for that protocol. Confined to the event loop.
final class OptionalTlsNegotiation extends ChannelInboundHandlerAdapter {
    private static final byte TLS_HANDSHAKE_RECORD = 0x16;

    private final Supplier<ChannelHandler> tls;
    private final Supplier<ChannelHandler> plaintext;

    OptionalTlsNegotiation(Supplier<ChannelHandler> tls, Supplier<ChannelHandler> plaintext) {
        this.tls = tls;
        this.plaintext = plaintext;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof ProtocolNegotiationEvent)) {
            context.fireUserEventTriggered(event);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        boolean isTls = bytes.getByte(bytes.readerIndex()) == TLS_HANDSHAKE_RECORD;
        context.pipeline().addAfter(context.name(), null, (isTls ? tls : plaintext).get());
        context.fireUserEventTriggered(InternalProtocolNegotiationEvent.getDefault());
        context.fireChannelRead(message);
        context.pipeline().remove(this);
    }
}
