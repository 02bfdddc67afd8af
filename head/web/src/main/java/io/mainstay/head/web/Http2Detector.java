package io.mainstay.head.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.head.base.PendingTlsHandshake;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.handler.codec.ByteToMessageDecoder;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/// Decides from a connection's first bytes whether its client speaks only HTTP/2, as gRPC's do. Such
/// a client sends HTTP/2's preface, or offers `h2` but not `http/1.1` in its TLS handshake.
///
/// It keeps all input until it is removed from the pipeline. Confined to the event loop.
final class Http2Detector extends ByteToMessageDecoder {

    private static final int MAX_READ_BYTES = 16 << 10;
    private static final int PREFACE_START = 'P' << 16 | 'R' << 8 | 'I';
    private static final int TLS_HANDSHAKE_RECORD = 0x16;
    private static final int RECORD_HEADER_BYTES = 5;

    /// The message's type and length, the version and the random bytes.
    private static final int HELLO_FIXED_BYTES = 38;

    private static final int ALPN_EXTENSION = 16;

    private final int port;
    private final BiConsumer<Boolean, Runnable> onDetected;
    private @Nullable PendingTlsHandshake incompleteHello;
    private boolean isDecided;

    /// @param onDetected gets whether it is HTTP/2, and the task that passes the input on
    Http2Detector(int port, BiConsumer<Boolean, Runnable> onDetected) {
        this.port = port;
        this.onDetected = onDetected;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        // gRPC's memory accounting assumes this size, which cannot change after the first read.
        context.channel()
                .config()
                .setRecvByteBufAllocator(
                        new FixedRecvByteBufAllocator(MAX_READ_BYTES).maxMessagesPerRead(1));
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (isDecided) {
            return;
        }
        Boolean isHttp2 = detect(in.slice());
        if (isHttp2 != null) {
            isDecided = true;
            context.channel().config().setAutoRead(false);
            context.executor()
                    .execute(
                            () -> {
                                if (context.channel().isActive()) {
                                    onDetected.accept(isHttp2, () -> resume(context));
                                }
                            });
        } else if (incompleteHello == null) {
            incompleteHello =
                    PendingTlsHandshake.begin(
                            port, context.executor().ticker()::nanoTime, context::close);
        }
    }

    /// The superclass would read on, since nothing was decoded.
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {}

    private void resume(ChannelHandlerContext context) {
        if (!context.isRemoved()) {
            context.channel().config().setAutoRead(true);
            context.pipeline().remove(this);
        }
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
        if (incompleteHello != null) {
            incompleteHello.end();
        }
    }

    /// Returns null if more bytes are needed.
    static @Nullable Boolean detect(ByteBuf in) {
        if (in.readableBytes() < RECORD_HEADER_BYTES) {
            return null;
        }
        if (in.getByte(0) != TLS_HANDSHAKE_RECORD) {
            return in.getMedium(0) == PREFACE_START;
        }
        int length = in.getUnsignedShort(RECORD_HEADER_BYTES - Short.BYTES);
        if (in.readableBytes() < RECORD_HEADER_BYTES + length) {
            return null;
        }
        try {
            List<String> offered = offeredProtocols(in.slice(RECORD_HEADER_BYTES, length));
            return offered.contains("h2") && !offered.contains("http/1.1");
        } catch (IndexOutOfBoundsException malformed) {
            // The TLS handler reports it.
            return false;
        }
    }

    private static List<String> offeredProtocols(ByteBuf hello) {
        hello.skipBytes(HELLO_FIXED_BYTES);
        // The session id, the cipher suites and the compression methods.
        hello.skipBytes(hello.readUnsignedByte());
        hello.skipBytes(hello.readUnsignedShort());
        hello.skipBytes(hello.readUnsignedByte());
        ByteBuf extensions = hello.readSlice(hello.readUnsignedShort());
        List<String> protocols = new ArrayList<>();
        while (extensions.isReadable()) {
            int type = extensions.readUnsignedShort();
            ByteBuf content = extensions.readSlice(extensions.readUnsignedShort());
            if (type == ALPN_EXTENSION) {
                content.skipBytes(Short.BYTES);
                while (content.isReadable()) {
                    protocols.add(content.readString(content.readUnsignedByte(), UTF_8));
                }
            }
        }
        return protocols;
    }
}
