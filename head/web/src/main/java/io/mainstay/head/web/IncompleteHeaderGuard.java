package io.mainstay.head.web;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/// Bounds the heap that the headers of incomplete requests take. 32 KiB of short headers take about
/// 1 MiB once decoded.
///
/// A connection that exceeds its allowance while the shared budget is used up is closed. A request
/// that is complete at the end of a read is never counted.
///
/// Confined to the connection's event loop.
final class IncompleteHeaderGuard extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(IncompleteHeaderGuard.class);

    private static final int ALLOWANCE_BYTES = 8 << 10;
    private static final int BYTES_PER_HEADER = 128;

    /// The estimated heap of the headers on all ports.
    private static final AtomicLong TOTAL_BYTES = new AtomicLong();

    private final AtomicLong totalBytes;
    private final long maxTotalBytes;

    /// The request whose headers are complete and whose body is not.
    private @Nullable HttpRequest request;

    private long estimatedBytes;
    private long reservedBytes;

    IncompleteHeaderGuard() {
        this(TOTAL_BYTES, Runtime.getRuntime().maxMemory() / 16);
    }

    IncompleteHeaderGuard(AtomicLong totalBytes, long maxTotalBytes) {
        this.totalBytes = totalBytes;
        this.maxTotalBytes = maxTotalBytes;
    }

    /// Adds the guard to a connection before its first byte. Call on its event loop.
    void install(ChannelPipeline pipeline) {
        pipeline.addBefore(RequestHeaderTimeout.DECODER, "header-bytes", this);
        pipeline.addAfter(RequestHeaderTimeout.DECODER, "header-end", new DecodedMessageObserver());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (request == null && message instanceof ByteBuf bytes) {
            bytes.forEachByte(
                    value -> {
                        estimatedBytes += value == '\n' ? BYTES_PER_HEADER : 1;
                        return true;
                    });
        }
        context.fireChannelRead(message);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (request != null && estimatedBytes == 0) {
            estimatedBytes = estimate(request);
        }
        if (estimatedBytes != reservedBytes && context.channel().isActive()) {
            long total = totalBytes.addAndGet(estimatedBytes - reservedBytes);
            reservedBytes = estimatedBytes;
            if (total > maxTotalBytes && reservedBytes > ALLOWANCE_BYTES) {
                LOG.info(
                        "Closed connection from {}: the headers of all incomplete requests may take {} bytes",
                        context.channel().remoteAddress(),
                        maxTotalBytes);
                context.close();
            }
        }
        context.fireChannelReadComplete();
    }

    private static long estimate(HttpRequest request) {
        long bytes = request.uri().length();
        for (Map.Entry<String, String> header : request.headers()) {
            bytes += BYTES_PER_HEADER + header.getKey().length() + header.getValue().length();
        }
        return bytes;
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        totalBytes.addAndGet(-reservedBytes);
        reservedBytes = 0;
        context.fireChannelInactive();
    }

    /// Runs after the decoder and detects where headers and bodies end.
    private final class DecodedMessageObserver extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof HttpRequest decoded) {
                // The bytes that were counted may include a part of the body.
                estimatedBytes = 0;
                request = decoded;
            }
            if (message instanceof LastHttpContent) {
                estimatedBytes = 0;
                request = null;
            }
            context.fireChannelRead(message);
        }
    }
}
