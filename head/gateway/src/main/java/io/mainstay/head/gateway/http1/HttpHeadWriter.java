package io.mainstay.head.gateway.http1;

import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.http.HttpStatuses;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Builds an HTTP/1.1 message head in one array, then copies it into a buffer in one step. Each
/// event loop reuses one instance.
public final class HttpHeadWriter implements HeaderFields.Sink {

    private static final byte[] CRLF = {'\r', '\n'};
    private static final byte[] REQUEST_END = ascii(" HTTP/1.1\r\n");
    private static final byte[] CHUNKED = ascii("Transfer-Encoding: chunked\r\n");
    private static final byte[][] STATUS_LINES = new byte[600][];

    static {
        for (int status = 100; status < STATUS_LINES.length; status++) {
            STATUS_LINES[status] =
                    ascii("HTTP/1.1 " + status + " " + HttpStatuses.reason(status) + "\r\n");
        }
    }

    private byte[] bytes = new byte[8 << 10];
    private int end;

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public void write(byte[] from, int position, int length) {
        if (bytes.length - end < length) {
            bytes = Arrays.copyOf(bytes, Math.max(end + length, bytes.length * 2));
        }
        System.arraycopy(from, position, bytes, end, length);
        end += length;
    }

    private HttpHeadWriter write(byte[] from) {
        write(from, 0, from.length);
        return this;
    }

    private HttpHeadWriter write(String text) {
        return write(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    public HttpHeadWriter requestLine(String method, String target) {
        end = 0;
        return write(method).write(" ").write(target).write(REQUEST_END);
    }

    public HttpHeadWriter statusLine(int status) {
        end = 0;
        return status < STATUS_LINES.length
                ? write(STATUS_LINES[status])
                : write("HTTP/1.1 " + status + " \r\n");
    }

    public HttpHeadWriter header(String name, String value) {
        return write(name).write(": ").write(value).write(CRLF);
    }

    /// Writes the headers, except the hop-by-hop ones, which include `Transfer-Encoding`.
    ///
    /// @param hasHopByHopHeaders whether there are any hop-by-hop headers to remove
    public HttpHeadWriter headers(HeaderFields fields, boolean hasHopByHopHeaders) {
        if (hasHopByHopHeaders) {
            HopByHopHeaders.remove(fields);
        }
        for (int i = 0; i < fields.size(); i++) {
            fields.write(i, this);
            write(CRLF);
        }
        return this;
    }

    public HttpHeadWriter chunked() {
        return write(CHUNKED);
    }

    /// Ends the head and returns it in a new buffer.
    public ByteBuf finish(ByteBufAllocator allocator) {
        write(CRLF);
        return allocator.directBuffer(end).writeBytes(bytes, 0, end);
    }
}
