package io.mainstay.head.stomp;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.messaging.client.ClientException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;

/// Splits the input into [StompFrame]s. It scans each byte once, however the input is fragmented, and discards everything after an error.
///
/// ```
/// (EOL)*  command EOL  (name ":" value EOL)*  EOL  body  NUL
/// ```
/// The body has `content-length` bytes, or else ends at the first NUL.
final class StompFrameDecoder extends ByteToMessageDecoder {
    static final int MAX_HEADER_BYTES = 64 << 10;
    static final int MAX_HEADERS = 256;

    /// The limit of the headers and of the body of the first frame. Spring's relay forwards a browser's CONNECT headers, which may include a token.
    static final int MAX_CONNECT_BYTES = 16 << 10;

    private static final byte[] NO_BODY = {};
    private static final Set<String> COMMANDS =
            Set.of(
                    "CONNECT",
                    "STOMP",
                    "SEND",
                    "SUBSCRIBE",
                    "UNSUBSCRIBE",
                    "ACK",
                    "NACK",
                    "BEGIN",
                    "COMMIT",
                    "ABORT",
                    "DISCONNECT");

    private final int maxBodyBytes;

    /// `null` until it is negotiated.
    private @Nullable StompVersion version;

    /// The frame whose command has been read.
    private @Nullable StompFrame partial;

    private int headerBytes;
    private boolean inBody;
    private int contentLength;

    /// The readable bytes that are known to contain no delimiter.
    private int scanned;

    private boolean failed;

    StompFrameDecoder(int maxBodyBytes) {
        this.maxBodyBytes = maxBodyBytes;
    }

    void setVersion(StompVersion negotiated) {
        version = negotiated;
    }

    long bufferedBytes() {
        return (long) actualReadableBytes() + headerBytes;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
            throws ClientException {
        try {
            if (failed) {
                in.skipBytes(in.readableBytes());
            } else if (inBody && partial != null) {
                readBody(partial, in, out);
            } else {
                readLine(in);
            }
        } catch (ClientException malformed) {
            failed = true;
            throw malformed;
        }
    }

    /// Returns the number of bytes before the delimiter, or -1 if it has not arrived.
    private int find(ByteBuf in, char delimiter) {
        int at = in.indexOf(in.readerIndex() + scanned, in.writerIndex(), (byte) delimiter);
        scanned = at < 0 ? in.readableBytes() : 0;
        return at < 0 ? -1 : at - in.readerIndex();
    }

    private void readLine(ByteBuf in) throws ClientException {
        byte first = in.getByte(in.readerIndex());
        if (partial == null && (first == '\n' || first == '\r' || first == 0)) {
            in.skipBytes(1);
            return;
        }
        int length = find(in, '\n');
        int max = version == null ? MAX_CONNECT_BYTES : MAX_HEADER_BYTES;
        if (headerBytes + Math.max(length, scanned) > max) {
            throw StompErrors.invalid(
                    "the frame's headers exceed the limit of %s bytes".formatted(max));
        }
        if (length < 0) {
            return;
        }
        int start = in.readerIndex();
        int textBytes = length > 0 && in.getByte(start + length - 1) == '\r' ? length - 1 : length;
        String line = in.toString(start, textBytes, UTF_8);
        if (line.indexOf(0) >= 0 || !ByteBufUtil.isText(in, start, textBytes, UTF_8)) {
            throw StompErrors.invalid("the frame's headers must be UTF-8 without NUL");
        }
        in.skipBytes(length + 1);
        headerBytes += length + 1;
        if (partial == null) {
            if (!COMMANDS.contains(line)) {
                throw StompErrors.invalid("unknown STOMP command '%.20s'".formatted(line));
            }
            partial = new StompFrame(line, new LinkedHashMap<>(), NO_BODY);
        } else if (line.isEmpty()) {
            contentLength = (int) partial.number("content-length", 0, bodyLimit(), -1);
            inBody = true;
        } else {
            addHeader(partial, line);
        }
    }

    private void addHeader(StompFrame frame, String line) throws ClientException {
        int colon = line.indexOf(':');
        if (colon < 1) {
            throw StompErrors.invalid("a header line must have the form name:value");
        }
        if (frame.headers().size() == MAX_HEADERS) {
            throw StompErrors.invalid("the frame has more than %s headers".formatted(MAX_HEADERS));
        }
        String name = line.substring(0, colon);
        String value = line.substring(colon + 1);
        if (version == StompVersion.V1_0) {
            frame.headers().putIfAbsent(name, value.stripLeading());
        } else if (frame.command().equals("CONNECT")) {
            frame.headers().putIfAbsent(name, value);
        } else {
            frame.headers().putIfAbsent(unescape(name), unescape(value));
        }
    }

    private static String unescape(String text) throws ClientException {
        if (text.indexOf('\\') < 0) {
            return text;
        }
        StringBuilder plain = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\\') {
                i++;
                c =
                        switch (i < text.length() ? text.charAt(i) : ' ') {
                            case 'n' -> '\n';
                            case 'r' -> '\r';
                            case 'c' -> ':';
                            case '\\' -> '\\';
                            default ->
                                    throw StompErrors.invalid(
                                            "a header has an unknown escape sequence, allowed: \\n, \\r, \\c, \\\\");
                        };
            }
            plain.append(c);
        }
        return plain.toString();
    }

    private int bodyLimit() {
        return version == null ? MAX_CONNECT_BYTES : maxBodyBytes;
    }

    private void readBody(StompFrame frame, ByteBuf in, List<Object> out) throws ClientException {
        int length = contentLength < 0 ? find(in, '\0') : contentLength;
        if (Math.max(length, scanned) > bodyLimit()) {
            throw StompErrors.invalid(
                    "the frame's body exceeds the limit of %s bytes".formatted(bodyLimit()));
        }
        if (length < 0 || in.readableBytes() <= length) {
            return;
        }
        byte[] body = new byte[length];
        if (in.readBytes(body).readByte() != 0) {
            throw StompErrors.invalid("the frame's body is longer than its content-length");
        }
        out.add(new StompFrame(frame.command(), frame.headers(), body));
        partial = null;
        inBody = false;
        headerBytes = 0;
    }
}
