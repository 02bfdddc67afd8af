package io.mainstay.head.web;

import io.mainstay.common.memory.MemoryPool;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Bounds the heap that pipelined requests take while they wait for earlier responses.
///
/// Vert.x stops reading from a client that does not read, but only after it has decoded up to 1 MiB
/// of requests, which take several times that. A connection that exceeds its allowance while the
/// shared budget is used up is closed. At one and a half times the budget, the allowance ends.
///
/// Confined to the connection's event loop.
final class PipelinedRequestGuard extends ChannelDuplexHandler {
    private static final Logger LOG = LoggerFactory.getLogger(PipelinedRequestGuard.class);

    private static final int ALLOWANCE_BYTES = 32 << 10;
    private static final int BYTES_PER_REQUEST = 256;
    private static final int BYTES_PER_HEADER = 128;

    private final MemoryPool memory;
    private int pendingResponses;
    private long heldBytes;
    private boolean closed;
    private volatile boolean isIdle = true;

    PipelinedRequestGuard(MemoryPool memory) {
        this.memory = memory;
    }

    /// Returns whether no request waits for its response. Callable from any thread.
    boolean isIdle() {
        return isIdle;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!closed && message instanceof HttpRequest request) {
            isIdle = false;
            if (++pendingResponses > 1) {
                reserve(context, request);
            }
        }
        if (closed) {
            ReferenceCountUtil.release(message);
        } else {
            context.fireChannelRead(message);
        }
    }

    private void reserve(ChannelHandlerContext context, HttpRequest request) {
        long bytes =
                BYTES_PER_REQUEST
                        + request.uri().length()
                        + (long) BYTES_PER_HEADER * request.headers().size();
        heldBytes += bytes;
        long limit =
                heldBytes > ALLOWANCE_BYTES ? memory.limitBytes() : memory.limitBytes() * 3 / 2;
        memory.add(bytes);
        if (memory.usedBytes() > limit) {
            LOG.info(
                    "Closed connection from {}: {} pipelined requests are pending, and those of all clients may take {} bytes",
                    context.channel().remoteAddress(),
                    pendingResponses,
                    memory.limitBytes());
            closed = true;
            context.close();
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        boolean isInterim =
                message instanceof HttpResponse response
                        && response.status().codeClass() == HttpStatusClass.INFORMATIONAL;
        if (message instanceof LastHttpContent && !isInterim && pendingResponses > 0) {
            pendingResponses--;
            isIdle = pendingResponses == 0;
            if (heldBytes > 0) {
                // The next request stops waiting. Its share is taken to be the average.
                release(heldBytes / Math.max(1, pendingResponses));
            }
        }
        context.write(message, promise);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        closed = true;
        release(heldBytes);
        context.fireChannelInactive();
    }

    private void release(long bytes) {
        heldBytes -= bytes;
        memory.add(-bytes);
    }
}
