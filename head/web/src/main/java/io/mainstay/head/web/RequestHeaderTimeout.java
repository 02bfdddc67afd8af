package io.mainstay.head.web;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.CharsetUtil;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Responds with 408 and closes a connection whose request line and headers do not arrive in time.
/// This stops clients that avoid the idle timeout by trickling bytes.
///
/// Each connection has at most one timer, which is set when headers begin and no timer is running.
/// A steady flow of requests therefore needs no timer per request.
final class RequestHeaderTimeout extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(RequestHeaderTimeout.class);

    /// The name of Vert.x's HTTP decoder in a connection's pipeline.
    static final String DECODER = "httpDecoder";

    private static final String TIMEOUT_RESPONSE =
            "HTTP/1.1 408 Request Timeout\r\nConnection: close\r\nContent-Length: 0\r\n\r\n";

    private final long timeoutNanos;
    private boolean readingHeaders;
    private boolean inRequest;
    private boolean timerSet;
    private long startNanos;

    private RequestHeaderTimeout(Duration timeout) {
        this.timeoutNanos = timeout.toNanos();
    }

    /// Adds the timeout to a connection before its first byte. Call on its event loop.
    static void install(ChannelPipeline pipeline, Duration timeout) {
        RequestHeaderTimeout handler = new RequestHeaderTimeout(timeout);
        pipeline.addBefore(DECODER, "head-deadline", handler);
        pipeline.addAfter(DECODER, "head-came", handler.new DecodedMessageObserver());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        if (!inRequest && !readingHeaders) {
            readingHeaders = true;
            startNanos = context.executor().ticker().nanoTime();
            if (!timerSet) {
                setTimer(context, timeoutNanos);
            }
        }
        context.fireChannelRead(bytes);
    }

    private void setTimer(ChannelHandlerContext context, long nanos) {
        timerSet = true;
        context.executor().schedule(() -> onTimer(context), nanos, TimeUnit.NANOSECONDS);
    }

    private void onTimer(ChannelHandlerContext context) {
        timerSet = false;
        if (!readingHeaders || !context.channel().isActive()) {
            return;
        }
        long remainingNanos = timeoutNanos - (context.executor().ticker().nanoTime() - startNanos);
        if (remainingNanos > 0) {
            setTimer(context, remainingNanos);
            return;
        }
        LOG.info(
                "Closed connection from {}: request line and headers not received within {} s",
                context.channel().remoteAddress(),
                TimeUnit.NANOSECONDS.toSeconds(timeoutNanos));
        context.writeAndFlush(Unpooled.copiedBuffer(TIMEOUT_RESPONSE, CharsetUtil.US_ASCII))
                .addListener(ChannelFutureListener.CLOSE);
    }

    /// Runs after the decoder and detects where headers and bodies end.
    private final class DecodedMessageObserver extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof HttpRequest) {
                readingHeaders = false;
                inRequest = true;
            }
            if (message instanceof LastHttpContent) {
                inRequest = false;
            }
            context.fireChannelRead(message);
        }
    }
}
