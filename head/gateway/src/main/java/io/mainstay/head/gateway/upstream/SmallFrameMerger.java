package io.mainstay.head.gateway.upstream;

import io.mainstay.head.gateway.http1.Http1MessageReader;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.Http2DataFrame;

import org.jspecify.annotations.Nullable;

/// Merges the small DATA frames of an HTTP/2 stream while earlier ones wait for the peer.
///
/// A stream's writability counts only bytes, but the objects of a waiting frame take about 200.
/// The promise of a merged frame succeeds at once. Confined to the event loop.
final class SmallFrameMerger extends ChannelOutboundHandlerAdapter {

    static final int MAX_PENDING_FRAMES = 16;
    private static final int MERGED_BYTES = 4 << 10;

    private int pendingFrames;
    private @Nullable ByteBuf merged;

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (!(message instanceof Http2DataFrame data)
                || data.isEndStream()
                || data.content().readableBytes() >= Http1MessageReader.SMALL_CHUNK_BYTES) {
            writeMerged(context);
            context.write(message, promise);
        } else if (merged == null && pendingFrames < MAX_PENDING_FRAMES) {
            pendingFrames++;
            context.write(message, promise.unvoid()).addListener(_ -> onWritten(context));
        } else {
            merge(context, data);
            promise.trySuccess();
        }
    }

    private void merge(ChannelHandlerContext context, Http2DataFrame data) {
        if (merged == null) {
            merged = context.alloc().buffer(data.content().readableBytes());
        }
        merged.writeBytes(data.content());
        data.release();
        if (merged.readableBytes() >= MERGED_BYTES) {
            writeMerged(context);
        }
    }

    /// Also runs after a failed write, so a closed stream keeps no buffer.
    private void onWritten(ChannelHandlerContext context) {
        if (--pendingFrames == 0 && merged != null) {
            // The codec calls this while it flushes, and would not send a frame that is added now.
            context.executor()
                    .execute(
                            () -> {
                                writeMerged(context);
                                context.flush();
                            });
        }
    }

    private void writeMerged(ChannelHandlerContext context) {
        ByteBuf content = merged;
        if (content != null) {
            merged = null;
            context.write(new DefaultHttp2DataFrame(content));
        }
    }
}
