package io.mainstay.head.dns;

import io.mainstay.head.tcp.TcpConnection;
import io.mainstay.head.tcp.TcpServer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves DNS over TCP, where each message follows its length. A response can be a thousand times larger than
/// its query, so the next query waits until the socket has taken it.
final class DnsConnection extends ChannelInboundHandlerAdapter implements TcpConnection {
    private static final Logger LOG = LoggerFactory.getLogger(DnsConnection.class);
    private static final int MAX_QUERY_BYTES = 2_048;
    private static final int MAX_PIPELINED_BYTES = 64 << 10;
    private static final int MAX_RESPONSE_BYTES = 65_535;

    private final DnsResponder responder;
    private final ByteBuf input = Unpooled.buffer(0);
    private @Nullable Channel channel;
    private boolean isResponding;

    DnsConnection(DnsResponder responder) {
        this.responder = responder;
    }

    @Override
    public void addHandlers(ChannelPipeline pipeline) {
        channel = pipeline.channel();
        pipeline.addLast(this);
    }

    @Override
    public void onShutdown() {
        if (channel != null) {
            channel.close();
        }
    }

    @Override
    public long incompleteInputBytes() {
        return input.capacity();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf received = (ByteBuf) message;
        input.discardReadBytes().writeBytes(received);
        received.release();
        if (input.readableBytes() > MAX_PIPELINED_BYTES) {
            reject(context);
        } else {
            respondToNext(context);
        }
    }

    private void respondToNext(ChannelHandlerContext context) {
        if (isResponding || !context.channel().isActive() || !input.isReadable(Short.BYTES)) {
            return;
        }
        int length = input.getUnsignedShort(input.readerIndex());
        if (length > MAX_QUERY_BYTES) {
            reject(context);
            return;
        }
        if (!input.isReadable(Short.BYTES + length)) {
            return;
        }
        DnsQuery query =
                DnsQuery.decode(input.skipBytes(Short.BYTES).readSlice(length).nioBuffer());
        if (!input.isReadable()) {
            input.clear().capacity(0);
        }
        if (query == null) {
            reject(context);
            return;
        }
        isResponding = true;
        responder.respond(
                query,
                MAX_RESPONSE_BYTES,
                TcpServer.trafficOf(context.channel()),
                context.executor(),
                response -> send(context, response));
    }

    private void send(ChannelHandlerContext context, ByteBuf response) {
        Runnable next =
                () -> {
                    isResponding = false;
                    respondToNext(context);
                };
        context.write(Unpooled.copyShort(response.readableBytes()));
        context.writeAndFlush(response).addListener(_ -> context.executor().execute(next));
    }

    private static void reject(ChannelHandlerContext context) {
        TcpServer.trafficOf(context.channel()).onError();
        context.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.debug("DNS connection from {} failed", context.channel().remoteAddress(), cause);
        context.close();
    }
}
