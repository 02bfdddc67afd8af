package io.mainstay.head.rpc;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.mainstay.head.base.PendingTlsHandshake;
import io.mainstay.head.base.traffic.ClientTraffic;
import io.mainstay.head.base.traffic.ProtocolTraffic;
import io.mainstay.head.tcp.AcceptThrottle;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslContext;
import io.netty.util.AsciiString;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;

/// Applies the [GrpcBudget] to a new connection, and charges its decoder's buffers while a frame is
/// incomplete. It is the first handler of the pipeline, and confined to the event loop.
final class GrpcConnectionGuard extends ChannelDuplexHandler {
    /// An incomplete frame of up to 16 KiB, the read that it arrived with, and a header block.
    private static final int DECODER_BYTES = 64 << 10;

    private final GrpcBudget budget;
    private final GrpcSockets sockets;
    private final ProtocolTraffic protocol;
    private final boolean isTls;
    private final GrpcHttp2ConnectionHandler http2;
    private final ChannelHandler negotiation;
    private final Http2FrameScanner scanner = new Http2FrameScanner();
    private @Nullable GrpcConnectionAccount account;
    private @Nullable GrpcOutputMeter output;
    private @Nullable PendingTlsHandshake handshake;
    private boolean hasIncompleteInput;
    private boolean isDecoderCharged;

    private GrpcConnectionGuard(
            GrpcBudget budget,
            GrpcSockets sockets,
            ProtocolTraffic protocol,
            boolean isTls,
            GrpcHttp2ConnectionHandler http2,
            ChannelHandler negotiation) {
        this.budget = budget;
        this.sockets = sockets;
        this.protocol = protocol;
        this.isTls = isTls;
        this.http2 = http2;
        this.negotiation = negotiation;
    }

    /// Returns a negotiator that guards each connection. gRPC has no other access to a connection's pipeline.
    static InternalProtocolNegotiator.ProtocolNegotiator negotiator(
            GrpcBudget budget,
            GrpcSockets sockets,
            ProtocolTraffic protocol,
            @Nullable SslContext tls,
            boolean isTlsOptional) {
        var delegate =
                tls == null
                        ? InternalProtocolNegotiators.serverPlaintext()
                        : InternalProtocolNegotiators.serverTls(tls);
        return new InternalProtocolNegotiator.ProtocolNegotiator() {
            @Override
            public AsciiString scheme() {
                return delegate.scheme();
            }

            @Override
            public ChannelHandler newHandler(GrpcHttp2ConnectionHandler http2) {
                ChannelHandler negotiation =
                        tls != null && isTlsOptional
                                ? new OptionalTlsNegotiation(
                                        () -> delegate.newHandler(http2),
                                        () ->
                                                InternalProtocolNegotiators.serverPlaintext()
                                                        .newHandler(http2))
                                : delegate.newHandler(http2);
                return new GrpcConnectionGuard(
                        budget, sockets, protocol, tls != null, http2, negotiation);
            }

            @Override
            public void close() {
                delegate.close();
            }
        };
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        // gRPC exposes its listening channel only as the parent of a connection.
        AcceptThrottle.install(context.channel().parent());
        ClientTraffic traffic =
                protocol.open(
                        context.channel().remoteAddress(),
                        context.channel().localAddress(),
                        GrpcBudget.CONNECTION_BYTES + (isTls ? ProtocolTraffic.TLS_BYTES : 0));
        context.channel().closeFuture().addListener(_ -> traffic.onClosed());
        GrpcConnectionAccount opened = new GrpcConnectionAccount(budget, context, traffic);
        if (protocol.isRejecting()
                || !(context.channel().localAddress() instanceof InetSocketAddress local)
                || !budget.anonymousConnections().admit(opened, local.getPort(), isTls)
                || !budget.connections()
                        .admit(opened, local.getPort(), isTls, protocol.hasMemoryForConnection())) {
            budget.anonymousConnections().release(opened);
            context.close();
            return;
        }
        account = opened;
        sockets.add(context);
        context.channel().closeFuture().addListener(_ -> onClosed(opened));
        if (isTls) {
            handshake =
                    PendingTlsHandshake.begin(
                            local.getPort(), context.executor().ticker()::nanoTime, opened::close);
            if (!context.channel().isOpen()) {
                endHandshake();
                return;
            }
        }
        GrpcStreamGuard.install(context.pipeline(), http2, opened);
        http2.setDiscardAfterReads(1);
        // The cumulator sees the bytes after decryption.
        http2.setCumulator(
                (allocator, buffered, received) -> {
                    endHandshake();
                    scanner.scan(received);
                    hasIncompleteInput = scanner.isIncomplete();
                    return ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(
                            allocator, buffered, received);
                });
        context.pipeline().addAfter(context.name(), null, negotiation);
        output = new GrpcOutputMeter(budget.output(), opened.responses(), context);
        context.pipeline().addLast(output);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (output != null && message instanceof ByteBuf bytes) {
            output.onSocketWrite(bytes.readableBytes());
        }
        context.write(message, promise);
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        context.flush();
        if (output != null) {
            output.account().onFlushed();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (account != null && hasIncompleteInput != isDecoderCharged) {
            if (isDecoderCharged) {
                account.release(DECODER_BYTES);
                isDecoderCharged = false;
            } else if (account.tryReserveDecoder(DECODER_BYTES)) {
                isDecoderCharged = true;
            } else {
                context.close();
            }
        }
        context.fireChannelReadComplete();
    }

    private void onClosed(GrpcConnectionAccount closed) {
        endHandshake();
        account = null;
        budget.connections().release(closed);
        budget.anonymousConnections().release(closed);
        closed.release(isDecoderCharged ? DECODER_BYTES : 0);
        closed.onClosed();
    }

    private void endHandshake() {
        if (handshake != null) {
            handshake.end();
            handshake = null;
        }
    }
}
