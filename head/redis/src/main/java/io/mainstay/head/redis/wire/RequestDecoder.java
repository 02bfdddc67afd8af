package io.mainstay.head.redis.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/// Decodes the requests of one connection incrementally.
///
/// ```
/// *2 CRLF $3 CRLF GET CRLF $1 CRLF k CRLF     an array of bulk strings
/// GET k [CR] LF                               an inline command
/// ```
///
/// Nothing is allocated from a declared length. A request above the limit is skipped, so that the
/// connection stays usable: a client would otherwise reconnect and send it again.
public final class RequestDecoder {
    /// The approximate heap of an argument beyond its bytes, which counts against the limit.
    private static final int ARGUMENT_OVERHEAD_BYTES = 16;

    private static final int MAX_INLINE_BYTES = 64 << 10;
    private static final int MAX_BULK_BYTES = 512 << 20;
    private static final int MAX_DIGITS = 10;
    private static final int INITIAL_ARGUMENTS = 16;
    private static final byte TLS_HANDSHAKE = 0x16;
    private static final long INCOMPLETE = Long.MIN_VALUE;
    private static final byte[][] NONE = {};
    private static final String BAD_COUNT = "invalid multibulk length";
    private static final String BAD_LENGTH = "invalid bulk length";

    private byte[][] arguments = NONE;

    /// The declared number of arguments; 0 between requests.
    private int count;

    private int decoded;

    /// The remaining length of the current argument; -1 before its header.
    private int bulkBytes = -1;

    private long requestBytes;
    private boolean isSkipping;

    /// The part of an incomplete inline command that has been searched for its end.
    private int scannedBytes;

    /// Consumes input up to the end of the next request.
    ///
    /// @return the name and its arguments, an empty array if they exceed `maxBytes`, or null if more input is needed
    public byte @Nullable [][] next(ByteBuf in, int maxBytes) throws RespProtocolException {
        while (count == 0) {
            if (!in.isReadable()) {
                return null;
            }
            if (in.getByte(in.readerIndex()) != '*') {
                byte[][] inline = readInline(in);
                if (inline == null || inline.length > 0) {
                    return inline;
                }
                continue;
            }
            long declared = readHeader(in, Integer.MAX_VALUE, BAD_COUNT);
            if (declared == INCOMPLETE) {
                return null;
            }
            count = (int) Math.max(0, declared);
            arguments = new byte[Math.min(count, INITIAL_ARGUMENTS)][];
        }
        while (decoded < count) {
            if ((bulkBytes < 0 && !readBulkHeader(in, maxBytes)) || !readBulk(in)) {
                return null;
            }
        }
        byte[][] request = arguments;
        arguments = NONE;
        count = 0;
        decoded = 0;
        requestBytes = 0;
        isSkipping = false;
        return request;
    }

    /// Returns the heap that a request occupies.
    public static long sizeOf(byte[][] request) {
        return Arrays.stream(request)
                .mapToLong(argument -> argument.length + ARGUMENT_OVERHEAD_BYTES)
                .sum();
    }

    /// Returns the heap that the arguments of an incomplete request occupy.
    public long heldBytes() {
        return isSkipping ? 0 : requestBytes - Math.max(0, bulkBytes);
    }

    private boolean readBulkHeader(ByteBuf in, int maxBytes) throws RespProtocolException {
        if (!in.isReadable()) {
            return false;
        }
        char type = (char) in.getUnsignedByte(in.readerIndex());
        if (type != '$') {
            throw new RespProtocolException("expected '$', got '" + type + "'");
        }
        long length = readHeader(in, MAX_BULK_BYTES, BAD_LENGTH);
        if (length == INCOMPLETE) {
            return false;
        }
        if (length < 0) {
            throw new RespProtocolException(BAD_LENGTH);
        }
        bulkBytes = (int) length;
        requestBytes += length + ARGUMENT_OVERHEAD_BYTES;
        if (requestBytes > maxBytes) {
            isSkipping = true;
            arguments = NONE;
        }
        return true;
    }

    private boolean readBulk(ByteBuf in) throws RespProtocolException {
        if (isSkipping) {
            int skipped = Math.min(bulkBytes, in.readableBytes());
            in.skipBytes(skipped);
            bulkBytes -= skipped;
        }
        if (in.readableBytes() < bulkBytes + 2) {
            return false;
        }
        if (!isSkipping) {
            if (decoded == arguments.length) {
                arguments = Arrays.copyOf(arguments, Math.min(count, 2 * decoded));
            }
            arguments[decoded] = new byte[bulkBytes];
            in.readBytes(arguments[decoded]);
        }
        if (in.readShort() != ReplyEncoder.CRLF) {
            throw new RespProtocolException("invalid CRLF in request");
        }
        decoded++;
        bulkBytes = -1;
        return true;
    }

    /// Reads a type byte, a number and CRLF, or nothing.
    private static long readHeader(ByteBuf in, int max, String problem)
            throws RespProtocolException {
        int end = in.writerIndex();
        int first = in.readerIndex() + 1;
        boolean isNegative = first < end && in.getByte(first) == '-';
        if (isNegative) {
            first++;
        }
        long value = 0;
        for (int at = first; at + 1 < end; at++) {
            byte next = in.getByte(at);
            if (next == '\r' && at > first && in.getByte(at + 1) == '\n') {
                in.readerIndex(at + 2);
                return isNegative ? -value : value;
            }
            value = value * 10 + next - '0';
            if (next < '0' || next > '9' || value > max || at - first == MAX_DIGITS) {
                throw new RespProtocolException(problem);
            }
        }
        return INCOMPLETE;
    }

    private byte @Nullable [][] readInline(ByteBuf in) throws RespProtocolException {
        int start = in.readerIndex();
        if (in.getByte(start) == TLS_HANDSHAKE) {
            throw new RespProtocolException("TLS handshake, but tls.certificate is not set", true);
        }
        int available = Math.min(in.readableBytes(), MAX_INLINE_BYTES);
        int end = in.indexOf(start + scannedBytes, start + available, (byte) '\n');
        if (end < 0) {
            if (available == MAX_INLINE_BYTES) {
                throw new RespProtocolException("too big inline request");
            }
            scannedBytes = available;
            return null;
        }
        scannedBytes = 0;
        return InlineCommandParser.parse(
                in.readCharSequence(end + 1 - start, ISO_8859_1).toString());
    }
}
