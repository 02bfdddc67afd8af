package io.mainstay.head.web;

import io.mainstay.common.memory.MemoryPool;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Bounds the heap that the headers of incomplete requests take. 32 KiB of short headers take about
/// 1 MiB once decoded.
///
/// A connection that exceeds its allowance while the shared budget is used up is closed. A request
/// that is complete at the end of a read takes nothing from the budget. At twice the budget, the allowance ends.
///
/// Confined to the connection's event loop.
final class IncompleteHeaderGuard extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(IncompleteHeaderGuard.class);

    private static final int ALLOWANCE_BYTES = 8 << 10;
    private static final int BYTES_PER_HEADER = 128;

    private final MemoryPool memory;

    private boolean isInBody;
    private boolean hasRequestLine;
    private boolean isLineEmpty;
    private long estimatedBytes;
    private long reservedBytes;

    /// The decoder's buffer, retained during a read.
    private @Nullable ByteBuf undecoded;

    /// The size of the buffer that the decoder keeps for an incomplete line.
    private int bufferBytes;

    IncompleteHeaderGuard(MemoryPool memory) {
        this.memory = memory;
    }

    /// Adds the guard to a connection before its first byte. Call on its event loop.
    void install(ChannelPipeline pipeline) {
        pipeline.addBefore(RequestHeaderTimeout.DECODER, "header-bytes", this);
        pipeline.addAfter(RequestHeaderTimeout.DECODER, "header-end", new DecodedMessageObserver());
        ((ByteToMessageDecoder) pipeline.get(RequestHeaderTimeout.DECODER))
                .setCumulator(this::cumulate);
    }

    private ByteBuf cumulate(ByteBufAllocator allocator, ByteBuf buffered, ByteBuf received) {
        undecoded =
                ByteToMessageDecoder.MERGE_CUMULATOR
                        .cumulate(allocator, buffered, received)
                        .retain();
        return undecoded;
    }

    /// Checks the bytes before they are decoded, because a closed connection keeps its headers until
    /// the event loop has read from all other connections.
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!isInBody && message instanceof ByteBuf bytes && !admit(context, bytes)) {
            bytes.release();
            return;
        }
        context.fireChannelRead(message);
        if (undecoded != null) {
            bufferBytes = undecoded.isReadable() ? undecoded.capacity() : 0;
            undecoded.release();
            undecoded = null;
        }
    }

    /// Counts the headers at the start of `bytes`. Closes the connection if there is no room.
    private boolean admit(ChannelHandlerContext context, ByteBuf bytes) {
        bytes.forEachByte(this::count);
        if (estimatedBytes > ALLOWANCE_BYTES && memory.usedBytes() > memory.limitBytes()) {
            close(context);
            return false;
        }
        return true;
    }

    /// Returns `false` at the empty line that ends the headers.
    private boolean count(byte value) {
        if (value != '\n') {
            estimatedBytes++;
            isLineEmpty &= value == '\r';
            hasRequestLine |= value > ' ';
            return true;
        }
        boolean isEnd = isLineEmpty && hasRequestLine;
        estimatedBytes += BYTES_PER_HEADER;
        isLineEmpty = true;
        return !isEnd;
    }

    private void close(ChannelHandlerContext context) {
        if (context.channel().isActive()) {
            LOG.info(
                    "Closed connection from {}: the headers of all incomplete requests may take {} bytes",
                    context.channel().remoteAddress(),
                    memory.limitBytes());
            context.close();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        long bytes = estimatedBytes + bufferBytes;
        if (bytes > reservedBytes
                && memory.usedBytes() > (bytes > ALLOWANCE_BYTES ? 1 : 2) * memory.limitBytes()) {
            close(context);
        } else if (bytes != reservedBytes && context.channel().isActive()) {
            memory.add(bytes - reservedBytes);
            reservedBytes = bytes;
        }
        context.fireChannelReadComplete();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        memory.add(-reservedBytes);
        reservedBytes = 0;
        context.fireChannelInactive();
    }

    /// Runs after the decoder and detects where headers and bodies end.
    private final class DecodedMessageObserver extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof HttpRequest) {
                isInBody = true;
            }
            if (message instanceof LastHttpContent) {
                estimatedBytes = 0;
                isInBody = false;
                hasRequestLine = false;
                // The next request may begin in the same read.
                ByteBuf rest = undecoded;
                if (rest != null && !admit(context, rest)) {
                    rest.skipBytes(rest.readableBytes());
                }
            }
            context.fireChannelRead(message);
        }
    }
}
