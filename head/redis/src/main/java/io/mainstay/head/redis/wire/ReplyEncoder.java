package io.mainstay.head.redis.wire;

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
    private static final int CHUNK_BYTES = 64 << 10;

    /// The max size of a type, a number and a line break.
    private static final int HEADER_BYTES = 24;

    /// Collects the small parts of a reply, because each write to a [ByteBuf] costs several checks. It
    /// is empty between two replies, so the connections of an event loop share it.
    private static final ThreadLocal<byte[]> SCRATCH =
            ThreadLocal.withInitial(() -> new byte[8 << 10]);

    private final ByteBufAllocator allocator;
    private final Consumer<ByteBuf> sink;
    private @Nullable ByteBuf chunk;
    private boolean isResp3;
    private byte[] scratch = {};
    private int length;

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
        begin();
        encode(reply);
        drain();
    }

    private void begin() {
        scratch = SCRATCH.get();
        length = 0;
    }

    private void encode(Reply reply) {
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
        begin();
        aggregate('>', items.length, Arrays.asList(items));
        drain();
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
            encode(item);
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
        if (value < 0) {
            line(type, Long.toString(value));
            return;
        }
        reserve(HEADER_BYTES);
        int digits = 1;
        for (long rest = value; rest >= 10; rest /= 10) {
            digits++;
        }
        scratch[length] = (byte) type;
        long rest = value;
        for (int at = length + digits; at > length; at--, rest /= 10) {
            scratch[at] = (byte) ('0' + rest % 10);
        }
        length += 1 + digits;
        endLine();
    }

    private void line(char type, String text) {
        reserve(1);
        scratch[length++] = (byte) type;
        bytesAndCrlf(Bytes.latin1(text));
    }

    private void blob(char type, byte[] bytes) {
        number(type, bytes.length);
        bytesAndCrlf(bytes);
    }

    private void bytesAndCrlf(byte[] bytes) {
        reserve(bytes.length + 2);
        if (bytes.length + 2 <= scratch.length) {
            System.arraycopy(bytes, 0, scratch, length, bytes.length);
            length += bytes.length;
        } else {
            append(bytes);
        }
        endLine();
    }

    private void endLine() {
        scratch[length++] = '\r';
        scratch[length++] = '\n';
    }

    private void reserve(int bytes) {
        if (bytes > scratch.length - length) {
            drain();
        }
    }

    /// Copies before it calls the sink, which may write a reply of another connection.
    private void drain() {
        int count = length;
        length = 0;
        if (count > 0) {
            out(count).writeBytes(scratch, 0, count);
            flushIfFull();
        }
    }

    private void append(byte[] bytes) {
        for (int at = 0; at < bytes.length; ) {
            ByteBuf out = out(bytes.length - at);
            int count = Math.min(bytes.length - at, CHUNK_BYTES - out.writerIndex());
            out.writeBytes(bytes, at, count);
            at += count;
            flushIfFull();
        }
    }

    /// Ends a chunk while the scratch array still fits into it.
    private void flushIfFull() {
        if (chunk != null && chunk.writerIndex() > CHUNK_BYTES - scratch.length) {
            flush();
        }
    }

    private ByteBuf out(int expectedBytes) {
        if (chunk == null) {
            chunk = allocator.ioBuffer(Math.clamp(expectedBytes, INITIAL_BYTES, CHUNK_BYTES));
        }
        return chunk;
    }
}
