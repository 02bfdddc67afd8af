package io.mainstay.head.gateway.upstream;

import io.mainstay.common.memory.MemoryAccount;
import io.mainstay.common.memory.MemoryPool;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.DefaultHttp2SettingsFrame;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2FrameStream;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2SettingsFrame;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.Http2StreamChannel;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Sizes the receive window of one HTTP/2 connection, and charges the data that waits in it for paused
/// streams. Unlike with HTTP/1.1, that data does not stay in the kernel.
///
/// | the pool is | effect |
/// |---|---|
/// | not full | the window grows with the waiting data, so a paused stream blocks no other |
/// | half full | a stream that has taken nothing for [#STALL_SECONDS] is ended |
/// | full | the window does not grow, so the peer waits |
/// | overdrawn by the initial windows | the stream that has waited longest is ended |
///
/// Sits between the codec and the streams, and is confined to the event loop.
public final class Http2InputBacklog extends ChannelInboundHandlerAdapter {

    private static final Logger LOG = LoggerFactory.getLogger(Http2InputBacklog.class);
    private static final AtomicLong ENDED_STREAMS = new AtomicLong();

    private static final int STALL_SECONDS = 10;

    /// The data of a connection that is not counted.
    private static final int ALLOWANCE_BYTES = 16 << 10;

    /// The further window of a busy connection, while the pool has less than a quarter of its limit.
    private static final int BONUS_BYTES = 256 << 10;

    /// Covers the allocator's rounding, and the buffer in which the codec collects the next frame.
    private static final int COPIES = 2;

    /// Counted for the objects of each waiting frame, which may have a single byte.
    private static final int FRAME_BYTES = 64;

    /// The first handler of a stream.
    private final class Share extends ChannelDuplexHandler {
        private final Http2FrameStream stream;
        private final Runnable onNoMemory;
        private long bytes;
        private long deliveredBytes;
        private int frames;
        private long progressSecond;

        Share(Http2FrameStream stream, Runnable onNoMemory) {
            this.stream = stream;
            this.onNoMemory = onNoMemory;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof Http2DataFrame data) {
                deliveredBytes += data.content().readableBytes();
                if (frames > 0 && data.content().isReadable()) {
                    frames--;
                    totalFrames--;
                }
            }
            context.fireChannelRead(message);
        }

