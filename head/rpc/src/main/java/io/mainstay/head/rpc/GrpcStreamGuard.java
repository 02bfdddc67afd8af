package io.mainstay.head.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Admits the calls and the input of one connection before gRPC sees them. A stream without room in
/// the [GrpcBudget] is reset with `REFUSED_STREAM`, which clients report as `UNAVAILABLE`.
///
/// Confined to the connection's event loop.
final class GrpcStreamGuard extends Http2FrameListenerDecorator {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcStreamGuard.class);
    private static final AtomicLong REFUSALS = new AtomicLong();

    private static final int BYTES_PER_CALL = 4 << 10;
    private static final int BYTES_PER_HEADER = 96;

    /// The time that a client has to end its side of a call that the server has ended.
    private static final long LINGER_MS = 1_000;

    private final Http2ConnectionHandler handler;
    private final GrpcConnectionAccount account;
    private final Http2Connection.PropertyKey key;

    private GrpcStreamGuard(Http2ConnectionHandler handler, GrpcConnectionAccount account) {
        super(handler.decoder().frameListener());
        this.handler = handler;
        this.account = account;
        this.key = handler.connection().newKey();
    }

    static void install(
            ChannelPipeline pipeline,
            Http2ConnectionHandler handler,
            GrpcConnectionAccount account) {
        GrpcStreamGuard guard = new GrpcStreamGuard(handler, account);
        handler.decoder().frameListener(guard);
        handler.connection().addListener(guard.new StreamListener(pipeline));
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext context,
            int id,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean isEnd)
            throws Http2Exception {
        Http2Stream stream = handler.connection().stream(id);
        if (stream.getProperty(key) != null) {
            throw Http2Exception.streamError(
                    id, Http2Error.PROTOCOL_ERROR, "A request has no trailers");
        }
        // gRPC's iterator leaves out the pseudo-headers.
        long bytes = BYTES_PER_CALL + length(headers.authority()) + length(headers.path());
        for (Map.Entry<CharSequence, CharSequence> header : headers) {
            bytes += BYTES_PER_HEADER + header.getKey().length() + header.getValue().length();
        }
        if (!account.tryReserveCall(bytes)) {
            logRefusal(context);
            handler.resetStream(
                    context, id, Http2Error.REFUSED_STREAM.code(), context.newPromise());
            return;
        }
        GrpcCallAccount call = new GrpcCallAccount(account, bytes);
        stream.setProperty(key, call);
        ScopedValue.where(GrpcCallAccount.STARTING, call)
                .call(
                        () -> {
                            super.onHeadersRead(
                                    context,
                                    id,
                                    headers,
                                    dependency,
                                    weight,
                                    exclusive,
                                    padding,
                                    isEnd);
                            return call;
                        });
    }

    @Override
    public int onDataRead(
            ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean isEnd)
            throws Http2Exception {
        GrpcCallAccount call = handler.connection().stream(id).getProperty(key);
        if (call == null || !call.tryReserveFrame(data.readableBytes())) {
            logRefusal(context);
            throw Http2Exception.streamError(id, Http2Error.REFUSED_STREAM, "No memory for input");
        }
        // gRPC keeps the data until its message is complete. A slice would pin the whole read
        // buffer.
        ByteBuf copy = Unpooled.wrappedBuffer(ByteBufUtil.getBytes(data));
        try {
            return super.onDataRead(context, id, copy, padding, isEnd);
        } finally {
            copy.release();
        }
    }

    private static long length(@Nullable CharSequence value) {
        return value == null ? 0 : value.length();
    }

    private static void logRefusal(ChannelHandlerContext context) {
        long count = REFUSALS.incrementAndGet();
        if (Long.bitCount(count) == 1) {
            LOG.warn(
                    "Rejected a gRPC call from {} ({} so far): open calls have used up their share of the heap",
                    context.channel().remoteAddress(),
                    count);
        }
    }

    private final class StreamListener extends Http2ConnectionAdapter {
        private final ChannelPipeline pipeline;

        StreamListener(ChannelPipeline pipeline) {
            this.pipeline = pipeline;
        }

        @Override
        public void onStreamHalfClosed(Http2Stream stream) {
            if (stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL) {
                int id = stream.id();
                account.loop().schedule(() -> resetIfOpen(id), LINGER_MS, TimeUnit.MILLISECONDS);
            }
        }

        private void resetIfOpen(int id) {
            ChannelHandlerContext context = pipeline.context(handler);
            if (context != null && handler.connection().stream(id) != null) {
                handler.resetStream(context, id, Http2Error.NO_ERROR.code(), context.newPromise());
                context.flush();
            }
        }

        @Override
        public void onStreamClosed(Http2Stream stream) {
            GrpcCallAccount call = stream.removeProperty(key);
            if (call != null) {
                call.release();
            }
        }
    }
}
