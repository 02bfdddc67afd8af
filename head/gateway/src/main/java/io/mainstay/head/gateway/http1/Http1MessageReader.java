package io.mainstay.head.gateway.http1;

import io.mainstay.gateway.http.HeaderFields;
import io.netty.buffer.ByteBuf;
import io.netty.channel.WriteBufferWaterMark;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/// Reads messages from one direction of a connection, one after the other.
///
/// ```
/// HEAD ──► LENGTH ─────────────────────────► HEAD
///      ├─► SIZE ──► CHUNK ──► SIZE … TRAILERS ─┤
///      ├─► UNTIL_CLOSE                         │
///      └───────────────────────────────────────┘
/// ```
/// Bodies are handed on as slices of what was read; nothing is kept but a head or a line that has not come whole. On the connection's event loop only.
public final class Http1MessageReader {

    private static final int MAX_HEAD_BYTES = 32 << 10;
    private static final int MAX_LINE_BYTES = 4 << 10;
    private static final int MAX_TRAILER_BYTES = 8 << 10;

    /// Bytes that wait for a slow reader before the other side is no longer read: more than most answers have, since to stop and go on costs calls of the system.
    public static final WriteBufferWaterMark WATER_MARK =
            new WriteBufferWaterMark(64 << 10, 256 << 10);

    /// For what filters add, so that they need no new array.
    private static final int HEAD_SPARE_BYTES = 192;

    /// Of most messages.
    public static final HeaderFields NO_TRAILERS = new HeaderFields();

    /// Takes what is read. One message after the other: a head, pieces of the body, its end.
    public interface ReadListener {

        /// @param bytes the head, which ends at `end`; the taker's from now on
        /// @return length of the body, or one of [ResponseHead]'s words for it
        long onHead(byte[] bytes, int end) throws BadMessageException;

        /// @param chunk the taker's to release
        void onBody(ByteBuf chunk);

        /// @param trailers fields behind the last chunk; to be read only
        void onMessageEnd(HeaderFields trailers);

        /// Whether what follows shall wait.
        boolean isPaused();
    }

    private enum State {
        HEAD,
        LENGTH,
        SIZE,
        CHUNK,
        CHUNK_END,
        TRAILERS,
        UNTIL_CLOSE
    }

    private final ReadListener listener;
    private State state = State.HEAD;
    private long remaining;
    private byte @Nullable [] partial;
    private int partialLength;
    private int trailerLineStart;
    private boolean expectLineFeed;

    public Http1MessageReader(ReadListener listener) {
        this.listener = listener;
    }

    /// Whether a message has begun and not ended.
    public boolean isMidMessage() {
        return state != State.HEAD || partialLength > 0;
    }

    /// Reads what it can; what is left over waits for [ReadListener#isPaused] to end.
    public void read(ByteBuf in) throws BadMessageException {
        while (in.isReadable() && !listener.isPaused()) {
            switch (state) {
                case HEAD -> readHead(in);
                case LENGTH -> {
                    readBodyBytes(in);
                    if (remaining == 0) {
                        endMessage(NO_TRAILERS);
                    }
                }
                case SIZE -> readChunkSize(in);
                case CHUNK -> {
                    readBodyBytes(in);
                    if (remaining == 0) {
                        state = State.CHUNK_END;
                    }
                }
                case CHUNK_END -> {
                    if (readLine(in, 2)) {
                        if (partialLength != 2) {
                            throw HttpHeadParser.badRequest("Chunk is longer than its declared size");
                        }
                        partialLength = 0;
                        state = State.SIZE;
                    }
                }
                case TRAILERS -> readTrailers(in);
                case UNTIL_CLOSE -> listener.onBody(in.readRetainedSlice(in.readableBytes()));
            }
        }
    }

    /// The connection has ended.
    ///
    /// @return whether no message was cut by it
    public boolean onConnectionClosed() {
        if (state == State.UNTIL_CLOSE) {
            endMessage(NO_TRAILERS);
            return true;
        }
        return !isMidMessage();
    }

    private void readBodyBytes(ByteBuf in) {
        int length = (int) Math.min(remaining, in.readableBytes());
        remaining -= length;
        listener.onBody(in.readRetainedSlice(length));
    }

    private void endMessage(HeaderFields trailers) {
        state = State.HEAD;
        listener.onMessageEnd(trailers);
    }

    private void readHead(ByteBuf in) throws BadMessageException {
        if (partialLength == 0 && (expectLineFeed || in.getByte(in.readerIndex()) == '\r')) {
            // One empty line before a request is a habit of old clients.
            if (expectLineFeed && in.getByte(in.readerIndex()) != '\n') {
                throw HttpHeadParser.badRequest("Bare CR before the start line");
            }
            in.skipBytes(1);
            expectLineFeed = !expectLineFeed;
            return;
        }
        int end = findHeadEnd(in);
        int length = end < 0 ? in.readableBytes() : end - in.readerIndex();
        if (partialLength + length > MAX_HEAD_BYTES) {
            throw new BadMessageException(431, "Header section exceeds " + MAX_HEAD_BYTES + " bytes");
        }
        byte[] bytes =
                partial == null
                        ? new byte[length + HEAD_SPARE_BYTES]
                        : Arrays.copyOf(partial, partialLength + length + HEAD_SPARE_BYTES);
        in.readBytes(bytes, partialLength, length);
        if (end < 0) {
            partial = bytes;
            partialLength += length;
            return;
        }
        int headLength = partialLength + length;
        partial = null;
        partialLength = 0;
        startBody(listener.onHead(bytes, headLength));
    }