        /// The codec returns delivered data to the window only when the stream asks for more.
        @Override
        public void read(ChannelHandlerContext context) {
            long taken = Math.min(bytes, deliveredBytes);
            deliveredBytes = 0;
            if (taken > 0) {
                release(taken);
            }
            context.read();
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
                markWaiting();
            } else {
                totalFrames -= frames;
                frames = 0;
            }
            if (totalBytes < grownBytes) {
                resize();
            }
        }

        private void markWaiting() {
            if (waiting.add(this)) {
                progressSecond = second;
            }
        }

        private void end() {
            long count = ENDED_STREAMS.incrementAndGet();
            if (Long.bitCount(count) == 1) {
                LOG.warn(
                        "Ended an HTTP/2 stream ({} so far): memory is low, and {} bytes of it wait for their reader",
                        count,
                        bytes);
            }
            release(bytes);
            onNoMemory.run();
        }
    }

    private final Map<Http2FrameStream, Share> shares = new HashMap<>();

    /// The streams with waiting data, by the time of their last progress.
    private final LinkedHashSet<Share> waiting = new LinkedHashSet<>();

    private final MemoryPool pool;
    private final MemoryAccount memory;
    private @Nullable Http2FrameCodec codec;
    private long totalBytes;
    private long totalFrames;
    private long receivedBytes;

    /// The part of the window that stands for waiting data.
    private long grownBytes;

    private int bonusBytes;
    private long second;
    private boolean isTimerSet;

    public Http2InputBacklog(MemoryPool pool) {
        this.pool = pool;
        this.memory = new MemoryAccount(pool);
    }

    /// @param onNoMemory must make the stream drop its data
    public void add(Http2StreamChannel stream, Runnable onNoMemory) {
        Share share = new Share(stream.stream(), onNoMemory);
        shares.put(stream.stream(), share);
        stream.pipeline().addFirst(share, new SmallFrameMerger());
    }

    /// Whether waiting data takes a part of the window from the other streams.
    boolean isStarved() {
        return totalBytes > grownBytes;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        codec = context.pipeline().get(Http2FrameCodec.class);
    }

    /// Returns the frame that sets the window of each stream. As an initial setting, it would also make the
    /// codec enlarge the connection's window.
    public static Http2SettingsFrame streamWindow() {
        return new DefaultHttp2SettingsFrame(new Http2Settings().initialWindowSize(BONUS_BYTES));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof Http2DataFrame data
                && shares.get(data.stream()) instanceof Share share
                && data.content().isReadable()) {
            int bytes = data.content().readableBytes();
            share.bytes += bytes;
            share.frames++;
            totalFrames++;
            totalBytes += bytes;
            receivedBytes += bytes;
            share.markWaiting();
            context.fireChannelRead(detach(context, data));
        } else {
            context.fireChannelRead(message);
        }
    }

    /// Copies a frame out of its read buffer, which can be many times larger, and would stay for as long as the frame waits here or for the receiver.
    private static Http2DataFrame detach(ChannelHandlerContext context, Http2DataFrame data) {
        ByteBuf content = data.content();
        try {
            ByteBuf copy = context.alloc().buffer(content.readableBytes()).writeBytes(content);
            return new DefaultHttp2DataFrame(copy, data.isEndStream(), data.padding())
                    .stream(data.stream());
        } finally {
            data.release();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        context.fireChannelReadComplete();
        if (bonusBytes == 0
                && receivedBytes > ALLOWANCE_BYTES
                && pool.usedBytes() < pool.limitBytes() / 4) {
            bonusBytes = BONUS_BYTES;
        } else if (totalBytes == grownBytes) {
            return;
        }
        resize();
        while (countedBytes() > 0 && isStarved() && pool.isOverdrawn()) {
            waiting.getFirst().end();
            resize();
        }
        context.flush();
        setTimer(context);
    }

    private long countedBytes() {
        long bytes = totalBytes + totalFrames * FRAME_BYTES;
        return bytes > ALLOWANCE_BYTES + FRAME_BYTES ? bytes : 0;
    }

    /// Adapts the window and the charge to the waiting data.
    private void resize() {
        if (totalBytes <= grownBytes || countedBytes() == 0 || !pool.isFull()) {
            grownBytes = totalBytes;
        }
        long change = COPIES * (bonusBytes + countedBytes()) - memory.heldBytes();
        if (change > 0) {
            memory.add(change);
        } else {
            memory.release(-change);
        }
        if (codec != null
                && codec.connection().local().flowController()
                        instanceof DefaultHttp2LocalFlowController flow) {
            Http2Stream connection = codec.connection().connectionStream();
            long window = Http2CodecUtil.DEFAULT_WINDOW_SIZE + bonusBytes + grownBytes;
            try {
                // An update is due when half of the window that is not waiting is used.
                flow.windowUpdateRatio(
                        connection,
                        Math.min(Math.nextDown(1f), (window + totalBytes) / (2f * window)));
                flow.incrementWindowSize(
                        connection, (int) window - flow.initialWindowSize(connection));
            } catch (Http2Exception e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private void setTimer(ChannelHandlerContext context) {
        if (!isTimerSet && totalBytes > 0) {
            isTimerSet = true;
            context.executor().schedule(() -> onTimer(context), 1, TimeUnit.SECONDS);
        }
    }

    private void onTimer(ChannelHandlerContext context) {
        isTimerSet = false;
        second++;
        while (!waiting.isEmpty()
                && second - waiting.getFirst().progressSecond > STALL_SECONDS
                && pool.usedBytes() > pool.limitBytes() / 2) {
            waiting.getFirst().end();
        }
        resize();
        context.flush();
        setTimer(context);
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
    public void channelInactive(ChannelHandlerContext context) {
        codec = null;
        bonusBytes = 0;
        resize();
        context.fireChannelInactive();
    }
}
