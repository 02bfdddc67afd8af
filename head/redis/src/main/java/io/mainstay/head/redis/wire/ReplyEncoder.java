package io.mainstay.head.redis.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.Reply;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/// Encodes replies into chunks of bounded size, so that a large reply needs no large buffer.
public final class ReplyEncoder {
    static final short CRLF = '\r' << 8 | '\n';

    private static final int INITIAL_BYTES = 256;
    private static final int CHUNK_BYTES = 32 << 10;

    private final ByteBufAllocator allocator;
    private final Consumer<ByteBuf> sink;
    private @Nullable ByteBuf chunk;
    private boolean isResp3;

    /// @param sink takes ownership of each chunk
    public ReplyEncoder(ByteBufAllocator allocator, Consumer<ByteBuf> sink) {
        this.allocator = allocator;
        this.sink = sink;
    }

    public boolean isResp3() {
        return isResp3;
    }

    public void setResp3(boolean enabled) {
        isResp3 = enabled;
    }

    public void write(Reply reply) {
        switch (reply) {
            case Reply.Bulk(byte[] bytes) -> blob('$', bytes);
            case Reply.Status(String text) -> line('+', text);
            case Reply.Int(long value) -> number(':', value);
            case Reply.Failure(String message) -> line('-', message);
            case Reply.Null _, Reply.NullArray _ when isResp3 -> line('_', "");
            case Reply.Null _ -> number('$', -1);
            case Reply.NullArray _ -> number('*', -1);
            case Reply.Array(List<Reply> items) -> aggregate('*', items.size(), items);
            case Reply.SetOf(List<Reply> items) -> aggregate('~', items.size(), items);
            case Reply.MapOf(List<Reply> items) -> aggregate('%', items.size() / 2, items);
            case Reply.Real real -> lineOrBulk(',', real.text());
            case Reply.BigNumber(String digits) -> lineOrBulk('(', digits);
            case Reply.Bool(boolean value) when isResp3 -> line('#', value ? "t" : "f");
            case Reply.Bool(boolean value) -> number(':', value ? 1 : 0);
            case Reply.Verbatim(String format, String text) ->
                    blob(isResp3 ? '=' : '$', Bytes.latin1(isResp3 ? format + ":" + text : text));
            case Reply.ReceiverCount _ ->
                    throw new IllegalArgumentException("The session did not count the receivers");
        }
    }

    /// Writes an out-of-band message, which is an array in RESP2.
    public void push(Reply... items) {
        aggregate('>', items.length, Arrays.asList(items));
    }

    /// Passes the incomplete chunk to the sink.
    public void flush() {
        ByteBuf written = chunk;
        if (written != null) {
            chunk = null;
            sink.accept(written);
        }
    }

    private void aggregate(char resp3Type, int resp3Count, List<Reply> items) {
        number(isResp3 ? resp3Type : '*', isResp3 ? resp3Count : items.size());
        for (Reply item : items) {
            write(item);
        }
    }

    private void lineOrBulk(char resp3Type, String text) {
        if (isResp3) {
            line(resp3Type, text);
        } else {
            blob('$', Bytes.latin1(text));
        }
    }

    private void number(char type, long value) {
        line(type, Long.toString(value));
    }

    private void line(char type, String text) {
        ByteBuf out = out().writeByte(type);
        if (text.length() > CHUNK_BYTES) {
            bytesAndCrlf(Bytes.latin1(text));
        } else {
            out.writeCharSequence(text, ISO_8859_1);
            out.writeShort(CRLF);
        }
    }

    private void blob(char type, byte[] bytes) {
        number(type, bytes.length);
        bytesAndCrlf(bytes);
    }

    private void bytesAndCrlf(byte[] bytes) {
        int at = 0;
        while (at < bytes.length) {
            ByteBuf out = out();
            int length = Math.min(bytes.length - at, CHUNK_BYTES - out.writerIndex());
            out.writeBytes(bytes, at, length);
            at += length;
        }
        out().writeShort(CRLF);
    }

    private ByteBuf out() {
        // Ends a chunk early enough that a short line does not double its capacity.
        if (chunk != null && chunk.writerIndex() > CHUNK_BYTES - INITIAL_BYTES) {
            flush();
        }
        if (chunk == null) {
            chunk = allocator.ioBuffer(INITIAL_BYTES);
        }
        return chunk;
    }
}