    private void startBody(long length) {
        if (length == ResponseHead.CHUNKED) {
            state = State.SIZE;
        } else if (length == ResponseHead.UNTIL_CLOSE) {
            state = State.UNTIL_CLOSE;
        } else if (length == 0) {
            endMessage(NO_TRAILERS);
        } else {
            remaining = length;
            state = State.LENGTH;
        }
    }

    /// Behind the empty line, or -1 if that has not come. A line feed alone ends the search, too: the head is refused for it then.
    private int findHeadEnd(ByteBuf in) {
        int from = in.readerIndex();
        int to = in.writerIndex();
        int position = from;
        while (true) {
            int lineFeed = in.indexOf(position, to, (byte) '\n');
            if (lineFeed < 0) {
                return -1;
            }
            // A line of nothing but CR, or of nothing at all.
            int back = lineFeed - 1;
            if (byteAt(in, from, back) == '\r') {
                back--;
            }
            if (byteAt(in, from, back) == '\n') {
                return lineFeed + 1;
            }
            position = lineFeed + 1;
        }
    }

    /// Also of what came before.
    private int byteAt(ByteBuf in, int from, int index) {
        if (index >= from) {
            return in.getByte(index);
        }
        int before = partialLength + index - from;
        return partial == null || before < 0 ? 0 : partial[before];
    }

    /// Adds a line to what has begun; false if it has not come whole.
    private boolean readLine(ByteBuf in, int maxBytes) throws BadMessageException {
        int lineFeed = in.indexOf(in.readerIndex(), in.writerIndex(), (byte) '\n');
        int length = (lineFeed < 0 ? in.writerIndex() : lineFeed + 1) - in.readerIndex();
        if (partialLength + length > maxBytes) {
            throw HttpHeadParser.badRequest("Line in a chunked body is too long");
        }
        byte[] old = partial == null ? new byte[0] : partial;
        byte[] bytes =
                old.length < partialLength + length
                        ? Arrays.copyOf(old, partialLength + length + 32)
                        : old;
        in.readBytes(bytes, partialLength, length);
        partial = bytes;
        partialLength += length;
        if (lineFeed >= 0 && (partialLength < 2 || bytes[partialLength - 2] != '\r')) {
            throw HttpHeadParser.badRequest("Line ends with a bare LF instead of CRLF");
        }
        return lineFeed >= 0;
    }

    private void readChunkSize(ByteBuf in) throws BadMessageException {
        if (!readLine(in, MAX_LINE_BYTES)) {
            return;
        }
        byte[] line = partial;
        long size = 0;
        int position = 0;
        while (line != null && Character.digit(line[position], 16) >= 0 && position < 15) {
            size = size * 16 + Character.digit(line[position++], 16);
        }
        // What follows a semicolon means nothing to anybody and is not passed on.
        if (line == null || position == 0 || (line[position] != '\r' && line[position] != ';')) {
            throw HttpHeadParser.badRequest("Chunk size is not a hexadecimal number");
        }
        for (int i = position; i < partialLength - 2; i++) {
            if ((line[i] >= 0 && line[i] < ' ' && line[i] != '\t') || line[i] == 127) {
                throw HttpHeadParser.badRequest("Chunk extension contains a control character");
            }
        }
        partialLength = 0;
        remaining = size;
        trailerLineStart = 0;
        state = size == 0 ? State.TRAILERS : State.CHUNK;
    }

    private void readTrailers(ByteBuf in) throws BadMessageException {
        if (!readLine(in, MAX_TRAILER_BYTES)) {
            return;
        }
        byte[] lines = partial;
        if (lines != null && partialLength - trailerLineStart > 2) {
            trailerLineStart = partialLength;
            return;
        }
        HeaderFields trailers = NO_TRAILERS;
        if (lines != null && partialLength > 2) {
            // The empty line belongs to the form of a head.
            HttpHeadParser parser = new HttpHeadParser(Arrays.copyOf(lines, partialLength), partialLength);
            parser.parseHeaders(0, false);
            if (parser.chunked || parser.length >= 0 || parser.hasHopByHopHeaders || parser.hostCount > 0) {
                throw HttpHeadParser.badRequest("Trailers must not contain framing, Host or hop-by-hop headers");
            }
            trailers = parser.fields;
        }
        partialLength = 0;
        partial = null;
        endMessage(trailers);
    }
}
