package io.mainstay.head.gateway.upstream;

import io.mainstay.common.memory.MemoryAccount;
import io.mainstay.common.memory.MemoryPool;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameStream;
import io.netty.handler.codec.http2.Http2StreamChannel;

import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;

/// Charges the data that one HTTP/2 connection has received for paused streams. Unlike with HTTP/1.1,
/// it does not stay in the kernel. While the pool is full, the streams that have waited longest are ended.
///
/// Sits between the codec and the streams, and is confined to the event loop.
public final class Http2InputBacklog extends ChannelInboundHandlerAdapter {

    /// The data of a connection that is not counted.
    private static final int ALLOWANCE_BYTES = 16 << 10;

    /// A frame keeps the whole read buffer of which it is a slice.
    private static final int COPIES = 2;

    /// The first inbound handler of a stream.
    private final class Share extends ChannelInboundHandlerAdapter {
        private final Http2FrameStream stream;
        private final Runnable onNoMemory;
        private long bytes;

        Share(Http2FrameStream stream, Runnable onNoMemory) {
            this.stream = stream;
            this.onNoMemory = onNoMemory;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof Http2DataFrame data) {
                release(Math.min(bytes, data.content().readableBytes()));
            }
            context.fireChannelRead(message);
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            shares.remove(stream);
            release(bytes);
        }

        private void release(long released) {
            bytes -= released;
            totalBytes -= released;
            waiting.remove(this);
            if (bytes > 0) {
                waiting.add(this);
            }
            long excessBytes = memory.heldBytes() - chargeBytes();
            if (excessBytes > 0) {
                memory.release(excessBytes);
            }
        }
    }

    private final Map<Http2FrameStream, Share> shares = new HashMap<>();

    /// The streams with waiting data, by the time of their last progress.
    private final LinkedHashSet<Share> waiting = new LinkedHashSet<>();

    private final MemoryAccount memory;
    private long totalBytes;

    public Http2InputBacklog(MemoryPool pool) {
        this.memory = new MemoryAccount(pool);
    }

    /// @param onNoMemory must make the stream drop its data
    public void add(Http2StreamChannel stream, Runnable onNoMemory) {
        Share share = new Share(stream.stream(), onNoMemory);
        shares.put(stream.stream(), share);
        stream.pipeline().addFirst(share);
    }

    private long chargeBytes() {
        return totalBytes > ALLOWANCE_BYTES ? totalBytes * COPIES : 0;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof Http2DataFrame data
                && shares.get(data.stream()) instanceof Share share) {
            share.bytes += data.content().readableBytes();
            totalBytes += data.content().readableBytes();
            waiting.add(share);
        }
        context.fireChannelRead(message);
        while (!waiting.isEmpty()
                && chargeBytes() > memory.heldBytes()
                && !memory.tryAdd(chargeBytes() - memory.heldBytes())) {
            Share oldest = waiting.getFirst();
            oldest.release(oldest.bytes);
            oldest.onNoMemory.run();
        }
    }

    /// A reset by the peer is no fault of the node.
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof IOException) {
            context.close();
        } else {
            context.fireExceptionCaught(cause);
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        memory.close();
    }
}
