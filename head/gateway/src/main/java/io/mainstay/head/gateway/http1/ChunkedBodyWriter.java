package io.mainstay.head.gateway.http1;

import io.mainstay.gateway.http.HeaderFields;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;

import java.nio.charset.StandardCharsets;

/// Writes a body with chunked transfer encoding, one HTTP chunk per buffer.
public final class ChunkedBodyWriter {

    private static final ByteBuf CRLF = constant("\r\n");
    private static final ByteBuf LAST_CHUNK = constant("0\r\n\r\n");

    private ChunkedBodyWriter() {}

    private static ByteBuf constant(String text) {
        return Unpooled.unreleasableBuffer(
                Unpooled.directBuffer(text.length())
                        .writeBytes(text.getBytes(StandardCharsets.US_ASCII))
                        .asReadOnly());
    }

    /// @param chunk released once it is written; an empty buffer is skipped, because it would end
    ///     the body
    public static void write(ChannelHandlerContext context, ByteBuf chunk) {
        if (!chunk.isReadable()) {
            chunk.release();
            return;
        }
        String size = Integer.toHexString(chunk.readableBytes());
        ByteBuf sizeLine = context.alloc().directBuffer(size.length() + 2);
        for (int i = 0; i < size.length(); i++) {
            sizeLine.writeByte(size.charAt(i));
        }
        context.write(sizeLine.writeShort('\r' << 8 | '\n'), context.voidPromise());
        context.write(chunk, context.voidPromise());
        context.write(CRLF.duplicate(), context.voidPromise());
    }

    public static void end(ChannelHandlerContext context, HeaderFields trailers) {
        if (trailers.size() == 0) {
            context.write(LAST_CHUNK.duplicate(), context.voidPromise());
            return;
        }
        ByteBuf end = context.alloc().directBuffer(trailers.wireBytes() + 5);
        end.writeByte('0').writeShort('\r' << 8 | '\n');
        for (int i = 0; i < trailers.size(); i++) {
            trailers.write(i, end::writeBytes);
            end.writeShort('\r' << 8 | '\n');
        }
        context.write(end.writeShort('\r' << 8 | '\n'), context.voidPromise());
    }
}
